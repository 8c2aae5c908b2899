// A pod that waits for its turn has not failed.

import { describe, expect, test } from 'vitest';
import type { Pod } from '../../../../src/cluster/objects/objects.ts';
import { findPossibleCauses } from '../../../../src/release/rollout/diagnose.ts';
import { judgeHealth } from '../../../../src/release/status/health.ts';
import { makePod, makeSet, makeSnapshot, type PodOptions } from '../../../support/snapshots.ts';
import {
  type Moment,
  quotaIsFull,
  ready,
  refuses,
  replay,
  target,
  timeAt,
  unscheduled,
  watchTimeline,
} from './replay.ts';

/** A pod that was created as the watch began. */
function otherPod(options: PodOptions = {}): Pod {
  const pod = makePod('xerv-1', options);
  return { ...pod, metadata: { ...pod.metadata, creationTimestamp: timeAt(0) } };
}

const since = (type: string, second: number) =>
  otherPod({ conditions: [{ type, status: 'True', lastTransitionTime: timeAt(second) }] });
const stoppingUntil = (second: number) => otherPod({ revision: 'old', deleted: timeAt(second) });

/** A pod whose workload is gone, as after a change from a Deployment to a StatefulSet. */
const orphaned = (pod: Pod): Pod => ({
  ...pod,
  metadata: { ...pod.metadata, ownerReferences: [] },
});

const { pods: waitingPods } = unscheduled("didn't have free ports");
const beside = (...pods: Pod[]): Moment => ({ pods: [...waitingPods, ...pods], replicas: 2 });
const pausingSince = (second: number): Moment => ({
  ...beside(since('Ready', second)),
  isPausing: true,
});

test.each([
  { refusing: 'Deployment', causes: 0 },
  { refusing: 'ReplicaSet', causes: 1 },
])('a refusal on the $refusing gives $causes causes', ({ refusing, causes }) => {
  const message = 'pods "xerv-a" is forbidden: maximum cpu usage per Container is 1';
  const setOf = (kind: string) =>
    makeSet({
      status: {
        replicas: 0,
        conditions: kind === refusing ? [{ type: 'ReplicaFailure', status: 'True', message }] : [],
      },
    });
  const snapshot = makeSnapshot({
    kind: 'Deployment',
    live: setOf('Deployment'),
    replicaSets: [setOf('ReplicaSet')],
  });
  expect(findPossibleCauses(snapshot, { target, now: 0 })).toHaveLength(causes);
});

describe('a pod that fits on no node', () => {
  const turns = {
    0: beside(stoppingUntil(30)),
    25: beside(otherPod()),
    50: pausingSince(50),
    75: ready,
  };

  test.each([
    { reasons: "didn't match Pod's node affinity/selector", seconds: 20 },
    { reasons: 'had untolerated taint {gpu: true}', seconds: 20 },
    {
      reasons: "didn't have free ports, 1 node(s) didn't match Pod's node affinity/selector",
      seconds: 170,
    },
  ])(
    'fails after $seconds s beside a long drain if the nodes $reasons',
    async ({ reasons, seconds }) => {
      const moment = {
        pods: [...unscheduled(reasons).pods, stoppingUntil(151)],
        replicas: 2,
        lacksAutoscaler: true,
      };
      expect(await watchTimeline({ 0: moment })).toMatchObject({ kind: 'failing', seconds });
    },
  );

  test.each([0, 600, -600])(
    'waits while others stop, start and pause, with our clock %i s ahead',
    async (secondsAhead) => {
      expect(await watchTimeline(turns, { secondsAhead })).toMatchObject({
        kind: 'ready',
        seconds: 75,
      });
    },
  );

  test.each([
    {
      when: 'an old pod has stopped',
      timeline: { 0: beside(stoppingUntil(30)), 26: beside() },
      failsAt: 45,
    },
    {
      when: 'an old pod has had its time to stop',
      timeline: { 0: beside(stoppingUntil(31)) },
      failsAt: 50,
    },
    {
      when: 'a pod of a removed workload has stopped',
      timeline: { 0: beside(orphaned(stoppingUntil(30))), 26: beside() },
      failsAt: 45,
    },
    {
      when: 'its creation, beside a stranger that starts',
      timeline: { 0: beside(orphaned(otherPod())) },
      failsAt: 20,
    },
    {
      when: 'a new pod has had its time to start',
      timeline: { 0: beside(otherPod()) },
      failsAt: 160,
    },
    {
      when: 'a new pod that got its node late has had that time',
      timeline: { 0: beside(stoppingUntil(60)), 60: beside(since('PodScheduled', 60)) },
      failsAt: 220,
    },
    {
      when: 'a new pod has restarted',
      timeline: { 0: beside(otherPod()), 16: beside(otherPod({ container: { restartCount: 1 } })) },
      failsAt: 35,
    },
    {
      when: 'a pause has ended',
      timeline: { 0: pausingSince(0), 11: beside(since('Ready', 0)) },
      failsAt: 30,
    },
    { when: 'a pause has lasted twice its time', timeline: { 0: pausingSince(1) }, failsAt: 40 },
    {
      when: 'its creation, beside an unready old pod',
      timeline: { 0: beside(otherPod({ revision: 'old' })) },
      failsAt: 20,
    },
    {
      when: 'its creation, beside an evicted pod',
      timeline: { 0: beside(otherPod({ phase: 'Failed' })) },
      failsAt: 20,
    },
  ])('fails 20 s after $when', async ({ timeline, failsAt }) => {
    expect(await replay(timeline)).toEqual({ kind: 'failing', seconds: failsAt });
  });

  test('does not wait beyond the time limit', async () => {
    expect(await watchTimeline(turns, { timeoutSeconds: 40 })).toMatchObject({
      kind: 'timeout',
      seconds: 40,
      notices: [],
    });
  });
});

