import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root } from '../../../../scripts/setup.mjs';
import { stackLayers } from '../../../../src/plan/input/stack-layers.ts';
import { userValues } from '../../../../src/values/layers.ts';
import { setFlag } from '../../../../src/values/set-flag.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import type { Choices } from '../../../../src/wizard/choices/choices.ts';
import { valuesOf } from '../../../../src/wizard/choices/values-of.ts';
import { openLabWithAddOns } from '../../../support/memory/add-on-lab.ts';
import { deployedValues } from '../../../support/memory/helm.ts';
import { outputOf } from '../../../support/memory/output-of.ts';

const range = { 'min-replicas': '4', 'max-replicas': '30' };
const hpa = { enabled: true, minReplicas: 4, maxReplicas: 30 };
const keda = { enabled: true, minReplicaCount: 4, maxReplicaCount: 30 };
const redis = { dispatch: { backend: 'redis' } };

test.each<{ name: string; live: Tree; answers: Choices['answers']; result: Tree }>([
  {
    name: 'an HPA',
    live: {},
    answers: { autoscaling: 'hpa', ...range },
    result: { autoscaling: hpa },
  },
  { name: 'KEDA', live: {}, answers: { autoscaling: 'keda', ...range }, result: { keda } },
  {
    name: 'KEDA in place of an HPA',
    live: { autoscaling: hpa },
    answers: { autoscaling: 'keda' },
    result: { autoscaling: { ...hpa, enabled: false }, keda },
  },
  {
    name: 'KEDA again, after the range has changed',
    live: { autoscaling: hpa, keda: { enabled: false, minReplicaCount: 2, maxReplicaCount: 3 } },
    answers: { autoscaling: 'keda' },
    result: { autoscaling: { ...hpa, enabled: false }, keda },
  },
  {
    name: 'no autoscaler in place of an HPA',
    live: { autoscaling: hpa },
    answers: { autoscaling: 'none' },
    result: { autoscaling: { ...hpa, enabled: false }, keda: { enabled: false }, replicaCount: 4 },
  },
  {
    name: 'an HPA in place of KEDA that scales to zero',
    live: { keda: { ...keda, minReplicaCount: 0 }, autoscaling: { minReplicas: 8 } },
    answers: { autoscaling: 'hpa', 'max-replicas': '5' },
    result: {
      keda: { ...keda, minReplicaCount: 0, maxReplicaCount: 5, enabled: false },
      autoscaling: { enabled: true, minReplicas: 1, maxReplicas: 5 },
    },
  },
])('choosing $name writes only what that needs', ({ live, answers, result }) => {
  const { layers } = stackLayers(
    { answers, sparesIdleAutoscaler: true },
    { revision: 1, values: { ...redis, ...live } },
  );
  expect(userValues(layers)).toEqual({ ...redis, ...result });
});

function chooseInWizard(answers: Choices['answers'], live: Tree, files = {}) {
  const choices = { intent: 'change', presets: [], files: Object.keys(files), edits: {}, answers };
  const release = { revision: 1, values: { ...redis, ...live } };
  const sources = { presets: [], files, secrets: {}, facts: {}, live: release };
  return valuesOf(choices as unknown as Choices, sources);
}

test.each([
  { name: 'an answer', answers: { replicas: '3' }, live: {} },
  { name: 'the release', answers: {}, live: { replicaCount: 3 } },
])('in the wizard, the replicas of $name become the minimum of an HPA', ({ answers, live }) => {
  const { given } = chooseInWizard({ ...answers, autoscaling: 'hpa' }, live);
  expect(given.autoscaling).toEqual({ enabled: true, minReplicas: 3 });
  expect([given.keda, given.replicaCount ?? undefined]).toEqual([undefined, undefined]);
});

test('the replicas of the user’s file stay beside an HPA, so that a job can deploy that file', () => {
  const { given } = chooseInWizard({ autoscaling: 'hpa' }, {}, { 'my.yaml': { replicaCount: 3 } });
  expect(given).toMatchObject({ replicaCount: 3, autoscaling: { enabled: true, minReplicas: 3 } });
});

