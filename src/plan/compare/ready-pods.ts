import { isPodReady } from '../../release/rollout/snapshot.ts';
import { asWorkload, unavailablePods } from './disruption.ts';
import type { WorkloadChange } from './stopping-pods.ts';

/** Whether it is known to cost no ready pod if this workload can create no new one. */
export function keepsReadyPods(change: WorkloadChange, all: readonly WorkloadChange[]): boolean {
  // Without a ready pod of the wanted template, it may still need the workloads that make way for it.
  const affected = change.upToDate.some(isPodReady) ? [change] : all;
  return !affected.some(mayStopBeforeReplacement);
}

/** Whether enough ready pods already have the wanted template, so that the controller creates none. */
export function hasWantedPods({ after, upToDate, surplus }: WorkloadChange): boolean {
  const staying = upToDate.filter((pod) => after?.kind !== 'StatefulSet' || !surplus.includes(pod));
  return staying.filter(isPodReady).length >= (asWorkload(after)?.spec.replicas || 1);
}

function mayStopBeforeReplacement(change: WorkloadChange): boolean {
  const { after, pods, outdated } = change;
  if (!pods) return true;
  const ready = pods.filter(isPodReady).length;
  const spec = asWorkload(after)?.spec;
  if (!spec) return ready > 0;

  if (!outdated.some(isPodReady) || hasWantedPods(change)) return false;
  if (after?.kind === 'StatefulSet') return true;
  const replicas = spec.replicas ?? 1;
  return Math.min(ready, replicas) > replicas - unavailablePods(spec, replicas);
}
