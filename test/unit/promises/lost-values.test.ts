// A deploy loses no value that the user has not deleted. Each rule of docs/last-deploy.md
// has its mistakes here, beside the good deploys that look like them.

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { deployedValues } from '../../support/memory/helm.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { runHelmTest } from '../../support/memory/others.ts';
import { correctionOf, outputOf } from '../../support/memory/output-of.ts';
import {
  both,
  expectHotfix,
  job,
  labelsOf,
  openTeam,
  read,
  remove,
  save,
} from '../../support/memory/team.ts';

const slow = { tags: 'slow' };

/** Runs a command at a terminal. */
async function runAsPerson(lab: Lab, line: string): Promise<void> {
  const { code, text } = await lab.run(line, ['y']);
  expect(code, text).toBe(0);
}

async function openFromFlags(): Promise<Lab> {
  const lab = await openLab();
  await outputOf(lab, 'install --set podLabels.team=shop --yes');
  await save(lab, 'empty.yaml', '# nothing yet\n');
  await save(lab, 'patch.yaml', 'podAnnotations: {a: b}');
  return lab;
}

describe('the last deploy is recorded', () => {
  test('and helm test erases neither its files nor a hotfix', slow, async () => {
    const lab = await openTeam();
    runHelmTest(lab.api);
    await outputOf(lab, 'install -f base.yaml --yes', 2);
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    runHelmTest(lab.api);
    await expectHotfix(lab, job);
  });

  test('even if it changes nothing', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'base.yaml', 'podLabels: {team: shop, tier: prod}');
    await remove(lab, 'prod.yaml');
    expect(await outputOf(lab, 'install -f base.yaml --yes')).toContain('Already up to date');
    await save(lab, 'base.yaml', 'podLabels: {team: shop}');
    await outputOf(lab, 'install -f base.yaml --yes');
  });

  test('with the saved file that it writes', async () => {
    const lab = await openFromFlags();
    await save(lab, 'staging.yaml', 'podLabels: {team: shop, tier: staging}');
    const corrected = await correctionOf(lab, 'install -f staging.yaml --yes', 'Give everything');
    expect(corrected).toMatch(/^install -f xerv-values\.yaml --yes/);
    await outputOf(lab, 'install -f xerv-values.yaml -f staging.yaml --yes');
  });

  test('but a command that repeats the flags needs no saved file', slow, async () => {
    const lab = await openFromFlags();
    await outputOf(lab, 'install -f patch.yaml --set podLabels.team=web --yes');
  });

  test('and an upgrade adds its files to it', slow, async () => {
    const lab = await openFromFlags();
    await outputOf(lab, 'upgrade -f patch.yaml --values-out /dev/null --yes');
    await outputOf(lab, 'install -f patch.yaml --yes', 2);
    expect(await outputOf(lab, 'install -f xerv-values.yaml --yes', 2)).toContain(
      'used patch.yaml',
    );
    await outputOf(lab, 'install -f xerv-values.yaml -f patch.yaml --yes');
  });
});

