import { ownCommand } from '../cli/own-command.ts';
import type { RevisionMark, RevisionName } from '../cluster/types.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { concludeCancelled, concludeFailed, notice, type Outcome } from '../release/outcome.ts';
import { askXerv } from '../release/pods/ask-xerv.ts';
import { finishRollback, rollBackTo } from '../release/record/describe-state.ts';
import { releaseShape } from '../release/rollout/read-snapshot.ts';
import { countPods, type RolloutState } from '../release/rollout/rollout-state.ts';
import { type WatchOptions, type WatchResult, watchRollout } from '../release/rollout/watch.ts';
import type { Change } from '../release/types.ts';
import {
  concludeReplaced,
  findReplacement,
  guardRevision,
  noRollback,
  ownRevision,
} from './own-revision.ts';
import { probeVolume, type VolumeProbe } from './probe-volume.ts';
import { type Attempt, concluded, helmMayHaveChangedRelease, type StepEnd } from './steps/step.ts';
import { mustStayUp, readAdviceContext } from './watched-pods.ts';

/**
 * Watches the rollout until all pods are ready. It never rolls back.
 * @param isLast false if another watch follows. Only the last watch waits for containers to stay up,
 *   and marks the revision as one that ran.
 */
export async function* watchPods(
  attempt: Attempt,
  { isLast = true, act }: Pick<WatchOptions, 'act'> & { readonly isLast?: boolean } = {},
): AsyncGenerator<ReleaseEvent, StepEnd | undefined> {
  const { deps, change, signal, progress } = attempt;
  const { target } = change;
  const adviceContext = await readAdviceContext(attempt);
  const guard = guardRevision(attempt);
  let replacement: string | undefined;
  const watched = yield* watchRollout(
    deps,
    {
      ...adviceContext,
      shape: releaseShape(change.manifest.objects),
      timeoutSeconds: change.timeoutSeconds,
      announcedWaits: progress.announcedWaits,
      act,
      mustStayUp: (pod, status) => isLast && mustStayUp(attempt, pod, status),
      isReplaced: async (snapshot) => {
        replacement = await guard(snapshot);
        return replacement !== undefined;
      },
    },
    signal,
  );

  const isComplete = watched.kind === 'ready' && isLast;
  // XERV is asked in parallel with the volume probe, because a pod that does not answer costs seconds.
  const answers = isComplete ? askXerv(deps, target.namespace, watched.pods, signal) : undefined;
  const checkRevision = async () => {
    if (watched.kind !== 'unwatchable') replacement ??= await findReplacement(attempt);
  };
  const [probe] = await Promise.all([
    isComplete ? probeVolume(deps, adviceContext, watched.pods, signal) : undefined,
    checkRevision(),
  ]);
  // The probe may have failed because someone replaced the revision while it ran.
  if (probe && probe.kind !== 'writable') await checkRevision();
  const result = isComplete && probe ? yield* failIfUnwritable(watched, probe, signal) : watched;

  if (replacement) return concluded(yield* concludeReplaced(attempt, replacement));
  if (result.kind !== 'ready') {
    const mark = watched.kind === 'ready' ? 'unwritable' : 'failed';
    return concluded(yield* concludeUnready(attempt, result, mark));
  }

  if (isLast) progress.marking = markRevision(attempt, 'ran');
  progress.rollout = result.state;
  progress.pods = result.pods;
  if (answers) progress.xervAnswers = await answers;
  return undefined;
}

