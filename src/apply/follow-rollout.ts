import { advise, ownCommand, skipFlags } from '../cli/own-command.ts';
import type { RevisionMark, RevisionName } from '../cluster/types.ts';
import type { Diagnosis, ReleaseEvent } from '../release/events.ts';
import {
  concludeCancelled,
  concludeFailed,
  notice,
  type Outcome,
  progressNews,
} from '../release/outcome.ts';
import { askXerv } from '../release/pods/ask-xerv.ts';
import { finishRollback, rollBackTo } from '../release/record/describe-state.ts';
import type { AdviceContext } from '../release/rollout/causes/possible-cause.ts';
import { onlyPulls } from '../release/rollout/causes/pull.ts';
import { hasNotFailed } from '../release/rollout/diagnose.ts';
import { onlyEarlierCrashes } from '../release/rollout/earlier-crash.ts';
import { releaseShape } from '../release/rollout/read-snapshot.ts';
import { describeServing } from '../release/rollout/rollout-state.ts';
import { type WatchOptions, type WatchResult, watchRollout } from '../release/rollout/watch.ts';
import { helmNameOf } from '../release/target.ts';
import type { Change } from '../release/types.ts';
import {
  concludeReplaced,
  deployedObjects,
  findReplacement,
  guardRevision,
  noRollback,
  ownRevision,
} from './own-revision.ts';
import { probeVolume } from './probe-volume.ts';
import { recordReadFailure } from './read-failure.ts';
import {
  type Attempt,
  concluded,
  helmMayHaveChangedRelease,
  ownsRollout,
  type StepResult,
  unfinished,
} from './steps/step.ts';
import { isFinalHelm } from './steps/step-kind.ts';
import { countChangedPods, mustStayUp, readAdviceContext, troubleRuleOf } from './watched-pods.ts';

interface WaitOptions extends Pick<WatchOptions, 'act'> {
  /**
   * False if a later step waits for the pods again. Only the last wait requires containers to stay up,
   * probes the volume, and marks the revision as one that ran.
   */
  readonly isLast?: boolean;
}

type Ready = Extract<WatchResult, { kind: 'ready' }>;

type StepRun = AsyncGenerator<ReleaseEvent, StepResult>;

/**
 * The step that waits until all pods are ready. It ends the change if they fail, or if another command
 * replaces our revision meanwhile. It never rolls back.
 */
export async function* awaitReadyPods(
  attempt: Attempt,
  { isLast = true, act }: WaitOptions = {},
): StepRun {
  const { deps, change, signal, progress } = attempt;
  const adviceContext = await readAdviceContext(attempt);
  const findReplacementIn = guardRevision(attempt);
  let replacement: string | undefined;
  const result = yield* watchRollout(
    deps,
    {
      ...adviceContext,
      shape: releaseShape(isLast ? deployedObjects(attempt) : change.manifest.objects),
      timeoutSeconds: change.timeoutSeconds,
      troubleRule: troubleRuleOf(attempt, adviceContext),
      announcedWaits: progress.announcedWaits,
      act,
      countPods: (snapshot) => countChangedPods(attempt, snapshot),
      mustStayUp: (pod, status) => isLast && mustStayUp(attempt, adviceContext, pod, status),
      isReplaced: async (snapshot) => {
        replacement = await findReplacementIn(snapshot);
        return replacement !== undefined;
      },
    },
    signal,
  );

  if (result.kind === 'ready' && isLast)
    return yield* confirmRevisionRuns(attempt, result, adviceContext);

  // If another command has replaced our revision, the pods say nothing about this change.
  if (result.kind !== 'unwatchable') replacement ??= await findReplacement(attempt);
  if (replacement) return concluded(yield* concludeReplaced(attempt, replacement));
  // Between two revisions, the change does not continue by itself. The next step's cancellation says so.
  if (result.kind === 'stopped' && progress.laterSteps?.some(isFinalHelm)) {
    progress.interruptedRollout = result.state;
    return unfinished;
  }
  if (result.kind !== 'ready') return concluded(yield* concludeUnready(attempt, result, 'failed'));

  progress.rollout = result.state;
  progress.pods = result.pods;
  progress.xervPods = result.xervPods;
  return undefined;
}

