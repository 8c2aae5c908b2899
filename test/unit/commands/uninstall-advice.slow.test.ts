// @module-tag slow
import { mkdirSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { cacheLab } from '../../support/cached-lab.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { statusOfPod } from '../../support/memory/workloads.ts';
import { pipeline } from '../../support/pipeline.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const install = 'install --persistence';
const copy = 'xerv-private/xerv-values-lab-xerv-xerv-kept.yaml';
const read = ({ directory }: Lab, name: string) => readFile(join(directory, name), 'utf8');
const filesOf = async ({ directory }: Lab) =>
  (await readdir(directory)).filter((name) => name !== 'home');
const adviceIn = (text: string): string =>
  /Install again.*: create-xerv-deploy (.*)/.exec(text)?.[1] ?? 'no advice';
const imageOf = ({ api }: Lab): string =>
  api.find('Deployment', 'xerv')?.spec.template.spec.containers[0].image;
const addValues = ({ api }: Lab, revision: number, values: object) =>
  editRecord(api, revision, ({ config }) => Object.assign(config, values));

/** Opens a lab whose trial pods start, so that an unpullable image fails only after helm has made a revision. */
async function openTrustingLab(...history: string[]): Promise<Lab> {
  const lab = await openLab(...history);
  lab.api.onCreate = (object) => {
    if (object.kind !== 'Pod') return;
    const containers = object.spec.containers.map((one: object) => ({ ...one, image: 'xerv' }));
    object.status = statusOfPod({ ...object.spec, containers });
  };
  return lab;
}

describe('an uninstall after a failed upgrade', () => {
  const upgrade = `upgrade ${unpullable} --yes`;
  const extraEnv = [{ name: 'DB', value: 'postgres://me:hunter22@db' }];
  const warning = /Revision 2 failed, and \S+ holds its values/g;
  const failed = cacheLab(async () => {
    const lab = await openTrustingLab();
    expect(await lab.run(`${install} --yes`)).toMatchObject({ code: 0 });
    expect(await lab.run(upgrade)).toMatchObject({ code: 4 });
    return lab;
  });

  test('needs the typed name if the password of the values that ran cannot be saved', async () => {
    const lab = await failed();
    addValues(lab, 1, { extraEnv });
    addValues(lab, 2, { podLabels: { team: 'orders' } });
    await writeFile(join(lab.directory, 'xerv-private'), '');
    expect(await lab.run('uninstall --yes')).toMatchObject({
      code: 2,
      writes: [],
      text: expect.stringContaining('the only copy of a password'),
    });
  });

  test('says so in its review and outcome, and leads back to the values that ran', async () => {
    const lab = await failed();
    const { stdout } = await lab.run('uninstall --yes');
    expect(stdout.match(warning)).toHaveLength(2);
    expect(await read(lab, 'xerv-values.yaml')).toContain('unpullable');
    expect(adviceIn((await lab.run('status')).text)).toBe(adviceIn(stdout));
    expect(await lab.run(`${adviceIn(stdout)} --yes`)).toMatchObject({ code: 0 });
    expect(imageOf(lab)).toMatch(/xerv:0\.1\.0$/);

    // The copy must not outrank the values of a later, healthy release.
    addValues(lab, 1, { podLabels: { team: 'orders' } });
    const later = await lab.run('uninstall --yes');
    expect(later.text).not.toContain('failed');
    expect(await read(lab, copy)).toContain('orders');
  });

  test('does the same in the wizard', async () => {
    const lab = await failed();
    const { text, last } = await lab.wizard(['Uninstall', 'Keep 1 volume', 'y'], '--context lab');
    for (const shown of [last?.text, text]) expect(shown).toMatch(warning);
    await lab.wizard(['Reinstall', 'y'], '--context lab');
    expect(imageOf(lab)).toMatch(/xerv:0\.1\.0$/);
  });

  test('saves both revisions beside an edited file, and warns in JSON', async () => {
    const lab = await failed();
    await writeFile(join(lab.directory, 'xerv-values.yaml'), 'replicaCount: 1\n');
    expect((await lab.run('uninstall --yes -o json')).stdout.match(warning)).toHaveLength(2);
    expect(await read(lab, 'xerv-values.yaml')).toBe('replicaCount: 1\n');
    expect(await read(lab, copy.replace('kept', 'revision-2'))).toContain('unpullable');
    expect(await read(lab, copy)).not.toContain('unpullable');
  });

  test.each([
    { values: { dispatch: { backend: 'raft' } }, file: 'xerv-values.yaml' },
    { values: { persistence: { enabled: true, size: '1Gi' } }, file: 'xerv-values.yaml' },
    { values: { persistence: { enabled: true, size: '10Gi' } }, file: copy },
  ])('advises $file if $values ran', async ({ values, file }) => {
    const lab = await failed();
    addValues(lab, 1, values);
    for (const line of ['uninstall --yes', 'status'])
      expect(adviceIn((await lab.run(line)).text)).toContain(file);
    expect(await filesOf(lab)).toHaveLength(2);
  });

  test.each([1, 2])('saves a private copy if revision %i holds a password', async (revision) => {
    const lab = await failed();
    addValues(lab, revision, { extraEnv });
    const { text } = await lab.run('uninstall --yes');
    expect(adviceIn(text)).toContain(join(copy));
    expect(await read(lab, copy)).not.toContain('unpullable');
    expectNoSecret(text, 'hunter22');
    expectNoSecret(await read(lab, 'xerv-values.yaml'), 'hunter22');
    expect(await filesOf(lab)).toEqual(['xerv-private', 'xerv-values.yaml']);
  });

  test.each([
    { line: 'uninstall --dry-run', out: '' },
    { line: 'uninstall --delete-data --confirm=xerv', out: '' },
    { line: 'uninstall --yes', out: '/dev/null' },
  ])('saves nothing with $line $out', async ({ line, out }) => {
    const lab = await failed();
    lab.env.XERV_DEPLOY_VALUES_OUT = out;
    expect(await lab.run(line)).toMatchObject({ code: 0 });
    expect(await filesOf(lab)).toEqual(['xerv-values.yaml']);
  });

  test('saves only private files beside the team’s file in the wizard', async () => {
    const lab = await openTrustingLab();
    await writeFile(join(lab.directory, 'prod.yaml'), 'persistence: {enabled: true}');
    for (const line of ['install -f prod.yaml --yes', upgrade])
      await lab.run(`${line} --values-out /dev/null`);
    const { text, last } = await lab.wizard(['Uninstall', 'Keep 1 volume', 'y'], '--context lab');
    for (const shown of [last?.text, text]) expect(shown).toMatch(warning);
    expect(await filesOf(lab)).toEqual(['prod.yaml', 'xerv-private']);
  });

  test('calls no revision failed whose pods have started since', async () => {
    const lab = await openLab(install, 'upgrade --log-level warn');
    const name = 'sh.helm.release.v1.xerv.v2';
    const { labels } = (await failed()).api.find('Secret', name)?.metadata ?? {};
    Object.assign(lab.api.find('Secret', name)?.metadata, { labels });
    expect((await lab.run('uninstall --yes')).text).not.toContain('failed');
    expect(await read(lab, copy)).toContain('warn');
  });

  test('removes nothing if it cannot write a promised copy', async () => {
    const lab = await failed();
    lab.onPrompt(() => mkdirSync(join(lab.directory, copy), { recursive: true }));
    const { code, text, writes } = await lab.run('uninstall --keep-data', ['y']);
    expect({ code, writes }, text).toEqual({ code: 3, writes: [] });
    expect(adviceIn(text)).toBe('no advice');
  });

  test('keeps the copy if the next install fails, too', async () => {
    const lab = await failed();
    await lab.run('uninstall --yes');
    const ran = await read(lab, copy);
    await lab.run('install -f xerv-values.yaml --yes');
    expect((await lab.run('uninstall --yes')).text).toContain('Revision 1 failed');
    expect(await read(lab, `${copy}.1`)).toBe(ran);
  });

  test('advises the pipeline that ran', async () => {
    const lab = await openTrustingLab();
    for (const [name, line] of Object.entries({ good: `${install} --yes`, bad: upgrade })) {
      await writeFile(join(lab.directory, 'flow.yaml'), `name: ${name}\n`);
      await lab.run(`${line} --pipeline flow.yaml`);
    }
    const { text } = await lab.run('uninstall --yes');
    expect(adviceIn(text)).toMatch(/--pipeline \S+good-pipeline\.yaml/);
  });

  test.each([
    { flags: '', file: './flow.yaml' },
    { flags: '--pipeline edited.yaml', file: 'FILE' },
  ])('status does not lead back without the pipeline: $file', async ({ flags, file }) => {
    const lab = await openTrustingLab();
    await writeFile(join(lab.directory, 'flow.yaml'), pipeline);
    if (flags) await writeFile(join(lab.directory, 'edited.yaml'), `${pipeline}description: new`);
    await lab.run(`${install} --pipeline flow.yaml --yes`);
    await lab.run(`${upgrade} ${flags}`);
    await lab.run('uninstall --yes');
    expect(adviceIn((await lab.run('status')).text)).toContain(`${copy} --pipeline ${file}`);
  });
});

test.each([
  { backend: 'redis', asks: true },
  { backend: 'memory', asks: false },
])('an uninstall on $backend asks for the Redis URL: $asks', async ({ backend, asks }) => {
  const url = 'XERV_DEPLOY_REDIS_URL=redis://:hunter22@cache.example:6379';
  const { run, api } = await openLab(`${url} ${install} --backend redis`);
  editRecord(api, 1, ({ config }) => Object.assign(config.dispatch, { backend }));
  const { text } = await run('uninstall --yes');
  expect(text).toContain('Install again');
  expect(text.includes('needs the Redis URL again')).toBe(asks);
});

describe('after helm uninstall --keep-history', () => {
  const uninstalled = cacheLab(async () => {
    const lab = await openLab(install);
    const record = structuredClone(lab.api.find('Secret', 'sh.helm.release.v1.xerv.v1'));
    expect((await lab.run('uninstall --yes')).text).not.toContain('helm’s records');
    lab.api.put(record ?? {});
    editRecord(lab.api, 1, ({ info }) => Object.assign(info, { status: 'uninstalled' }));
    return lab;
  });

  test.each(['rollback', 'rollback 1', 'restart'])(
    '%s gives the advice of status',
    async (line) => {
      const { run } = await uninstalled();
      const advice = adviceIn((await run('status')).text);
      expect(await run(`${line} --yes`)).toMatchObject({
        code: 3,
        text: expect.stringContaining(advice),
      });
    },
  );

  test('uninstall says that helm’s records stay, also if nothing else is left', async () => {
    const { run } = await uninstalled();
    const kept = await run('uninstall --yes');
    expect(kept.stdout.match(/helm’s records of the release stay/g)).toHaveLength(2);

    const { stdout } = await run('uninstall --delete-data --confirm=xerv');
    expect(stdout).toContain('removed, except for helm’s records');
    for (const text of [stdout, (await run('uninstall --yes')).text])
      expect(text).toContain('helm --kube-context lab -n xerv uninstall xerv');
    expect((await run('uninstall --ignore-not-found --yes')).text).toContain('helm’s records');
  });
});

test.each([
  ['uninstall -n shop', ['api', 'orders']],
  ['uninstall orders', ['orders']],
  ['uninstall orders -n shop', []],
  ['uninstall --release billing -n shop', []],
  ['uninstall --release xerv -n shop', []],
])('a missed `%s` offers to remove only %j', async (line, offered) => {
  const lab = await openLab('install --release api', 'install --release orders');
  // Without -n, the command looks in the default namespace.
  if (!line.includes('-n')) for (const { metadata } of lab.api.objects) metadata.namespace = 'team';
  const { text } = await lab.run(line);
  const removed = [...text.matchAll(/^ *Release (\S+) in .*deploy uninstall/gm)].map(
    ([, name]) => name,
  );
  expect(text).toMatch(/Release api in/);
  expect(removed).toEqual(offered);
});
