import { expect } from 'vitest';
import type { PossibleCause } from '../../src/release/rollout/causes/possible-cause.ts';
import { findPossibleCauses, toDiagnoses } from '../../src/release/rollout/diagnose.ts';
import type { Snapshot } from '../../src/release/rollout/snapshot.ts';
import { printed } from './printed.ts';

/** What `status` says is wrong in a snapshot, most important first. */
export const diagnose = (...args: Parameters<typeof findPossibleCauses>) =>
  toDiagnoses(findPossibleCauses(...args));

export const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
export const now = Date.parse('2026-01-31T10:01:00Z');

/** The possible causes in a snapshot, with their commands as a user reads them. */
export const findCauses = (snapshot: Snapshot) =>
  printed(findPossibleCauses(snapshot, { target, now }));

/** Fails unless the snapshot has exactly one possible cause. */
export function onlyCause(snapshot: Snapshot): PossibleCause {
  const [found, ...others] = findCauses(snapshot);
  expect(others).toEqual([]);
  if (!found) throw new Error('nothing was found');
  return found;
}

/** The options of `makePod` for a container that waits. */
export const waiting = (reason: string, message = '') => ({
  container: { state: { waiting: { reason, message } } },
});
