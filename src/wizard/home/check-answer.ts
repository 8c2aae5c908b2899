// The home screen keeps reading its overview. The checks cost more, so they run only when the screen opens,
// after a menu entry or a new login, when the release starts to fail, and on request.
// Their last answer may therefore be older than the overview.
import { checkRunning } from '../../plan/status/check-running.ts';
import { addWarningsToStatus } from '../../plan/status/status-findings.ts';
import type { CheckAnswer, ConnectedState, ReleaseOverview } from './overview.ts';

export async function runHomeChecks(
  { cluster }: ConnectedState,
  { found }: ReleaseOverview,
  signal: AbortSignal,
): Promise<CheckAnswer> {
  return { checks: await checkRunning(cluster.session, found, signal) };
}

/**
 * Adds the checks' warnings to the overview, as far as they still apply.
 * @param answer undefined while the checks run
 */
export function addAnswerToOverview(
  overview: ReleaseOverview,
  answer: CheckAnswer | undefined,
): ReleaseOverview {
  if (!answer) return overview;
  const { status, found } = overview;
  const { checks } = answer;

  const isAboutOtherRevision = checks?.record?.revision !== status.release?.revision;
  if (isAboutOtherRevision)
    return { ...overview, checkAnswer: { checks: undefined, isOutdated: true } };

  // During a rollout, the checks leave out the next pod. Afterwards their warnings still hold, but may be incomplete.
  const ranDuringRollout = checks !== undefined && checks.nextPod === undefined;
  const isOutdated = ranDuringRollout && status.health === 'healthy';
  return {
    ...overview,
    status: addWarningsToStatus(status, checks, found),
    checkAnswer: { checks, isOutdated },
  };
}
