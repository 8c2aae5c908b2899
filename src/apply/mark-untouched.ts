import { exitCodes } from '../base/exit-codes.ts';
import type { HeldOutcome } from '../release/outcome.ts';
import { runHelm } from './steps/run-helm.ts';
import { helmMayHaveChangedRelease, type Step, type StepContext } from './steps/step.ts';

/** Whether a step besides helm changes or watches the release's pods. */
export const reachesPods = ({ run, isGuided, stops, members }: Step): boolean =>
  run !== runHelm && Boolean(isGuided ?? stops ?? members);

/**
 * Marks helm's newest record if an upgrade exits with 4, but has left the pods and the revision as they
 * were. Scripts run `rollback` after that exit code, and the mark tells it that there is nothing to undo.
 */
export async function markUntouched(
  { deps: { releases }, plan, progress }: StepContext,
  ended: HeldOutcome,
): Promise<HeldOutcome> {
  const hasTouched =
    helmMayHaveChangedRelease(progress) ||
    progress.createdRevision ||
    progress.reachedPods ||
    progress.replacedApiKey;
  if (plan.action !== 'upgrade' || ended.exitCode !== exitCodes.applyFailed || hasTouched)
    return ended;
  const release = { namespace: plan.target.namespace, name: plan.target.release };
  // After a conflict, someone else has made the newest revision. A rollback must not undo that either.
  const read = await releases.history(release);
  const newest = read.ok ? read.value?.newest : plan.live;
  if (newest) await releases.mark({ ...release, revision: newest.revision }, 'untouched');
  return { ...ended, event: { ...ended.event, untouched: true } };
}
