import type { HeldOutcome } from '../release/outcome.ts';
import { findOutdated } from '../release/start-inputs/outdated.ts';
import { writableRecord } from './follow-rollout.ts';
import { type Attempt, helmMayHaveChangedRelease } from './steps/step.ts';

/**
 * Adds a warning to a failure for each Secret or ConfigMap that has changed under the old pods. They still
 * serve, so the failure looks harmless. An automatic rollback replaces these warnings with its own.
 */
export async function warnOfRestart(attempt: Attempt, ended: HeldOutcome): Promise<HeldOutcome> {
  const { deps, change, progress, signal } = attempt;
  const { target, manifest, live } = change;
  const { event } = ended;
  const ranHelm = helmMayHaveChangedRelease(progress);
  const isOutOfReach = progress.couldNotWatch || progress.wasStoppedBySwap || deps.patience?.isOver;
  if (event.outcome !== 'failed' || !live || isOutOfReach || !(ranHelm || progress.reachedPods))
    return ended;

  const { untilRestart, digests } = await findOutdated(
    deps.api,
    target,
    {
      manifest,
      inputDigests: live.inputDigests,
      ...(progress.hasHelmFailed && { status: 'failed' }),
    },
    signal,
  );
  if (untilRestart.length === 0) return ended;

  // Only this note lets `status` and a rollback see that the restored content is what the old pods have.
  const record = writableRecord(attempt);
  if (record) await deps.releases.noteInputs(record, digests);
  const warnings = [...untilRestart, ...(event.warnings ?? [])];
  return { ...ended, event: { ...event, warnings, brief: { ...event.brief, untilRestart } } };
}
