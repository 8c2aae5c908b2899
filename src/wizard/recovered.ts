// Pods may become ready after their change has given up. The last screen must not advise undoing that change.

import { ownCommand } from '../cli/own-command.ts';
import type { ReleaseStatus } from '../release/status/release-status.ts';
import type { Followed } from './ui.ts';

/** Rewrites a failed rollout whose revision the home screen last saw healthy. Its exit code stays. */
export function withRecovery(followed: Followed): Followed {
  const { event, change, since } = followed;
  const unready = event.brief?.unready;
  if (!change || !unready || !since || !runsWell(since.last, unready.revision)) return followed;

  const { revision, undoAdvice, stepsLeft } = unready;
  const finish = [
    'These steps have not run:',
    ...stepsLeft.map((name) => `  - ${name}`),
    `Finish it: ${ownCommand(change.target, 'upgrade')}`,
  ];
  return {
    ...followed,
    event: {
      ...event,
      message: `The ${change.action} gave up on its pods, but revision ${revision} has since become healthy.`,
      state: '',
      diagnoses: [],
      warnings: (event.warnings ?? []).filter((text) => !event.brief?.untilRestart?.includes(text)),
      next: [
        ...(stepsLeft.length > 0 ? finish : []),
        ...event.next.filter((line) => !undoAdvice.includes(line)),
      ],
      brief: { hasRecovered: true, isDeployed: true },
    },
  };
}

function runsWell(status: ReleaseStatus, revision: number): boolean {
  const { release, health, problems, pods } = status;
  // The steps that are left keep a release "progressing", and are then its only problems.
  const hasStepsLeft = problems.length > 0 || status.isUnderWay === true;
  const isSound = health === 'healthy' || (health === 'progressing' && hasStepsLeft);
  const areReady = pods.length > 0 && pods.every((pod) => pod.state === 'ready' && !pod.isOutdated);
  return release?.revision === revision && isSound && areReady;
}
