import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { deployedValues, editRecord } from '../../../support/memory/helm.ts';
import { upgradeAsColleague } from '../../../support/memory/others.ts';
import { outputOf } from '../../../support/memory/output-of.ts';
import {
  applyMyFiles,
  deployRepository,
  openRepository,
  updateMyFiles,
} from '../../../support/memory/repository.ts';
import { edit, openInstalled } from '../../../support/memory/saved-file-team.ts';
import { labelsOf, read, remove, save } from '../../../support/memory/team.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

const slow = { tags: 'slow' };
const here = '--context lab';
const files = {
  'base.yaml': 'podLabels: {team: shop, debug: yes-please}\n',
  'prod.yaml': 'podLabels: {tier: gold}\n',
};

test('edits and deleted lines are ticked at first, and a hotfix stays', async () => {
  const lab = await deployRepository(files);
  await lab.hotfix('--set podLabels.tier=silver');
  await save(lab, 'base.yaml', 'podLabels: {team: sales}\n');

  const { ticked, review } = await applyMyFiles(lab, 'enter', 'y');

  expect(ticked?.sort()).toEqual(['podLabels.debug', 'podLabels.team']);
  expect(review?.text).not.toContain('removes no value');
  expect(labelsOf(lab)).toEqual({ team: 'sales', tier: 'silver' });
  expect((await updateMyFiles(lab, 'enter', 'y')).ticked).toEqual(['podLabels.tier']);
  await lab.expectIdleJob();
});

test('an unticked hotfix stays guarded if a deleted line is applied', slow, async () => {
  const lab = await deployRepository(files);
  await lab.hotfix('--set podLabels.tier=silver');
  await save(lab, 'base.yaml', 'podLabels: {team: shop}\n');

  await applyMyFiles(lab, 'enter', 'y');

  expect(labelsOf(lab)).toEqual({ team: 'shop', tier: 'silver' });
  expect(await outputOf(lab, lab.job, 2)).toContain('This undoes a hotfix');
});

test('a value that has failed is not ticked, and its review says so', slow, async () => {
  const lab = await deployRepository(files);
  // Without a trial pod, the failure reaches the release.
  lab.api.refuse(/^POST pods/);
  await save(lab, 'prod.yaml', `${files['prod.yaml']}image: {tag: 0.1.2-unpullable}\n`);
  await lab.run(`${lab.job} --rollback-on-failure`);

  const { table, ticked, review } = await applyMyFiles(lab, 'space image.tag', 'enter');

  expect(table?.text).toContain('failed in revision 2');
  expect(table?.cursor).toBe('Update my files');
  expect(ticked).toEqual([]);
  expect(review?.text).toContain('This repeats what failed in revision 2: image.tag.');
});

test('an unticked row stays an edit of the files', slow, async () => {
  const lab = await deployRepository(files);
  await save(lab, 'base.yaml', 'podLabels: {team: sales, extra: a}\n');
  await save(lab, 'prod.yaml', 'podLabels: {tier: iron}\n');
  const untick = ['debug', 'extra', 'tier'].map((name) => `space podLabels.${name}`);

  const { home, table, review } = await applyMyFiles(lab, ...untick, 'enter', 'y');

  expect(review?.text).not.toContain('lacks this change');
  expect([home?.cursor, table?.cursor]).toEqual(['Upgrade', 'Apply my files']);
  expect(labelsOf(lab)).toEqual({ team: 'sales', debug: 'yes-please', tier: 'gold' });
  const later = await applyMyFiles(lab);
  expect(later.table?.text).not.toContain('hotfix');
  expect(later.ticked).toHaveLength(3);
  await outputOf(lab, lab.job);
  expect(labelsOf(lab)).toEqual({ team: 'sales', extra: 'a', tier: 'iron' });
});

test('after a failure, an edit of an unticked value counts', slow, async () => {
  const lab = await deployRepository(files);
  lab.api.refuse(/^POST pods/);
  await save(lab, 'prod.yaml', 'podLabels: {tier: iron}\nimage: {tag: 0.1.2-unpullable}\n');
  const keys = [
    'Compare my files',
    'enter',
    'space podLabels.tier',
    'enter',
    'y',
    'Try again',
    'y',
  ];

  await lab.wizard(() => {
    if (keys[0] === 'Try again')
      writeFileSync(
        join(lab.directory, 'prod.yaml'),
        'podLabels: {tier: tin}\nimage: {tag: 0.1.1}\n',
      );
    return keys.shift();
  }, here);

  expect(labelsOf(lab).tier).toBe('tin');
});

