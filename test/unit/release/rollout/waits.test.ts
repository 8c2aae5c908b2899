// What the watch waits for once pods are ready.

import { describe, expect, test } from 'vitest';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import type { Event, Pod } from '../../../../src/cluster/objects/objects.ts';
import type { Api } from '../../../../src/cluster/types.ts';
import { releaseShape } from '../../../../src/release/rollout/read-snapshot.ts';
import { isPodReady } from '../../../../src/release/rollout/snapshot.ts';
import { type WatchOptions, watchRollout } from '../../../../src/release/rollout/watch.ts';
import { run } from '../../../support/release.ts';
import { makeEvent, makePod, makeSet, type PodOptions } from '../../../support/snapshots.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const shape = releaseShape(
  parseManifest('apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: xerv}\nspec: {}\n'),
);
const start = Date.parse('2026-01-31T10:00:00Z');
const timeAt = (second: number) => new Date(start + second * 1000).toISOString();

interface Moment {
  readonly pods: readonly Pod[];
  readonly replicas?: number;
  readonly available?: number;
  readonly events?: readonly Event[];
}

/** Watches a StatefulSet with a `minReadySeconds` of 10. */
async function watch(momentAt: (second: number) => Moment, options: Partial<WatchOptions> = {}) {
  let seconds = 0;
  const api = {
    get: async (path: string) => {
      if (!path.includes('/statefulsets/')) return { ok: false, failure: { kind: 'forbidden' } };
      const { pods, replicas = pods.length, available } = momentAt(seconds);
      const readyReplicas = pods.filter(isPodReady).length;
      const status = { readyReplicas, availableReplicas: available ?? readyReplicas };
      return { ok: true, value: makeSet({ replicas, spec: { minReadySeconds: 10 }, status }) };
    },
    list: async (path: string) => {
      const { pods, events = [] } = momentAt(seconds);
      return { ok: true, value: path.includes('/pods') ? pods : events };
    },
    text: async () => ({ ok: true, value: '' }),
  } as unknown as Api;
  const sleep = async (milliseconds: number) => {
    seconds += milliseconds / 1000;
  };
  const { events, result } = await run(
    watchRollout(
      { api, now: () => start + seconds * 1000, sleep },
      { target, shape, timeoutSeconds: 400, mustStayUp: () => true, ...options },
      new AbortController().signal,
    ),
  );
  const notices = events.filter((event) => event.type === 'notice');
  return {
    ...result,
    seconds: Math.floor(seconds),
    notices: notices.map(({ message }) => message),
    hasWarned: notices.some(({ level }) => level === 'warning'),
  };
}

/** A ready pod whose only status is that of this container. */
const podWith = (
  name: string,
  { ready = true, container }: PodOptions = {},
  livenessProbe?: object,
) =>
  makePod('xerv-0', {
    ready,
    spec: { containers: [{ name: 'xerv' }, { name: 'helper', livenessProbe }] },
    container: { name, state: { running: { startedAt: timeAt(0) } }, ...container },
  });

/** The container dies 8 seconds after each start, and starts again 4 seconds later. */
function dyingPod(name: string, second: number): Pod {
  const ready = second % 12 < 8;
  const end = ready ? {} : { state: { terminated: { exitCode: 1 } } };
  return podWith(name, { ready, container: { restartCount: Math.floor(second / 12), ...end } });
}

describe('minReadySeconds', () => {
  /** Three pods start in turn. Each takes 3 seconds, and then the pause. */
  const inTurn = (pause: number) => (second: number) => ({
    pods: [0, 1, 2].map((turn) =>
      makePod(`xerv-${turn}`, { ready: second >= turn * (3 + pause) + 3 }),
    ),
    available: Math.floor(second / (3 + pause)),
  });

  test.each([10, 20])('pauses of %i s are announced once, and use up no time', async (pause) => {
    expect(await watch(inTurn(pause), { timeoutSeconds: 10 })).toMatchObject({
      kind: 'ready',
      notices: ['Waiting for each new pod to stay ready for 10 s (minReadySeconds).'],
    });
  });

  test('a controller that lags for a moment is not announced', async () => {
    expect(await watch(inTurn(1))).toMatchObject({ kind: 'ready', notices: [] });
  });

  test.each([
    { when: 'no pod gets ready', pod: {}, seconds: 10 },
    { when: 'only an old pod is ready', pod: { ready: true, revision: 'old' }, seconds: 10 },
    { when: 'a new pod never becomes available', pod: { ready: true }, seconds: 30 },
  ])('a limit of 10 s ends after $seconds s if $when', async ({ pod, seconds }) => {
    const moment = { pods: [makePod('xerv-0', pod)], available: 0 };
    expect(await watch(() => moment, { timeoutSeconds: 10 })).toMatchObject({
      kind: 'timeout',
      seconds,
    });
  });

  test.each(['xerv', 'helper'])(
    'container %s fails the rollout at its third crash',
    async (name) => {
      expect(
        await watch((second) => ({ pods: [dyingPod(name, second)], available: 0 })),
      ).toMatchObject({
        kind: 'failing',
        seconds: 32,
        diagnoses: [{ cause: 'crash-loop' }],
      });
    },
  );
});

