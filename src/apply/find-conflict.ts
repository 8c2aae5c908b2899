// A conflict means that the user's consent no longer fits the cluster. Three things can cause one:
// the release has changed, the kubeconfig was swapped, or a step's precondition no longer holds.
// A change looks for them at four moments, and each moment has a function:
//
// | function                 | moment                            | release | swap | preconditions |
// | ------------------------ | --------------------------------- | ------- | ---- | ------------- |
// | `findConflictBeforeHelm` | first, and after each slow step   | yes     | yes  | yes           |
// | `findConflictMidway`     | before helm runs again            | yes     |      | yes           |
// | `findConflictAfterWait`  | before a write, after a hiccup    | yes     |      | yes           |
// | `findForeignRevision`    | while Raft's members are scaled   | yes     |      |               |
//
// An uninstall and a hand-over have no such steps, so they call the single checks themselves.

import type { Problem } from '../base/errors.ts';
import { advise, ownCommand } from '../cli/own-command.ts';
import { describeApiFailure } from '../cluster/failures/failure-problem.ts';
import { noticeGaps } from '../cluster/hiccups/complete-reads.ts';
import { findSwap, swapReason } from '../cluster/kubeconfig/changes.ts';
import { idsOf, type ObjectId, objectsNotIn, workloadId } from '../cluster/objects/identity.ts';
import type { ApiFailure } from '../cluster/types.ts';
import { concludeFailed, type OutcomeEvent } from '../release/outcome.ts';
import { isInstalled } from '../release/record/release-state.ts';
import { helmNameOf } from '../release/target.ts';
import type { Change, ReleaseReader, ReleaseWriter } from '../release/types.ts';
import { getNode } from '../values/tree.ts';
import type { Attempt, Conflict, CreatedRevision, FailedLook, Step } from './steps/step.ts';
import { isFinalHelm } from './steps/step-kind.ts';

const unanswered = 'the cluster does not answer';

/** Failures that make every later request fail, too. */
const connectionFailures: readonly ApiFailure['kind'][] = [
  'unreachable',
  'timeout',
  'unauthorized',
];

/** Compares the cluster with what the user has reviewed. */
export async function findConflictBeforeHelm(
  deps: ReleaseWriter,
  change: Change,
  steps: readonly Step[],
): Promise<Conflict | undefined> {
  // The two checks run in parallel. A changed release is reported at once, because the preconditions
  // ask pods that may never answer.
  const outdated = findStepConflict(deps, steps);
  const conflict = (await findReleaseConflict(deps, change)) ?? (await outdated);
  return conflict ?? (steps.some(isFinalHelm) ? findSwapConflict(deps) : undefined);
}

/** Compares the cluster with what the change expects by now: its own revision, and the objects that it has removed. */
export async function findConflictMidway(attempt: Attempt): Promise<Conflict | undefined> {
  const { deps, change, steps, progress } = attempt;
  const { createdRevision, removedStatefulSets } = progress;
  const { namespace } = change.target;
  const removed = [
    ...removedStatefulSets.map((set) =>
      workloadId(
        { kind: 'StatefulSet', name: String(getNode(set, ['metadata', 'name'])) },
        namespace,
      ),
    ),
    ...idsOf(objectsNotIn(change.recorded, change.manifest.objects, namespace), namespace),
  ];
  const outdated = await findStepConflict(deps, steps, removed);

  // The record comes last, because the server may go away again while the pods are asked.
  const expected = { ...change, live: createdRevision ?? change.live };
  const allowMissing = change.copy !== undefined && !createdRevision;
  const conflict = (await findReleaseConflict(deps, expected, { allowMissing })) ?? outdated;
  progress.hiccupsAtLastLook = deps.patience?.hiccups ?? 0;
  return conflict;
}

/** Looks for a conflict if the change has waited for the API server since its last look. */
export async function findConflictAfterWait(attempt: Attempt): Promise<Conflict | undefined> {
  const hasWaited =
    (attempt.deps.patience?.hiccups ?? 0) > (attempt.progress.hiccupsAtLastLook ?? 0);
  return hasWaited ? findConflictMidway(attempt) : undefined;
}

/** Finds a revision that someone else has made during a long step. A failed read is left to the next step. */
export async function findForeignRevision({
  deps,
  change,
  progress,
}: Attempt): Promise<Conflict | undefined> {
  const conflict = await findReleaseConflict(deps, {
    ...change,
    live: progress.createdRevision ?? change.live,
  });
  return conflict?.isUnknown ? undefined : conflict;
}

