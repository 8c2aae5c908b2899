import type { ReleaseEvent } from '../release/events.ts';
import { type HeldOutcome, holdOutcome, type Outcome, step } from '../release/outcome.ts';
import type { ReleaseWriter } from '../release/types.ts';
import { concludeRollout } from './conclude-rollout.ts';
import {
  cancelBeforeHelm,
  cancelHalfway,
  failAfterHelm,
  failAfterTrial,
  failBeforeHelm,
  failInHelm,
  failInTrial,
} from './end-early.ts';
import { concludeConflict, findConflictWithSteps } from './find-conflict.ts';
import { markUntouched, reachesPods } from './mark-untouched.ts';
import { endReservations, newReservation, reserveSecrets } from './reserve-secrets.ts';
import { withSavedPipelines } from './steps/keep-pipelines.ts';
import { withNewApiKey } from './steps/replace-api-key.ts';
import { runHelm } from './steps/run-helm.ts';
import type { StepContext, SteppedPlan } from './steps/step.ts';

/** What happens between the last step that ran and the outcome. It may replace the outcome. */
export type AfterSteps = (
  change: StepContext,
  ended: HeldOutcome,
) => AsyncGenerator<ReleaseEvent, HeldOutcome>;

/**
 * Runs the steps of a confirmed install, upgrade or rollback. An abort sends helm SIGTERM while it
 * runs; later it only stops the watching.
 * @returns how it ended, after the outcome event; it throws only for bugs
 */
export async function* applyRelease(
  deps: ReleaseWriter,
  plan: SteppedPlan,
  signal: AbortSignal,
  afterSteps?: AfterSteps,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const conflict = await findConflictWithSteps(deps, plan, plan.steps);
  if (conflict)
    return yield* concludeConflict(
      deps,
      `The ${plan.action} was not started`,
      conflict,
      'Nothing was changed on disk or in the cluster.',
    );
  const change: StepContext = {
    deps,
    plan,
    signal,
    reservation: newReservation(),
    progress: {
      wroteValuesFile: false,
      createdNamespace: false,
      createdSecrets: [],
      reservedSecrets: new Set(),
      removedStatefulSets: [],
      startedHelm: false,
    },
  };
  const ended = await markUntouched(change, yield* holdOutcome(runSteps(change, plan.steps)));
  await endReservations(change);
  const { event, exitCode } = afterSteps ? yield* afterSteps(change, ended) : ended;
  yield await withSavedPipelines(withNewApiKey(event, change), change);
  return { outcome: event.outcome, exitCode };
}

async function* runSteps(
  change: StepContext,
  steps: SteppedPlan['steps'],
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { deps, plan, signal } = change;
  for (const [index, current] of steps.entries()) {
    const { step: name, result, reserves = [], isTrial, run } = current;
    // Check for an abort only between steps, so that every write gets its answer.
    if (signal.aborted && !change.progress.startedHelm) return yield* cancelBeforeHelm(change);
    if (signal.aborted && steps.slice(index).some((one) => one.run === runHelm))
      return yield* cancelHalfway(change);
    const missing = await reserveSecrets(change, reserves);
    if (missing) return yield* failBeforeHelm(change, missing);
    yield step(name, 'started');
    if (reachesPods(current)) change.progress.reachedPods = true;
    const running = run(change);
    const end = running instanceof Promise ? await running : yield* running;
    if (!end) {
      yield step(name, 'done', result);
      const conflict = isTrial && (await findConflictWithSteps(deps, plan, steps));
      if (conflict) return yield* failAfterTrial(change, conflict);
      continue;
    }
    if ('diagnoses' in end) return yield* failInTrial(change, end.diagnoses);
    if ('helm' in end) return yield* failInHelm(change, end.helm);
    if (!('problem' in end)) return end;
    const fail =
      change.progress.startedHelm || change.progress.rollout ? failAfterHelm : failBeforeHelm;
    return yield* fail(change, end.problem);
  }
  return yield* concludeRollout(change);
}