test('the old value of a hotfix needs a tick and the release’s name', slow, async () => {
  const lab = await deployRepository(files);
  await lab.hotfix('--set podLabels.tier=silver');

  const { ticked, review } = await applyMyFiles(lab, 'space podLabels.tier', 'enter', 'xerv');

  expect(ticked).toEqual([]);
  expect(review?.text).toContain('This undoes a hotfix');
  await lab.expectIdleJob();
});

test('the flags of the job and the values of an absent file stay', slow, async () => {
  const secrets = 'podLabels: {team: hidden, licence: a}\n';
  const flags = '--set image.tag=0.1.1,podLabels.build=b7';
  const lab = await deployRepository({ ...files, 'secrets.yaml': secrets }, flags);
  const before = deployedValues(lab.api);
  await remove(lab, 'secrets.yaml');
  await save(lab, 'prod.yaml', 'podLabels: {tier: iron}\n');

  const { table } = await applyMyFiles(lab, 'enter', 'y');

  expect(table?.title).toBe('Your files and the release differ in 1 value');
  expect(deployedValues(lab.api)).toEqual({
    ...before,
    podLabels: { ...before.podLabels, tier: 'iron' },
  });
  await save(lab, 'secrets.yaml', secrets);
  await lab.expectIdleJob();
});

test.each([true, false])('an edited URL is applied if it is ticked: %s', slow, async (isTicked) => {
  const withPassword = (password: string) =>
    `dispatch: {backend: redis, redis: {url: "redis://:${password}@cache:6379"}}\n`;
  const lab = await deployRepository({ ...files, 'secrets.yaml': withPassword('hunter2') });
  const secretName = () => deployedValues(lab.api).dispatch.redis.existingSecret;
  const before = secretName();
  await save(lab, 'secrets.yaml', withPassword('hunter3'));
  await save(lab, 'prod.yaml', 'podLabels: {tier: iron}\n');

  const keys = isTicked ? [] : ['space dispatch.redis.url'];
  const { screens, writes } = await applyMyFiles(lab, ...keys, 'enter', 'y');

  expectNoSecret([screens, deployedValues(lab.api)], 'hunter2', 'hunter3');
  expect([labelsOf(lab).tier, secretName() !== before]).toEqual(['iron', isTicked]);
  expect(writes.some((write) => /^POST secrets.*redis/.test(write))).toBe(isTicked);
  if (!isTicked) expect((await applyMyFiles(lab)).ticked).toEqual(['dispatch.redis.url']);
  expect((await outputOf(lab, lab.job)).includes('Already up to date')).toBe(isTicked);
});

test('an edit of the saved file is applied, and a colleague’s hotfix stays', slow, async () => {
  const lab = await openRepository({});
  await outputOf(lab, 'install --set podLabels.team=shop,podLabels.tier=gold --yes');
  await outputOf(lab, 'upgrade --set podLabels.tier=silver --values-out /dev/null --yes');
  const edited = (await read(lab, 'xerv-values.yaml')).replace('team: shop', 'team: sales');
  await save(lab, 'xerv-values.yaml', edited);

  const { ticked } = await applyMyFiles(lab, 'enter', 'y');

  expect(ticked).toEqual(['podLabels.team']);
  expect(labelsOf(lab)).toEqual({ team: 'sales', tier: 'silver' });
});

test('lines that are deleted from the saved file stay deleted', slow, async () => {
  const lab = await openRepository({});
  await outputOf(lab, 'install --set podDisruptionBudget.enabled=true,podLabels.a=b --yes');
  const name = 'xerv-values.yaml';
  await save(lab, name, (await read(lab, name)).replace(/^podDisruptionBudget:\n( .*\n)+/m, ''));

  const { home, review } = await applyMyFiles(lab, 'enter', 'y');

  expect(home?.cursor).toBe('Compare my files');
  expect(review?.text).not.toMatch(/removes no value|your job/);
  expect(deployedValues(lab.api)).not.toHaveProperty('podDisruptionBudget');
  expect(await read(lab, name)).not.toContain('podDisruptionBudget');
});

