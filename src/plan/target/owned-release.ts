import type { Step } from '../../apply/steps/step.ts';
import { isGuided } from '../../apply/steps/step-kind.ts';
import type { Problem } from '../../base/errors.ts';
import { ownerCheck } from '../../checks/release/ownership.ts';
import { describeOwner } from '../../cluster/objects/owner.ts';
import type { Draft } from '../draft.ts';

type Owned = Pick<Draft, 'state' | 'skips'>;

/**
 * Whether the tool that manages the release leaves it alone for now. Flux's own object says so. Where
 * that cannot be read, and for other tools, the user says so by skipping XV-905.
 */
export function isOwnerPaused({ state: { owner }, skips }: Owned): boolean {
  return owner !== undefined && (owner.isSuspended ?? skips?.has(ownerCheck.id) === true);
}

/**
 * Forbids a change with steps besides helm if Flux, Argo CD or another tool manages the release.
 * That tool would revert the first step before the last step has run.
 */
export function ownedProblems(
  draft: Owned & Pick<Draft, 'live' | 'session'>,
  steps: readonly Step[],
): Problem[] {
  const { owner } = draft.state;
  if (!owner || !draft.live || isOwnerPaused(draft)) return [];
  if (!steps.some(isGuided)) return [];
  const { message, next } = describeOwner(owner, draft.session.target);
  const overrule = `This program cannot see whether it is paused${owner.mayHaveGone ? ' or gone' : ''}. If it is, add --skip-check ${ownerCheck.id}=paused`;
  return [
    {
      message,
      why: 'This change takes several steps, and must not be undone halfway.',
      next: owner.isSuspended === undefined ? `${next}\n${overrule}` : next,
    },
  ];
}
