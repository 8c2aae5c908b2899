// A helm that has lost the API server leaves its record pending, which locks the release.
// This releases that lock so that helm can run again, but only if the record is certainly ours.

import { isDeepStrictEqual } from 'node:util';
import { repeatIfTransient } from '../../cluster/helm/repeat-change.ts';
import type { FailedRun, Recovery, ReleaseHistory, StoredRelease } from '../../cluster/types.ts';
import { isLostRace } from '../../cluster/writes.ts';
import { isPending } from '../../release/record/release-state.ts';
import { mixManifests } from '../../release/record/unfinished-rollback.ts';
import { helmNameOf } from '../../release/target.ts';
import { findConflictMidway } from '../find-conflict.ts';
import type { Attempt, Conflict } from '../steps/step.ts';
import { mayRunHooksOf } from './runs-hooks.ts';

/** What the attempts of one step of helm know of each other. */
export interface HelmAttempts {
  /** helm's records before the first attempt. */
  readonly before: ReleaseHistory | undefined;
  /** The revisions that the failed attempts have made. */
  readonly failed: number[];
  conflict?: Conflict | undefined;
}

/** Decides what follows a failed attempt of an install, upgrade or rollback, and prepares the next one. */
export async function recoverChange(
  attempt: Attempt,
  attempts: HelmAttempts,
  run: FailedRun,
): Promise<Recovery> {
  const { deps, change, progress } = attempt;
  const { releases } = deps;
  if (releases.isOutside) return repeatIfTransient(run);
  const read = await releases.history(helmNameOf(change.target));
  if (!read.ok) return 'stop';

  const newest = read.value?.newest;
  const own = newest && isOwnRecord(attempt, attempts, run, newest) ? newest : undefined;
  if (own) {
    progress.createdRevision = own;
    if (own.status === 'deployed') return 'done';
    // helm would start a hook's Job again, or skip it. That Job may still run, so the lock stays, too.
    if (mayRunHooksOf(deps, own) && run.failure.isHiccup) return 'stop';
    if (!(await releaseLock(attempt, own))) return 'stop';
    attempts.failed.push(own.revision);
  }
  if (run.isLast) return 'stop';

  if (own && !(await keepBase(attempt, attempts, own))) return 'stop';
  attempts.conflict = await findConflictMidway(attempt);
  return attempts.conflict ? 'stop' : 'repeat';
}

/** Whether a run of helm has left its own record pending. */
export async function hasLeftLock(
  attempt: Attempt,
  attempts: HelmAttempts,
  run: Omit<FailedRun, 'isLast'>,
): Promise<boolean> {
  if (isLostRace(run.failure)) return false;
  const read = await attempt.deps.releases.history(helmNameOf(attempt.change.target));
  const newest = read.ok ? read.value?.newest : undefined;
  // helm leaves a rollback pending after a failed hook, too.
  if (newest?.status === 'pending-rollback' && mayRunHooksOf(attempt.deps, newest)) return false;
  return (
    newest !== undefined && isPending(newest.status) && isOwnRecord(attempt, attempts, run, newest)
  );
}

/** helm dates its record by the clock of this machine. */
function isOwnRecord(
  { change }: Attempt,
  { before, failed }: HelmAttempts,
  { startedAt, endedAt }: Pick<FailedRun, 'startedAt' | 'endedAt'>,
  newest: StoredRelease,
): boolean {
  const previous = failed.at(-1) ?? (before?.newest ?? change.live)?.revision ?? 0;
  const time = Date.parse(newest.updated);
  return (
    newest.revision === previous + 1 &&
    newest.chartName === change.chartName &&
    newest.chartVersion === change.chartVersion &&
    isDeepStrictEqual(newest.values, change.values) &&
    time >= startedAt &&
    time <= endedAt
  );
}

/** The mark outlasts the status, which a later attempt may turn into `superseded`. */
async function releaseLock({ deps }: Attempt, record: StoredRelease): Promise<boolean> {
  // Any other status comes from someone else, such as a colleague's uninstall.
  if (!isPending(record.status) && record.status !== 'failed') return false;
  const change = { status: 'failed', mark: 'failed', expected: record } as const;
  return (await deps.releases.change(record, change)).ok || record.status === 'failed';
}

/**
 * Lets the next attempt remove what the first one would have. helm compares a rollback with the newest
 * record, and so an upgrade if no revision is deployed. That record is now our own failed one.
 */
async function keepBase(
  { deps, change }: Attempt,
  { before }: HelmAttempts,
  record: StoredRelease,
): Promise<boolean> {
  const isRollback = change.action === 'rollback' && !change.changed;
  if (!change.live || (!isRollback && before?.deployedRevision !== undefined)) return true;
  const base = before?.newest ?? change.live;
  const { text } = mixManifests(
    [base.manifest, record.manifest],
    record.manifest,
    change.target.namespace,
  );
  return (await deps.releases.change(record, { manifest: () => text, mark: 'mixed' })).ok;
}