test('a flag of the first install is no job’s, because the saved file has it', slow, async () => {
  const lab = await openRepository({});
  await outputOf(lab, 'install --set podDisruptionBudget.enabled=true --yes');
  const name = 'xerv-values.yaml';
  const text = (await read(lab, name)).replace(/^podDisruptionBudget:\n( .*\n)+/m, '');
  await save(lab, name, `${text}podLabels: {later: x}\n`);

  const { review } = await applyMyFiles(lab, 'space podLabels.later', 'enter');

  expect(review?.text).toContain('podDisruptionBudget.enabled');
  expect(review?.text).not.toContain('your job');
});

describe.for(['', '--set image.tag=0.1.1'])(
  'a null in place of a map, with the flags %j',
  slow,
  (flags) => {
    const base = 'resources: {limits: {cpu: "2", memory: 2Gi}}\n';
    const [withNull, other] = ['resources: {limits: null}\n', 'podLabels: {tier: gold}\n'];
    const limits = { cpu: '2', memory: '2Gi' };
    const untick = ['limits.memory', 'limits.cpu', 'limits'].map(
      (name) => `space resources.${name}`,
    );

    test.for([
      ['is applied', '{}', withNull, [], null],
      ['stays out if it is unticked', '{}', withNull, untick, limits],
      ['is taken back', withNull, '', [], limits],
      ['stays if its removal is unticked', withNull, '', untick, null],
    ] as const)('%s', async ([, before, after, keys, expected]) => {
      const lab = await deployRepository({ 'base.yaml': base, 'prod.yaml': before }, flags);
      await save(lab, 'prod.yaml', after + other);

      const { table, ticked } = await applyMyFiles(lab, ...keys, 'enter', 'y');

      expect(table?.text).not.toContain('failing now');
      expect(ticked).toHaveLength(4);
      expect(deployedValues(lab.api)).toHaveProperty('resources', { limits: expected });
    });
  },
);

test(
  'a review claims no harmless merge if a deleted line brings a default back',
  slow,
  async () => {
    const lab = await deployRepository(
      { 'prod.yaml': 'minReadySeconds: 3\n' },
      '--set image.tag=0.1.1',
    );
    await save(lab, 'prod.yaml', '{}\n');

    const { review } = await applyMyFiles(lab, 'enter');

    expect(review?.text).toContain('Merges prod.yaml');
    expect(review?.text).not.toContain('removes no value');
  },
);

test('a colleague’s change stays if it comes while the list is open', slow, async () => {
  const lab = await deployRepository(files);
  await save(lab, 'prod.yaml', 'podLabels: {tier: iron}\n');
  const keys = ['Compare my files', 'Apply my files', 'enter'];

  const { last } = await lab.wizard(() => {
    if (keys[0] === 'enter') {
      upgradeAsColleague(lab.api);
      editRecord(lab.api, 2, ({ config }) => {
        config.podLabels.team = 'sales';
      });
    }
    return keys.shift();
  }, here);

  expect(last?.text).toContain('podLabels.tier: gold → iron');
  expect(last?.text).not.toContain('podLabels.team');
});

