// Two changes that meet in one values file keep each other's lines, or name their conflict.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { spyOnFlush } from '../../support/flush.ts';
import { editRecord } from '../../support/memory/helm.ts';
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

test(
  'a command that loses a race keeps the winner’s lines, and says that it has changed the file',
  slow,
  async () => {
    const lab = await openWithFile();
    loseTo(lab, { b: 'theirs' }, () => lab.edit('a: mine', 'a: mine\n  b: theirs'));
    const { code, text } = await lab.run(label('a=mine'));
    expect([code, parse(lab.read()).podLabels], text).toEqual([4, { a: 'mine', b: 'theirs' }]);
    expect(text).toContain('Changed ./xerv-values.yaml. Commit it once this change works.');

    // Jobs roll back after this exit code, which must not undo the colleague's revision.
    lab.api.onRequest = () => {};
    expect(await lab.run('rollback --yes')).toMatchObject({ code: 0, writes: [] });
  },
);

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
  const named = /xerv-values\.yaml has Git’s conflict markers at line \d+\./g;
  async function openWithConflict() {
    const lab = await openWithFile();
    await lab.run(label('b=new'));
    lab.edit(/^ +b: new\n/m, '<<<<<<< HEAD\n$&=======\n$&>>>>>>> topic\n');
    return lab;
  }

  test.each(['install -f xerv-values.yaml --yes', label('c=new'), `${label('c=new')} --dry-run`])(
    'stop %s, which names them once',
    async (line) => {
      const { run } = await openWithConflict();
      const { code, text, writes } = await run(line);
      expect([code, writes, text.match(named)?.length], text).toEqual([2, [], 1]);
      expect(text.match(/Error:/g)).toHaveLength(1);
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
