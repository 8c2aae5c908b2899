import { terminatingProblems } from '../../checks/shared/terminating-claims.ts';
import type { TargetState } from '../record/target-state.ts';
import type { Target } from '../target.ts';
import { namespaceEndingProblem, type ReleaseClaim } from '../volumes/claims.ts';
import { findTerminating } from '../volumes/terminating.ts';
import type { Fault } from './fault.ts';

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
