// Says what a failed or cancelled helm has left, and which command finishes the change.

import { advise, ownCommand, typedCommand } from '../../cli/own-command.ts';
import { type Hook, hooksToRun } from '../../cluster/helm/hooks.ts';
import { swapReason } from '../../cluster/kubeconfig/changes.ts';
import type { HelmFailure, ReleaseHistory } from '../../cluster/types.ts';
import { isLostRace } from '../../cluster/writes.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { concludeCancelled, concludeFailed, type Outcome } from '../../release/outcome.ts';
import {
  describeState,
  finishRollback,
  isUntouched,
  recoveryCommands,
  wasStopped,
} from '../../release/record/describe-state.ts';
import { isPending } from '../../release/record/release-state.ts';
import { repairCommand } from '../../release/record/repair-command.ts';
import { helmNameOf } from '../../release/target.ts';
import { onCluster } from '../../shell/cluster-commands.ts';
import type { Attempt } from '../steps/step.ts';
import { describeUnapplied, type UndoResult, undoSteps } from '../undo-steps.ts';
import { withFailedHook } from './failed-hook.ts';
import { withRefusedValues } from './refused-values.ts';
import { mayRunHooks, mayRunHooksOf } from './runs-hooks.ts';

export async function* failInHelm(
  attempt: Attempt,
  helmFailure: HelmFailure,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { deps, change, progress } = attempt;
  progress.hasHelmFailed = true;
  const release = await readReleaseAfterHelm(attempt, helmFailure);
  const takesValues = change.action === 'install' || change.action === 'upgrade';
  const explained = takesValues ? withRefusedValues(helmFailure, change) : helmFailure;
  const failure = await withFailedHook(deps, explained, {
    target: change.target,
    hooks: startedHooks(attempt, release),
    destination: change.action === 'rollback' ? change.revision : undefined,
  });
  // After a lost race, the new revision is someone else's.
  if (release.kind === 'untouched' || (isLostRace(helmFailure) && !progress.createdRevision))
    progress.helmChangedNothing = true;
  // helm may have started pods from the reviewed revision, so that revision protects its Secrets, too.
  const undone = await undoSteps(attempt, change.live?.revision);
  const state = [
    describeAfterHelm(attempt, release, undone, failure),
    ...(release.kind === 'untouched' ? [] : warnOfBareRollback(attempt)),
  ].join(' ');
  const next = adviseAfterHelm(attempt, release, failure);
  if (failure.kind === 'cancelled')
    return yield* concludeCancelled({
      message: 'Cancelled while helm was running; helm was asked to stop.',
      state,
      next,
    });
  // The general advice is to run the command again, which a lock refuses and which can undo a rollback.
  const advice = failure.kind === 'transient' && next.length > 0 ? [] : [failure.next];
  if (failure.command) advice.push(onCluster(change.target, failure.command));
  return yield* concludeFailed(deps.writes.any(), {
    message: failure.swap
      ? `The ${change.action} stopped: ${swapReason}.`
      : `The ${change.action} failed: ${failure.message}`,
    state,
    problems: [{ message: failure.message, why: failure.detail, next: advice.join('\n') }],
    next,
  });
}

/** The revision that a failed rollback was to leave is now the previous one. */
function warnOfBareRollback({ change }: Attempt): string[] {
  const { action, workingRevision } = change;
  if (action !== 'rollback' || (workingRevision ?? change.revision) === change.revision) return [];
  return [
    `Name the revision when you try again, or the rollback may return to revision ${workingRevision}.`,
  ];
}

/** The state in which a failed or cancelled helm has left the release. */
type ReleaseAfterHelm =
  | { readonly kind: 'untouched' }
  | { readonly kind: 'changed'; readonly history: ReleaseHistory | undefined }
  | { readonly kind: 'unreadable'; readonly why: string };

/** Reads helm's record, because helm's error does not say what helm has changed. */
async function readReleaseAfterHelm(
  { deps, change, progress }: Attempt,
  { neverRan }: HelmFailure,
): Promise<ReleaseAfterHelm> {
  if (neverRan && !progress.createdRevision) return { kind: 'untouched' };
  const read = await deps.releases.history(helmNameOf(change.target));
  if (!read.ok) return { kind: 'unreadable', why: read.failure.message };
  if (isUntouched(read.value, change.live)) return { kind: 'untouched' };
  return { kind: 'changed', history: read.value };
}

