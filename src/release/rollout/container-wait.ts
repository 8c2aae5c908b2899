import { joinWithAnd } from '../../base/text.ts';
import type { ReleaseEvent } from '../events.ts';
import { notice, waitNotice } from '../outcome.ts';
import { finalRestarts } from './causes/possible-cause.ts';
import type { LivenessCheck } from './liveness.ts';
import type { AnnouncedWaits, TimeLimit } from './pauses.ts';
import { isPodReady } from './snapshot.ts';
import { stayUpSeconds, type TimedContainer, type Unproven } from './staying-up.ts';

export interface ContainerWait {
  readonly timeLimit: TimeLimit;
  readonly announced: AnnouncedWaits;
  readonly checkLiveness: LivenessCheck;
}

interface AwaitedContainers {
  readonly unproven: readonly Unproven[];
  readonly waitingFor: string;
}

/**
 * Finds the containers that a rollout still waits for once Kubernetes calls it complete.
 * @returns undefined if the wait is over
 */
export async function* findAwaitedContainers(
  { timeLimit, announced, checkLiveness }: ContainerWait,
  containers: readonly TimedContainer[],
  now: number,
): AsyncGenerator<ReleaseEvent, AwaitedContainers | undefined> {
  // The time limit cuts the wait short, but gives no pass to a container that has failed twice.
  const isExcused = ({ pod, status }: Unproven) =>
    timeLimit.isOver(now) && isPodReady(pod) && status.restartCount < finalRestarts;

  function* waitFor(kind: 'stay-up' | 'liveness', unproven: readonly Unproven[], goal: string) {
    const waitingFor = `${nameContainers(unproven)} to ${goal}`;
    if (!announced.has(kind)) yield waitNotice(`Waiting for ${waitingFor}.`);
    announced.add(kind);
    return { unproven, waitingFor };
  }

  const young = containers.filter(({ hasStayedUp }) => !hasStayedUp);
  if (!young.every(isExcused))
    return yield* waitFor('stay-up', young, `stay up for ${stayUpSeconds} s`);

  const failures = await checkLiveness(containers, now);
  const atRisk = failures.filter(({ mayBeKilled }) => mayBeKilled);
  if (!atRisk.every(isExcused))
    return yield* waitFor('liveness', atRisk, 'stay up after a failed liveness probe');

  const failing = failures.filter(({ hasRecovered }) => !hasRecovered);
  for (const warning of new Set(failing.map(describeFailingProbe)))
    yield notice(warning, 'warning', 'until-next-change');
  return undefined;
}

function describeFailingProbe({ status, isInjected }: TimedContainer): string {
  const advice = isInjected
    ? 'A webhook has added that container. Check its log, or ask a cluster admin.'
    : 'Check that livenessProbe in your values.';
  return `The liveness probe of container ${status.name} was still failing at the node’s last report, so restarts may follow. ${advice}`;
}

const nameContainers = (unproven: readonly Unproven[]): string =>
  joinWithAnd(new Set(unproven.map(({ status }) => `container ${status.name}`)));
