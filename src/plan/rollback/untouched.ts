// Scripts run `rollback` after exit code 4. If the failed upgrade made no revision, that would undo
// the last good change.

import { DeployError, type Problem } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { concludeDone } from '../../release/outcome.ts';
import { revisionBefore } from '../../release/record/destination.ts';
import { isInstalled } from '../../release/record/release-state.ts';
import { skippedRevisions, withSkipped } from '../../release/record/skipped-revisions.ts';
import { currentRevision, readRevisions } from '../../release/record/working-revisions.ts';
import { readSnapshot, releaseShape } from '../../release/rollout/read-snapshot.ts';
import { isPodReady, xervWorkloads } from '../../release/rollout/snapshot.ts';
import { readStatusOf } from '../../release/status/status.ts';
import type { Session } from '../session.ts';
import type { LiveState } from '../target/live-state.ts';

/**
 * Finds out whether the last upgrade failed without touching a revision that still runs.
 * @param requested the revision that the user names
 * @returns the outcome of a rollback with nothing to do, or undefined to roll back as usual
 * @throws DeployError (3) if that revision still serves, but fails: only the user knows what to undo
 */
export async function findUntouchedRevision(
  session: Session,
  liveState: LiveState,
  requested: number | undefined,
  signal: AbortSignal,
): Promise<ReturnType<typeof concludeDone> | undefined> {
  const { target } = session;
  const { history } = liveState.state;
  if (!isInstalled(history) || !history.isUntouched) return undefined;
  const { revision, manifest, status } = history.newest;
  if ((requested ?? revision) !== revision) return undefined;

  const shape = releaseShape(manifest.objects);
  const snapshot = await readSnapshot(liveState.api, target.namespace, shape, signal);
  if (!snapshot.ok) return undefined;
  const [main] = xervWorkloads(snapshot.value);
  if (!main || (main.replicas > 0 && !main.pods.some(isPodReady))) return undefined;

  const [revisions, fault] = await Promise.all([
    readRevisions(session, history, signal, snapshot.value),
    findFault(session, liveState, signal),
  ]);
  const previous = revisionBefore(revisions);
  const advice = withSkipped(
    `To undo revision ${revision} itself`,
    skippedRevisions(revisions, previous),
  );
  const undo =
    previous === undefined ? [] : [`${advice}: ${ownCommand(target, 'rollback', `${previous}`)}`];
  const state = 'The last upgrade failed before it touched XERV, and made no revision.';
  if (fault)
    throw new DeployError(exitCodes.notReady, {
      message: `Nothing was rolled back. ${state} ${fault.message}`,
      why: fault.why,
      next: [`See the state: ${ownCommand(target, 'status')}`, ...undo].join('\n'),
    });
  if (status !== 'deployed' || currentRevision(revisions) !== revision) return undefined;
  const message = `Nothing to roll back: revision ${revision} still runs.`;
  return concludeDone({ message, state, revision, next: undo });
}

/** Says what is wrong with a release that a failed upgrade has not touched, if `status` finds it failing. */
export async function findFault(
  session: Session,
  { api, state }: LiveState,
  signal: AbortSignal,
): Promise<Required<Pick<Problem, 'message' | 'why'>> | undefined> {
  const located = { target: session.target, state };
  const status = await readStatusOf({ ...session, api }, located, signal);
  signal.throwIfAborted();
  if (status.health !== 'failing') return undefined;
  const causes = [...status.diagnoses, ...status.problems].map(({ message }) => message);
  return {
    message: `Revision ${state.history?.newest.revision} is failing for another reason.`,
    why: [...new Set([status.summary, ...causes])].join('\n'),
  };
}