/**
 * Checks whether someone changed the release after the plan was made. helm would continue from the
 * new state and do something that the user did not confirm.
 * @param allowMissing whether a release that is gone is fine, as for an uninstall
 * @returns the conflict, or why the cluster cannot be reached; undefined if the release is
 *   unchanged, or if the user may not read helm's record (helm will report that)
 */
export async function findReleaseConflict(
  { releases, access }: Pick<ReleaseReader, 'releases' | 'access'>,
  {
    target,
    live,
    copy,
  }: Pick<Change, 'target' | 'copy'> & { readonly live: CreatedRevision | undefined },
  { allowMissing = false } = {},
): Promise<Conflict | undefined> {
  const reviewed = live ?? copy;
  const read = await releases.history({ ...helmNameOf(target), expected: reviewed?.revision });
  if (!read.ok)
    return read.failure.isHiccup || connectionFailures.includes(read.failure.kind)
      ? {
          why: describeUnread(read.failure),
          isUnknown: true,
          problem: describeApiFailure(read.failure, { doing: 'ask the cluster', access }),
        }
      : undefined;
  const current = isInstalled(read.value) ? read.value.newest : undefined;
  if (allowMissing && current === undefined) return undefined;
  const updated = reviewed?.updated ?? current?.updated;
  if (current?.revision === reviewed?.revision && current?.updated === updated) return undefined;
  return {
    why: 'it changed after you reviewed it',
    problem: {
      message: `Release ${target.release} was changed in the meantime: it was ${describeRelease(reviewed)}, now it is ${describeRelease(current)}.`,
      next: advise('See the state, then run this again', ownCommand(target, 'status')),
    },
  };
}

/** Says in a few words why helm's records could not be read. */
export function describeUnread({ kind, swap, isHiccup }: ApiFailure): string {
  if (swap) return swapReason;
  if (kind === 'unauthorized') return 'the cluster does not accept your credentials';
  return isHiccup || connectionFailures.includes(kind)
    ? unanswered
    : 'helm’s records cannot be read';
}

/** helm would not start after a swap of the kubeconfig, so the steps before it must not run either. */
export async function findSwapConflict({
  access,
}: Pick<ReleaseReader, 'access'>): Promise<Conflict | undefined> {
  const problem = await findSwap(access);
  return problem && { why: swapReason, isUnknown: true, problem };
}

/** Reports the first precondition of the steps that no longer holds. */
async function findStepConflict(
  deps: ReleaseWriter,
  steps: readonly Step[],
  removed?: readonly ObjectId[],
): Promise<Conflict | undefined> {
  const preconditions = new Set([
    ...steps.flatMap((step) => step.precondition ?? []),
    ...steps.flatMap((step) => step.claimsPrecondition ?? []),
  ]);
  for (const precondition of preconditions) {
    const conflict = await checkPrecondition(deps, (reader) => precondition(reader, removed));
    if (conflict) return conflict;
  }
  return undefined;
}

/** A precondition that cannot read the cluster does not hold. */
export async function checkPrecondition(
  deps: ReleaseWriter,
  precondition: (deps: ReleaseWriter) => Promise<Problem | FailedLook | undefined>,
): Promise<Conflict | undefined> {
  const { result, gap } = await noticeGaps(deps, precondition);
  if (result && !('failure' in result))
    return { why: 'it changed after you reviewed it', problem: result };
  if (gap)
    return (await findSwapConflict(deps)) ?? { why: unanswered, isUnknown: true, problem: gap };
  return (
    result && {
      why: 'its last safety check failed to read the cluster',
      isUnknown: true,
      problem: result.failure,
    }
  );
}

/** Marks a failure that a conflict has caused. Pods that fail are the change's own failure, even after a conflict. */
export function withConflict(event: OutcomeEvent, { progress }: Attempt): OutcomeEvent {
  const isConflict =
    progress.foundConflict && event.outcome === 'failed' && event.diagnoses.length === 0;
  return isConflict ? { ...event, brief: { ...event.brief, isConflict } } : event;
}

/**
 * Ends a change that must not start.
 * @param message such as `The upgrade was not started`
 * @param untouched the state to report if the command has written nothing
 */
export const concludeConflict = (
  { writes }: Pick<ReleaseWriter, 'writes'>,
  message: string,
  { why, problem }: Conflict,
  untouched: string,
) =>
  concludeFailed(writes.any(), {
    message: `${message}: ${why}.`,
    state: writes.describe(untouched),
    problems: [problem],
  });

function describeRelease(release: CreatedRevision | undefined): string {
  return release
    ? `${release.status ?? 'deployed'} at revision ${release.revision}`
    : 'not installed';
}