describe('a deploy that lacks a file or a preset', () => {
  test('changes none of its values while it is in the folder', async () => {
    const lab = await openTeam();
    await save(lab, 'base.yaml', 'podLabels: {team: orders, tier: test}');
    await outputOf(lab, await correctionOf(lab, 'install -f base.yaml --yes', 'Give everything'));
    expect(labelsOf(lab)).toEqual({ team: 'orders', tier: 'prod' });
  });

  test('may change them once it is deleted, but drops none', slow, async () => {
    const lab = await openTeam();
    await remove(lab, 'base.yaml');
    const refusal = await outputOf(lab, 'install -f prod.yaml --yes', 2);
    expect(refusal).toContain('used base.yaml');
    expect(refusal).not.toContain('-f base.yaml');

    await save(lab, 'prod.yaml', 'podLabels: {team: orders, tier: prod}');
    await outputOf(lab, 'install -f prod.yaml --yes');
  });

  test('passes once the file is retired as the refusal says', slow, async () => {
    const lab = await openTeam();
    await remove(lab, 'base.yaml');
    expect(await outputOf(lab, 'install -f prod.yaml --yes', 2)).toContain('only {} in it');
    await save(lab, 'base.yaml', '{}');
    await outputOf(lab, job);
    await remove(lab, 'base.yaml');
    await outputOf(lab, 'install -f prod.yaml --yes');
  });

  test('changes none of its values if a person gave it', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'mine.yaml', 'podLabels: {tier: hot}');
    await runAsPerson(lab, 'upgrade -f mine.yaml');
    await remove(lab, 'mine.yaml');
    expect(await outputOf(lab, job, 2)).toContain('used mine.yaml');

    await save(lab, 'prod.yaml', 'podLabels: {tier: hot, team: orders}');
    await outputOf(lab, job);
  });

  test('may edit the other files once it is merged into them', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'base.yaml', 'podLabels: {tier: prod}');
    await outputOf(lab, 'install -f base.yaml --yes');
  });

  test('takes no other environment’s file, and no printed command does', slow, async () => {
    const lab = await openTeam();
    const line = 'install -f base.yaml -f staging.yaml --yes';
    expect(await outputOf(lab, line, 2)).not.toMatch(/create-xerv-deploy .*staging/);
    const corrected = await correctionOf(lab, line, 'Give everything');
    expect(await outputOf(lab, corrected)).toContain('Already up to date');

    await save(lab, 'staging.yaml', 'podLabels: {tier: prod, debug: all}');
    await outputOf(lab, line, 2);
  });

  test('gets no correction that would drop the values of a split file', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'base.yaml', 'podLabels: {tier: test}');
    await save(lab, 'team.yaml', 'podLabels: {team: shop}');
    const refusal = await outputOf(lab, 'install -f base.yaml -f team.yaml --yes', 2);
    expect(refusal).toContain('used prod.yaml');
    expect(refusal).not.toContain('create-xerv-deploy');
  });

  test('is corrected from another folder, too', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'scripts/deploy.sh', '');
    lab.moveTo(join(lab.directory, 'scripts'));
    const corrected = await correctionOf(lab, 'install -f ../base.yaml --yes', 'Give everything');
    expect(await outputOf(lab, corrected)).toContain('Already up to date');
  });

  test('is not saved by a file of the same name in another folder', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'secret/base.yaml', 'podLabels: {key: b}');
    await outputOf(lab, `${job} -f secret/base.yaml`);
    expect(await outputOf(lab, job, 2)).toContain('used secret/base.yaml');
  });

  test('needs a pipe again', slow, async () => {
    const lab = await openTeam();
    lab.pipe('podLabels: {key: b}');
    await outputOf(lab, `${job} -f -`);
    expect(await outputOf(lab, job, 2)).toContain('used a pipe');
  });

  test('needs the preset', slow, async () => {
    const lab = await openTeam('--preset production-raft');
    const corrected = await correctionOf(lab, job, 'Give everything');
    expect(await outputOf(lab, corrected)).toContain('Already up to date');
  });

  test('needs its pipeline', slow, async () => {
    const lab = await openTeam('--pipeline orders.yaml');
    const keeping = await correctionOf(lab, job, 'To keep it');
    expect(await outputOf(lab, keeping.replace('FILE', 'orders.yaml'))).toContain('up to date');
    await outputOf(lab, await correctionOf(lab, job, 'If you mean that'));
    expect(deployedValues(lab.api).pipeline).toBeUndefined();
  });

  test('may still edit the saved file', slow, async () => {
    const lab = await openFromFlags();
    const saved = await read(lab, 'xerv-values.yaml');
    await save(lab, 'xerv-values.yaml', saved.replace(/podLabels:\n.*\n/, 'replicaCount: 1\n'));
    await outputOf(lab, 'install -f xerv-values.yaml --yes');
    expect(labelsOf(lab)).toBeUndefined();
  });

  test('loses no flag that never reached the saved file', slow, async () => {
    const lab = await openFromFlags();
    const flags = '--set podLabels.team=shop,podLabels.tier=prod';
    await outputOf(lab, `install ${flags} --values-out /dev/null --yes`);
    expect(await outputOf(lab, 'install -f xerv-values.yaml --yes', 2)).toContain('podLabels.tier');
  });
});

