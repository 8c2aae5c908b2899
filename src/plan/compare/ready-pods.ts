import type { Pod } from '../../cluster/objects/objects.ts';
import { deploymentLimits } from '../../cluster/objects/rolling-update.ts';
import { isPodReady } from '../../release/rollout/snapshot.ts';
import { asWorkload } from './disruption.ts';
import type { WorkloadChange } from './stopping-pods.ts';

/** Whether it is known that no ready pod depends on a new pod of this workload to replace it. */
export function keepsReadyPods(change: WorkloadChange, all: readonly WorkloadChange[]): boolean {
  // Without a ready pod of the wanted template, it may still need the workloads that make way for it.
  const affected = change.upToDate.some(isPodReady) ? [change] : all;
  return !affected.some(mayReplaceReadyPod);
}

/** Whether enough ready pods already have the wanted template, so that the controller creates none. */
export function hasWantedPods({ after, upToDate, surplus }: WorkloadChange): boolean {
  const staying = upToDate.filter((pod) => after?.kind !== 'StatefulSet' || !surplus.includes(pod));
  return staying.filter(isPodReady).length >= (asWorkload(after)?.spec.replicas || 1);
}

function mayReplaceReadyPod(change: WorkloadChange): boolean {
  const { after, pods, outdated } = change;
  if (!pods) return true;
  if (!after) return pods.some(isPodReady);
  return outdated.some(isPodReady) && !hasWantedPods(change);
}

/**
 * Finds the pods of earlier revisions that a Deployment removes before any new pod is ready: the ready
 * ones that fewer replicas leave over, then the unready ones. It keeps `replicas` minus `maxUnavailable`
 * pods, and unready new ones do not count for that.
 * Source: Kubernetes, pkg/controller/deployment/rolling.go, reconcileOldReplicaSets.
 */
export function findClearedPods({ before, after, outdated, upToDate }: WorkloadChange): Pod[] {
  const spec = asWorkload(after)?.spec;
  if (!spec || after?.kind !== 'Deployment') return [];
  const replicas = spec.replicas ?? 1;
  const kept = replicas - deploymentLimits(spec, replicas).unavailable;
  const readyNew = upToDate.filter(isPodReady).length;
  const spare = outdated.length + readyNew - kept;
  const ready = outdated.filter(isPodReady);
  const fewer = (asWorkload(before)?.spec.replicas ?? replicas) - replicas;
  const surplus = Math.min(fewer, ready.length + readyNew - replicas);
  return [
    ...ready.slice(0, Math.max(0, surplus)),
    ...outdated.filter((pod) => !isPodReady(pod)).slice(0, Math.max(0, spare)),
  ];
}
