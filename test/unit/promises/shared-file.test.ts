// Two changes that meet in one values file leave it true to the release, or name their conflict.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { spyOnFlush } from '../../support/flush.ts';
import { addRevision, editRecord, recordsOf } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';
import { upgradeAsColleague } from '../../support/memory/others.ts';

const slow = { tags: 'slow' };

const label = (pairs: string) => `upgrade --yes --set ${pairs.replace(/\w+=/g, 'podLabels.$&')}`;

async function openWithFile() {
  const lab = await openLab('install --set podLabels.a=old');
  const path = join(lab.directory, 'xerv-values.yaml');
  await lab.run('upgrade --values-out xerv-values.yaml --yes');
  const read = () => readFileSync(path, 'utf8');
  const edit = (from: string | RegExp, to: string) => writeFileSync(path, read().replace(from, to));
  return { ...lab, path, read, edit };
}

/** Lets a colleague's revision with these labels come just before the command's helm. */
function loseTo({ api }: Awaited<ReturnType<typeof openLab>>, podLabels: object, act = () => {}) {
  api.onRequest = (request) => {
    if (!request.startsWith('helm upgrade')) return undefined;
    upgradeAsColleague(api);
    editRecord(api, 2, ({ config }) => Object.assign(config.podLabels, podLabels));
    act();
    return 'locked';
  };
}

describe('a command that loses a race', () => {
  test('gives the file its old text back, with the user’s edits', slow, async () => {
    const lab = await openWithFile();
    lab.edit('a: old', 'a: edited # by hand');
    const before = lab.read();
    loseTo(lab, { b: 'theirs' });
    const { code, text } = await lab.run(label('a=mine,c=mine'));
    expect([code, lab.read()], text).toEqual([4, before]);

    // Jobs roll back after this exit code, which must not undo the colleague's revision.
    lab.api.onRequest = () => {};
    expect(await lab.run('rollback --yes')).toMatchObject({ code: 0, writes: [] });
  });

  test('removes a file that it has created', async () => {
    const lab = await openLab('install --set podLabels.a=old');
    loseTo(lab, { b: 'theirs' });
    await lab.run(`${label('c=mine')} --values-out xerv-values.yaml`);
    expect(existsSync(join(lab.directory, 'xerv-values.yaml'))).toBe(false);
  });

  test.each([
    { recordAfter: 3, labels: { shared: 'yes' } },
    { recordAfter: Infinity, labels: { shared: 'yes', own: 'yes' } },
  ])(
    'of first installs keeps $labels if the winner’s record takes $recordAfter s',
    slow,
    async ({ recordAfter, labels }) => {
      const { api, run, directory, waited } = await openLab();
      const config = { auth: { enabled: true }, podLabels: { shared: 'yes' } };
      api.onRequest = (request) => {
        if (request.startsWith('POST secrets'))
          api.put({ kind: 'Secret', metadata: { name: 'xerv-api-key', namespace: 'xerv' } });
        if (waited() >= recordAfter && recordsOf(api, 'xerv').length === 0)
          addRevision(api, { name: 'xerv', namespace: 'xerv', manifest: '', config });
      };
      const { text } = await run(
        'install --require-api-key --set podLabels.shared=yes,podLabels.own=yes --yes',
      );
      expect(text).toContain('Another command');
      const saved = parse(readFileSync(join(directory, 'xerv-values.yaml'), 'utf8'));
      expect(saved.podLabels).toEqual(labels);
    },
  );

  test.each([
    { wrote: 'another value', to: 'a: mine\n  b: theirs', theirs: { b: 'theirs' } },
    { wrote: 'over it', to: 'a: theirs', theirs: { a: 'theirs' } },
    { wrote: 'the same', to: 'a: mine', theirs: { a: 'mine' } },
  ])('keeps the values of a winner who wrote $wrote', slow, async ({ to, theirs }) => {
    const lab = await openWithFile();
    loseTo(lab, theirs, () => lab.edit('a: mine', to));
    await lab.run(label('a=mine,c=mine'));
    expect(parse(lab.read()).podLabels).toEqual({ a: 'old', ...theirs });
  });

  test('restores the winner’s value that it has overwritten', slow, async () => {
    const lab = await openWithFile();
    lab.onPrompt(() => lab.edit('a: old', 'a: theirs'));
    loseTo(lab, { a: 'theirs' }, () => lab.edit('a: mine', 'a: third'));
    await lab.run('upgrade --set podLabels.a=mine', ['y']);
    expect(parse(lab.read()).podLabels).toEqual({ a: 'theirs' });
    expect(lab.read()).toContain('applied: revision 2,');
  });
});

test('a command keeps what another one writes at the same moment', async () => {
  const { run, read, edit } = await openWithFile();
  spyOnFlush().mockImplementationOnce((_, done) => {
    edit('a: old', 'a: theirs');
    done(null);
  });
  await run(label('c=mine'));
  expect(parse(read()).podLabels).toEqual({ a: 'theirs', c: 'mine' });
});

describe('Git’s conflict markers', slow, () => {
  const named = /xerv-values\.yaml has Git’s conflict markers at line 6\./g;
  async function openWithConflict() {
    const lab = await openWithFile();
    await lab.run(label('b=new'));
    lab.edit(/^# +applied:.*\n/m, '<<<<<<< HEAD\n$&=======\n$&>>>>>>> topic\n');
    return lab;
  }

  test.each(['install -f xerv-values.yaml --yes', label('c=new'), 'upgrade --dry-run'])(
    'stop %s, which names them once',
    async (line) => {
      const { run } = await openWithConflict();
      const { code, text, writes } = await run(line);
      expect([code, writes, text.match(named)?.length], text).toEqual([2, [], 1]);
      expect(text.match(/Error:/g)).toHaveLength(1);
      expect(text).toContain('Of two "applied:" lines, keep either one.');
    },
  );

  test.each(['rollback --yes', 'plan'])('only make %s warn', async (line) => {
    const { run, read } = await openWithConflict();
    const before = read();
    const { code, text } = await run(line);
    expect([code, text.match(named)?.length, read()], text).toEqual([0, 1, before]);
  });

  test('are plain text inside a value', async () => {
    const { run, pipe } = await openLab();
    pipe('podAnnotations:\n  note: |\n    <<<<<<< HEAD\n');
    expect((await run('render -f -')).code).toBe(0);
  });
});