describe('a file', () => {
  test('is missing if it is blank, but not if it holds {} or a comment', async () => {
    const lab = await openTeam();
    await save(lab, 'prod.yaml', '\n');
    expect(await outputOf(lab, job, 2)).toContain('prod.yaml is blank');
    await save(lab, 'prod.yaml', '# Nothing is special.\n');
    await outputOf(lab, `${job} --dry-run`);
    await save(lab, 'prod.yaml', '{}');
    await outputOf(lab, job);
    expect(labelsOf(lab)).toEqual({ team: 'shop', tier: 'test' });
  });

  test('may always be blank', slow, async () => {
    const lab = await openTeam('-f /dev/null');
    await save(lab, 'base.yaml', 'podLabels: {tier: test}');
    await outputOf(lab, `${job} -f /dev/null`);
  });

  test('that was the only one brings the defaults back in helm’s form, too', slow, async () => {
    const lab = await openLab();
    const line = 'upgrade --install xerv xerv/xerv -f values.yaml --yes';
    await save(lab, 'values.yaml', 'podLabels: {team: shop}');
    await outputOf(lab, line);
    await save(lab, 'values.yaml', '');
    await outputOf(lab, await correctionOf(lab, line, 'If you mean that'));
    expect(labelsOf(lab)).toBeUndefined();
  });

  test('may be renamed, and lose a line', slow, async () => {
    const lab = await openTeam();
    await remove(lab, 'base.yaml');
    await save(lab, 'common.yaml', 'podLabels: {tier: test}');
    await outputOf(lab, 'install -f common.yaml -f prod.yaml --yes');
    expect(labelsOf(lab)).toEqual({ tier: 'prod' });
  });

  test('is not renamed to one without values', slow, async () => {
    const lab = await openTeam();
    await remove(lab, 'base.yaml');
    await save(lab, 'common.yaml', '{}');
    await outputOf(lab, 'install -f common.yaml -f prod.yaml --yes', 2);
  });

  test('may be piped, unless the pipe gives nothing', slow, async () => {
    const lab = await openTeam();
    expect(await outputOf(lab, 'install -f /dev/null -f prod.yaml --yes', 2)).toContain('is blank');
    lab.pipe('podLabels: {tier: test}');
    await outputOf(lab, 'install -f - -f prod.yaml --yes');
  });

  test('may give way to one with another image, but with nothing else', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'v1.yaml', 'image: {tag: 0.1.1}');
    await save(lab, 'v2.yaml', 'image: {tag: 0.1.2}');
    await save(lab, 'note.yaml', 'podLabels: {tier: prod}');
    await save(lab, 'debug.yaml', 'image: {tag: 0.1.2}\npodAnnotations: {debug: all}');
    await outputOf(lab, `${job} -f v1.yaml`);
    await outputOf(lab, `${job} -f note.yaml`, 2);
    await outputOf(lab, `${job} -f debug.yaml`, 2);
    await outputOf(lab, `${job} -f v2.yaml`);
    expect(deployedValues(lab.api).image).toEqual({ tag: '0.1.2' });
  });

  test.each([
    ['release-0.1.1.yaml', 'release-0.1.2.yaml', 0],
    ['release-0.1.1.yaml', 'release-0.1.2-rc.1.yaml', 0],
    ['0.1.1-prod.yaml', '0.1.2-staging.yaml', 2],
    ['prod-0.1.1.yaml', 'staging-0.1.2.yaml', 2],
    ['us-east-1.yaml', 'us-east-2.yaml', 2],
    ['10.0.0.1.yaml', '10.0.0.2.yaml', 2],
  ])('called %s gives way to %s with exit code %i', slow, async (last, next, code) => {
    const lab = await openLab();
    await save(lab, last, 'image: {tag: 0.1.1}\npodLabels: {build: one}');
    await save(lab, next, 'image: {tag: 0.1.2}\npodLabels: {build: two}');
    await outputOf(lab, `install -f ${last} --yes`);
    await outputOf(lab, `install -f ${next} --dry-run`, code);
  });

  test('of a version is forgotten once an upgrade has replaced it', slow, async () => {
    const lab = await openLab();
    for (const [build, command] of ['install', 'upgrade', 'install'].entries()) {
      await save(lab, `0.1.${build}.yaml`, `podLabels: {build: b${build}}`);
      await outputOf(lab, `${command} -f 0.1.${build}.yaml --yes`);
    }
    expect(labelsOf(lab)).toEqual({ build: 'b2' });
  });
});

