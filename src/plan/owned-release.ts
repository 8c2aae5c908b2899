import type { Step } from '../apply/steps/step.ts';
import type { Problem } from '../base/errors.ts';
import { describeOwner, findOwner } from '../cluster/objects/owner.ts';
import type { ReadApi, Release } from '../cluster/types.ts';
import type { Target } from '../release/target.ts';

/**
 * Forbids a change with steps besides helm if Flux, Argo CD or another tool manages the release.
 * That tool would revert the first step before the last step has run.
 */
export async function ownedProblems(
  api: ReadApi,
  target: Target,
  live: Release | undefined,
  steps: readonly Step[],
  signal?: AbortSignal,
): Promise<Problem[]> {
  if (!live || !steps.some(({ isGuided }) => isGuided)) return [];
  const owner = await findOwner(api, target, live.manifest.objects, signal);
  if (!owner) return [];
  const { message, next } = describeOwner(owner, target.release);
  return [
    { message, why: 'This change takes several steps, and must not be undone halfway.', next },
  ];
}
