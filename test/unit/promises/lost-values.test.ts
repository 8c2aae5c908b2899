// A deploy loses no value that the user has not deleted. Each slip stands beside the deploys that look like it.

import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { deployedValues } from '../../support/memory/helm.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { correctionOf, outputOf } from '../../support/memory/output-of.ts';

const save = ({ directory }: Lab, name: string, text: string) =>
  writeFile(join(directory, name), text);
const read = ({ directory }: Lab, name: string) => readFile(join(directory, name), 'utf8');
const labelsOf = ({ api }: Lab) => deployedValues(api).podLabels;

/** Leaves helm's records as 0.24.0 wrote them. */
function dropValuesNotes({ api }: Lab): void {
  const key = 'create-xerv-deploy.values';
  const noted = api.objects.filter(({ data }) => data?.[key]);
  expect(noted).not.toEqual([]);
  for (const { data } of noted) delete data[key];
}

describe('a release from flags', () => {
  async function installed() {
    const lab = await openLab();
    await outputOf(lab, 'install --set podLabels.team=shop --yes');
    await save(lab, 'empty.yaml', '# nothing yet\n');
    await save(lab, 'patch.yaml', 'podAnnotations: {a: b}');
    return lab;
  }

  test('keeps its values, whatever the consent', async () => {
    const lab = await installed();
    const line = 'install --log-level warn --confirm=xerv:data,hotfix';
    await outputOf(lab, await correctionOf(lab, line, 'To keep them'));
    expect(deployedValues(lab.api)).toMatchObject({
      podLabels: { team: 'shop' },
      monitoring: { logging: { level: 'warn' } },
    });
  });

  test.each([
    'install --yes',
    '--log-level warn --yes',
    'XERV_DEPLOY_LOG_LEVEL=warn --yes',
    'install --preset evaluation --yes',
    'install -f empty.yaml --yes',
    'install -f patch.yaml --yes',
    'install --log-level warn --dry-run',
    'plan --log-level warn',
    'upgrade --install xerv xerv/xerv --set podAnnotations.a=b --yes',
  ])('is kept by the correction of %s', { tags: 'slow' }, async (line) => {
    const lab = await installed();
    await outputOf(lab, await correctionOf(lab, line, 'To keep them'));
    expect(labelsOf(lab)).toEqual({ team: 'shop' });
  });

  test('loses its values with --reset-values, for which the user must consent again', async () => {
    const lab = await installed();
    const reset = await correctionOf(lab, 'install -f patch.yaml --yes', 'If you mean that');
    await outputOf(lab, reset, 2);
    await outputOf(lab, `${reset} --yes`);
    expect(labelsOf(lab)).toBeUndefined();
  });

  test('loses a line that the user deletes from the saved file', async () => {
    const lab = await installed();
    const saved = await read(lab, 'xerv-values.yaml');
    await save(lab, 'xerv-values.yaml', saved.replace(/podLabels:\n.*\n/, 'replicaCount: 1\n'));
    await outputOf(lab, 'install -f xerv-values.yaml --yes');
    expect(labelsOf(lab)).toBeUndefined();
  });

  test('may start over if it has never run', { tags: 'slow' }, async () => {
    const lab = await openLab(`install ${unpullable} --set podLabels.team=shop`);
    await outputOf(lab, 'install --log-level warn --yes');
  });
});

