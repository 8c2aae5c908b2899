import { expect, test } from 'vitest';
import { stackLayers } from '../../../../src/plan/input/stack-layers.ts';
import { userValues } from '../../../../src/values/layers.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import type { Choices } from '../../../../src/wizard/choices/choices.ts';
import { valuesOf } from '../../../../src/wizard/choices/values-of.ts';
import { openLab } from '../../../support/memory/lab.ts';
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
      keda: { ...keda, minReplicaCount: 0, enabled: false },
      autoscaling: { enabled: true, minReplicas: 1, maxReplicas: 5 },
    },
  },
])('choosing $name writes only what that needs', ({ live, answers, result }) => {
  const { layers } = stackLayers({ answers }, { revision: 1, values: { ...redis, ...live } });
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

test('a job’s flags still pass if the release has both ranges', { tags: 'slow' }, async () => {
  const flags = '--backend redis --redis-bundled --autoscaling hpa --min-replicas 1';
  const job = `install ${flags} --max-replicas 3 --skip-check XV-410=lab`;
  const lab = await openLab(
    `${job} --set keda.enabled=false,keda.minReplicaCount=1,keda.maxReplicaCount=3`,
  );
  expect(await outputOf(lab, `${job} --yes`)).not.toContain('--reset-values');
});
