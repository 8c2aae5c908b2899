// The kubelet pauses up to five minutes before it starts a crashing container again. A change that
// leaves the pod in place may be the cure, and only the container's next run can tell.

import { slowClusterSeconds } from '../../base/time-limit.ts';
import type { ContainerStatus, Pod } from '../../cluster/objects/objects.ts';
import type { Release } from '../../cluster/types.ts';
import type { Diagnosis } from '../events.ts';
import { containersOf, hasEarlierRun, secondsSince } from './pod-state.ts';
import { isBetweenCrashes } from './staying-up.ts';

/** Says whether a container's last crash happened before the change. */
export type CrashDating = (pod: Pod, status: ContainerStatus) => boolean;

/** A container that has crashed, and has not recovered. */
function isCrashing(status: ContainerStatus, now: number): boolean {
  if (status.ready) return isBetweenCrashes(status, now);
  return hasEarlierRun(status) || status.state.terminated !== undefined;
}

export const hasCrashingContainer = (pod: Pod, now: number): boolean =>
  containersOf(pod).some((status) => isCrashing(status, now));

const lastEndedRun = ({ state, restartCount }: ContainerStatus): number =>
  state.running ? restartCount - 1 : restartCount;

const statusIn = (pods: readonly Pod[], pod: Pod, container: string) =>
  pods
    .filter(({ metadata }) => metadata.uid === pod.metadata.uid)
    .flatMap(containersOf)
    .find(({ name }) => name === container);

/**
 * Dates a crash by the count of restarts, because a node's clock may be wrong.
 * @param before the pods before the change's first step
 * @param applied the pods once it is applied. A container may crash again meanwhile, as during a hook.
 */
export const crashedBeforeChange =
  (before: readonly Pod[], applied: readonly Pod[], now: number): CrashDating =>
  (pod, status) => {
    const first = statusIn(before, pod, status.name);
    if (!first || !isCrashing(first, now)) return false;
    const second = statusIn(applied, pod, status.name) ?? first;
    return lastEndedRun(status) <= Math.max(first.restartCount, lastEndedRun(second));
  };

/** Dates a crash by its node's clock, for a command that has not made the revision. */
export const crashedBeforeRevision =
  ({ updated }: Pick<Release, 'updated'>, now: number): CrashDating =>
  ({ metadata }, { state, lastState }) => {
    const { finishedAt } = state.terminated ?? lastState.terminated ?? {};
    // The crash no longer explains a container that has run for minutes.
    if (secondsSince(state.running?.startedAt, now) > slowClusterSeconds) return false;
    // Kubernetes leaves out the fractions of a second.
    return [metadata.creationTimestamp, finishedAt].every(
      (time) => Date.parse(time ?? '') + 1000 <= Date.parse(updated),
    );
  };

/** Whether all that is wrong is older than the change, so that nothing has failed. */
export const onlyEarlierCrashes = (diagnoses: readonly Diagnosis[]): boolean =>
  diagnoses.length > 0 && diagnoses.every(({ crashedEarlier }) => crashedEarlier);