describe('a deploy without a file', () => {
  test('drops nothing, whatever the consent', async () => {
    const lab = await openFromFlags();
    const line = 'install --log-level warn --confirm=xerv:data,hotfix';
    await outputOf(lab, await correctionOf(lab, line, 'To keep them'));
    expect(deployedValues(lab.api)).toMatchObject({
      podLabels: { team: 'shop' },
      monitoring: { logging: { level: 'warn' } },
    });
  });

  test('may change and add values', async () => {
    const lab = await openFromFlags();
    await outputOf(lab, 'install --set podLabels.team=web --log-level warn --yes');
  });

  test.each([
    'install --yes',
    '--log-level warn --yes',
    'XERV_DEPLOY_LOG_LEVEL=warn --yes',
    'install --preset evaluation --yes',
    'install -f empty.yaml --yes',
    'install --log-level warn --dry-run',
    'plan --log-level warn',
    'upgrade --install xerv xerv/xerv --set podAnnotations.a=b --yes',
  ])('keeps the values with the correction of %s', slow, async (line) => {
    const lab = await openFromFlags();
    await outputOf(lab, await correctionOf(lab, line, 'To keep them'));
    expect(labelsOf(lab)).toEqual({ team: 'shop' });
  });

  test('may start over if the release has never run', slow, async () => {
    const lab = await openLab(`install ${unpullable} --set podLabels.team=shop`);
    await outputOf(lab, 'install --log-level warn --yes');
  });

  test('may leave out a flag that has no effect', slow, async () => {
    const lab = await openLab('install --set storage.size=20Gi');
    await outputOf(lab, 'install --backend raft --replicas 3 --confirm=xerv:backend', 2);
    await outputOf(lab, 'install --yes');
  });
});