describe('a pod that is refused while an old pod stops', () => {
  test.each([
    ['exceeded quota: team', 150],
    ['failed calling webhook "mesh"', 150],
    ['status unknown for quota: team', 150],
    ['failed quota: team: must specify limits.cpu', 10],
    ['admission webhook "rules" denied the request: exceeded quota', 10],
    ["ValidatingAdmissionPolicy 'rules' denied request", 10],
  ])('with "%s" fails after %i s', async (why, seconds) => {
    const timeline = { 0: refuses(why, [stoppingUntil(60)]), 31: refuses(why) };

    expect(await replay(timeline)).toEqual({ kind: 'failing', seconds });
  });
});

describe('a new pod that holds up the others', () => {
  const old = makePod('xerv-2', { revision: 'old', ready: true });
  const crashed = otherPod({
    container: { restartCount: 1, state: { waiting: { reason: 'CrashLoopBackOff' } } },
  });

  test.each([
    { moment: beside(otherPod(), old), causes: ['not-ready', 'unschedulable'] },
    { moment: beside(crashed, old), causes: ['crash-loop', 'unschedulable'] },
    { moment: quotaIsFull([otherPod(), old]), causes: ['not-ready', 'pods-refused'] },
  ])('leads the failure, also at the time limit: $causes', async ({ moment, causes }) => {
    expect(await watchTimeline({ 0: moment })).toMatchObject({ kind: 'failing', causes });
    expect(await watchTimeline({ 0: moment }, { timeoutSeconds: 15 })).toMatchObject({
      kind: 'timeout',
      causes,
    });
  });

  test('is not to blame if no old pod is left to make room', async () => {
    expect(await watchTimeline({ 0: beside(otherPod()) })).toMatchObject({
      causes: ['unschedulable'],
    });
  });
});

test('a ready old pod does not lengthen the wait for a full quota', async () => {
  const timeline = { 0: quotaIsFull([otherPod({ revision: 'old', ready: true })]) };

  expect(await replay(timeline)).toEqual({ kind: 'failing', seconds: 10 });
});

test.each([
  { when: 'its own workload moves', own: [otherPod()], others: [], health: 'progressing' },
  {
    when: 'another workload makes room',
    own: [],
    others: [stoppingUntil(30)],
    health: 'progressing',
  },
  { when: 'another workload only starts', own: [], others: [otherPod()], health: 'failing' },
  { when: 'nothing moves', own: [], others: [], health: 'failing' },
])('the status of a pod without a node is $health if $when', ({ own, others, health }) => {
  const main = makeSnapshot({
    pods: [...waitingPods, ...own],
    live: makeSet({ replicas: 2, status: { readyReplicas: 0 } }),
  });
  const canary = makeSnapshot({ name: 'canary', pods: others });
  const snapshot = { ...main, workloads: [...main.workloads, ...canary.workloads] };
  const now = Date.parse(timeAt(5));
  const causes = findPossibleCauses(snapshot, { target, now });

  expect(judgeHealth({ status: 'deployed', updated: timeAt(0) }, snapshot, causes, now)).toEqual({
    health,
  });
});

test.each([
  { why: 'exceeded quota: team', revision: 'new', isInDoubt: true },
  { why: 'failed calling webhook "mesh"', revision: 'new', isInDoubt: true },
  { why: 'exceeded quota: team', revision: 'old', isInDoubt: false },
  { why: 'failed quota: team: must specify limits.cpu', revision: 'new', isInDoubt: false },
])(
  'the refusal "$why" beside a ready $revision pod may be out of date: $isInDoubt',
  async (row) => {
    const moment = refuses(row.why, [otherPod({ revision: row.revision, ready: true })]);
    const { kind, advice } = await watchTimeline({ 0: moment });

    expect([kind, advice.includes('out of date')]).toEqual(['failing', row.isInDoubt]);
  },
);
