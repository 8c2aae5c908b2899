// Only a job's own stop lets a job start XERV again.

import { expect, test } from 'vitest';
import { deployedValues } from '../../support/memory/helm.ts';
import type { Lab } from '../../support/memory/lab.ts';
import { runHelmTest, upgradeWithHelm } from '../../support/memory/others.ts';
import { correctionOf, outputOf, runAsPerson } from '../../support/memory/output-of.ts';
import { both, job, openTeam, save } from '../../support/memory/team.ts';

const slow = { tags: 'slow' };
const start = `${job} --replicas 1`;
const stop = 'upgrade --replicas 0';

async function runThroughTee(lab: Lab, line: string): Promise<void> {
  lab.streams.redirected = 'output';
  await outputOf(lab, line);
  delete lab.streams.redirected;
}

test('after a person’s stop, the job is refused, and prints the command that starts XERV', async () => {
  const lab = await openTeam('--replicas 1');
  await runAsPerson(lab, stop);
  runHelmTest(lab.api);
  expect(await outputOf(lab, start, 2)).toContain('--confirm=xerv:hotfix');

  await outputOf(lab, `${await correctionOf(lab, start, 'To start XERV')} --yes`);
  expect(deployedValues(lab.api).replicaCount).toBe(1);
  await outputOf(lab, start);
});

test('a job may stop XERV for a migration, and start it again', async () => {
  const lab = await openTeam('--replicas 1');
  await outputOf(lab, `${stop} --yes`);
  await outputOf(lab, start);
});

test.for<[string, (lab: Lab) => Promise<unknown>]>([
  ['a stop through tee', (lab) => runThroughTee(lab, `${stop} --yes`)],
  ['a stop beside the files', (lab) => runAsPerson(lab, `install ${both} --replicas 0`)],
  [
    'a rollback to a stopped revision',
    async (lab) => {
      await outputOf(lab, `${stop} --yes`);
      await outputOf(lab, start);
      await runAsPerson(lab, 'rollback');
      await save(lab, 'prod.yaml', 'podLabels: {tier: next}');
    },
  ],
  [
    'a stop that the job repeats',
    async (lab) => {
      await runAsPerson(lab, stop);
      await outputOf(lab, `upgrade ${both} --replicas 0 --yes`);
    },
  ],
])('%s holds the job back, until it has the consent', slow, async ([, stopXerv]) => {
  const lab = await openTeam('--replicas 1');
  await stopXerv(lab);
  await outputOf(lab, start, 2);
  await outputOf(lab, `${start} --confirm=xerv:hotfix`);
});

test('a new number of replicas in a file does not end a person’s stop', slow, async () => {
  const lab = await openTeam('--backend redis --redis-bundled');
  await runAsPerson(lab, stop);
  await save(lab, 'prod.yaml', 'podLabels: {tier: prod}\nreplicaCount: 2');
  const line = `${job} --backend redis --redis-bundled`;
  expect(await correctionOf(lab, line, 'To start XERV')).toContain('upgrade --replicas 2');
});

test.for<[string, (lab: Lab) => Promise<unknown>]>([
  ['plain helm has stopped XERV', async ({ api }) => upgradeWithHelm(api, { replicaCount: 0 })],
  [
    'a person’s stop has ended, and the job has stopped XERV',
    async (lab) => {
      await runAsPerson(lab, stop);
      await runAsPerson(lab, 'upgrade --replicas 1');
      await outputOf(lab, `${stop} --yes`);
    },
  ],
  [
    'a person’s stop has ended, and plain helm has stopped XERV',
    async (lab) => {
      await runAsPerson(lab, stop);
      await upgradeWithHelm(lab.api, { replicaCount: 1 });
      await upgradeWithHelm(lab.api, { replicaCount: 0 });
    },
  ],
])('the job starts XERV if %s', slow, async ([, stopXerv]) => {
  const lab = await openTeam('--replicas 1');
  await stopXerv(lab);
  await outputOf(lab, start);
});

test('a script behind a pipe may start what it has stopped', slow, async () => {
  const lab = await openTeam('--replicas 1');
  await runThroughTee(lab, `${stop} --yes`);
  await runThroughTee(lab, start);
});

test('once the files have deployed the stop, an edit of them ends it', slow, async () => {
  const lab = await openTeam();
  await runAsPerson(lab, stop);
  await save(lab, 'prod.yaml', 'podLabels: {tier: prod}\nreplicaCount: 0');
  await outputOf(lab, job);
  await save(lab, 'prod.yaml', 'podLabels: {tier: prod}\nreplicaCount: 1');
  await outputOf(lab, job);
});
