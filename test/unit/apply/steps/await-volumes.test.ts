import { expect, test } from 'vitest';
import * as z from 'zod/mini';
import { awaitVolumes } from '../../../../src/apply/steps/await-volumes.ts';
import type { Attempt } from '../../../../src/apply/steps/step.ts';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import { persistentVolumeClaim } from '../../../../src/cluster/objects/objects.ts';
import { createWrites } from '../../../../src/cluster/writes.ts';
import type { ReleaseEvent } from '../../../../src/release/events.ts';
import { makePod } from '../../../support/snapshots.ts';

const manifest = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: xerv}
spec:
  replicas: 1
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {resources: {requests: {storage: 2Gi}}}
`;
const pending = { type: 'FileSystemResizePending', status: 'True', message: 'Waiting for user' };

/** @param growsAfter when the volume grows while its pod runs, in seconds; never by default */
async function wait(
  conditions: readonly object[] | ((seconds: number) => readonly object[]),
  growsAfter = Infinity,
  typedTimeoutSeconds?: number,
) {
  const started = Date.parse('2026-01-31T10:00:00Z');
  let time = started;
  let uid = 'old';
  const evicted: string[] = [];
  const podNow = () => {
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-xerv-0' } }];
    const pod = makePod('xerv-0', { ready: true, spec: { volumes } });
    return { ...pod, metadata: { ...pod.metadata, uid } };
  };
  const claimNow = () => {
    const hasGrown = time - started >= growsAfter * 1000;
    const storage = hasGrown ? '2Gi' : '1Gi';
    return z.parse(persistentVolumeClaim, {
      metadata: { name: 'data-xerv-0' },
      spec: { resources: { requests: { storage: '2Gi' } } },
      status: {
        phase: 'Bound',
        capacity: { storage },
        conditions:
          typeof conditions === 'function' ? conditions((time - started) / 1000) : conditions,
      },
    });
  };
  const api = {
    get: async (path: string) => ({
      ok: true,
      value: path.includes('/pods/') ? podNow() : claimNow(),
    }),
    list: async (path: string) => ({ ok: true, value: path.endsWith('/pods') ? [podNow()] : [] }),
    post: async (path: string) => {
      evicted.push(path);
      uid = 'new';
      return { ok: true, value: {} };
    },
  };
  const deps = {
    api,
    writes: createWrites(),
    typedTimeoutSeconds,
    now: () => time,
    sleep: async (milliseconds: number) => {
      time += milliseconds;
    },
  };
  const target = { release: 'xerv', namespace: 'flows', context: 'lab' };
  const attempt = {
    deps,
    change: { manifest: new Manifest(manifest), target, timeoutSeconds: 60, notes: {} },
    signal: new AbortController().signal,
    progress: {},
  } as unknown as Attempt;
  const events: ReleaseEvent[] = [];
  const run = awaitVolumes(attempt, [{ name: 'data-xerv-0', wanted: '2Gi', mayRestart: true }]);
  for (;;) {
    const next = await run.next();
    if (next.done) return { end: next.value, events, evicted, seconds: (time - started) / 1000 };
    // The countdown is no news.
    if (next.value.type !== 'progress') events.push(next.value);
  }
}

test('no pod restarts while the kubelet may still grow its file system', async () => {
  // The kubelet looks every 60 to 90 s.
  const { end, evicted, events } = await wait([pending], 95);
  expect(end).toBeUndefined();
  expect(evicted).toEqual([]);
  expect(events).toEqual([]);
});

test('a restart that does not help is not repeated', async () => {
  const { end, evicted } = await wait([pending]);
  expect(evicted).toHaveLength(1);
  expect(end).toMatchObject({ problem: { why: expect.stringContaining('Waiting for user') } });
});

const refused = (seconds: number) => ({
  type: 'ControllerResizeError',
  status: 'True',
  message: `the volume was modified recently, request ${Math.floor(seconds / 60)}`,
});
const resizing = { type: 'Resizing', status: 'True' };

test.each([
  { retries: 'with a new request id', at: (seconds: number) => [refused(seconds)], ends: 180 },
  {
    retries: 'between two conditions',
    at: (seconds: number) => [seconds % 60 < 30 ? refused(seconds) : resizing],
    ends: 210,
  },
])('a driver that retries $retries makes no progress', async ({ at, ends }) => {
  const { end, events, seconds } = await wait(at, 900);
  expect([end?.kind, seconds]).toEqual(['step-failed', ends]);
  expect(events).toMatchObject([{ message: expect.stringContaining('modified recently') }]);
});

test('a new kind of condition is progress', async () => {
  const { end } = await wait((seconds) => (seconds < 170 ? [] : [resizing]), 300);
  expect(end).toBeUndefined();
});

test('the wait for a stalled PVC ends after three minutes, with its condition', async () => {
  const offline = { type: 'Resizing', status: 'True', message: 'volume is in use' };
  const { end, evicted, seconds } = await wait([offline]);
  expect(evicted).toEqual([]);
  expect(seconds).toBeGreaterThanOrEqual(180);
  expect(seconds).toBeLessThan(190);
  expect(end).toMatchObject({
    problem: {
      message: 'The volume of PVC data-xerv-0 has not grown from 1Gi to 2Gi.',
      why: 'The PVC says: Resizing: volume is in use.',
    },
  });
});

test.each([
  { typed: 600, seconds: 600 },
  { typed: 30, seconds: 180 },
])('with --timeout $typed, a volume gets $seconds s to grow', async ({ typed, seconds }) => {
  expect(await wait([], Infinity, typed)).toMatchObject({ seconds });
});
