import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';

const calm = ['Nothing needs attention.'];

async function deployTeamFile(text = 'podLabels: {team: a}', flags = '') {
  const lab = await openLab();
  const write = (content: string) => writeFile(join(lab.directory, 'team.yaml'), content);
  await write(text);
  expect((await lab.run(`install -f team.yaml --yes ${flags}`)).code).toBe(0);
  const readNotes = async () =>
    (await lab.wizard([], '--context lab')).last?.panel?.notes.map((note) => note.text);
  return { ...lab, write, readNotes };
}

describe('the home screen', () => {
  test('names what has changed without the team’s file, until the file has it', async () => {
    const { run, write, readNotes } = await deployTeamFile();
    await run('upgrade --set podLabels.tier=gold --yes');
    expect(await readNotes()).toEqual(['Changed without team.yaml: podLabels.tier.']);

    await write('podLabels: {team: a, tier: gold}');
    expect(await readNotes()).toEqual(calm);
  });

  test('names each value once, also in a folder without the file', async () => {
    const { run, readNotes, moveTo, directory } = await deployTeamFile();
    await run('upgrade --set podLabels.team=b,podLabels.tier=gold --yes');
    expect(await readNotes()).toEqual([
      'Your values files differ from the release: podLabels.team.',
      'Changed without team.yaml: podLabels.tier.',
    ]);

    await mkdir(join(directory, 'docs'));
    moveTo(join(directory, 'docs'));
    expect(await readNotes()).toEqual([
      'Changed without team.yaml: podLabels.team, podLabels.tier.',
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

  const { last } = await wizard(['Merge my files'], '--context lab');

  expect(last?.text).toContain(
    'Your usual install, with all its files, presets and flags, removes',
  );
  expect(last?.text).not.toContain('create-xerv-deploy');
});
