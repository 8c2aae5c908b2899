// Replays slow rollouts through the watch. Each must get its whole grace period, and then fail.

import { describe, expect, test } from 'vitest';
import {
  defaultGracePeriods,
  type GracePeriods,
} from '../../../../src/release/rollout/causes/possible-cause.ts';
import { makePod } from '../../../support/snapshots.ts';
import {
  type Moment,
  quotaIsFull,
  ready,
  readyPod,
  refuses,
  replay,
  starting,
  type Timeline,
  unscheduled,
  watchTimeline,
} from './replay.ts';

const waiting = (reason: string, message = '', more = {}): Moment => ({
  pods: [makePod('xerv-0', { container: { state: { waiting: { reason, message } }, ...more } })],
});
const pullFails = (name: string) => waiting('ErrImagePull', '429 Too Many Requests', { name });
const crashes = (name: string, restartCount: number) =>
  waiting('CrashLoopBackOff', '', { name, restartCount });
const lacksSecret = (secret: string) =>
  waiting('CreateContainerConfigError', `secret "${secret}" not found`);
const creationFails = (name: string) =>
  waiting('CreateContainerError', 'context deadline exceeded', { name });

const afterFailedHook = {
  restartCount: 1,
  lastState: { terminated: { exitCode: 137, message: 'Pipeline not loaded: connection refused' } },
};

const preparing = (reason: string, message: string): Moment => ({
  ...waiting('ContainerCreating'),
  event: ['xerv-0', reason, message],
});
const mountFails = preparing('FailedMount', 'MountVolume.SetUp failed: device is busy');
const sandboxFails = preparing('FailedCreatePodSandBox', 'failed to assign an IP address');

const lacksCpu = (reason?: string, answer?: string) =>
  unscheduled('Insufficient cpu', reason, answer);
const scalesUp = lacksCpu('TriggeredScaleUp');
const scaleUpFails = lacksCpu('FailedScaleUp');

const provisioning = (reason: string): Moment => ({
  ...unscheduled('pod has unbound immediate PersistentVolumeClaims'),
  isClaimPending: true,
  event: ['data-xerv-0', reason, ''],
});
const oldPod = (restartCount: number): Moment => ({
  pods: [makePod('xerv-0', { revision: 'old', container: { restartCount } })],
});

interface SlowRollout {
  readonly when: string;
  readonly timeline: Timeline;
  /** When the watch gives up if the last moment lasts. */
  readonly failsAt: number;
}

/** The type demands a row for every grace period. */
const slowRollouts: Record<keyof GracePeriods, readonly [SlowRollout, ...SlowRollout[]]> = {
  image: [
    { when: 'a pull needs a retry', timeline: { 0: pullFails('xerv') }, failsAt: 20 },
    {
      when: 'two pulls each need a retry',
      timeline: { 0: pullFails('init'), 14: pullFails('xerv') },
      failsAt: 34,
    },
  ],
  crash: [
    {
      when: 'two containers crash in turn',
      timeline: { 0: crashes('init', 1), 24: crashes('shipper', 1) },
      failsAt: 54,
    },
    {
      when: 'a container crashes twice',
      timeline: { 0: crashes('xerv', 0), 2: starting, 10: crashes('xerv', 1) },
      failsAt: 40,
    },
    {
      when: 'a start fails after the wait for a certificate',
      timeline: { 0: lacksSecret('tls'), 60: waiting('RunContainerError') },
      failsAt: 90,
    },
  ],
  config: [
    { when: 'a Secret comes late', timeline: { 0: lacksSecret('db') }, failsAt: 20 },
    {
      when: 'two Secrets come late in turn',
      timeline: { 0: lacksSecret('db'), 15: lacksSecret('mail') },
      failsAt: 35,
    },
    {
      when: 'a busy node fails to create two containers in turn',
      timeline: { 0: creationFails('init'), 15: creationFails('xerv') },
      failsAt: 35,
    },
  ],
  controller: [
    {
      when: 'a certificate takes minutes',
      timeline: { 0: lacksSecret('tls') },
      failsAt: 180,
    },
  ],
  preparation: [
    {
      when: 'the sandbox fails after a slow mount',
      timeline: { 0: mountFails, 25: sandboxFails },
      failsAt: 55,
    },
    {
      when: 'the sandbox fails after a late Secret is mounted',
      timeline: { 0: preparing('FailedMount', 'secret "db" not found'), 16: sandboxFails },
      failsAt: 46,
    },
    ...['Multi-Attach error', 'Waiting for detach'].map((words) => ({
      when: `a mount fails after "${words}"`,
      timeline: { 0: preparing('FailedAttachVolume', `${words} for volume "pv"`), 60: mountFails },
      failsAt: 90,
    })),
  ],
  unschedulable: [
    {
      when: 'a stopping pod holds the port',
      timeline: { 0: unscheduled("didn't have free ports") },
      failsAt: 20,
    },
    {
      when: 'the autoscaler declines late',
      timeline: { 0: lacksCpu(), 40: lacksCpu('NotTriggerScaleUp') },
      failsAt: 60,
    },
  ],
  newNode: [
    { when: 'the autoscaler is silent', timeline: { 0: lacksCpu() }, failsAt: 300 },
    {
      when: 'a scale-up fails late',
      timeline: { 0: lacksCpu(), 10: scalesUp, 310: scaleUpFails },
      failsAt: 610,
    },
    {
      when: 'the autoscaler backs off after a failure',
      timeline: { 0: scalesUp, 30: scaleUpFails, 40: lacksCpu('NotTriggerScaleUp') },
      failsAt: 330,
    },
    {
      when: 'Karpenter withdraws its node',
      timeline: {
        0: lacksCpu('Nominated'),
        30: lacksCpu('FailedScheduling', 'Failed to schedule pod'),
      },
      failsAt: 330,
    },
  ],
  claim: [
    {
      when: 'a slow provisioner fails',
      timeline: { 0: provisioning('ExternalProvisioning'), 40: provisioning('ProvisioningFailed') },
      failsAt: 70,
    },
  ],
  refused: [
    {
      when: 'a quota is full for a moment',
      timeline: { 0: quotaIsFull([]) },
      failsAt: 10,
    },
  ],
  backOff: [
    {
      when: 'a webhook stops answering after the first pod',
      timeline: { 0: refuses('failed calling webhook "mesh"', [readyPod]) },
      failsAt: 120,
    },
    {
      when: 'a quota holds up two pods in turn',
      timeline: { 0: quotaIsFull([]), 7: quotaIsFull([readyPod]) },
      failsAt: 130,
    },
  ],
  blocked: [
    {
      when: 'an unready old pod restarts',
      timeline: { 0: oldPod(0), 40: oldPod(1) },
      failsAt: 70,
    },
  ],
  gone: [
    {
      when: 'someone deletes the workload to replace it',
      timeline: { 0: { pods: [], isGone: true } },
      failsAt: 8,
    },
  ],
};

