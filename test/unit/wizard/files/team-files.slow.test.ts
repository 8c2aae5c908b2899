// @module-tag slow
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { openLab } from '../../../support/memory/lab.ts';

const calm = ['Nothing needs attention.'];

async function deployTeamFile(text = 'podLabels: {team: a}', flags = '') {
  const lab = await openLab();
  const write = (content: string) => writeFile(join(lab.directory, 'team.yaml'), content);
  await write(text);
  expect((await lab.run(`install -f team.yaml --yes ${flags}`)).code).toBe(0);
  const readNotes = async () =>
    (await lab.wizard(['wait'], '--context lab')).last?.panel?.notes.map((note) => note.text);
  return { ...lab, write, readNotes };
}

describe('the home screen', () => {
  test('names each value once that has changed without the team’s file, until the file has it', async () => {
    const { run, write, readNotes, moveTo, directory } = await deployTeamFile();
    await run('upgrade --set podLabels.team=b,podLabels.tier=gold --yes');
    expect(await readNotes()).toEqual([
      'team.yaml and the release differ in 2 values. They are podLabels.team (hotfix) and podLabels.tier (hotfix).',
    ]);

    await write('podLabels: {team: b, tier: gold}');
    expect(await readNotes()).toEqual(calm);

    await mkdir(join(directory, 'docs'));
    moveTo(join(directory, 'docs'));
    expect(await readNotes()).toEqual([
      'Changed since the last deploy: podLabels.team, podLabels.tier. That deploy used team.yaml.',
    ]);
  });

  test('is calm about the image and the password that a CI job gives by flag', async () => {
    const flags = '--xerv-version 0.1.1 XERV_DEPLOY_REDIS_URL=redis://:hunter2@cache:6379';
    const { readNotes } = await deployTeamFile('dispatch: {backend: redis}', flags);
    expect(await readNotes()).toEqual(calm);
  });
});

test('a merge says how to remove the values that it keeps, without a command', async () => {
  const { wizard, write } = await deployTeamFile('podLabels: {team: a, debug: b}');
  await write('podLabels: {team: c}');

  const { last } = await wizard(['enter'], '--context lab -f team.yaml');

  expect(last?.text).toContain(
    'Your usual install, with all its files, presets and flags, removes',
  );
  expect(last?.text).not.toContain('create-xerv-deploy');
});

describe('a saved plan', () => {
  test.each([
    { who: 'a person', flags: '--set podLabels.a=b', count: 1 },
    { who: 'a person', flags: '--xerv-version 0.1.1', count: 1 },
    { who: 'a job', flags: '--set podLabels.a=b', count: 0 },
  ])('of $who with $flags names the absent file $count times', async ({ who, flags, count }) => {
    const { run, directory, env } = await openLab();
    env.XERV_DEPLOY_REDIS_URL = 'redis://:hunter2@cache:6379';
    await writeFile(join(directory, 'team.yaml'), 'dispatch: {backend: redis}');
    await run(`plan -f team.yaml ${flags} --out plan.json`, who === 'a person' ? [] : undefined);
    await rm(join(directory, 'team.yaml'));

    const { code, text } = await run('install --plan plan.json --yes');

    expect([code, text.split('team.yaml is not here').length - 1]).toEqual([0, count]);
  });
});

test('a change names the team’s absent file, also if the saved file was given beside it', async () => {
  const { run, directory } = await deployTeamFile();
  await run('install -f xerv-values.yaml -f team.yaml --log-level warn --yes');
  await rm(join(directory, 'team.yaml'));

  expect((await run('upgrade --set podLabels.team=b --yes')).text).toContain(
    'team.yaml is not here, and needs this change.',
  );
});