/** @param failureMark the mark that the revision gets if its rollout has failed or timed out */
async function* concludeUnready(
  attempt: Attempt,
  result: Exclude<WatchResult, { kind: 'ready' }>,
  failureMark: RevisionMark,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { deps, change } = attempt;
  const { target } = change;
  const status = `See the state: ${ownCommand(target, 'status')}`;

  switch (result.kind) {
    case 'stopped':
      return yield* concludeCancelled({
        message: 'Stopped watching; the rollout continues in the cluster.',
        state: `Release ${target.release} is deployed. ${describeServing(result.state)}`,
        next: [status],
      });
    case 'unwatchable':
      return yield* concludeFailed(deps.writes.any(), {
        message: `The rollout can no longer be watched: ${result.message}`,
        state: `Release ${target.release} is deployed; the state of its pods is unknown.`,
        next: [
          status,
          ...(change.action === 'rollback' ? [finishRollback(target, change.revision)] : []),
        ],
      });
    case 'failing':
    case 'timeout':
      await markRevision(attempt, failureMark);
      return yield* concludeFailed(deps.writes.any(), {
        message: failureMessage(result, change),
        state: `${describeServing(result.state)}${noRollback(change)}`,
        diagnoses: result.diagnoses,
        next: [status, ...rollbackAdvice(attempt)],
      });
  }
}

/** Returns the record that this change may mark. A command that changes nothing has no consent to write. */
export function writableRecord(attempt: Attempt): RevisionName | undefined {
  const changeRevision = ownRevision(attempt);
  if (
    !changeRevision ||
    !(helmMayHaveChangedRelease(attempt.progress) || attempt.deps.writes.any())
  )
    return undefined;
  const { namespace, release: name } = attempt.change.target;
  return { namespace, name, revision: changeRevision.revision };
}

async function markRevision(attempt: Attempt, mark: RevisionMark): Promise<void> {
  const record = writableRecord(attempt);
  // A restart keeps manual changes, so its pods say nothing about the revision.
  if (record && attempt.change.action !== 'restart') await attempt.deps.releases.mark(record, mark);
}

/** XERV becomes ready even if it cannot write its data, so the probe of its volume has the last word. */
function* failIfUnwritable(
  ready: Extract<WatchResult, { kind: 'ready' }>,
  probe: VolumeProbe,
  signal: AbortSignal,
): Generator<ReleaseEvent, WatchResult> {
  if (probe.kind === 'unwritable')
    return { kind: 'failing', state: ready.state, diagnoses: [probe.diagnosis] };
  if (probe.kind === 'unknown' && !signal.aborted)
    yield notice(`Could not check whether XERV can write its data: ${probe.why}`);
  return ready;
}

/** Says whether XERV still serves. The earlier events have already shown the state of each pod. */
function describeServing(state: RolloutState | undefined): string {
  if (!state) return '';
  const { earlierReady, wanted } = state;
  return earlierReady > 0
    ? `XERV is still up: ${earlierReady} of ${wanted} pods run the previous revision.`
    : `${countPods(state)}.`;
}

function failureMessage(
  result: Extract<WatchResult, { kind: 'failing' | 'timeout' }>,
  { timeoutSeconds }: Change,
): string {
  const [diagnosis] = result.diagnoses;
  if (result.kind === 'failing') return `The rollout failed: ${diagnosis?.message ?? 'see below'}`;
  const waiting = `still waiting for ${result.state.waitingFor.join('; ') || 'the cluster'}`;
  return `The rollout did not finish within ${timeoutSeconds} s: ${diagnosis?.message ?? waiting}`;
}

function rollbackAdvice(attempt: Attempt): string[] {
  const { action, target, live, workingRevision } = attempt.change;
  // If the change made no new revision, the revision that ran before is the one that fails now.
  if (workingRevision !== undefined && workingRevision === ownRevision(attempt)?.revision)
    return [];
  if (action === 'restart' || (action === 'rollback' && workingRevision !== live?.revision))
    return [];
  if (workingRevision !== undefined) return [rollBackTo(target, workingRevision)];
  return [
    ...(live
      ? [`No earlier revision is known to have run. See them all: ${ownCommand(target, 'history')}`]
      : []),
    `Remove it (the PVCs are kept): ${ownCommand(target, 'uninstall', '--keep-data')}`,
  ];
}
