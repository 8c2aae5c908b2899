// A diagnosis repeats what Kubernetes says about a PVC or a pull, and guesses no second cause.

import { describe, expect, test } from 'vitest';
import type { Finding } from '../../../../src/checks/types.ts';
import type { ContainerStatus, Event, Pod } from '../../../../src/cluster/objects/objects.ts';
import { onlyPulls } from '../../../../src/release/rollout/causes/pull.ts';
import { findPossibleCauses } from '../../../../src/release/rollout/diagnose.ts';
import { rolloutState } from '../../../../src/release/rollout/rollout-state.ts';
import type { Snapshot } from '../../../../src/release/rollout/snapshot.ts';
import { diagnose } from '../../../support/diagnose.ts';
import { printed } from '../../../support/printed.ts';
import { makeClaim, makeEvent, makePod, makeSnapshot } from '../../../support/snapshots.ts';
import { type Moment, ready, target, unscheduled, watchTimeline } from './replay.ts';

const now = Date.parse('2026-01-31T10:01:00Z');
const failing = { values: { image: { tag: '0.1.1' } } };
const explain = (snapshot: Snapshot) => printed(diagnose(snapshot, { target, now, failing }));
const rowOf = (snapshot: Snapshot) => rolloutState(snapshot, now).pods[0]?.reason;

