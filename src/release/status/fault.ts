import type { Problem } from '../../base/errors.ts';
import { terminatingProblems } from '../../checks/shared/describe-terminating.ts';
import type { TargetState } from '../record/target-state.ts';
import type { Target } from '../target.ts';
import { namespaceEndingProblem, type ReleaseClaim } from '../volumes/claims.ts';
import { findTerminating } from '../volumes/terminating.ts';

/** Something that fails a release although no pod looks wrong. Trying the same change again does not help. */
export interface Fault {
  readonly problem: Problem;
  /** The field that someone has changed, such as `Deployment/xerv spec.replicas`. */
  readonly field?: string;
  /** Whether an upgrade that overwrites manual changes is sure to repair it. */
  readonly isUndoable?: boolean;
  /** Set if it may be intended, so that it fails nothing. */
  readonly onlyWarns?: boolean;
}

/** Divides faults into the parts of a status. */
export function sortFaults(all: readonly Fault[]) {
  return {
    faults: all.filter(({ onlyWarns }) => !onlyWarns),
    notices: all
      .filter(({ onlyWarns }) => onlyWarns)
      .map(({ problem: { message, why, next } }) =>
        [message, why, next].filter(Boolean).join('\n'),
      ),
    fields: all.flatMap(({ field }) => field ?? []),
  };
}

/**
 * Finds what is about to delete the release's data. A deleted PVC that nothing needs only warns.
 * @param recorded the names of the PVCs in helm's record
 */
export function findDataFaults(
  target: Target,
  { namespace }: Pick<TargetState, 'namespace'>,
  claims: readonly ReleaseClaim[],
  recorded: readonly string[] = [],
): Fault[] {
  const terminating = findTerminating(claims);
  const needed = terminating.filter(
    ({ name, mountedBy }) => mountedBy.length > 0 || recorded.includes(name),
  );
  const unused = terminating.filter((claim) => !needed.includes(claim));
  return [
    ...(namespace === 'terminating' ? [{ problem: namespaceEndingProblem(target, claims) }] : []),
    ...terminatingProblems(needed, target).map((problem) => ({ problem })),
    ...terminatingProblems(unused, target).map((problem) => ({ problem, onlyWarns: true })),
  ];
}