/** helm's record has the hooks' real names, and shows how far each has come. */
function startedHooks({ deps, change }: Attempt, release: ReleaseAfterHelm): readonly Hook[] {
  if (release.kind !== 'changed' || change.action === 'restart') return [];
  const operation = change.action === 'rollback' && change.changed ? 'upgrade' : change.action;
  const recorded = hooksToRun(release.history?.newest.hooks, operation, deps.hookOptions);
  return recorded.length > 0 ? recorded : (change.hooks ?? []);
}

function describeAfterHelm(
  attempt: Attempt,
  release: ReleaseAfterHelm,
  undone: UndoResult,
  failure: HelmFailure,
): string {
  const { target, workingRevision } = attempt.change;
  switch (release.kind) {
    case 'untouched':
      return describeUnapplied(attempt, undone);
    case 'changed':
      return [
        describeState(release.history, target, workingRevision),
        ...describeLock(attempt, release.history, failure),
        ...undone.statefulSets,
      ].join(' ');
    case 'unreadable':
      return [
        `Could not read the release's state: ${release.why.replace(/\.$/, '')}.${describeKept(undone.secrets.left)}`,
        'helm may have left its lock on the release.',
        ...undone.statefulSets,
      ].join(' ');
  }
}

/** Whether the newest record is pending, and comes from this change. */
function hasOwnLock({ progress }: Attempt, history: ReleaseHistory | undefined): boolean {
  const newest = history?.newest;
  return newest?.revision === progress.createdRevision?.revision && isPending(newest?.status ?? '');
}

function describeLock(
  { deps }: Attempt,
  history: ReleaseHistory | undefined,
  { isHiccup }: HelmFailure,
): string[] {
  const { status = '' } = history?.newest ?? {};
  return [
    ...(isPending(status) ? ['helm’s lock is still on the release.'] : []),
    ...(isHiccup && mayRunHooksOf(deps, history?.newest)
      ? ['helm did not run again, because it would repeat or skip the release’s hooks.']
      : []),
  ];
}

const repeatsHooks = 'Finishing the change runs any hooks again, even a Job that has completed.';

function adviseAfterHelm(
  attempt: Attempt,
  release: ReleaseAfterHelm,
  failure: HelmFailure,
): string[] {
  if (release.kind === 'untouched') return failure.swap ? [adviseFinish(attempt)] : [];
  const { action, target, workingRevision, notes } = attempt.change;
  const history = release.kind === 'changed' ? release.history : undefined;
  const status = `See the state: ${ownCommand(target, 'status')}`;
  // The lock and the newest revision belong to another command, which a repair or a rollback would undo.
  if (isLostRace(failure) && attempt.progress.foundConflict) return [status];
  const mayBeLocked = release.kind === 'unreadable' || isPending(history?.newest.status ?? '');
  const hasHooks = history ? mayRunHooksOf(attempt.deps, history.newest) : mayRunHooks(attempt);
  const hooks = mayBeLocked && hasHooks ? [repeatsHooks] : [];
  if (action === 'rollback') return [status, ...hooks, adviseFinish(attempt)];

  // For a helm that was stopped, the recovery commands already say how to finish.
  const isHeldBack = failure.swap && !(history && wasStopped(history.newest));
  const canFinish =
    failure.isHiccup || isHeldBack || failure.kind === 'transient' || hasOwnLock(attempt, history);
  return [
    status,
    ...(canFinish ? [...hooks, adviseFinish(attempt, mayBeLocked)] : []),
    ...recoveryCommands(history, target, workingRevision, notes.skippedRevisions),
  ];
}

function describeKept(secrets: readonly string[]): string {
  return secrets.length > 0 ? ` Secrets kept, as pods may need them: ${secrets.join(', ')}.` : '';
}

/** Names the command that finishes the change. A rollback needs no repair, because helm ignores the lock for it. */
export function adviseFinish({ change }: Attempt, mayBeLocked = false): string {
  const { target, action } = change;
  if (action === 'rollback') return finishRollback(target, change.revision);
  if (!mayBeLocked) return advise('Finish the change', typedCommand(target));
  const repair = repairCommand(target, action);
  return advise('Release the lock, which takes a minute, and finish the change', repair);
}
