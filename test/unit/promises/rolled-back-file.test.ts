// A rollback takes a change back in the saved file, too, or leaves that file alone.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { deployedValues } from '../../support/memory/helm.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import {
  copiesIn,
  deploy,
  edit,
  file,
  labelsIn,
  openInstalled,
} from '../../support/memory/saved-file-team.ts';
import { read, remove, save } from '../../support/memory/team.ts';

const slow = { tags: 'slow' };
const variable = '--set extraEnv[0].name=REGION,extraEnv[0].value=north';

describe('a rollback by hand', () => {
  test('takes settings back in the file, and both reviews name the file', async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await outputOf(lab, 'upgrade --set podLabels.a=hot --yes');
    const note = `./${file} is rolled back, too: podLabels.a.`;

    const { last } = await lab.wizard(['Roll back', 'enter'], '--context lab');
    expect(last?.text).toContain(note);
    expect(await outputOf(lab, 'rollback --yes')).toContain(note);

    expect([await read(lab, file), await copiesIn(lab)]).toEqual([before, []]);
  });

  test('of free text leaves the whole file alone, so that undoing it loses nothing', async () => {
    const lab = await openInstalled();
    await outputOf(lab, `upgrade --set podLabels.a=hot ${variable} --yes`);
    const before = await read(lab, file);

    const text = await outputOf(lab, 'rollback --yes');

    expect(text).toMatch(/xerv-values\.yaml will lack this change: .*extraEnv/);
    expect(await read(lab, file)).toBe(before);
    await outputOf(lab, deploy, 2);
    await outputOf(lab, 'rollback 2 --yes');
    expect(await outputOf(lab, deploy)).toContain('Already up to date');
  });

  test('of a setting and a variable prints no lines that make half of it', slow, async () => {
    const lab = await openInstalled();
    await outputOf(lab, `upgrade ${variable} --yes`);
    await outputOf(lab, 'upgrade --set podLabels.a=hot,extraEnv[0].value=south --yes');
    const text = await outputOf(lab, 'rollback --yes');
    expect(text).toMatch(/Compare my files.*Update them together/s);
    expect(text).not.toMatch(/Set these values|update-files/);
  });

  test('removes a line with its own comment, and keeps the others', slow, async () => {
    const lab = await openInstalled();
    const kept = await edit(lab, 'b: old', 'b: old # for support\n  # More labels may follow.');
    await edit(lab, 'a: old', 'a: old\n  c: new # for billing');
    await outputOf(lab, deploy);
    await outputOf(lab, 'rollback --yes');
    expect(await read(lab, file)).toBe(kept);
  });

  test('restores a deleted line, but no value that another file has', slow, async () => {
    const lab = await openInstalled();
    await save(lab, 'mine.yaml', 'podLabels: {c: mine}');
    await outputOf(lab, `${deploy} -f mine.yaml`);
    await outputOf(lab, 'upgrade --set podLabels.b=null,podLabels.c=null --yes');
    await edit(lab, /.* [bc]: .*\n/g, '');
    await outputOf(lab, 'rollback --yes');
    expect(await labelsIn(lab)).toEqual({ a: 'old', b: 'old' });
  });

  test.each(['', `--values-out ${file}`])(
    'changes only its own lines in a file that a job has piped: %s',
    slow,
    async (flag) => {
      const lab = await openInstalled();
      const before = await read(lab, file);
      await save(lab, 'secrets.yaml', 'extraEnv: [{name: STRIPE_SK, value: hunter2}]');
      await outputOf(lab, `${deploy} -f secrets.yaml`);
      lab.pipe(before);
      await outputOf(lab, 'install -f - -f secrets.yaml --yes');
      await outputOf(lab, `upgrade --set podLabels.a=hot ${flag} --yes`);
      await outputOf(lab, `rollback ${flag} --yes`);
      expect(await read(lab, file)).toBe(before);
    },
  );

  test('leaves a file alone that no deploy reads any more', slow, async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await save(lab, 'prod.yaml', 'podLabels: {a: new, b: old}');
    await outputOf(lab, 'install -f prod.yaml --reset-values --yes');
    await outputOf(lab, 'upgrade --set podLabels.a=old --yes');
    await outputOf(lab, 'rollback --yes');
    expect(await read(lab, file)).toBe(before);
  });

  test.each([
    { name: 'pipeline', flag: '--pipeline orders.yaml', env: {} },
    { name: 'flag', flag: '--set podLabels.c=VERSION', env: { CI: 'true' } },
  ])(
    'of the job’s $name leaves the file alone, because half of it would pass as a fix',
    async (row) => {
      const lab = await openInstalled();
      Object.assign(lab.env, row.env);
      const jobWith = async (version: string) => {
        await save(lab, 'orders.yaml', `name: ${version}\ntriggers: []\nnodes: {}\n`);
        return `${deploy} ${row.flag.replace('VERSION', version)}`;
      };
      await outputOf(lab, await jobWith('good'));
      await edit(lab, 'a: old', 'a: new');
      const job = await jobWith('faulty');
      await outputOf(lab, job);
      const before = await read(lab, file);

      expect(await outputOf(lab, 'rollback --yes')).toContain('Update them together');

      expect(await read(lab, file)).toBe(before);
      expect(await outputOf(lab, job, 2)).not.toContain('earlier');
      expect(await outputOf(lab, 'update-files --dry-run')).toContain('Update them together');
    },
  );

  test('takes back a pipeline that the job has only from the file', slow, async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await save(lab, 'orders.yaml', 'name: orders\ntriggers: []\nnodes: {}\n');
    await outputOf(lab, 'upgrade --pipeline orders.yaml --set podLabels.a=hot --yes');
    await outputOf(lab, deploy);
    await outputOf(lab, 'rollback --yes');
    expect(parse(await read(lab, file))).toEqual(parse(before));
  });

  test('takes back the pipeline of a person’s deploy', slow, async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await save(lab, 'orders.yaml', 'name: orders\ntriggers: []\nnodes: {}\n');
    expect((await lab.run(`install -f ${file} --pipeline orders.yaml`, ['y'])).code).toBe(0);
    await outputOf(lab, 'rollback --yes');
    expect(parse(await read(lab, file))).toEqual(parse(before));
  });

  test('leaves a file alone that has the header, but another name', slow, async () => {
    const lab = await openInstalled();
    const shared = await edit(lab, 'a: old', 'a: new');
    await remove(lab, file);
    await save(lab, 'base.yaml', shared);
    await outputOf(lab, 'install -f base.yaml --reset-values --yes');
    await outputOf(lab, 'rollback --yes');
    expect(await read(lab, 'base.yaml')).toBe(shared);
  });

  test('over a colleague’s hotfix takes the deploy back in the file', slow, async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await edit(lab, 'a: old', 'a: new');
    await outputOf(lab, deploy);
    await outputOf(lab, 'upgrade --set podLabels.b=hot --values-out /dev/null --yes');
    await outputOf(lab, 'rollback 1 --yes');
    expect(await read(lab, file)).toBe(before);
  });

  test('writes all values into a new file that --values-out names', slow, async () => {
    const lab = await openInstalled();
    await outputOf(lab, `upgrade ${variable} --yes`);
    await outputOf(lab, 'upgrade --set extraEnv=null --yes');
    await outputOf(lab, 'rollback --values-out all.yaml --yes');
    expect(parse(await read(lab, 'all.yaml'))).toEqual(deployedValues(lab.api));
  });
});

describe('an automatic rollback', () => {
  const failing = `upgrade ${variable} --set image.pullPolicy=Never --rollback-on-failure --yes`;

  test('takes out its command’s lines, and keeps an edit from during the rollout', async () => {
    const lab = await openInstalled();
    const before = parse(await read(lab, file));
    lab.api.onRequest = (request) => {
      const path = join(lab.directory, file);
      if (request.startsWith('helm upgrade'))
        writeFileSync(path, readFileSync(path, 'utf8').replace('b: old', 'b: late'));
    };
    await outputOf(lab, failing, 4);
    expect(parse(await read(lab, file))).toEqual({ ...before, podLabels: { a: 'old', b: 'late' } });
  });

  test('gives a new file the values that run', slow, async () => {
    const lab = await openInstalled();
    await outputOf(lab, `${failing} --values-out all.yaml`, 4);
    expect(parse(await read(lab, 'all.yaml'))).toEqual(deployedValues(lab.api));
    expect(await copiesIn(lab)).toEqual([]);
  });
});