describe('a PVC that its provisioner refuses', () => {
  const refusal =
    'failed to provision volume with StorageClass "standard": NodePath only supports ReadWriteOnce and ReadWriteOncePod (1.22+) access modes';
  const onClaim = (reason: string, message: string, second: number) =>
    makeEvent('data-xerv-0', reason, message, second);
  const refused = onClaim('ProvisioningFailed', refusal, 15);
  const routine = [
    onClaim('Provisioning', 'External provisioner is provisioning volume', 45),
    onClaim('ExternalProvisioning', 'Waiting for a volume to be created', 45),
  ];
  const annotations = { 'volume.kubernetes.io/selected-node': 'node-1' };
  const claim = makeClaim('data-xerv-0', { phase: 'Pending', metadata: { annotations } });
  const withoutNode = (reason?: string, message = '') =>
    makePod('xerv-0', {
      node: null,
      phase: 'Pending',
      container: { state: {} },
      conditions: reason ? [{ type: 'PodScheduled', status: 'False', reason, message }] : [],
      spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-xerv-0' } }] },
    });
  const snapshotOf = (pod: Pod, events = [refused, ...routine], claims = [claim]) =>
    makeSnapshot({ pods: [pod], claims, events });

  test.each([
    ['has chosen a node', withoutNode()],
    ['has waited in vain', withoutNode('SchedulerError', 'binding volumes: deadline exceeded')],
    ['names it', withoutNode('Unschedulable', 'pod has unbound immediate PersistentVolumeClaims')],
  ])('is the only cause, and is quoted, if the scheduler %s', (_, pod) => {
    expect(explain(snapshotOf(pod))).toMatchObject([
      {
        message: 'data-xerv-0 gets no volume: the provisioner failed',
        evidence: [`ProvisioningFailed: ${refusal}`],
      },
    ]);
    expect(rowOf(snapshotOf(pod))).toBe('waiting for its PVC');
  });

  test('is quoted with its last refusal', () => {
    const events = [refused, onClaim('ProvisioningFailed', 'disk full', 20), ...routine];
    expect(explain(snapshotOf(withoutNode(), events))[0]?.evidence).toEqual([
      'ProvisioningFailed: disk full',
    ]);
  });

  test('is not quoted about a class that someone has created since', () => {
    const missing = 'storageclass.storage.k8s.io "standard" not found';
    const events = [onClaim('ProvisioningFailed', missing, 15), ...routine];
    expect(explain(snapshotOf(withoutNode(), events))).toMatchObject([
      { message: 'data-xerv-0 gets no volume: its provisioner has not created one yet' },
    ]);
  });

  test('is no cause once it is bound', () => {
    const claims = [makeClaim('data-xerv-0', { metadata: { annotations } })];
    expect(explain(snapshotOf(withoutNode(), undefined, claims))).toMatchObject([
      { message: 'xerv-0 is not ready: waiting for a node' },
    ]);
  });

  test('is still named once its events have expired, and no value is blamed', () => {
    expect(explain(snapshotOf(withoutNode(), []))).toMatchObject([
      {
        message: 'xerv-0 is not ready: waiting for its PVC',
        next: expect.stringMatching(/^See why: kubectl .*describe pvc data-xerv-0$/),
      },
    ]);
  });

  test.each([
    [withoutNode('Unschedulable', '1 Insufficient cpu'), annotations, /fits on no node/],
    [withoutNode('SchedulingGated'), annotations, /scheduling gate/],
    [withoutNode(), {}, /waiting for a node/],
  ])('hides no other reason why its pod has no node (%#)', (pod, annotations, words) => {
    const claims = [makeClaim('data-xerv-0', { phase: 'Pending', metadata: { annotations } })];
    const diagnoses = explain(snapshotOf(pod, undefined, claims));
    expect(diagnoses.find(({ object }) => object === 'Pod xerv-0')?.message).toMatch(words);
  });

  const moment = (reason: string, message = ''): Moment => ({
    ...unscheduled('pod has unbound immediate PersistentVolumeClaims'),
    isClaimPending: true,
    event: ['data-xerv-0', reason, message],
  });
  const quota = 'rpc error: code = ResourceExhausted desc = no room in the pool';
  const refuses = moment('ProvisioningFailed', quota);
  const waits = moment('ExternalProvisioning');

  test('keeps the whole time limit after one early refusal', async () => {
    const timeline = { 0: refuses, 10: waits, 400: ready };
    const { kind } = await watchTimeline(timeline, { troubleRule: { seconds: 300 } });
    expect(kind).toBe('ready');
  });

  test('is quoted after 30 s, although refusals and routine events take turns', async () => {
    const timeline = { 0: refuses, 7: waits, 15: refuses, 22: waits };
    const { news } = await watchTimeline(timeline, { timeoutSeconds: 40 });
    expect(news.filter(({ note }) => note?.isNews)).toMatchObject([
      { at: 30, note: { diagnosis: { evidence: [`ProvisioningFailed: ${quota}`] } } },
    ]);
  });

  const infeasible =
    'Volume provisioning failed with infeasible error. Retries will be delayed. rpc error: code = InvalidArgument desc = Volume capabilities not supported';

  test('fails after 30 s if the refusal is final', async () => {
    const timeline = { 0: moment('ProvisioningFailed', infeasible) };
    const result = await watchTimeline(timeline, { troubleRule: { seconds: 300 } });
    expect(result).toMatchObject({ kind: 'failing', seconds: 30, warnedAt: [] });
  });

  const causeAfter = (...events: Event[]) =>
    findPossibleCauses(snapshotOf(withoutNode(), events), { target, now, failing }).find(
      ({ diagnosis }) => diagnosis.cause === 'unbound-claim',
    );
  const repeated = onClaim('ExternalProvisioning', 'Waiting for a volume to be created', 50);

  test.each([
    [infeasible, true],
    ['rpc error: code = InvalidArgument desc = unknown parameter "tier"', true],
    ['rpc error: code = OutOfRange desc = 20Ti exceeds the limit', true],
    [refusal, true],
    ['with StorageClass "no-quota": rpc error: code = InvalidArgument desc = bad parameter', true],
    [quota, false],
    ['rpc error: code = InvalidArgument desc = failed to fetch monitor list', false],
    ['rpc error: code = InvalidArgument desc = unsupported fsType zfs', true],
    ['rpc error: code = DeadlineExceeded desc = context deadline exceeded', false],
    ['rpc error: code = InvalidArgument desc = Quota exceeded for parameter iops', false],
    ['rpc error: code = InvalidArgument desc = dial tcp: i/o timeout', false],
  ])('behind the routine event, "%s" is final: %s', (said, isFinal) => {
    expect(causeAfter(onClaim('ProvisioningFailed', said, 15), repeated)).toMatchObject({
      settles: isFinal ? 'claim' : 'never',
      isTrouble: !isFinal,
    });
  });

  test.each([
    ['its own try', onClaim('Provisioning', '', 15), 'claim'],
    ['a new try', onClaim('Provisioning', '', 20), 'never'],
    ['a milder refusal', onClaim('ProvisioningFailed', quota, 20), 'never'],
    ['a success', onClaim('ProvisioningSucceeded', '', 20), 'never'],
  ])('a final refusal and %s', (_, event, settles) => {
    const final = onClaim('ProvisioningFailed', infeasible, 15);
    expect(causeAfter(final, event, repeated)?.settles).toBe(settles);
  });

  test('is not quoted after a success, or for a new PVC of the same name', () => {
    const ofFormer = { ...refused, involvedObject: { ...refused.involvedObject, uid: 'former' } };
    expect(causeAfter(refused, onClaim('ProvisioningSucceeded', '', 20))).toBeUndefined();
    expect(causeAfter(ofFormer)).toBeUndefined();
  });
});

