import { expect, test } from 'vitest';
import { withStartingRange } from '../../../src/questions/starting-range.ts';
import { type Layer, userValues } from '../../../src/values/layers.ts';
import type { Tree } from '../../../src/values/tree.ts';

const flag = (name: string, values: Tree): Layer => ({
  origin: { kind: 'flag', flag: name },
  values,
});
const live = (values: Tree): Layer => ({ origin: { kind: 'live', revision: 1 }, values });
const keda = flag('--autoscaling', { keda: { enabled: true } });

test.each<[number, Tree, Tree]>([
  [3, {}, { minReplicaCount: 3 }],
  [12, {}, { minReplicaCount: 12, maxReplicaCount: 24 }],
  [3, { minReplicaCount: 1 }, { minReplicaCount: 1 }],
  [3, { maxReplicaCount: 2 }, { minReplicaCount: 2, maxReplicaCount: 2 }],
])('--replicas %i with an autoscaler and %j', (replicaCount, set, expected) => {
  const layers = [live({ keda: set }), flag('--replicas', { replicaCount }), keda];
  expect(userValues(withStartingRange(layers)).keda).toEqual({ enabled: true, ...expected });
});

test('a stored replicaCount sets no minimum', () => {
  const layers = [live({ replicaCount: 3 }), keda];
  expect(withStartingRange(layers)).toEqual(layers);
});