describe('--reset-values', () => {
  test('turns the refusal into a warning, and its correction keeps --yes', async () => {
    const lab = await openTeam();
    const reset = await correctionOf(lab, 'install -f prod.yaml --yes', 'If you mean that');
    expect(await outputOf(lab, reset)).toContain('! The last deploy used base.yaml');
    expect(labelsOf(lab)).toEqual({ tier: 'prod' });
  });

  test('warns of nothing in a complete deploy', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'base.yaml', 'podLabels: {tier: test}');
    expect(await outputOf(lab, `${job} --reset-values`)).not.toContain('last deploy');
  });

  test.each(['extra', 'team'])('does not cover a hotfix of the label %s', slow, async (label) => {
    const lab = await openTeam();
    await outputOf(lab, `upgrade --set podLabels.${label}=hot --yes`);
    const refusal = await outputOf(lab, 'install -f prod.yaml --yes', 2);
    expect(refusal).toMatch(new RegExp(`undoes a hotfix.*podLabels\\.${label}`));
    expect(refusal).not.toMatch(/create-xerv-deploy .*--reset-values/);
    await expectHotfix(lab, 'install -f prod.yaml --reset-values --yes');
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

  test('undoes a hotfix only with that consent', { tags }, async () => {
    const { lab, deploy, hotfix } = await openJob();
    await hotfix('--set podLabels.value=hot');
    await hotfix('--log-level warn');
    const refusal = await deploy('a', '--confirm=xerv:data', 2);
    expect(refusal).toMatch(/undoes a hotfix.*podLabels\.value: "?hot"? → "?a/);
    expect(refusal).toMatch(/--confirm=xerv:\S*hotfix/);

    await deploy('a', '--confirm=xerv:hotfix');
    expect(labelsOf(lab)).toEqual({ value: 'a' });
  });

  test('passes a second edit and a revert, without a warning', { tags }, async () => {
    const { deploy } = await openJob();
    for (const value of ['b', 'c', 'b', 'a']) expect(await deploy(value)).not.toMatch(/undoes/);
  });

  test('passes a third value, and then its revert', slow, async () => {
    const { deploy, hotfix } = await openJob();
    await hotfix('--set podLabels.value=hot');
    await deploy('b');
    await deploy('a');
  });

  test('keeps a second hotfix if it has only the first, but passes a new value', {
    tags,
  }, async () => {
    const { deploy, hotfix } = await openJob();
    for (const value of ['hot', 'hotter']) await hotfix(`--set podLabels.value=${value}`);
    expect(await deploy('hot', '--yes', 2)).toContain('xerv:hotfix');
    expect(await deploy('a', '--set podLabels.value=hot --yes', 2)).toContain('xerv:hotfix');
    await deploy('b');
    await deploy('hot');
  });

  test.each(['', `-f ${file}`])('may remove a hotfix by flag: upgrade %s', slow, async (files) => {
    const { lab, checkOut, hotfix } = await openJob();
    await hotfix('--log-level warn');
    await hotfix('--set podLabels.debug=on');
    await checkOut('a');
    await hotfix(`${files} --set podLabels.debug=null`);
    expect(labelsOf(lab)).toEqual({ value: 'a' });
  });

  test('may try the value of a failed hotfix again', slow, async () => {
    const { lab, deploy } = await openJob();
    const failing = '--set podLabels.value=b,image.pullPolicy=Never';
    await outputOf(lab, `upgrade ${failing} --rollback-on-failure --yes`, 4);
    await deploy('b');
  });

  test('keeps a hotfix back to the first value', slow, async () => {
    const { deploy, hotfix } = await openJob();
    await deploy('faulty');
    await hotfix('--set podLabels.value=a');
    await deploy('faulty', '--yes', 2);
  });

  test('keeps a hotfix of a value that the job gives by flag', slow, async () => {
    const { deploy, hotfix } = await openJob();
    await deploy('a', '--set podLabels.value=b --yes');
    await hotfix('--set podLabels.value=hot');
    await deploy('a', '--set podLabels.value=b --yes', 2);
    for (const value of ['a', 'c', 'b']) await deploy('a', `--set podLabels.value=${value} --yes`);
  });

  test('still knows a hotfix after an automatic rollback', slow, async () => {
    const { deploy, hotfix } = await openJob();
    await hotfix('--set podLabels.value=hot');
    await deploy('b', `${unpullable} --rollback-on-failure --yes`, 4);
    await deploy('a', '--yes', 2);
  });

  test('knows the wizard’s hotfix in a saved plan', slow, async () => {
    const { lab, checkOut } = await openJob();
    const keys = ['Change settings', 'Any value', 'podLabels.value=hot', 'y', 'esc'];
    await lab.wizard(keys, '--context lab');
    await checkOut('a');
    expect(await outputOf(lab, `plan -f ${file} --out plan.json`)).toContain('undoes a hotfix');
    await outputOf(lab, 'install --plan plan.json --yes', 2);
    await outputOf(lab, 'install --plan plan.json --confirm=xerv:hotfix');
  });
});

describe('a hotfix', () => {
  test('may be edited back once a deploy has read it', slow, async () => {
    const lab = await openLab();
    await outputOf(lab, 'install --set podLabels.value=a --yes');
    await outputOf(lab, 'upgrade --set podLabels.value=hot --yes');
    const committed = await read(lab, 'xerv-values.yaml');
    await outputOf(lab, 'install -f xerv-values.yaml --yes');
    await save(lab, 'xerv-values.yaml', committed.replace('value: hot', 'value: a'));
    await outputOf(lab, 'install -f xerv-values.yaml --yes');
  });

  test('is not undone by a file on top of the saved file', slow, async () => {
    const lab = await openFromFlags();
    await save(lab, 'tag.yaml', 'image: {tag: 0.1.1}');
    const line = 'install -f xerv-values.yaml -f tag.yaml --yes';
    await outputOf(lab, line);
    await outputOf(lab, 'upgrade --xerv-version 0.1.2 --yes');
    expect(await expectHotfix(lab, line)).toContain('image.tag');
  });

  test('may be the rollback of a list that the files have got', slow, async () => {
    const lab = await openTeam();
    await outputOf(lab, 'upgrade --set extraEnv[0].name=MODE,extraEnv[0].value=faulty --yes');
    await save(
      lab,
      'prod.yaml',
      'podLabels: {tier: prod}\nextraEnv: [{name: MODE, value: faulty}]',
    );
    await outputOf(lab, 'rollback --yes');
    expect(await expectHotfix(lab, job)).toContain('extraEnv');
  });

  test('to zero replicas gives way to a flag, but not to a file', slow, async () => {
    const lab = await openTeam('--replicas 1');
    await outputOf(lab, 'upgrade --replicas 0 --yes');
    await save(lab, 'prod.yaml', 'podLabels: {tier: next}');
    await outputOf(lab, `${job} --replicas 1`);

    await outputOf(lab, 'upgrade --replicas 0 --yes');
    expect(await expectHotfix(lab, job)).toContain('To start XERV');
  });

  test('beside zero replicas stays, and the refusal says how to start XERV', slow, async () => {
    const lab = await openTeam('--replicas 1');
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    await outputOf(lab, 'upgrade --replicas 0 --yes');
    const starting = await correctionOf(lab, `${job} --replicas 1`, 'To start XERV');
    await outputOf(lab, `${starting} --yes`);
    expect(deployedValues(lab.api)).toMatchObject({ replicaCount: 1, podLabels: { tier: 'hot' } });
  });

  test('may come from a file that an upgrade has merged', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'hot.yaml', 'podLabels: {tier: hot}');
    await outputOf(lab, 'upgrade -f hot.yaml --yes');
    await remove(lab, 'hot.yaml');
    await expectHotfix(lab, job);
    await save(lab, 'prod.yaml', 'podLabels: {tier: newer}');
    await outputOf(lab, job);
  });

  test('may be a rotated password', slow, async () => {
    const lab = await openLab();
    const withPassword = (password: string) =>
      `XERV_DEPLOY_REDIS_URL=redis://:${password}@10.0.0.9:6379`;
    await outputOf(lab, `${withPassword('first-password')} install --backend redis --yes`);
    const stale = await read(lab, 'xerv-values.yaml');
    await outputOf(lab, `${withPassword('second-password')} upgrade --yes`);
    await save(lab, 'xerv-values.yaml', stale);
    expect(await expectHotfix(lab, 'install -f xerv-values.yaml --yes')).toContain(
      'existingSecret',
    );
  });

  test('is neither the job’s edit of its pipeline, nor the revert', slow, async () => {
    const lab = await openLab();
    const write = (version: string) =>
      save(
        lab,
        'orders.yaml',
        `name: orders\nversion: "${version}"\nnodes: {a: {type: std::log}}\n`,
      );
    await write('1.0');
    await outputOf(lab, 'install --pipeline orders.yaml --yes');
    const committed = await read(lab, 'xerv-values.yaml');
    const line = 'install -f xerv-values.yaml --pipeline orders.yaml --yes';

    for (const version of ['1.1', '1.0']) {
      await save(lab, 'xerv-values.yaml', committed);
      await write(version);
      await outputOf(lab, line);
      expect(await outputOf(lab, 'get pipeline')).toContain(`version: "${version}"`);
    }
  });
});