test.each([
  { minReplicas: 4, replicaCount: null, result: 4 },
  { minReplicas: 1, replicaCount: null, result: 1 },
  { minReplicas: 4, replicaCount: 2, result: 2 },
])('without its HPA of at least $minReplicas, $replicaCount replicas become $result', (row) => {
  const { minReplicas, replicaCount, result } = row;
  const live = { replicaCount, autoscaling: { enabled: true, minReplicas } };
  expect(chooseInWizard({ autoscaling: 'none' }, live).values.replicaCount).toBe(result);
});

test.each<{ answers: Choices['answers']; range: readonly (number | undefined)[] }>([
  { answers: {}, range: [4, 30] },
  { answers: { 'max-replicas': '2' }, range: [undefined, 2] },
  { answers: { replicas: '6' }, range: [6, 30] },
  { answers: { replicas: '40' }, range: [40, 80] },
])('flags that switch to KEDA with $answers give the range $range', ({ answers, range }) => {
  const live = { revision: 1, values: { ...redis, autoscaling: hpa } };
  const { layers } = stackLayers({ answers: { autoscaling: 'keda', ...answers } }, live);
  const [minReplicaCount, maxReplicaCount] = range;
  expect(userValues(layers).keda).toEqual({ enabled: true, minReplicaCount, maxReplicaCount });
});

test('a switch takes no range from a file, which other environments may share', () => {
  const files = [{ path: 'xerv-values.yaml', values: { ...redis, autoscaling: hpa } }];
  const { layers } = stackLayers({ files, answers: { autoscaling: 'keda' } });
  expect(userValues(layers).keda).toEqual({ enabled: true });
});

test('a new bound also replaces the other autoscaler’s, which a later switch would take', () => {
  const values = { ...redis, autoscaling: hpa, keda: { maxReplicaCount: 30 } };
  const answers = { 'min-replicas': '5', 'max-replicas': '40' };
  const { layers } = stackLayers({
    files: [{ path: 'my.yaml', values }],
    answers,
    sparesIdleAutoscaler: true,
  });
  expect(userValues(layers).keda).toEqual({ maxReplicaCount: 40 });
});

test('an answer for an HPA is not lost beside a --set for KEDA', () => {
  const sets = [setFlag('keda.enabled', true)];
  const { layers } = stackLayers({
    answers: { autoscaling: 'hpa' },
    sets,
    sparesIdleAutoscaler: true,
  });
  expect(userValues(layers)).toEqual({ autoscaling: { enabled: true }, keda: { enabled: true } });
});

describe('a job with only flags', { tags: 'slow' }, () => {
  const job = 'install --backend redis --redis-bundled --min-replicas 2 --max-replicas 3 --yes';

  test.each([
    { chart: 'the bundled chart', flag: '' },
    { chart: 'a copy of the chart', flag: `--chart ${join(root, 'charts/xerv')}` },
  ])('changes nothing if the release of $chart has both ranges', async ({ flag }) => {
    const lab = await openLabWithAddOns();
    const line = `${job} --autoscaling hpa ${flag}`;
    await outputOf(
      lab,
      `${line} --set keda.enabled=false,keda.minReplicaCount=2,keda.maxReplicaCount=3`,
    );
    expect(await outputOf(lab, line)).toContain('Already up to date');
  });

  test('repeats no switch that somebody has rolled back', async () => {
    const lab = await openLabWithAddOns();
    const switched = `${job} --autoscaling keda --keda-triggers cpu --xerv-version 0.1.1`;
    await outputOf(lab, job.replace(/--min.* 3/, ''));
    for (const line of [`${job} --autoscaling hpa`, switched, 'rollback 1 --yes'])
      await outputOf(lab, line);
    expect(await outputOf(lab, switched, 2)).toContain('that a rollback has undone');
  });

  test('switches the autoscaler, but drops no range', async () => {
    const lab = await openLabWithAddOns();
    const line = `${job} --autoscaling`;
    await outputOf(lab, `${line} hpa`);
    await outputOf(lab, `${line.replace(' --max-replicas 3', '')} keda --keda-triggers cpu`, 2);
    await outputOf(lab, `${line} keda --keda-triggers cpu`);
    expect(deployedValues(lab.api).keda).toMatchObject({ enabled: true, maxReplicaCount: 3 });
  });
});