/** Ready pods are not enough: the revision must still be ours, and XERV becomes ready even if it cannot write its data. */
async function* confirmRevisionRuns(
  attempt: Attempt,
  { state, pods, xervPods, spentSeconds }: Ready,
  adviceContext: AdviceContext,
): StepRun {
  const { deps, change, signal, progress } = attempt;

  if (xervPods.length > 0) yield progressNews({ activity: 'testing XERV' });
  // XERV is asked in parallel with the volume probe, because a pod that does not answer costs seconds.
  const answers = askXerv(deps, change.target.namespace, pods, signal);
  let [probe, replacement] = await Promise.all([
    probeVolume(deps, adviceContext, pods, signal),
    findReplacement(attempt),
  ]);
  // The probe may have failed because someone replaced the revision while it ran.
  if (probe.kind !== 'writable') replacement ??= await findReplacement(attempt);

  if (probe.kind === 'unknown' && !signal.aborted)
    yield notice(`Could not check whether XERV can write its data: ${probe.why}`);
  if (replacement) return concluded(yield* concludeReplaced(attempt, replacement));
  if (probe.kind === 'unwritable') {
    const failure = { kind: 'failing', state, diagnoses: [probe.diagnosis] } as const;
    return concluded(yield* concludeUnready(attempt, failure, 'unwritable'));
  }

  // Old pods prove nothing about this revision. `readRevisions` recognises it once they are replaced.
  if (state.held?.updated !== 0) progress.marking = markRevision(attempt, 'ran');
  progress.rollout = state;
  progress.watchedSeconds = spentSeconds;
  progress.pods = pods;
  progress.xervPods = xervPods;
  progress.xervAnswers = await answers;
  return state.held ? unfinished : undefined;
}

/** @param failureMark the mark that the revision gets if its rollout has failed or timed out */
async function* concludeUnready(
  attempt: Attempt,
  result: Exclude<WatchResult, Ready>,
  failureMark: RevisionMark,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { change } = attempt;
  const { target } = change;
  const status = `See the state: ${ownCommand(target, 'status')}`;
  const finish = change.action === 'rollback' ? [finishRollback(target, change.revision)] : [];

  switch (result.kind) {
    case 'stopped':
      return yield* concludeCancelled({
        message: 'Stopped watching; the rollout continues in the cluster.',
        state: `Release ${target.release} is deployed. ${describeServing(result.state)}`,
        next: [...(change.notes.leftBehind ?? []), status, ...finish],
        brief: { isDeployed: true, wasWatching: true },
      });
    case 'unwatchable':
      return yield* concludeFailed(ownsRollout(attempt), {
        message: 'The rollout can no longer be watched.',
        state: `Release ${target.release} is deployed; the state of its pods is unknown.`,
        problems: [await recordReadFailure(attempt, result.failure, 'watch the pods')],
        next: [status, ...finish],
      });
    case 'failing':
    case 'timeout': {
      const { mark, advice } = judgeUnready(attempt, result.diagnoses, failureMark);
      if (mark) await markRevision(attempt, mark);
      attempt.progress.hasSeenPodsFail = isVerdict(result);
      const unseen = attempt.progress.hasSeenPodsFail ? [] : finish;
      return yield* concludeFailed(ownsRollout(attempt), {
        message: failureMessage(result, change),
        state: `${describeServing(result.state)}${noRollback(change)}`,
        diagnoses: result.diagnoses,
        brief: {
          quotedCause: result.diagnoses[0]?.message,
          // A pod that cannot write its data looks healthy, so no later status outdates that failure.
          unready: failureMark === 'failed' ? describeUnready(attempt, advice) : undefined,
        },
        next: [...new Set([status, ...unseen, ...advice])],
      });
    }
  }
}

/** Whether the pods have failed. After a time limit or a trouble of the cluster, they may yet come up. */
const isVerdict = (result: Extract<WatchResult, { kind: 'failing' | 'timeout' }>): boolean =>
  result.kind === 'failing' && !result.isTrouble && !hasNotFailed(result.diagnoses);