describe.each([
  {
    what: 'URL',
    tags: [],
    give: async (_: Lab, version: string) =>
      `--backend redis XERV_DEPLOY_REDIS_URL=redis://:password-${version}@10.0.0.9:6379`,
  },
  {
    what: 'pipeline',
    tags: ['slow'],
    give: async (lab: Lab, version: string) => {
      await save(lab, 'orders.yaml', `name: orders\nversion: "${version}"\nnodes: {}\n`);
      return '--pipeline orders.yaml';
    },
  },
])('a job that gives the $what', ({ what, tags, give }) => {
  async function openJob() {
    const lab = await openLab();
    await save(lab, 'mine.yaml', 'podLabels: {team: shop}');
    const line = async (version: string) => `install -f mine.yaml ${await give(lab, version)}`;
    await outputOf(lab, `${await line('one')} --yes`);
    return { lab, line };
  }

  test('brings back none that a hotfix has replaced, but may give a new one', {
    tags,
  }, async () => {
    const { lab, line } = await openJob();
    for (const version of ['two', 'three'])
      await outputOf(lab, `upgrade ${await give(lab, version)} --yes`);
    for (const version of ['one', 'two']) {
      const refusal = await expectHotfix(lab, `${await line(version)} --yes`);
      expect(refusal).toMatch(new RegExp(`Error:[^]*has an earlier .*${what}`));
      expect(refusal).not.toContain('password-');
    }
    await outputOf(lab, `${await line('four')} --yes`);
    await outputOf(lab, `${await line('one')} --yes`);
    expect(lab.api.names('Secret').filter((name) => /-[0-9a-f]{8}$/.test(name))).toHaveLength(4);
  });

  test('keeps the one that a person has deployed', slow, async () => {
    const { lab, line } = await openJob();
    await runAsPerson(lab, await line('two'));
    await expectHotfix(lab, `${await line('one')} --yes`);
  });

  test('does not repeat a deploy that was rolled back, as the outcome says', slow, async () => {
    const { lab, line } = await openJob();
    await outputOf(lab, `${await line('two')} --yes`);
    expect(await outputOf(lab, 'rollback --yes')).toContain('will now stop');
    expect(await expectHotfix(lab, `${await line('two')} --yes`)).toContain('rollback has undone');
    await outputOf(lab, `${await line('three')} --yes`);
  });

  test('reserves the Secret that it uses again, before helm runs', slow, async () => {
    const { lab, line } = await openJob();
    const first = lab.api.names('Secret').find((name) => /-[0-9a-f]{8}$/.test(name)) ?? '';
    await outputOf(lab, `${await line('two')} --yes`);
    let annotations = {};
    lab.api.before(/^helm upgrade/, () => {
      annotations = { ...lab.api.find('Secret', first)?.metadata.annotations };
    });
    await outputOf(lab, `${await line('one')} --yes`);
    expect(Object.keys(annotations)).toContainEqual(expect.stringContaining('reserved-by'));
    expect(JSON.stringify(deployedValues(lab.api))).toContain(first);
  });

  test('may not leave it out for the one that the saved file names', slow, async () => {
    const lab = await openLab();
    await outputOf(lab, `install ${await give(lab, 'one')} --yes`);
    const committed = await read(lab, 'xerv-values.yaml');
    await outputOf(lab, `install -f xerv-values.yaml ${await give(lab, 'two')} --yes`);
    await save(lab, 'xerv-values.yaml', committed);
    await expectHotfix(lab, 'install -f xerv-values.yaml --yes');
  });
});

