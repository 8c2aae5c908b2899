// `--rollback-on-failure`. The consent to a change covers what its review announced for a failure, and no more.
import { type AfterSteps, applyRelease } from '../apply/apply.ts';
import { isOnlyChange } from '../apply/own-revision.ts';
import { runHelm } from '../apply/steps/run-helm.ts';
import { helmMayHaveChangedRelease, type StepContext } from '../apply/steps/step.ts';
import { uninstallRelease } from '../apply/uninstall/uninstall.ts';
import { DeployError } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { refuseProblems } from '../base/refuse.ts';
import type { CommandContext } from '../command-context.ts';
import type { Reporter } from '../plain/reporter.ts';
import { findingProblems } from '../plan/finding-problems.ts';
import { readSkips } from '../plan/input/skips.ts';
import type { Plan } from '../plan/plan.ts';
import type { OnFailure } from '../plan/rollback/on-failure.ts';
import { makeRollbackPlan } from '../plan/rollback/rollback.ts';
import { type TypedName, typedNameFor, uninstallEffects } from '../plan/typed-name.ts';
import { planUninstall } from '../plan/uninstall.ts';
import { readManualChoice } from '../plan/values/manual-changes.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { holdOutcome, type Outcome } from '../release/outcome.ts';
import { expectedSeconds } from '../release/rollout/expected-seconds.ts';
import { uninstallLines } from './review.ts';
import {
  afterUndo,
  cancelledBeforeUndo,
  notUndone,
  refusedUndo,
  stillRuns,
} from './rollback-outcome.ts';
import { showPlan } from './show-plan.ts';
import { withoutPodAdvice } from './undone-cause.ts';
import { showUninstall } from './uninstall.ts';

/** A rollback or uninstall that is planned, and not started yet. */
interface Undo {
  readonly typed: TypedName | undefined;
  /** Shows its review, and starts it. */
  readonly start: () => AsyncGenerator<ReleaseEvent, Outcome>;
}

interface FailedChange {
  readonly context: CommandContext;
  readonly reporter: Reporter;
  readonly plan: Plan;
  readonly change: StepContext;
}

const rival = 'someone else may have changed the release meanwhile';

/** Undoes a failed change as its review has announced; undefined without the flag. */
export function rollBackOnFailure(
  context: CommandContext,
  reporter: Reporter,
  plan: Plan,
): AfterSteps | undefined {
  const { onFailure } = plan;
  if (!onFailure) return undefined;
  return async function* (change, ended) {
    const { signal, progress, deps } = change;
    if (ended.event.outcome === 'done' || !deps.writes.any()) return ended;
    if (signal.aborted || ended.event.outcome === 'cancelled')
      return notUndone(ended, 'the command was cancelled');
    if (onFailure.action === 'none') return notUndone(ended, onFailure.why);
    const goal = onFailure.action === 'rollback' ? onFailure.revision : 0;
    const untouched = 'this command has not changed what runs';
    // Guided steps change the current revision's objects before helm makes a new revision.
    const hasChangedCurrent = progress.reachedPods && goal === plan.live?.revision;
    if (
      !helmMayHaveChangedRelease(progress) &&
      !progress.createdRevision &&
      !progress.failedTrial &&
      !hasChangedCurrent
    )
      return notUndone(ended, untouched);
    if (!(await isOnlyChange(change, goal))) return notUndone(ended, rival);
    if (progress.failedTrial && goal === plan.live?.revision) return stillRuns(ended, goal);

    const { message, diagnoses, problems } = ended.event;
    yield { type: 'failure', message, diagnoses: diagnoses.map(withoutPodAdvice), problems };
    const failed = { context, reporter, plan, change };
    const undo = await (onFailure.action === 'rollback'
      ? prepareRollback(failed, onFailure)
      : prepareUninstall(failed)
    ).catch((error: unknown) => {
      if (error instanceof DeployError) return error;
      if (signal.aborted) return undefined;
      throw error;
    });
    if (signal.aborted) return cancelledBeforeUndo(ended);
    if (!undo) return notUndone(ended, untouched);
    // Planning takes time. From here on, the rollback's own guard stops at a newer revision.
    if (!(await isOnlyChange(change, goal))) return notUndone(ended, rival);
    if (undo instanceof DeployError) return refusedUndo(ended, change, onFailure, undo.problems);
    if (undo.typed?.yesIsEnough === false) {
      const problem = {
        message: `The ${onFailure.action} needs separate consent.`,
        why: undo.typed.why,
        next: `Run it yourself. Without a terminal, add --confirm=${plan.target.release}.`,
      };
      return refusedUndo(ended, change, onFailure, [problem]);
    }
    const undone = yield* holdOutcome(undo.start());
    // The rollback has taken over the pipelines that wait in the Secret.
    if (progress.savedPipelines?.isStashed && undone.event.saved) delete progress.savedPipelines;
    return afterUndo(ended, undone, onFailure, plan.target);
  };
}

/** @returns undefined if there is nothing to undo */
async function prepareRollback(
  { context, reporter, plan, change }: FailedChange,
  { revision, kept }: Extract<OnFailure, { action: 'rollback' }>,
): Promise<Undo | undefined> {
  const { session, live } = plan;
  const valuesFile = change.progress.failedTrial ? undefined : plan.valuesFile;
  // A short --timeout may be why the change failed. It must not fail the rollback, too.
  const timeoutSeconds = Math.max(
    plan.timeoutSeconds,
    expectedSeconds(live?.manifest.objects ?? [], true),
  );
  const rollback = await makeRollbackPlan(
    context,
    { ...session, timeoutSeconds },
    {
      revision,
      manualChanges: readManualChoice(context.flags),
      skips: readSkips(context, []),
      failed: { valuesFile, live, kept },
    },
  );
  if (!rollback.steps.some(({ run }) => run === runHelm)) return undefined;
  refuseProblems(exitCodes.unfit, findingProblems(rollback.findings, false));
  return {
    typed: typedNameFor(rollback.findings, plan.target, rollback.preview),
    start: () => {
      showPlan(context, reporter, rollback);
      return applyRelease(change.deps, rollback, change.signal);
    },
  };
}

/** Saves no values: they have not run, and would replace those that fit the kept data. */
async function prepareUninstall({ context, reporter, plan, change }: FailedChange): Promise<Undo> {
  const { deps, signal, progress } = change;
  const whole = await planUninstall(plan.session, plan.target, signal);
  refuseProblems(exitCodes.unfit, whole.problems);
  const removal = {
    ...whole,
    secrets: whole.secrets.filter((name) => progress.createdSecrets.includes(name)),
  };
  const choices = {
    deleteData: false,
    keepsOtherSecrets: true,
    valuesFile: plan.valuesFile?.shown,
  };
  return {
    typed: typedNameFor([], plan.target, uninstallEffects(removal, false)),
    start: () => {
      const lines = uninstallLines(removal, false);
      showUninstall(context, reporter, { plan: removal, lines, warnings: removal.warnings });
      return uninstallRelease(deps, removal, choices, signal);
    },
  };
}
