// @module-tag slow
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';

const here = '--context lab';
const evaluation = '--preset evaluation';

describe('a note that needs no decision', () => {
  test('is a row in the wizard and in a command, and keeps its words in JSON', async () => {
    const lab = await openLab();
    await lab.run(`install ${evaluation} --yes`);
    const second = `${here} ${evaluation} --release second`;

    const { last } = await lab.wizard([], second);
    expect(last?.text).toMatch(/Values file .*second\.yaml/);
    expect(last?.lines?.filter(({ sign }) => sign === 'warning')).toEqual([]);

    const { stdout } = await lab.run(`install ${second} --dry-run`);
    expect(stdout).toMatch(/^ {2}Values file .*second\.yaml/m);
    expect(stdout).not.toMatch(/^ ! /m);

    const json = await lab.run(`install ${second} --dry-run -o json`);
    expect(json.stdout).toMatch(/"info".*holds the values of another release.*values go to/);
  });

  test('is a row in the review of a change, and in a run that changes nothing', async () => {
    const lab = await openLab('install');
    await writeFile(join(lab.directory, 'team.yaml'), 'podLabels: {team: shop}');
    const row = /^ {2}API key +Add .* to team\.yaml/m;
    expect((await lab.run('install -f team.yaml --yes')).stdout).toMatch(row);

    const { stdout } = await lab.run('install -f team.yaml --yes');
    expect(stdout).toContain('Already up to date');
    expect(stdout).toMatch(row);
  });
});

test('a lost edit stays a warning', async () => {
  const lab = await openLab();
  await lab.run(`install ${evaluation} --log-level warn --yes`);
  const path = join(lab.directory, 'xerv-values.yaml');
  await writeFile(path, (await readFile(path, 'utf8')).replace(': warn', ': error'));
  const { stdout } = await lab.run('upgrade --log-level debug --dry-run');
  expect(stdout).toMatch(/^ ! This replaces values in .* that do not run/m);
});

test.each([
  { title: 'is complete without the first screen', keys: [], flags: evaluation, row: /pipelines/ },
  { title: 'is left out if they affect no choice', keys: ['Evaluation'], flags: '', row: /^$/ },
  {
    title: 'names the choice that they affect',
    keys: ['Production Raft cluster', 'tab'],
    flags: '',
    row: /^With XERV 0\.1\.0, your backend stays unused\.$/,
  },
])('the row of XERV’s limits $title', async ({ keys, flags, row }) => {
  const { last } = await (await openLab()).wizard(keys, `${here} ${flags}`);
  expect(last?.title).toMatch(/^Install XERV/);
  expect(last?.lines?.find(({ label }) => label === 'Limits')?.text ?? '').toMatch(row);
});
