import type { Problem } from '../base/errors.ts';
import { advise, ownCommand } from '../cli/own-command.ts';
import { describeApiFailure } from '../cluster/failures/failure-problem.ts';
import type { ApiFailure, Release } from '../cluster/types.ts';
import { concludeFailed } from '../release/outcome.ts';
import { isInstalled } from '../release/record/release-state.ts';
import type { Change, ReleaseReader, ReleaseWriter } from '../release/types.ts';
import type { Step } from './steps/step.ts';

/** The reason why a change must not start. */
export interface Conflict {
  /** The end of a sentence: "The upgrade was not started: …". */
  readonly why: string;
  readonly problem: Problem;
}

/** Failures that make every later request fail, too. */
const connectionFailures: readonly ApiFailure['kind'][] = [
  'unreachable',
  'timeout',
  'unauthorized',
];

/**
 * Checks whether someone changed the release after the plan was made. helm would continue from the
 * new state and do something that the user did not confirm.
 * @param allowMissing whether a release that is gone is fine, as for an uninstall
 * @returns the conflict, or why the cluster cannot be reached; undefined if the release is
 *   unchanged, or if the user may not read helm's record (helm will report that)
 */
export async function findConflict(
  { releases, access }: Pick<ReleaseReader, 'releases' | 'access'>,
  { target, live, copy }: Pick<Change, 'target' | 'live' | 'copy'>,
  { allowMissing = false } = {},
): Promise<Conflict | undefined> {
  const { namespace, release: name } = target;
  const reviewed = live ?? copy;
  const read = await releases.history({ namespace, name, expected: reviewed?.revision });
  if (!read.ok)
    return connectionFailures.includes(read.failure.kind)
      ? {
          why: 'the cluster does not answer',
          problem: describeApiFailure(read.failure, { doing: 'ask the cluster', access }),
        }
      : undefined;
  const current = isInstalled(read.value) ? read.value.newest : undefined;
  if (allowMissing && current === undefined) return undefined;
  if (current?.revision === reviewed?.revision && current?.updated === reviewed?.updated)
    return undefined;
  return {
    why: 'it changed after you reviewed it',
    problem: {
      message: `Release ${target.release} was changed in the meantime: it was ${describeRelease(reviewed)}, now it is ${describeRelease(current)}.`,
      next: advise('See the state, then run this again', ownCommand(target, 'status')),
    },
  };
}

/** Works like {@link findConflict}, and also reports the first step whose precondition no longer holds. */
export async function findConflictWithSteps(
  deps: ReleaseWriter,
  change: Change,
  steps: readonly Step[],
): Promise<Conflict | undefined> {
  // The two checks run in parallel. A changed release is reported at once, because the preconditions
  // ask pods that may never answer.
  const outdated = findOutdatedStep(deps, steps);
  return (await findConflict(deps, change)) ?? (await outdated);
}

async function findOutdatedStep(
  deps: ReleaseWriter,
  steps: readonly Step[],
): Promise<Conflict | undefined> {
  for (const precondition of new Set(steps.map((step) => step.precondition))) {
    const problem = await precondition?.(deps);
    if (problem) return { why: 'it changed after you reviewed it', problem };
  }
  return undefined;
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

function describeRelease(release: Release | undefined): string {
  return release ? `${release.status} at revision ${release.revision}` : 'not installed';
}