describe('Try again', slow, () => {
  const unpullable = 'image: {repository: registry.example/unpullable}\n';

  test('takes the corrected file, and keeps an earlier hotfix', async () => {
    const lab = await deployRepository(files);
    await lab.hotfix('--set podLabels.tier=silver');
    lab.api.refuse(/^POST pods/);
    await save(lab, 'base.yaml', files['base.yaml'] + unpullable);
    await outputOf(lab, 'upgrade -f base.yaml --yes', 4);
    await save(lab, 'base.yaml', `${files['base.yaml']}image: {repository: registry.example/a}\n`);

    await lab.wizard(['Try again', 'y'], here);

    expect(deployedValues(lab.api).image.repository).toBe('registry.example/a');
    expect(labelsOf(lab).tier).toBe('silver');
  });

  test('makes no hotfix of a deleted line that it keeps', async () => {
    const lab = await deployRepository(files);
    lab.api.refuse(/^POST pods/);
    await save(lab, 'prod.yaml', files['prod.yaml'] + unpullable);
    await outputOf(lab, lab.job, 4);
    await save(lab, 'prod.yaml', '{}\n');

    await lab.wizard(['Try again', 'y'], here);

    expect(JSON.stringify(deployedValues(lab.api))).not.toContain('unpullable');
    await outputOf(lab, lab.job);
    expect(labelsOf(lab)).not.toHaveProperty('tier');
  });

  test('keeps two hotfixes in a row, although the file has got the first', async () => {
    const lab = await deployRepository(files);
    await lab.hotfix('--set podLabels.tier=silver');
    await lab.hotfix('--set podLabels.tier=iron');
    await save(lab, 'prod.yaml', 'podLabels: {tier: silver}\n');
    lab.api.refuse(/^POST pods/);
    await outputOf(lab, 'upgrade --xerv-version 0.1.2-unpullable --yes', 4);

    const { last } = await lab.wizard(['Try again'], here);

    expect(last?.verb).toBe('upgrade');
    expect(last?.text).not.toContain('iron → silver');
  });

  test('repeats a failed hotfix, which the files never had', async () => {
    const lab = await deployRepository(files);
    lab.api.refuse(/^POST pods/);
    await outputOf(lab, 'upgrade --xerv-version 0.1.2-unpullable --yes', 4);

    await lab.wizard(['Try again', 'y'], `${here} --timeout 5s`);

    expect(deployedValues(lab.api).image.tag).toBe('0.1.2-unpullable');
  });

  test.each([
    { keys: [], label: 'hot' },
    { keys: ['space podLabels.a'], label: 'old' },
  ])('offers a hotfix’s line that is back in the saved file: $keys', async ({ keys, label }) => {
    const lab = await openInstalled();
    lab.api.refuse(/^POST pods/);
    await outputOf(lab, 'upgrade --xerv-version 0.1.2-unpullable --set podLabels.a=hot --yes', 4);
    await edit(lab, '0.1.2-unpullable', '0.1.2');
    await edit(lab, 'a: hot', 'a: old');

    await lab.wizard(['Try again', ...keys, 'enter', 'y'], here);

    expect([deployedValues(lab.api).image.tag, labelsOf(lab).a]).toEqual(['0.1.2', label]);
  });

  test.each([
    { keys: [], isTaken: false },
    { keys: ['space podLabels.a'], isTaken: true },
  ])('also offers the line of a hotfix that ran: $keys', async ({ keys, isTaken }) => {
    const lab = await openInstalled();
    await outputOf(lab, 'upgrade --set podLabels.a=hot --yes');
    lab.api.refuse(/^POST pods/);
    await outputOf(lab, 'upgrade --xerv-version 0.1.2-unpullable --yes', 4);
    await edit(lab, 'a: hot', 'a: old');

    const { last } = await lab.wizard(['Try again', ...keys, 'enter'], here);

    expect(last?.verb).toBe('upgrade');
    expect(last?.text.includes('podLabels.a: hot → old')).toBe(isTaken);
  });

  test('repeats the image that a job has given by flag for the first time', async () => {
    const lab = await deployRepository(files);
    lab.api.refuse(/^POST pods/);
    await outputOf(lab, `${lab.job} --xerv-version 0.1.2-unpullable`, 4);

    await lab.wizard(['Try again', 'y'], `${here} --timeout 5s`);

    expect(deployedValues(lab.api).image.tag).toBe('0.1.2-unpullable');
  });

  test('takes the corrected file of a first install', async () => {
    const lab = await openRepository({ 'prod.yaml': files['prod.yaml'] + unpullable });
    await outputOf(lab, 'install -f prod.yaml --set podLabels.flag=a --yes', 4);
    await save(lab, 'prod.yaml', files['prod.yaml']);

    const { code } = await lab.wizard(['Try again', 'y', 'esc'], here);

    expect([code, labelsOf(lab)]).toEqual([0, { tier: 'gold', flag: 'a' }]);
  });
});
