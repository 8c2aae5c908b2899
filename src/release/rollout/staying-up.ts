// A pod is ready between two crashes, too. So readiness alone does not show that it works.

import type { ContainerStatus, Pod } from '../../cluster/objects/objects.ts';
import { isInjectedContainer } from './injected.ts';
import { isUsersSidecar } from './pod-fields.ts';
import { containersOf, isInitContainer } from './pod-state.ts';
import type { Snapshot } from './snapshot.ts';

/** A container that has run this long counts as one that stays up. */
export const stayUpSeconds = 15;

/** A container that has yet to show that it stays up. */
export interface Unproven {
  readonly pod: Pod;
  readonly status: ContainerStatus;
  /** Whether its previous run is known to have been too short, too. */
  readonly hasEndedEarly: boolean;
}

/** Leaves out the init containers, because they are meant to end. */
const lastingContainers = ({ workloads }: Pick<Snapshot, 'workloads'>) =>
  workloads
    .flatMap(({ pods }) => pods)
    .filter(({ metadata }) => !metadata.deletionTimestamp)
    .flatMap((pod) => containersOf(pod).map((status) => ({ pod, status })))
    .filter(({ pod, status }) => !isInitContainer(pod, status.name));

const isShort = (start: string | null | undefined, end: number): boolean =>
  end - Date.parse(start ?? '') < stayUpSeconds * 1000;

/** Whether a container has just restarted after a short run, by the times that its node reports. */
export function isBetweenCrashes({ state, lastState }: ContainerStatus, now: number): boolean {
  const { startedAt, finishedAt } = lastState.terminated ?? {};
  return isShort(state.running?.startedAt, now) && isShort(startedAt, Date.parse(finishedAt ?? ''));
}

/** Finds the unproven containers for a command that looks only once. */
export const findUnproven = (snapshot: Snapshot, now: number): Unproven[] =>
  lastingContainers(snapshot)
    .filter(({ status }) => isBetweenCrashes(status, now))
    .map((container) => ({ ...container, hasEndedEarly: true }));

interface Run {
  /** The container's restarts when the watch first saw it. */
  readonly firstRestarts: number;
  readonly restarts: number;
  /** When the watch first saw this run. Undefined while the container is down. */
  readonly since: number | undefined;
}

/** A container that must stay up. */
export interface TimedContainer extends Unproven, Pick<Run, 'since'> {
  readonly hasStayedUp: boolean;
  readonly isInjected: boolean;
}

/**
 * Returns a function that times the containers that must stay up in each snapshot of a watch: those
 * that have restarted, and the user's sidecars. It uses our clock, because a node's may be wrong.
 * @param isOfChange whether the watch answers for a container. Once it does, it does until the end.
 */
export function timeContainers(
  isOfChange: (pod: Pod, status: ContainerStatus) => boolean,
): (snapshot: Snapshot, now: number) => TimedContainer[] {
  const runs = new Map<string, Run>();
  return (snapshot, now) =>
    lastingContainers(snapshot).flatMap(({ pod, status }) => {
      const { name, restartCount: restarts } = status;
      const key = `${pod.metadata.uid}/${name}`;
      const known = runs.get(key);
      if (!known && !isOfChange(pod, status)) return [];
      if (restarts === 0 && !isUsersSidecar(pod, name, snapshot)) return [];
      const { firstRestarts = restarts, since: seen = now } = known ?? {};
      const since = status.state.running && (known?.restarts === restarts ? seen : now);
      runs.set(key, { firstRestarts, restarts, since });
      const hasStayedUp = since !== undefined && now - since >= stayUpSeconds * 1000;
      const isInjected = isInjectedContainer(pod, name, snapshot);
      return [
        { pod, status, since, hasStayedUp, isInjected, hasEndedEarly: restarts > firstRestarts },
      ];
    });
}
