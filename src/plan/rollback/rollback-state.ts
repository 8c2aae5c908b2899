import { DeployError } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import type { StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { readRunning } from '../../release/record/read-running.ts';
import { isInstalled, isPending } from '../../release/record/release-state.ts';
import { type Revisions, readRevisions } from '../../release/record/working-revisions.ts';
import type { Draft } from '../draft.ts';
import type { Session } from '../session.ts';
import { type LiveState, readLiveState } from '../target/live-state.ts';
import { notInstalledProblem } from '../target/record-problems.ts';
import type { RollbackRequest } from './rollback-request.ts';
import { readRollbackRevision, withLeftObjects } from './rollback-revision.ts';

/** The release as it is, and the revision that it goes back to. */
export interface RollbackState extends Pick<Draft, 'api' | 'state' | 'served' | 'current'> {
  readonly history: Revisions;
  /** The newest revision, with the objects that an unfinished rollback may have left. */
  readonly live: StoredRelease;
  /** The revision to restore, as helm has stored it. */
  readonly stored: StoredRelease;
  /** Whether that revision is the newest, because the failed change made none. */
  readonly isCurrent: boolean;
}

/** @throws DeployError: 3 if there is no such release or revision */
export async function lookAtRevisions(
  context: CommandContext,
  session: Session,
  { revision, onWait, liveState, failed }: RollbackRequest,
): Promise<RollbackState> {
  const { signal } = context;
  const { target } = session;
  const { api, state, served } = liveState ?? (await readSettled(session, signal, onWait));
  const history = await readHistory(context, session, state);

  // The steps before helm may have changed the release without making a revision.
  const isCurrent = failed !== undefined && revision === history.newest.revision;
  const stored = isCurrent
    ? history.newest
    : await readRollbackRevision(session, target, history, revision, signal);
  const live = await withLeftObjects(session, history.newest, stored, signal);

  const current = await readRunning(api, target, state, signal, live.manifest.objects);
  return { api, state, served, current, history, live, stored, isCurrent };
}

/**
 * Reads the revisions of the release.
 * @throws DeployError: 3 if the release is unreadable or not installed
 */
async function readHistory(
  context: CommandContext,
  session: Session,
  state: LiveState['state'],
): Promise<Revisions> {
  const { signal } = context;
  throwIfProblems(exitCodes.notReady, state.problems);
  if (!isInstalled(state.history)) {
    const problem = await notInstalledProblem(
      session,
      session.target,
      state,
      'rollback',
      signal,
      context,
    );
    throw new DeployError(exitCodes.notReady, problem);
  }
  return readRevisions(session, state.history, signal);
}

/** How long to wait for a helm that outlived the program that started it, in milliseconds. */
const maxOrphanAge = 60_000;

/** Reads the release after a recently started helm had time to end. */
export async function readSettled(
  session: Session,
  signal: AbortSignal,
  onWait: RollbackRequest['onWait'],
): Promise<LiveState> {
  for (let isFirst = true; ; isFirst = false) {
    const live = await readLiveState(session, signal);
    const newest = live.state.history?.newest;
    const age = session.now() - Date.parse(newest?.updated ?? '');
    if (!newest || !isPending(newest.status) || !(age < maxOrphanAge)) return live;
    if (isFirst)
      onWait?.(`Release ${newest.name} is ${newest.status}: waiting for helm to finish.`);
    await session.sleep(1000, signal);
  }
}