const periods = Object.keys(defaultGracePeriods) as (keyof GracePeriods)[];

describe.each(periods)('the grace period %s', (period) => {
  test('lets a rollout recover at the last moment, and is announced once', {
    tags: 'slow',
  }, async () => {
    const [{ timeline, failsAt }] = slowRollouts[period];
    const limit = period === 'newNode' ? '5 minutes' : `${defaultGracePeriods[period]} s`;

    expect(await watchTimeline({ ...timeline, [failsAt]: ready })).toMatchObject({
      kind: 'ready',
      seconds: failsAt,
      notices: [expect.stringContaining(limit)],
    });
  });

  test.each(slowRollouts[period])(
    'ends after $failsAt s if $when',
    { tags: 'slow' },
    async ({ timeline, failsAt }) => {
      expect(await replay(timeline)).toEqual({ kind: 'failing', seconds: failsAt });

      const without = await replay(timeline, { ...defaultGracePeriods, [period]: 0 });
      expect(without.kind).toBe('failing');
      expect(without.seconds).toBeLessThan(failsAt);
    },
  );
});

test.each([
  { when: 'every scale-up fails', turns: [scaleUpFails, scalesUp], failsAt: 300 },
  {
    when: 'a provisioner keeps failing',
    turns: [provisioning('ProvisioningFailed'), provisioning('ExternalProvisioning')],
    failsAt: 30,
  },
  { when: 'two Secrets are missing', turns: [lacksSecret('db'), lacksSecret('tls')], failsAt: 30 },
  { when: 'the mount and the sandbox fail', turns: [mountFails, sandboxFails], failsAt: 30 },
])('causes that take turns get no new grace period if $when', async ({ turns, failsAt }) => {
  const moments = Array.from({ length: 30 }, () => turns).flat();
  const timeline = Object.fromEntries(moments.map((moment, index) => [index * 15, moment]));

  expect(await replay(timeline)).toEqual({ kind: 'failing', seconds: failsAt });
});

test('a failed scale-up does not limit the wait for a cluster’s first node', async () => {
  const noNodes = unscheduled('no nodes available to schedule pods', 'FailedScaleUp');

  expect(await replay({ 0: noNodes, 320: ready })).toEqual({ kind: 'ready', seconds: 320 });
});

test('a container that runs after a failed load of the pipeline may take its time', async () => {
  const fails = waiting('CrashLoopBackOff', '', afterFailedHook);
  const runs = { pods: [makePod('xerv-0', { container: afterFailedHook })] };

  expect(await replay({ 0: fails, 20: runs, 50: ready })).toEqual({ kind: 'ready', seconds: 50 });
  expect(await replay({ 0: fails, 20: runs, 50: fails })).toEqual({ kind: 'failing', seconds: 50 });
});