describe('a release from the user’s files', () => {
  const both = '-f base.yaml -f prod.yaml';

  async function installed(flags = '') {
    const lab = await openLab();
    lab.env.XERV_DEPLOY_VALUES_OUT = '/dev/null';
    await save(lab, 'base.yaml', 'podLabels: {team: shop, tier: test}');
    await save(lab, 'prod.yaml', 'podLabels: {tier: prod}');
    await save(lab, 'staging.yaml', 'podLabels: {tier: staging}');
    await save(lab, 'orders.yaml', 'name: orders\ntriggers: []\nnodes: {}\n');
    await outputOf(lab, `install ${both} ${flags} --yes`);
    return lab;
  }

  test('needs every file of the last deploy, even one that only overrides', async () => {
    const lab = await installed();
    await save(lab, 'base.yaml', 'podLabels: {team: orders, tier: test}');
    await outputOf(lab, await correctionOf(lab, 'install -f base.yaml --yes', 'Give everything'));
    expect(labelsOf(lab)).toEqual({ team: 'orders', tier: 'prod' });
  });

  test('takes no other environment’s file, and guesses without consent', async () => {
    const lab = await installed();
    const line = 'install -f base.yaml -f staging.yaml --yes';
    expect(await correctionOf(lab, line, 'Give everything')).toMatch(
      /^install -f base\.yaml -f prod\.yaml (?!.*--yes)/,
    );
  });

  test('takes no other environment’s file, even if that only adds a value', async () => {
    const lab = await installed();
    await save(lab, 'staging.yaml', 'podLabels: {tier: prod, debug: all}');
    await correctionOf(lab, 'install -f base.yaml -f staging.yaml --yes', 'Give everything');
  });

  test('takes a file for each version, unless that leaves the version to another file', async () => {
    const lab = await installed();
    await save(lab, 'v1.yaml', 'image: {tag: 0.1.1}');
    await save(lab, 'v2.yaml', 'image: {tag: 0.1.2}');
    await save(lab, 'note.yaml', 'podLabels: {tier: prod}');
    await outputOf(lab, `install ${both} -f v1.yaml --yes`);
    await outputOf(lab, `install ${both} -f note.yaml --yes`, 2);
    await save(lab, 'debug.yaml', 'image: {tag: 0.1.2}\npodAnnotations: {debug: all}');
    await outputOf(lab, `install ${both} -f debug.yaml --yes`, 2);
    await outputOf(lab, `install ${both} -f v2.yaml --yes`);
    expect(deployedValues(lab.api).image).toEqual({ tag: '0.1.2' });
  });

  test.each([
    ['release-0.1.1.yaml', 'release-0.1.2.yaml', 0],
    ['release-0.1.1.yaml', 'release-0.1.2-rc.1.yaml', 0],
    ['0.1.1-prod.yaml', '0.1.2-staging.yaml', 2],
    ['prod-0.1.1.yaml', 'staging-0.1.2.yaml', 2],
    ['us-east-1.yaml', 'us-east-2.yaml', 2],
    ['10.0.0.1.yaml', '10.0.0.2.yaml', 2],
  ])('after %s, %s with other settings exits with %i', async (last, next, code) => {
    const lab = await openLab();
    await save(lab, last, 'image: {tag: 0.1.1}\npodLabels: {build: one}');
    await save(lab, next, 'image: {tag: 0.1.2}\npodLabels: {build: two}');
    await outputOf(lab, `install -f ${last} --yes`);
    await outputOf(lab, `install -f ${next} --dry-run`, code);
  });

  test('forgets the file of a version that an upgrade has replaced', async () => {
    const lab = await openLab();
    for (const [build, command] of ['install', 'upgrade', 'install'].entries()) {
      await save(lab, `0.1.${build}.yaml`, `podLabels: {build: b${build}}`);
      await outputOf(lab, `${command} -f 0.1.${build}.yaml --yes`);
    }
    expect(labelsOf(lab)).toEqual({ build: 'b2' });
  });

  test('drops a value without effect, unless the same change would give it one', async () => {
    const lab = await installed('--set storage.size=20Gi');
    const raft = `install ${both} --backend raft --replicas 3 --confirm=xerv:backend`;
    expect(await outputOf(lab, raft, 2)).toMatch(/takes back .* storage\.size/);
    await outputOf(lab, `install ${both} --yes`);
  });

  test('needs no file that is rolled back, or merged into another', async () => {
    const lab = await installed();
    await save(lab, 'extra.yaml', 'podAnnotations: {a: b}');
    await outputOf(lab, `install ${both} -f extra.yaml --yes`);
    await save(lab, 'prod.yaml', 'podLabels: {tier: next}\npodAnnotations: {a: b}');
    await outputOf(lab, `install ${both} --dry-run`);

    await outputOf(lab, 'rollback --yes');
    await save(lab, 'prod.yaml', 'podLabels: {tier: next}');
    await outputOf(lab, `install ${both} --yes`);
  });

  test('needs every file after a failed deploy, too, but does not repeat that unseen', async () => {
    const lab = await installed();
    await save(lab, 'prod.yaml', 'podLabels: {tier: next}\nimage: {pullPolicy: Never}');
    await outputOf(lab, `install ${both} --yes`, 4);
    const corrected = await correctionOf(lab, 'install -f base.yaml --yes', 'Give everything');
    expect(corrected).not.toContain('--yes');
  });

  test('takes the saved file in their place, also beside another file', async () => {
    const lab = await installed();
    lab.env.XERV_DEPLOY_VALUES_OUT = 'xerv-values.yaml';
    await save(lab, 'extra.yaml', 'podAnnotations: {build: one}');
    await outputOf(lab, `install ${both} -f extra.yaml --yes`);
    await save(lab, 'extra.yaml', 'podAnnotations: {build: two}');
    await save(
      lab,
      'xerv-values.yaml',
      (await read(lab, 'xerv-values.yaml')).replace('shop', 'web'),
    );
    await outputOf(lab, 'install -f xerv-values.yaml -f extra.yaml --yes');
    expect(labelsOf(lab)).toEqual({ team: 'web', tier: 'prod' });
  });

  test('knows a hotfix of 0.24.0 from helm’s history, and takes a newer value', async () => {
    const lab = await installed();
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    dropValuesNotes(lab);
    expect(await outputOf(lab, `install ${both} --yes`, 2)).toContain('xerv:hotfix');

    await save(lab, 'prod.yaml', 'podLabels: {tier: newer}');
    await outputOf(lab, `install ${both} --yes`);
  });

  test.each(['--set podLabels.extra=flag', '--xerv-version 0.1.2'])(
    'keeps %s, which a job of 0.24.0 has always passed',
    async (flag) => {
      const lab = await installed(flag);
      await save(lab, 'prod.yaml', 'podLabels: {tier: prod}\nimage: {tag: 0.1.1}');
      dropValuesNotes(lab);
      expect(await outputOf(lab, `install ${both} --yes`, 2)).toContain('xerv:hotfix');
    },
  );

  test('needs a file that this checkout lacks, if values would go', { tags: 'slow' }, async () => {
    const lab = await installed();
    await rm(join(lab.directory, 'base.yaml'));
    expect(await outputOf(lab, 'install -f prod.yaml --yes', 2)).toContain('used base.yaml');
  });

  test('needs the preset of the last deploy', { tags: 'slow' }, async () => {
    const lab = await installed('--preset production-raft');
    const corrected = await correctionOf(lab, `install ${both} --yes`, 'Give everything');
    expect(await outputOf(lab, corrected)).toContain('Already up to date');
  });

  test('needs its pipeline', { tags: 'slow' }, async () => {
    const lab = await installed('--pipeline orders.yaml');
    const keeping = await correctionOf(lab, `install ${both} --yes`, 'To keep it');
    expect(await outputOf(lab, keeping.replace('FILE', 'orders.yaml'))).toContain('up to date');
    await outputOf(
      lab,
      `${await correctionOf(lab, `install ${both} --yes`, 'To remove it')} --yes`,
    );
    expect(deployedValues(lab.api).pipeline).toBeUndefined();
  });

  test('takes no pipe that has given nothing', { tags: 'slow' }, async () => {
    const lab = await installed();
    const refusal = await outputOf(lab, 'install -f /dev/null -f prod.yaml --yes', 2);
    expect(refusal).toContain('A pipe has given no values');
  });

  test('loses a deleted line, also of a renamed file', async () => {
    const lab = await installed();
    await rename(join(lab.directory, 'base.yaml'), join(lab.directory, 'common.yaml'));
    await save(lab, 'common.yaml', 'podLabels: {tier: test}');
    await outputOf(lab, 'install -f common.yaml -f prod.yaml --yes');
    expect(labelsOf(lab)).toEqual({ tier: 'prod' });
  });

  test('takes an edit once a patch has moved into a file', { tags: 'slow' }, async () => {
    const lab = await installed();
    await outputOf(lab, 'upgrade -f staging.yaml --yes');
    await rm(join(lab.directory, 'staging.yaml'));
    await save(lab, 'prod.yaml', 'podLabels: {tier: staging, team: orders}');
    await outputOf(lab, `install ${both} --yes`);
  });

  test('loses no value that never reached the saved file', { tags: 'slow' }, async () => {
    const lab = await openLab();
    await outputOf(lab, 'install --set podLabels.team=shop --yes');
    await save(lab, 'all.yaml', 'podLabels: {team: shop, tier: prod}');
    await outputOf(lab, 'install -f all.yaml --values-out /dev/null --yes');
    expect(await outputOf(lab, 'install -f xerv-values.yaml --yes', 2)).toContain('used all.yaml');
  });
});

