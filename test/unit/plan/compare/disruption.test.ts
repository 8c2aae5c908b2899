import { expect, test } from 'vitest';
import type { Pod } from '../../../../src/cluster/objects/objects.ts';
import { estimateDisruption } from '../../../../src/plan/compare/disruption.ts';
import type { PlannedObject } from '../../../../src/release/preview.ts';
import { identified } from '../../../support/identified.ts';
import { manifestOf, scaledObject } from '../../../support/memory/manifests.ts';
import { makePod } from '../../../support/snapshots.ts';

const changed = (path: string): PlannedObject => ({
  ...identified('StatefulSet/xerv'),
  action: 'changed',
  changes: [{ kind: 'changed', path, before: 'info', after: 'debug' }],
});
const scalerId = identified('ScaledObject/xerv').id;
const workload = { metadata: { name: 'xerv' }, spec: { replicas: 3 } };
const change = {
  ...identified('StatefulSet/xerv'),
  before: workload,
  after: workload,
  pods: undefined,
  surplus: [],
  outdated: [],
  leftovers: [],
  upToDate: [],
  templateOf: ({ spec }: Pod) => spec,
};

test('a changed pod template restarts all pods, one at a time', () => {
  expect(estimateDisruption([changed('spec.template.spec')], [change])).toEqual([
    {
      workload: 'StatefulSet/xerv',
      restarts: 3,
      atOnce: 1,
      message: '3 pods restart, one at a time',
    },
  ]);
  expect(estimateDisruption([changed('spec.replicas')], [change])).toEqual([]);
});

test.each([
  [{ minReplicaCount: 1 }, ['the autoscaler may stop up to 2 of 3 pods']],
  [{ minReplicaCount: 3, idleReplicaCount: 0 }, ['the autoscaler may stop every pod']],
  [{ minReplicaCount: 3 }, []],
  [{ minReplicaCount: 12 }, ['9 pods start, to reach the autoscaler’s minimum of 12']],
  [{ minReplicaCount: 12, idleReplicaCount: 0 }, ['the autoscaler may stop every pod']],
])('a new ScaledObject with %j says %j', (spec, messages) => {
  const created: PlannedObject = {
    ...identified('ScaledObject/xerv'),
    action: 'created',
    changes: [],
  };
  const scaler = manifestOf([{ ...scaledObject, spec }]).objects[0];
  const found = estimateDisruption(
    [changed('spec.replicas'), created],
    [{ ...change, scaler, scalerId }],
  );
  expect(found.map(({ message }) => message)).toEqual(messages);
});

test.each([
  [changed('spec.minReplicaCount'), 1],
  [changed('metadata.labels.team'), 0],
  [{ action: 'unchanged', changes: [] }, 0],
] as const)('an existing autoscaler gets a row only if its spec changes: %j', (planned, rows) => {
  const objects = [changed('spec.replicas'), { ...planned, ...identified('ScaledObject/xerv') }];
  const scaler = manifestOf([{ ...scaledObject, spec: { minReplicaCount: 1 } }]).objects[0];
  expect(estimateDisruption(objects, [{ ...change, scaler, scalerId }])).toHaveLength(rows);
});

test.each([
  { kind: 'ScaledObject', before: { spec: { replicas: 0 } }, rows: 1 },
  { kind: 'HorizontalPodAutoscaler', before: { spec: { replicas: 0 } }, rows: 0 },
  { kind: 'ScaledObject', before: undefined, rows: 0 },
])('a $kind starts the pods of $before: $rows', ({ kind, rows, ...row }) => {
  const before = row.before && { ...change.before, ...row.before };
  const spec = { minReplicaCount: 2, minReplicas: 2 };
  const scaler = manifestOf([{ ...scaledObject, kind, spec }]).objects[0];
  const planned = { ...changed('spec.minReplicas'), ...identified('ScaledObject/xerv') };
  const idle = { ...change, before, after: before, pods: [], scaler, scalerId };
  expect(estimateDisruption([changed('metadata.labels.a'), planned], [idle])).toHaveLength(rows);
});

test('after a failed rollout, some pods may stay as they are', () => {
  const template = [changed('spec.template.spec')];
  const before = { ...workload, status: { updatedReplicas: 1 } };
  expect(estimateDisruption(template, [{ ...change, before }])[0]?.message).toMatch(
    /^up to 3 pods restart, one at a time/,
  );
});

test.for([
  ['StatefulSet', 5, 5, 1, ['1 pod restarts']],
  ['StatefulSet', 3, 3, 3, ['3 pods restart, one at a time']],
  ['StatefulSet', 3, 2, 0, ['1 pod starts']],
  ['Deployment', 1, 2, 1, ['1 extra pod from the unfinished rollout stops']],
  ['Deployment', 1, 1, 0, []],
  ['Deployment', 1, 1, 1, ['1 pod restarts: a new pod starts first']],
  ['Deployment', 1, 0, 0, ['1 pod starts']],
  [
    'Deployment',
    3,
    4,
    2,
    ['1 extra pod from the unfinished rollout stops', '1 pod restarts: a new pod starts first'],
  ],
] as const)(
  'a rollback of a %s with %d replicas and %d pods, %d of them outdated, says %j',
  ([kind, replicas, count, outdated, messages]) => {
    const object = `${kind}/xerv`;
    const stored = { ...workload, spec: { replicas } };
    const pods = Array.from({ length: count }, (_, index) => makePod(`xerv-${index}`));
    const found = estimateDisruption(
      [{ ...changed('spec.template.spec'), ...identified(object) }],
      [
        {
          ...change,
          ...identified(object),
          before: stored,
          after: stored,
          pods,
          outdated: pods.slice(0, outdated),
        },
      ],
      true,
    );
    expect(found.map(({ message }) => message)).toEqual(messages);
  },
);

test('a workload that restarts for a new key gets no second row for its restarts', () => {
  const fewer = { ...change, after: { ...workload, spec: { replicas: 2 } } };
  const found = estimateDisruption([changed('spec.template.spec')], [fewer], true, [change.id]);
  expect(found.map(({ message }) => message)).toEqual(['1 pod stops for good']);
});

test.each([
  [3, ['3 pods stop for good']],
  [0, []],
])('removing a workload with %i replicas says %j', (replicas, messages) => {
  const removed: PlannedObject = { ...changed('spec'), action: 'removed', changes: [] };
  const before = { ...workload, spec: { replicas } };
  const found = estimateDisruption([removed], [{ ...change, before, after: undefined }]);
  expect(found.map(({ message }) => message)).toEqual(messages);
});