describe('a pod whose containers wait', () => {
  const state = { waiting: { reason: 'ContainerCreating' } };
  const containers = [
    { name: 'xerv', image: 'xerv:0.1.1' },
    { name: 'auth', image: 'haproxy:3.2' },
  ];
  function podWith(stateOfXerv: ContainerStatus['state'] = state): Pod {
    const pod = makePod('xerv-0', { phase: 'Pending', spec: { containers }, container: { state } });
    const containerStatuses = pod.status.containerStatuses.flatMap((status) => [
      { ...status, state: stateOfXerv },
      { ...status, name: 'auth' },
    ]);
    return { ...pod, status: { ...pod.status, containerStatuses } };
  }
  function on(container: string, reason: string, second: number, message = ''): Event {
    const event = makeEvent('xerv-0', reason, message, second);
    const fieldPath = `spec.containers{${container}}`;
    return { ...event, involvedObject: { ...event.involvedObject, fieldPath } };
  }
  const pulls = on('xerv', 'Pulling', 1, 'Pulling image "xerv:0.1.1"');
  const pullsAuth = on('auth', 'Pulling', 9, 'Pulling image "haproxy:3.2"');
  const fails = on('xerv', 'Failed', 5, 'Failed to pull image "xerv:0.1.1": unexpected EOF');
  const snapshotOf = (events: Event[], pod = podWith()) => makeSnapshot({ pods: [pod], events });

  test.each([
    ['its first pull', [pulls], 'xerv:0.1.1'],
    [
      'the next pull in the same second',
      [pullsAuth, pulls, on('xerv', 'Pulled', 9)],
      'haproxy:3.2',
    ],
    ['the next pull, after a lost event', [pulls, pullsAuth], 'haproxy:3.2'],
    ['a pull after a restart of the node', [on('xerv', 'Started', 0), pulls], 'xerv:0.1.1'],
    ['the pull after a retry', [fails, on('xerv', 'Pulled', 8), pullsAuth], 'haproxy:3.2'],
  ])('names the image of %s, and blames no value', (_, events, image) => {
    const diagnoses = explain(snapshotOf(events));

    expect(diagnoses).toMatchObject([
      {
        message: `xerv-0 is not ready: its node is still pulling the image ${image}`,
        next: 'The pull goes on. If it succeeds, the pod starts by itself.',
      },
    ]);
    expect(diagnoses[0]?.changes ?? diagnoses[0]?.values).toBeUndefined();
    expect(rowOf(snapshotOf(events))).toBe(`pulling image ${image}`);
  });

  test.each([
    ['the image came within a second', snapshotOf([on('xerv', 'Pulled', 1), pulls])],
    ['the container runs, and events got lost', snapshotOf([pulls], podWith({ running: {} }))],
    ['the events have expired', snapshotOf([])],
  ])('reports no pull if %s', (_, snapshot) => {
    expect(`${explain(snapshot)[0]?.message} ${rowOf(snapshot)}`).not.toContain('pulling');
  });

  test('names the right image if the event names no container', () => {
    const events = [makeEvent('xerv-0', 'Pulling', 'Pulling image "xerv:0.1.1"')];
    expect(rowOf(snapshotOf(events))).toBe('pulling image xerv:0.1.1');
  });

  test('does not blame a NetworkPolicy for a proxy that is being pulled', () => {
    const proxy = { name: 'istio-proxy', image: 'proxy:1' };
    const pod = makePod('xerv-0', {
      spec: { containers: [proxy] },
      container: { ...proxy, state },
    });
    const events = [on(proxy.name, 'Pulling', 1, 'Pulling image "proxy:1"')];
    const meshCutOff = { message: 'The mesh is cut off.' } as Finding;
    const adviceOn = (snapshot: Snapshot) =>
      diagnose(snapshot, { target, now, meshCutOff })[0]?.next;

    expect(adviceOn(snapshotOf(events, pod))).not.toContain('cut off');
    expect(adviceOn(snapshotOf([], pod))).toContain('cut off');
  });

  const again = on('xerv', 'Pulling', 20, 'Pulling image "xerv:0.1.1"');
  const backsOff = podWith({ waiting: { reason: 'ImagePullBackOff' } });

  test.each([
    ['its status says so', snapshotOf([fails, again], backsOff)],
    ['only an event says so', snapshotOf([fails, again])],
    ['the next container pulls', snapshotOf([pulls, fails, pullsAuth])],
  ])('keeps a failed pull during another one, if %s', (_, snapshot) => {
    const diagnoses = diagnose(snapshot, { target, now, failing });
    expect(diagnoses[0]?.evidence.join()).toContain('unexpected EOF');
    expect([onlyPulls(diagnoses), rowOf(snapshot)?.includes('pulling')]).toEqual([false, false]);
  });
});

const gate = { readinessGates: [{ conditionType: 'elb' }] };

test.each([
  ['runs, but is not ready', {}, true],
  ['keeps crashing', { container: { state: { terminated: { exitCode: 1 } } } }, true],
  ['has no node', { node: null, container: { state: {} } }, false],
  [
    'has not started',
    { container: { state: { waiting: { reason: 'ContainerCreating' } } } },
    false,
  ],
  ['only waits for a readiness gate', { spec: gate, container: { ready: true } }, false],
])('if a new XERV %s, the advice on another image fits', (_, options, isAdvised) => {
  const [diagnosis] = explain(makeSnapshot({ pods: [makePod('xerv-0', options)] }));
  expect(diagnosis?.next.includes('another image')).toBe(isAdvised);
});