describe.each([
  { file: 'xerv-values.yaml', tags: [] },
  { file: 'mine.yaml', tags: ['slow'] },
])('a job that deploys $file from a fresh checkout', ({ file, tags }) => {
  /** Returns a lab whose release has `a`, and a function that deploys another value. */
  async function openJob() {
    const lab = await openLab();
    await save(lab, 'mine.yaml', 'podLabels:\n  value: a\n');
    const source = file === 'mine.yaml' ? '-f mine.yaml' : '--set podLabels.value=a';
    await outputOf(lab, `install ${source} --yes`);
    const committed = await read(lab, file);
    const checkOut = (value: string) =>
      save(lab, file, committed.replace('value: a', `value: ${value}`));
    const deploy = async (value: string, flags = '--yes', code = 0) => {
      await checkOut(value);
      return outputOf(lab, `install -f ${file} ${flags}`, code);
    };
    const hotfix = (flags: string) => outputOf(lab, `upgrade ${flags} --yes`);
    return { lab, checkOut, deploy, hotfix };
  }

  test('takes back a hotfix only with that consent', { tags }, async () => {
    const { lab, deploy, hotfix } = await openJob();
    await hotfix('--set podLabels.value=hot');
    await hotfix('--log-level warn');
    const refusal = await deploy('a', '--confirm=xerv:data', 2);
    expect(refusal).toMatch(/takes back .*podLabels\.value: "?hot"? → "?a/);
    expect(refusal).toMatch(/--confirm=xerv:\S*hotfix/);

    await deploy('a', '--confirm=xerv:hotfix');
    expect(labelsOf(lab)).toEqual({ value: 'a' });
  });

  test('passes a second edit and a revert, without a warning', { tags }, async () => {
    const { deploy } = await openJob();
    for (const value of ['b', 'c', 'b', 'a'])
      expect(await deploy(value)).not.toMatch(/takes back|undoes/);
  });

  test('passes a fix after a rollback', { tags: 'slow' }, async () => {
    const { lab, deploy, hotfix } = await openJob();
    await deploy('b');
    await hotfix('--set podLabels.value=hot');
    await outputOf(lab, 'rollback 1 --yes');
    await deploy('b');
  });

  test('passes a third value, and then its revert', { tags: 'slow' }, async () => {
    const { deploy, hotfix } = await openJob();
    await hotfix('--set podLabels.value=hot');
    await deploy('b');
    await deploy('a');
  });

  test('passes a value by flag, until the flag is missing', { tags: 'slow' }, async () => {
    const { deploy, hotfix } = await openJob();
    await hotfix('--set podLabels.value=hot');
    for (const value of ['a', 'b', 'c', 'b'])
      await deploy('a', `--set podLabels.value=${value} --yes`);
    await deploy('a', '--yes', 2);
  });

  test('repairs a hotfix that has failed', { tags: 'slow' }, async () => {
    const { lab, deploy } = await openJob();
    await outputOf(lab, `upgrade ${unpullable} --yes`, 4);
    await deploy('a');
  });

  test('still knows a hotfix after an automatic rollback', { tags: 'slow' }, async () => {
    const { deploy, hotfix } = await openJob();
    await hotfix('--set podLabels.value=hot');
    await deploy('b', `${unpullable} --rollback-on-failure --yes`, 4);
    await deploy('a', '--yes', 2);
  });

  test('knows the wizard’s hotfix in a saved plan', { tags: 'slow' }, async () => {
    const { lab, checkOut } = await openJob();
    const keys = ['Change settings', 'Any value', 'podLabels.value=hot', 'y', 'esc'];
    await lab.wizard(keys, '--context lab');
    await checkOut('a');
    expect(await outputOf(lab, `plan -f ${file} --out plan.json`)).toContain('takes back');
    await outputOf(lab, 'install --plan plan.json --yes', 2);
    await outputOf(lab, 'install --plan plan.json --confirm=xerv:hotfix');
  });
});

test('a committed hotfix may be edited back', async () => {
  const lab = await openLab();
  await outputOf(lab, 'install --set podLabels.value=a --yes');
  await outputOf(lab, 'upgrade --set podLabels.value=hot --yes');
  const committed = await read(lab, 'xerv-values.yaml');
  await save(lab, 'xerv-values.yaml', committed.replace('value: hot', 'value: a'));
  await outputOf(lab, 'install -f xerv-values.yaml --yes');
});

test('a stale file brings back no rotated password', { tags: 'slow' }, async () => {
  const lab = await openLab();
  const withPassword = (password: string) =>
    `XERV_DEPLOY_REDIS_URL=redis://:${password}@10.0.0.9:6379`;
  await outputOf(lab, `${withPassword('first-password')} install --backend redis --yes`);
  const stale = await read(lab, 'xerv-values.yaml');
  await outputOf(lab, `${withPassword('second-password')} upgrade --yes`);
  await save(lab, 'xerv-values.yaml', stale);
  expect(await outputOf(lab, 'install -f xerv-values.yaml --yes', 2)).toMatch(
    /takes back.*existingSecret/,
  );
});

test('a job deploys an edit of its pipeline, and the revert', { tags: 'slow' }, async () => {
  const lab = await openLab();
  const write = (version: string) =>
    save(lab, 'orders.yaml', `name: orders\nversion: "${version}"\nnodes: {a: {type: std::log}}\n`);
  await write('1.0');
  await outputOf(lab, 'install --pipeline orders.yaml --yes');
  const committed = await read(lab, 'xerv-values.yaml');

  for (const version of ['1.1', '1.0']) {
    await save(lab, 'xerv-values.yaml', committed);
    await write(version);
    await outputOf(lab, 'install -f xerv-values.yaml --pipeline orders.yaml --yes');
    expect(await outputOf(lab, 'get pipeline')).toContain(`version: "${version}"`);
  }
});
