import { describe, expect, test } from 'vitest';
import { trialGate } from '../../../../src/base/labels.ts';
import { findClosedGates } from '../../../../src/release/rollout/pod-state.ts';
import { makePod, type PodOptions } from '../../../support/snapshots.ts';
import {
  type Moment,
  ready,
  starting,
  type Timeline,
  unscheduled,
  watchTimeline,
} from './replay.ts';

const failingProbe: Moment = {
  ...starting,
  event: ['xerv-0', 'Unhealthy', 'Readiness probe failed: statuscode: 503 token=hunter2'],
};
const withPod = (options: PodOptions): Moment => ({ pods: [makePod('xerv-0', options)] });
const gated = (type: string, status = 'False', isReady = true) =>
  makePod('xerv-0', {
    spec: { readinessGates: [{ conditionType: type }] },
    container: { ready: isReady },
    conditions: [{ type, status, message: 'Health checks failed' }],
  });

const pending = makePod('xerv-0', {
  phase: 'Pending',
  spec: { initContainers: [{ name: 'prepare' }] },
});
const initContainerStatuses = pending.status.containerStatuses.map((one) => ({
  ...one,
  name: 'prepare',
}));
const initialising = {
  ...pending,
  status: { ...pending.status, initContainerStatuses, containerStatuses: [] },
};

async function watch(timeline: Timeline) {
  const result = await watchTimeline(timeline, {
    timeoutSeconds: 75,
    troubleRule: { seconds: 300 },
  });
  return { ...result, printed: result.news.filter(({ note }) => note?.isNews) };
}

describe.each<[string, Moment, RegExp]>([
  ['a failing probe', failingProbe, /readiness probe fails.*503 token=(?!hunter2)/],
  ['an init container', { pods: [initialising] }, /prepare.*is still running/],
  ['a readiness gate', { pods: [gated('elb/target')] }, /gate elb.target is closed.*Health checks/],
  ['an ended pod', withPod({ phase: 'Failed' }), /stopped by its node/],
  ['an old pod', withPod({ revision: 'old' }), /still runs the earlier revision/],
  [
    'a container that is being killed',
    {
      ...starting,
      event: ['xerv-0', 'Killing', 'Container xerv failed startup probe, will be restarted'],
    },
    /startup probe/,
  ],
  [
    'a node on its way',
    unscheduled('Insufficient cpu', 'TriggeredScaleUp', 'pod triggered scale-up'),
    /scale-up/,
  ],
  [
    'a volume on another node',
    { ...starting, event: ['xerv-0', 'FailedAttachVolume', 'Multi-Attach error for volume "a"'] },
    /Multi-Attach/,
  ],
  [
    'a provisioner',
    {
      ...starting,
      isClaimPending: true,
      event: ['data-xerv-0', 'ExternalProvisioning', 'Waiting'],
    },
    /provisioner has not created/,
  ],
])('%s', (_, held, words) => {
  test('gets the diagnosis of its timeout after 30 s, with a countdown', async () => {
    const { kind, seconds, printed, news, diagnoses, warnedAt } = await watch({ 0: held });
    expect([kind, seconds, warnedAt]).toEqual(['timeout', 75, []]);
    expect(printed).toMatchObject([{ at: 30, note: { diagnosis: diagnoses[0] } }]);
    expect(JSON.stringify(printed)).toMatch(words);
    expect(news.find(({ wait }) => wait?.giveUp)).toMatchObject({
      at: 30,
      wait: { milliseconds: 45_000 },
    });
  });

  test.each([
    [25, 0],
    [60, 1],
  ])('that passes after %i s succeeds with %i notes', async (second, count) => {
    const { kind, printed } = await watch({ 0: held, [second]: ready });
    expect([kind, printed.length]).toEqual(['ready', count]);
  });
});

test('the note goes once its pod is ready, and the next slow member is no news', async () => {
  const members = (readyCount: number): Moment => ({
    replicas: 2,
    pods: [0, 1]
      .slice(0, readyCount + 1)
      .map((n) => makePod(`xerv-${n}`, { ready: n < readyCount })),
  });
  const { news } = await watch({ 0: members(0), 35: members(1), 70: members(2) });
  const notes = news.filter((one) => 'note' in one).map(({ at, note }) => `${at} ${note?.isNews}`);
  expect(notes).toEqual(['30 true', '35 undefined', '65 false', '70 undefined']);
});

test('a slow pod’s next cause is news once it has lasted, too', async () => {
  const { printed } = await watch({ 0: starting, 40: failingProbe });
  expect(printed.map(({ at }) => at)).toEqual([30, 70]);
});

test('a trouble comes first', async () => {
  const full = unscheduled('Insufficient cpu');
  const event = ['data-xerv-0', 'ExternalProvisioning', 'Waiting'] as const;
  const { printed, warnedAt } = await watch({
    0: { ...full, lacksAutoscaler: true, isClaimPending: true, event },
  });
  expect([printed, warnedAt.length]).toEqual([[], 1]);
});

test.each([
  ['False', 'condition False: Health checks failed'],
  ['', 'Health checks failed'],
])('a closed gate with the status “%s” is quoted as “%s”', async (status, quote) => {
  const { diagnoses } = await watch({ 0: { pods: [gated('elb/target', status)] } });
  expect(diagnoses[0]?.evidence).toEqual([quote]);
});

test.each([
  ['it is open', gated('elb/target', 'True')],
  ['a container is not ready', gated('elb/target', 'False', false)],
  ['it is the trial’s own', gated(trialGate)],
])('a gate is no reason if %s', (_, pod) => {
  expect(findClosedGates(pod)).toEqual([]);
});
