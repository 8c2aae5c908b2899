// A container whose liveness probe fails looks healthy until the kubelet kills it. With Kubernetes'
// default timings, that takes longer than the container must stay up.

import type { Event, Pod } from '../../cluster/objects/objects.ts';
import { eventsOfContainer, eventTime } from './causes/possible-cause.ts';
import { allContainersOf } from './pod-state.ts';
import type { TimedContainer } from './staying-up.ts';

const maxWaitSeconds = 60;
/** The time that an event takes to reach the watch. */
const eventDelaySeconds = 2;
/** After this many events of a pod, the kubelet sends only one every five minutes. */
const eventBurst = 25;

/** A container whose liveness probe has failed in its current run. */
export interface LivenessFailure extends TimedContainer {
  /** Whether the probe may be about to end this run. */
  readonly mayBeKilled: boolean;
  readonly hasRecovered: boolean;
}

/** What the events have shown of one run. */
interface Failures {
  /** The time of the newest event, by the node's clock. */
  readonly reportedAt: number;
  /** The first and the last failure that the watch has seen, by our clock. */
  readonly first: number;
  readonly last: number;
  /** Whether the kubelet is stopping the container, which can take the pod's whole grace period. */
  readonly isKilled: boolean;
}

export type LivenessCheck = (
  containers: readonly TimedContainer[],
  now: number,
) => Promise<LivenessFailure[]>;

/** Returns a function that finds the failed liveness probes in each round of a watch. */
export function createLivenessCheck(readEvents: (pod: Pod) => Promise<Event[]>): LivenessCheck {
  const runs = new Map<string, Failures>();

  async function check(container: TimedContainer, now: number): Promise<LivenessFailure[]> {
    const { pod, status } = container;
    const probe = allContainersOf(pod.spec).find(({ name }) => name === status.name)?.livenessProbe;
    if (!probe) return [];

    const events = await readEvents(pod);
    const key = `${pod.metadata.uid}/${status.name}/${status.restartCount}`;
    const failures = addFailures(runs.get(key), container, events, now);
    if (!failures) return [];
    runs.set(key, failures);

    const interval = Math.max(probe.periodSeconds ?? 10, probe.timeoutSeconds ?? 1);
    const secondsFor = (probes: number) => probes * interval + eventDelaySeconds;
    const waitSeconds = Math.min(maxWaitSeconds, secondsFor(probe.failureThreshold ?? 3));
    const mayBeKilled = failures.isKilled || now - failures.first < waitSeconds * 1000;
    const isThrottled = events.reduce((sum, { count }) => sum + (count ?? 1), 0) >= eventBurst;
    const isQuiet = now - failures.last > secondsFor(1) * 1000;
    const hasRecovered = isQuiet && !isThrottled && !failures.isKilled;
    return [{ ...container, mayBeKilled, hasRecovered }];
  }

  return async (containers, now) =>
    (await Promise.all(containers.map((container) => check(container, now)))).flat();
}

function addFailures(
  known: Failures | undefined,
  { pod, status, since }: TimedContainer,
  events: readonly Event[],
  now: number,
): Failures | undefined {
  const startedAt = Date.parse(status.state.running?.startedAt ?? '');
  // The previous run may have been killed in the second in which this one started.
  const ofRun = eventsOfContainer({ events }, pod, status.name, /^(?:Unhealthy|Killing)$/).filter(
    (event) => eventTime(event) > startedAt && /liveness probe/i.test(event.message ?? ''),
  );
  const newest = ofRun.at(-1);
  if (!newest || since === undefined) return known;

  const reportedAt = eventTime(newest);
  const last =
    known?.reportedAt === reportedAt ? known.last : Math.min(now, since + reportedAt - startedAt);
  const isKilled = ofRun.some(({ reason }) => reason === 'Killing');
  return { reportedAt, first: known?.first ?? last, last, isKilled };
}
