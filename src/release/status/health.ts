import type { Pod } from '../../cluster/objects/objects.ts';
import type { Release } from '../../cluster/types.ts';
import { hasEnded } from '../pods/leftovers.ts';
import { isPending } from '../record/release-state.ts';
import { specificationTime } from '../rollout/causes/controller.ts';
import type { PossibleCause } from '../rollout/causes/possible-cause.ts';
import { startSeconds } from '../rollout/expected-seconds.ts';
import { rolloutState } from '../rollout/rollout-state.ts';
import {
  isCurrentPod,
  isPodReady,
  type Snapshot,
  type WorkloadSnapshot,
} from '../rollout/snapshot.ts';

export type Health = 'healthy' | 'progressing' | 'failing' | 'absent' | 'unknown';

/** The health of an installed release, and for how long it has waited if that is too long. */
export interface ReleaseHealth {
  readonly health: Exclude<Health, 'absent' | 'unknown'>;
  /** Set if nothing has changed for longer than a pod may take to start. */
  readonly waitedSeconds?: number;
}

/** A pod that is not ready may still be starting, so it is a fault only after some minutes. */
export function judgeHealth(
  release: Pick<Release, 'status' | 'updated'>,
  snapshot: Snapshot,
  possibleCauses: readonly PossibleCause[],
  now: number,
): ReleaseHealth {
  const { status } = release;
  const isClear = ({ settles, diagnosis: { cause } }: PossibleCause) =>
    settles !== 'never' && cause !== 'not-ready' && cause !== 'unknown';
  const waits = snapshot.workloads.flatMap((workload) => {
    const { done } = rolloutState({ ...snapshot, workloads: [workload] }, now);
    if (!workload.live || (done && !isPending(status))) return [];
    const since = Math.max(Date.parse(release.updated) || 0, lastChange(workload));
    return [{ seconds: (now - since) / 1000, limit: startSeconds(workload.live) }];
  });
  const overdue = waits.filter(({ seconds, limit }) => seconds > limit);
  if (overdue.length > 0)
    return {
      health: 'failing',
      waitedSeconds: Math.max(...overdue.map(({ seconds }) => seconds)),
    };
  if (possibleCauses.some(isClear) || status === 'failed' || status === 'uninstalling')
    return { health: 'failing' };
  return { health: waits.length === 0 && !isPending(status) ? 'healthy' : 'progressing' };
}

/**
 * Counts every ready pod as available. Use it for a revision that has run: a pod that comes back
 * from an eviction, or that an autoscaler adds, serves at once and has nothing left to prove.
 */
export function withoutPause(snapshot: Snapshot): Snapshot {
  const workloads = snapshot.workloads.map((workload) => {
    const { live } = workload;
    if (!live?.status) return workload;
    const status = { ...live.status, availableReplicas: live.status.readyReplicas };
    return { ...workload, live: { ...live, status } };
  });
  return { ...snapshot, workloads };
}

/**
 * When a workload last got closer to its goal, in milliseconds since the epoch: since when the new
 * pod that waits longest is not ready or, if there is none, when any pod last came, went or changed.
 */
function lastChange(workload: WorkloadSnapshot): number {
  const starting = workload.pods.filter(
    (pod) =>
      isCurrentPod(workload, pod) &&
      !isPodReady(pod) &&
      !pod.metadata.deletionTimestamp &&
      !hasEnded(pod),
  );
  if (starting.length > 0) return Math.min(...starting.map(changeTime));
  const specification = workload.live ? specificationTime(workload.live) : 0;
  return Math.max(specification, ...workload.pods.map(changeTime));
}

function changeTime({ metadata, status }: Pod): number {
  const ready = status.conditions.find(({ type }) => type === 'Ready');
  const times = [metadata.creationTimestamp, metadata.deletionTimestamp, ready?.lastTransitionTime];
  return Math.max(0, ...times.map((time) => (time ? Date.parse(time) : 0)));
}
