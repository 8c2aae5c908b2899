// A deploy undoes no hotfix unasked. Rules 2 and 4 of docs/last-deploy.md
// have their mistakes here, beside the good deploys that look like them.

import { describe, expect, test } from 'vitest';
import { deployedValues } from '../../support/memory/helm.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { correctionOf, outputOf, runAsPerson } from '../../support/memory/output-of.ts';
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
    const lab = await openLab();
    await outputOf(lab, 'install --set podLabels.team=shop --yes');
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
