import type { ReleaseEvent } from '../release/events.ts';
import {
  type HeldOutcome,
  holdOutcome,
  type Outcome,
  step as stepEvent,
} from '../release/outcome.ts';
import type { ReleaseWriter } from '../release/types.ts';
import { concludeRollout } from './conclude-rollout.ts';
import { type EarlyEnd, endEarly } from './end-early.ts';
import { concludeConflict, findConflictWithSteps } from './find-conflict.ts';
import { clearingMark, markUntouched } from './mark-untouched.ts';
import { endReservations, newReservation, reserveSecrets } from './reserve-secrets.ts';
import { withSavedPipelines } from './steps/keep-pipelines.ts';
import { withNewApiKey } from './steps/replace-api-key.ts';
import { newProgress, type Step, type StepContext, type SteppedPlan } from './steps/step.ts';
import { isHelm, reachesPods } from './steps/step-kind.ts';
import { readEarlierPods } from './watched-pods.ts';

/** Runs after the steps and before the outcome is reported. Returns that outcome, or a new one. */
export type AfterSteps = (
  change: StepContext,
  ended: HeldOutcome,
) => AsyncGenerator<ReleaseEvent, HeldOutcome>;

/**
 * Runs the steps of a confirmed install, upgrade, rollback or restart. While helm runs, an abort sends it
 * SIGTERM. After that, an abort only stops the watch. This function throws only for bugs.
 * @returns how the change ended, after it has yielded the outcome event
 */
export async function* applyRelease(
  deps: ReleaseWriter,
  plan: SteppedPlan,
  signal: AbortSignal,
  afterSteps?: AfterSteps,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const [conflict, depsClearingMark, earlierPods] = await Promise.all([
    findConflictWithSteps(deps, plan, plan.steps),
    clearingMark(deps, plan),
    readEarlierPods(deps, plan),
  ]);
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
    progress: { ...newProgress(), earlierPods },
  };
  const outcomeOfSteps = yield* holdOutcome(runSteps(change, plan.steps, depsClearingMark));

  const ended = await markUntouched(change, outcomeOfSteps);
  await endReservations(change);
  const { event, exitCode } = afterSteps ? yield* afterSteps(change, ended) : ended;
  yield await withSavedPipelines(withNewApiKey(event, change), change);
  return { outcome: event.outcome, exitCode };
}

/** @param depsClearingMark is for all steps but the trial, which leaves the release as it is: see {@link clearingMark} */
async function* runSteps(
  change: StepContext,
  steps: readonly Step[],
  depsClearingMark: ReleaseWriter,
): AsyncGenerator<ReleaseEvent, Outcome> {
  for (const [index, step] of steps.entries()) {
    // A watch may still be marking the revision as one that ran.
    await change.progress.marking;
    // This loop heeds an abort only between steps, so that every write gets its answer. helm and the watch react themselves.
    const cancellation = findCancellation(change, steps.slice(index));
    if (cancellation) return yield* endEarly(change, cancellation);

    const isTrial = step.kind === 'trial';
    const end = yield* runStep(change, step, isTrial ? change.deps : depsClearingMark);
    if (end) return yield* endEarly(change, end);

    // A trial takes time, in which someone else may have changed the release.
    const conflict = isTrial && (await findConflictWithSteps(change.deps, change.plan, steps));
    if (conflict) return yield* endEarly(change, { kind: 'conflict-after-trial', conflict });
  }
  return yield* concludeRollout(change);
}

/** After helm's last run, an abort no longer ends the change here: the remaining steps handle it. */
function findCancellation(
  { signal, progress }: StepContext,
  remainingSteps: readonly Step[],
): EarlyEnd | undefined {
  if (!signal.aborted) return undefined;
  if (!progress.startedHelm) return { kind: 'cancelled-before-helm' };
  if (remainingSteps.some(isHelm)) return { kind: 'cancelled-halfway' };
  return undefined;
}

/** @returns undefined if the change continues with the next step */
async function* runStep(
  change: StepContext,
  step: Step,
  deps: ReleaseWriter,
): AsyncGenerator<ReleaseEvent, EarlyEnd | undefined> {
  const problem = await reserveSecrets(change, step.reserves ?? []);
  if (problem) return { kind: 'secret-missing', problem };

  yield stepEvent(step.name, 'started');
  if (reachesPods(step)) change.progress.reachedPods = true;
  const running = step.run({ ...change, deps });
  const result = running instanceof Promise ? await running : yield* running;
  if (result === undefined) yield stepEvent(step.name, 'done', step.doneText);
  else if (result.kind === 'unfinished') yield stepEvent(step.name, 'unfinished');
  else return result;
  return undefined;
}
