// Where a rollback without a number goes. The command, the wizard and their messages all ask here.
// docs/architecture.md explains the marks behind it.

import type { ReleaseHistory } from '../../cluster/types.ts';
import { isFailedRollback, restoredRevision } from './description.ts';
import { unfinishedDestination } from './unfinished-rollback.ts';
import { ranBefore, stateOf } from './working-revisions.ts';

/** A rollback that nobody has seen end. Another one without a number could undo it. */
export interface OpenRollback {
  /** Its destination. helm drops that number if it notes a failure itself. */
  readonly attempted: number | undefined;
  /** Whether helm has done its part, so that only the pods were not seen. */
  readonly isApplied: boolean;
  /** The revision with the mark `left`, if that is where a rollback without a number would go. */
  readonly left: number | undefined;
}

export function findOpenRollback(history: ReleaseHistory): OpenRollback | undefined {
  const { newest, leftRevisions } = history;
  const attempted = restoredRevision(newest);
  const ran = ranBefore(history);
  const isLeft = ran !== undefined && ran !== attempted && leftRevisions?.includes(ran);
  const left = isLeft ? ran : undefined;

  if (unfinishedDestination(newest) !== undefined) return { attempted, isApplied: false, left };
  if (left === undefined) return undefined;
  if (isFailedRollback(newest)) return { attempted, isApplied: false, left };
  return attempted === undefined ? undefined : { attempted, isApplied: true, left };
}

/** Returns the destination of the newest revision, if that is a rollback which a return to `ranBefore` would undo. */
export function rollbackAtStake(history: ReleaseHistory): number | undefined {
  const restored = restoredRevision(history.newest);
  return (ranBefore(history) ?? restored) === restored ? undefined : restored;
}

/** The revision that the wizard preselects. It undoes a rollback only if the pods of that rollback have failed. */
export function suggestedDestination(history: ReleaseHistory): number | undefined {
  const open = findOpenRollback(history);
  const hasFailed = stateOf(history, history.newest.revision) === 'failed';
  if (!open) return (hasFailed ? undefined : rollbackAtStake(history)) ?? ranBefore(history);
  const beforeLeft = { ...history, newest: { ...history.newest, revision: open.left ?? 0 } };
  return open.attempted ?? ranBefore(beforeLeft);
}

/** The earlier revisions that ran or may have run, newest first. No advice leads to any other. */
export function possibleDestinations(history: ReleaseHistory): number[] {
  return history.revisions
    .slice(1)
    .filter(
      ({ revision, status }) =>
        ['ran', 'unknown'].includes(stateOf(history, revision)) &&
        !status.startsWith('pending-') &&
        !history.mixedRevisions?.includes(revision),
    )
    .map(({ revision }) => revision);
}

/** The revision that undoes the newest: the last that ran, or else the last that may have. */
export const revisionBefore = (history: ReleaseHistory): number | undefined =>
  ranBefore(history) ?? possibleDestinations(history)[0];
