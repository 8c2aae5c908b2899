import { describe, expect, test } from 'vitest';
import { findPossibleCauses } from '../../../../src/release/rollout/diagnose.ts';
import { judgeHealth } from '../../../../src/release/status/health.ts';
import {
  makeEvent,
  makePod,
  makeSet,
  makeSnapshot,
  type PodOptions,
} from '../../../support/snapshots.ts';

/** All pods in these snapshots were created at that time. */
const created = Date.parse('2026-01-31T10:00:00Z');
const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const deployed = { status: 'deployed', updated: '2026-01-31T10:00:00Z' };

const judgeAfter = (
  minutes: number,
  parts: Parameters<typeof makeSnapshot>[0],
  release = deployed,
) => {
  const now = created + minutes * 60_000;
  const snapshot = makeSnapshot(parts);
  return judgeHealth(release, snapshot, findPossibleCauses(snapshot, { target, now }), now);
};

const waiting = (options: PodOptions = {}) => ({
  live: makeSet({ status: { readyReplicas: 0, availableReplicas: 0 } }),
  pods: [makePod('xerv-0', options)],
});

describe('a pod that is not ready', () => {
  test('is starting at first, and faulty after the startup time limit', () => {
    expect(judgeAfter(1, waiting())).toEqual({ health: 'progressing' });
    expect(judgeAfter(10, waiting())).toEqual({ health: 'failing', waitedSeconds: 600 });
  });

  test('gets more time if its startup probe allows more', () => {
    const containers = [
      { name: 'xerv', startupProbe: { periodSeconds: 10, failureThreshold: 90 } },
    ];
    const template = { spec: { containers } };
    const { pods } = waiting();
    const live = makeSet({ spec: { template }, status: { readyReplicas: 0 } });
    expect(judgeAfter(10, { live, pods }).health).toBe('progressing');
    expect(judgeAfter(20, { live, pods }).health).toBe('failing');
  });

  test('is starting again after it was ready for hours', () => {
    const ready = { type: 'Ready', status: 'False', lastTransitionTime: '2026-01-31T15:00:00Z' };
    expect(judgeAfter(301, waiting({ conditions: [ready] })).health).toBe('progressing');
    expect(judgeAfter(310, waiting({ conditions: [ready] })).health).toBe('failing');
  });

  test('is not a fault while an autoscaler adds its node', () => {
    const scheduled = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable' };
    const parts = waiting({ node: null, conditions: [scheduled] });
    const events = [makeEvent('xerv-0', 'TriggeredScaleUp', 'pod triggered scale-up')];
    expect(judgeAfter(1, parts).health).toBe('failing');
    expect(judgeAfter(1, { ...parts, events }).health).toBe('progressing');
    expect(judgeAfter(10, { ...parts, events }).health).toBe('failing');
  });
});

test('a stalled update is a fault, although every pod is ready', () => {
  const pods = [makePod('xerv-0', { ready: true, revision: 'old' })];
  const live = makeSet({ status: { updatedReplicas: 0 } });
  expect(judgeAfter(1, { live, pods }).health).toBe('progressing');
  expect(judgeAfter(10, { live, pods }).health).toBe('failing');
});

test('a killed helm leaves a fault, not an endless upgrade', () => {
  const pods = [makePod('xerv-0', { ready: true })];
  const pending = { ...deployed, status: 'pending-upgrade' };
  expect(judgeAfter(1, { pods }, pending).health).toBe('progressing');
  expect(judgeAfter(10, { pods }, pending).health).toBe('failing');
  expect(judgeAfter(10, { pods }).health).toBe('healthy');
});