describe('a scale-up that a quota refuses in part', () => {
  const scaleAt = (from: number, podAt: (second: number) => Pod) => (second: number) =>
    second < from
      ? { pods: [podAt(second)] }
      : {
          pods: [podAt(second), makePod('xerv-1')],
          replicas: 3,
          events: [makeEvent('xerv', 'FailedCreate', 'exceeded quota: pods')],
        };

  test('does not fail a complete rollout', async () => {
    expect(await watch(scaleAt(2, () => podWith('helper')))).toMatchObject({
      kind: 'ready',
      seconds: 15,
      state: { ready: 1, wanted: 3 },
      pods: [{ metadata: { name: 'xerv-0' } }],
    });
  });

  test('does not fail a rollout in its last pause, and does not shorten that pause', async () => {
    const momentAt = (second: number) => ({
      ...scaleAt(2, () => podWith('xerv'))(second),
      available: Number(second >= 18),
    });
    expect(await watch(momentAt)).toMatchObject({ kind: 'ready', seconds: 18 });
  });

  test('does not fail a rollout whose last old pod is stopping, and waits for that pod', async () => {
    const old = makePod('xerv-9', { revision: 'old', deleted: timeAt(60) });
    const momentAt = (second: number) => {
      const moment = scaleAt(2, () => podWith('xerv'))(second);
      return { replicas: 1, ...moment, pods: [...moment.pods, ...(second < 50 ? [old] : [])] };
    };
    expect(await watch(momentAt)).toMatchObject({ kind: 'ready', seconds: 50 });
  });

  test.each([
    { pod: 'never becomes available', availableAt: 12, kind: 'timeout' },
    { pod: 'was available before', availableAt: 1, kind: 'ready' },
  ])('ends as $kind beside a ready added pod if the first pod $pod', async (row) => {
    const momentAt = (second: number) => ({
      pods: [podWith('helper'), ...(second < 2 ? [] : [makePod('xerv-1', { ready: true })])],
      replicas: second < 2 ? 1 : 3,
      available: Number(second >= row.availableAt),
    });
    expect(await watch(momentAt, { timeoutSeconds: 20 })).toMatchObject({ kind: row.kind });
  });

  test('fails a rollout that was never complete', async () => {
    expect(await watch(scaleAt(0, () => podWith('helper')))).toMatchObject({
      diagnoses: [{ cause: 'pods-refused' }],
    });
  });

  test.each(['xerv', 'helper'])('does not hide that container %s crashes', async (name) => {
    const podAt = (second: number) => (second < 8 ? podWith('helper') : dyingPod(name, second));
    expect(await watch(scaleAt(2, podAt))).toMatchObject({ diagnoses: [{ cause: 'crash-loop' }] });
  });
});

describe('a sidecar’s liveness probe', () => {
  const eventAt = (second: number, reason: string, message: string): Event => ({
    ...makeEvent('xerv-0', reason, message),
    lastTimestamp: timeAt(second),
  });
  const failureAt = (second: number) =>
    eventAt(second, 'Unhealthy', 'Liveness probe failed: refused');
  const killAt = (second: number) =>
    eventAt(second, 'Killing', 'Container helper failed liveness probe');
  const tens = Array.from({ length: 30 }, (_, index) => (index + 1) * 10);

  test.each([
    { course: 'never fails', events: [], seconds: 15 },
    { course: 'killed only the previous run', events: [killAt(0)], seconds: 15 },
    {
      course: 'passes, unlike another probe',
      events: [eventAt(3, 'Unhealthy', 'Readiness probe failed')],
      seconds: 15,
    },
    { course: 'fails once', events: [failureAt(10)], seconds: 42 },
    {
      course: 'keeps failing below its threshold',
      probe: { failureThreshold: 99 },
      events: tens.map(failureAt),
      seconds: 70,
      hasWarned: true,
    },
    {
      course: 'fails more often than the kubelet reports',
      events: [{ ...failureAt(10), count: 25 }],
      seconds: 42,
      hasWarned: true,
    },
    {
      course: 'fails at the time limit',
      events: [failureAt(10)],
      timeoutSeconds: 12,
      seconds: 12,
      hasWarned: true,
    },
  ])('that $course passes after $seconds s', async (row) => {
    const { probe = {}, events, timeoutSeconds = 400, seconds, hasWarned = false } = row;
    const momentAt = (second: number) => ({
      pods: [podWith('helper', {}, probe)],
      events: events.filter(({ lastTimestamp }) => String(lastTimestamp) <= timeAt(second)),
    });
    expect(await watch(momentAt, { timeoutSeconds })).toMatchObject({
      kind: 'ready',
      seconds,
      hasWarned,
    });
  });

  test.each([1, 60])(
    'fails the rollout if it kills a container that stops in %i s',
    async (stop) => {
      const result = await watch((second) => {
        const restartCount = Math.floor(second / (30 + stop));
        const since = restartCount * (30 + stop);
        const container = { restartCount, state: { running: { startedAt: timeAt(since) } } };
        const events = [
          killAt(since - stop),
          failureAt(since + 10),
          failureAt(since + 20),
          killAt(since + 30),
        ];
        return {
          pods: [podWith('helper', { container }, {})],
          events: events.slice(0, 1 + (second - since) / 10),
        };
      });
      expect(result).toMatchObject({
        kind: 'failing',
        diagnoses: [{ message: expect.stringContaining('its liveness probe fails') }],
        notices: [
          expect.stringContaining('for 15 s'),
          expect.stringContaining('failed liveness probe'),
        ],
      });
    },
  );
});