describe('the notice of a grace period', () => {
  test('says what the watch waits for, and when it gives up', async () => {
    const { notices } = await watchTimeline({ 0: pullFails('init'), 14: pullFails('xerv') });

    expect(notices).toEqual([
      'Waiting for Pod xerv-0 to pull its image. Giving up after 20 s without progress.',
    ]);
  });

  test('names the time limit if that comes first', async () => {
    const { notices } = await watchTimeline({ 0: pullFails('xerv') }, { timeoutSeconds: 10 });

    expect(notices).toEqual([
      'Waiting for Pod xerv-0 to pull its image. Giving up at the time limit.',
    ]);
  });

  test.each([
    { when: 'a problem passes at once', timeline: { 0: mountFails, 2: ready } },
    { when: 'a pod only starts slowly', timeline: { 0: starting, 60: ready } },
  ])('does not appear if $when', async ({ timeline }) => {
    expect(await watchTimeline(timeline)).toMatchObject({ kind: 'ready', notices: [] });
  });
});

describe('a trouble of the cluster', () => {
  const patient = { troubleRule: { seconds: 300 } };
  const pull = (answer: string) => waiting('ErrImagePull', answer);

  test.each<[string, Moment]>([
    ['a sandbox', sandboxFails],
    ['a mount', mountFails],
    ['a provisioner', provisioning('ProvisioningFailed')],
    ['a taint', { ...unscheduled('had untolerated taint(s)'), lacksAutoscaler: true }],
    ['a silent webhook', refuses('failed calling webhook "mesh"')],
    ['a busy server', refuses('etcdserver: request timed out')],
    ['a rate limit', pullFails('xerv')],
    ['a registry that is down', pull('503 Service Unavailable')],
    ['a slow handshake', pull('net/http: TLS handshake timeout')],
    ['an unknown failure of a pull', pull('pull QPS exceeded')],
  ])(
    'with %s is explained after its grace period, and gets five minutes',
    { tags: 'slow' },
    async (_, trouble) => {
      const { seconds, diagnoses } = await watchTimeline({ 0: trouble });

      const passed = await watchTimeline({ 0: trouble, 120: ready }, patient);
      const stayed = await watchTimeline({ 0: trouble }, patient);

      expect(passed).toMatchObject({ kind: 'ready', seconds: 120, warnedAt: [seconds] });
      expect(stayed).toMatchObject({
        kind: 'failing',
        seconds: 300,
        warnedAt: [seconds],
        diagnoses,
      });
      const [early, warning] = stayed.notices;
      expect(early).toContain('after 300 s');
      for (const part of [diagnoses[0]?.message, diagnoses[0]?.next, '5 minutes', 'Ctrl+C'])
        expect(warning).toContain(part);
    },
  );

  test.each<[string, Moment, number]>([
    ['a crash', crashes('xerv', 1), 30],
    ['the mount of a missing Secret', preparing('FailedMount', 'secret "db" not found'), 20],
    ['a quota', quotaIsFull([]), 10],
    ['a policy', refuses('admission webhook "policy" denied the request'), 10],
    ['a PVC without a provisioner', provisioning('FailedBinding'), 30],
    ['a lack of volumes', unscheduled("didn't find available persistent volumes to bind"), 20],
    ['a missing image', pull('not found'), 0],
    ['a name that does not resolve', pull('dial tcp: lookup registry: no such host'), 20],
    ['a wrong certificate', pull('x509: certificate signed by unknown authority'), 20],
    ['a registry without TLS', pull('server gave HTTP response to HTTPS client'), 20],
  ])('is not %s', async (_, fault, seconds) => {
    expect(await watchTimeline({ 0: fault }, patient)).toMatchObject({ seconds, warnedAt: [] });
  });

  test('ends once a busy registry gives a final answer', async () => {
    const busy: Moment = {
      ...pullFails('xerv'),
      event: ['xerv-0', 'Failed', 'pull: 429 Too Many'],
    };

    const { seconds, diagnoses } = await watchTimeline({ 0: busy, 50: pull('not found') }, patient);

    expect([seconds, diagnoses[0]?.message]).toEqual([50, expect.stringContaining('has no image')]);
  });

  test('keeps its diagnosis at the time limit, also between a provisioner’s retries', async () => {
    const timeline = {
      0: provisioning('ProvisioningFailed'),
      40: provisioning('ExternalProvisioning'),
    };

    const result = await watchTimeline(timeline, { ...patient, timeoutSeconds: 70 });

    expect(result).toMatchObject({
      seconds: 70,
      diagnoses: (await watchTimeline(timeline)).diagnoses,
    });
    expect(result.notices[1]).toContain('until the time limit of 70 s');
  });

  test('gets one warning, and a short notice when it ends or returns', async () => {
    const timeline = { 0: pullFails('xerv'), 25: starting, 45: pullFails('xerv'), 70: ready };

    const { notices, warnedAt } = await watchTimeline(timeline, patient);

    expect(warnedAt).toEqual([20]);
    expect(notices.slice(2).join()).toMatch(/^The cluster no longer reports.*xerv-0 cannot start/);
  });
});
