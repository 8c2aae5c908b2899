// An autoscaler may add pods while the watch waits for the new ones to stay up. They may find no
// room, but that says nothing about the change.

import type { Metadata } from '../../cluster/objects/objects.ts';
import { withoutPause } from './pauses.ts';
import { rolloutState } from './rollout-state.ts';
import { isPodReady, type Snapshot, type WorkloadSnapshot } from './snapshot.ts';

/** Whether the rollout waits only for its last pause, or for pods that are already stopping. */
export function isNearlyComplete(snapshot: Snapshot, now: number): boolean {
  const workloads = snapshot.workloads.map((workload) => ({
    ...workload,
    pods: workload.pods.filter(({ metadata }) => !metadata.deletionTimestamp),
  }));
  return rolloutState(withoutPause({ ...snapshot, workloads }), now).done;
}

/**
 * Leaves out the pods and PVCs that a scale-up has added.
 * @param complete an earlier snapshot in which the rollout was nearly complete
 */
export function withoutAddedPods(snapshot: Snapshot, complete: Snapshot | undefined): Snapshot {
  if (!complete) return snapshot;
  return {
    ...snapshot,
    workloads: snapshot.workloads.map((one, index) =>
      atEarlierSize(one, complete.workloads[index]),
    ),
    claims: snapshot.claims.filter(isAmong(complete.claims)),
  };
}

function atEarlierSize(
  workload: WorkloadSnapshot,
  earlier: WorkloadSnapshot | undefined,
): WorkloadSnapshot {
  if (!earlier?.live?.status || !workload.live || workload.replicas <= earlier.replicas)
    return workload;
  const pods = workload.pods.filter(isAmong(earlier.pods));
  // The replacement of a pod that has gone looks like an added pod, so all pods count again.
  if (pods.length < earlier.replicas) return workload;

  const readyReplicas = pods.filter(isPodReady).length;
  // The controller does not say which pods are available, so any added pod that is ready may be.
  const readyAddedPods = workload.pods.filter(isPodReady).length - readyReplicas;
  const availableReplicas = Math.max(
    earlier.live.status.availableReplicas ?? 0,
    (workload.live.status?.availableReplicas ?? 0) - readyAddedPods,
  );
  const status = { ...earlier.live.status, readyReplicas, availableReplicas };
  return { ...earlier, pods, live: { ...earlier.live, status } };
}

const isAmong =
  (objects: readonly { metadata: Metadata }[]) =>
  ({ metadata }: { metadata: Metadata }): boolean =>
    objects.some((one) => one.metadata.name === metadata.name);
