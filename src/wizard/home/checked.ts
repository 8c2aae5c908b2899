// The home screen runs the checks when it opens, after an entry and on request. Its polls never do.
import { checkRunning } from '../../plan/status/check-running.ts';
import { withChecks } from '../../plan/status/status-findings.ts';
import type { Checked, ConnectedState, ReleaseOverview } from './overview.ts';

export async function runHomeChecks(
  { cluster }: ConnectedState,
  { found }: ReleaseOverview,
  signal: AbortSignal,
): Promise<Checked> {
  return { checks: await checkRunning(cluster.session, found, signal) };
}

/** Adds an answer of the checks to an overview, which may be newer. */
export function withChecked(
  overview: ReleaseOverview,
  checked: Checked | undefined,
): ReleaseOverview {
  if (!checked) return overview;
  const { status, found } = overview;
  const { checks } = checked;
  const isOtherRevision = checks?.record?.revision !== status.release?.revision;
  // Checks during a rollout leave out the next pod.
  const hasSettled = checks && !checks.nextPod && status.health === 'healthy';
  return {
    ...overview,
    status: isOtherRevision ? status : withChecks(status, checks, found),
    checked: {
      checks: isOtherRevision ? undefined : checks,
      ...((isOtherRevision || hasSettled) && { isOutdated: true }),
    },
  };
}