/** Chooses the mark and the advice for a revision whose pods are not ready. */
function judgeUnready(
  attempt: Attempt,
  diagnoses: readonly Diagnosis[],
  failureMark: RevisionMark,
): { readonly mark?: RevisionMark; readonly advice: string[] } {
  if (onlyEarlierCrashes(diagnoses)) return { advice: adviseOnEarlierCrash(attempt) };
  const advice = onlyPulls(diagnoses) ? adviseOnPull(attempt) : rollbackAdvice(attempt);
  return { mark: failureMark, advice };
}

/** The diagnosis advises the restart. Only the steps after the watch need another command. */
function adviseOnEarlierCrash({ change, progress }: Attempt): string[] {
  if (change.action === 'restart' || !progress.laterSteps?.length) return [];
  if (change.action === 'rollback') return [finishRollback(change.target, change.revision)];
  return [
    advise('Once the pods are ready, finish the change', ownCommand(change.target, 'upgrade')),
  ];
}

/** Waiting is enough, so this never advises an uninstall. */
function adviseOnPull(attempt: Attempt): string[] {
  const { change } = attempt;
  if (change.action === 'restart') return [];
  const longer = ['--timeout', '30m', ...skipFlags(change.target)];
  const waitAgain =
    change.action === 'rollback'
      ? finishRollback(change.target, change.revision)
      : advise('Keep waiting', ownCommand(change.target, 'upgrade', ...longer));
  return [waitAgain, ...(change.workingRevision === undefined ? [] : rollbackAdvice(attempt))];
}

function describeUnready(attempt: Attempt, undoAdvice: readonly string[]) {
  const revision = ownRevision(attempt)?.revision;
  const stepsLeft = (attempt.progress.laterSteps ?? [])
    .filter(({ members }) => members?.kind !== 'wait')
    .map(({ name }) => name);
  return revision ? { revision, undoAdvice, stepsLeft } : undefined;
}

/** Returns the record that this change may mark. A command that changes nothing has no consent to write. */
export function writableRecord(attempt: Attempt): RevisionName | undefined {
  const changeRevision = ownRevision(attempt);
  const hasWritten = helmMayHaveChangedRelease(attempt.progress) || ownsRollout(attempt);
  if (!changeRevision || !hasWritten) return undefined;
  return { ...helmNameOf(attempt.change.target), revision: changeRevision.revision };
}

async function markRevision(attempt: Attempt, mark: RevisionMark): Promise<void> {
  const record = writableRecord(attempt);
  // A restart keeps manual changes, so its pods say nothing about the revision.
  if (record && attempt.change.action !== 'restart') await attempt.deps.releases.mark(record, mark);
}

function failureMessage(
  result: Extract<WatchResult, { kind: 'failing' | 'timeout' }>,
  { timeoutSeconds }: Change,
): string {
  const [diagnosis] = result.diagnoses;
  // The user can give up a wait before anything has failed.
  const ending = hasNotFailed(result.diagnoses) ? 'is not finished' : 'failed';
  if (result.kind === 'failing')
    return `The rollout ${ending}: ${diagnosis?.message ?? 'see below'}`;
  const waiting = `still waiting for ${result.state.waitingFor.join('; ') || 'the cluster'}`;
  return `The rollout did not finish within ${timeoutSeconds} s: ${diagnosis?.message ?? waiting}`;
}

/** Advises a rollback to the last revision that ran, where that helps. Without such a revision, it advises an uninstall. */
export function rollbackAdvice(attempt: Attempt): string[] {
  const { action, target, live, workingRevision, notes } = attempt.change;
  if (action === 'restart') return [];
  // Undoing a rollback helps only if the revision that it left had run.
  if (action === 'rollback' && workingRevision !== live?.revision) return [];

  if (workingRevision !== undefined) {
    // If the change made no new revision, the revision that ran before is the one that fails now.
    const failsNow = workingRevision === ownRevision(attempt)?.revision;
    return failsNow ? [] : [rollBackTo(target, workingRevision, notes.skippedRevisions)];
  }
  return [
    ...(live
      ? [`No earlier revision is known to have run. See them all: ${ownCommand(target, 'history')}`]
      : []),
    `Remove it (the PVCs are kept): ${ownCommand(target, 'uninstall', '--keep-data')}`,
  ];
}