describe('a job with files', () => {
  test('may leave out its own flags, except those for the image', async () => {
    const lab = await openTeam('--log-level debug --xerv-version 0.1.1');
    await outputOf(lab, `${job} --xerv-version 0.1.1`);
    expect(await expectHotfix(lab, job)).toContain('image.tag');
  });

  test('keeps the flag of an upgrade, even one with its files and no terminal', slow, async () => {
    const lab = await openTeam();
    await outputOf(lab, `upgrade ${both} --log-level debug --yes`);
    await expectHotfix(lab, job);
  });

  test('may leave out its own flag if it always runs upgrade', slow, async () => {
    const lab = await openTeam();
    await outputOf(lab, `upgrade ${both} --set podLabels.tier=canary --yes`);
    await outputOf(lab, `upgrade ${both} --yes`);
  });

  test('does not overwrite the hotfix of an upgrade with its own flag', slow, async () => {
    const lab = await openTeam('--log-level warn');
    await outputOf(lab, `upgrade ${both} --log-level debug --yes`);
    await expectHotfix(lab, `${job} --log-level warn`);
  });

  test('may leave out its own flag after an upgrade that has kept it', slow, async () => {
    const lab = await openTeam('--log-level warn');
    await outputOf(lab, `upgrade ${both} --yes`);
    await outputOf(lab, job);
  });

  test('keeps the flag of a person', slow, async () => {
    const lab = await openTeam();
    await runAsPerson(lab, `install ${both} --log-level debug`);
    await expectHotfix(lab, job);
  });

  test('keeps the flag of a person whose output goes through tee', async () => {
    const lab = await openTeam();
    lab.streams.redirected = 'output';
    await outputOf(lab, `${job} --log-level debug`);
    delete lab.streams.redirected;
    await expectHotfix(lab, job);
  });

  test('keeps a change of its own flag that went through tee', slow, async () => {
    const lab = await openTeam('--log-level warn');
    lab.streams.redirected = 'output';
    await outputOf(lab, `${job} --log-level debug`);
    await outputOf(lab, `${job} --log-level debug --set podLabels.run=2`);
    delete lab.streams.redirected;
    await expectHotfix(lab, `${job} --log-level warn --set podLabels.run=2`);
  });

  test('may drop its flag if it always runs at a terminal, behind a pipe', async () => {
    const lab = await openTeam();
    lab.streams.redirected = 'output';
    await outputOf(lab, `${job} --set podLabels.debug=on`);
    await outputOf(lab, job);
    expect(deployedValues(lab.api)).not.toHaveProperty('podLabels.debug');
  });

  test('may revert its flag behind a pipe', slow, async () => {
    const lab = await openTeam('--log-level warn');
    lab.streams.redirected = 'output';
    await outputOf(lab, `${job} --log-level debug`);
    await outputOf(lab, `${job} --log-level warn`);
    expect(deployedValues(lab.api)).toHaveProperty('monitoring.logging.level', 'warn');
  });

  test.for(['upgrade', 'person'])(
    'may drop its flag behind a pipe after: %s',
    slow,
    async (between) => {
      const lab = await openTeam();
      const flag = '--set podLabels.debug=on';
      lab.streams.redirected = 'output';
      await outputOf(lab, `${job} ${flag}`);
      if (between === 'upgrade') await outputOf(lab, `upgrade ${both} --yes`);
      delete lab.streams.redirected;
      if (between === 'person') await runAsPerson(lab, `install ${both} ${flag} --yes`);
      lab.streams.redirected = 'output';
      await outputOf(lab, job);
      expect(deployedValues(lab.api)).not.toHaveProperty('podLabels.debug');
    },
  );

  test('may drop its flag after a person has repeated it through tee', slow, async () => {
    const lab = await openTeam('--set podLabels.debug=on');
    lab.streams.redirected = 'output';
    await outputOf(lab, `${job} --set podLabels.debug=on --log-level debug`);
    delete lab.streams.redirected;
    await outputOf(lab, `${job} --log-level debug`);
    expect(deployedValues(lab.api)).not.toHaveProperty('podLabels.debug');
  });

  test('keeps a person’s change of its own flag', slow, async () => {
    const lab = await openTeam('--log-level warn');
    await runAsPerson(lab, `install ${both} --log-level debug`);
    await expectHotfix(lab, `${job} --log-level warn`);
    await outputOf(lab, `${job} --log-level error`);
  });
});

describe('an image’s tag', () => {
  test('never becomes empty, whatever the flags', slow, async () => {
    const lab = await openTeam('--xerv-version 0.1.1');
    const line = `${job} --set image.tag= --reset-values --confirm=xerv:hotfix`;
    expect(await outputOf(lab, line, 2)).toContain('from 0.1.1 to 0.1.0');
    await outputOf(lab, `${job} --set image.tag=0.1.0`);
  });

  test.each([
    ['upgrade --set image.tag= --yes', '{}'],
    [`${job} -f tag.yaml`, 'image: {tag: ""}'],
    [`${job} -f tag.yaml`, 'image:\n  tag:\n'],
  ])('stays in %s with %j', slow, async (line, text) => {
    const lab = await openTeam('--xerv-version 0.1.1');
    await save(lab, 'tag.yaml', text);
    expect(await outputOf(lab, line, 2)).toContain('image.tag is empty');
  });

  test('may give way to a digest, or to null by flag', slow, async () => {
    const lab = await openTeam('--xerv-version 0.1.1');
    await outputOf(lab, `upgrade --image xerv@sha256:${'a'.repeat(64)} --dry-run`);
    await outputOf(lab, 'upgrade --set image.tag=null --yes');
  });
});
