// How many pods an update adds and stops at once. Sources in Kubernetes: ResolveFenceposts in
// pkg/controller/deployment/util, and getStatefulSetMaxUnavailable in pkg/controller/statefulset.
import type { Workload } from './objects.ts';

/** How far a Deployment's update may depart from its replicas. */
export interface UpdateLimits {
  /** The pods that may run in addition. */
  readonly surge: number;
  /** The pods that may stop before their successors are ready. */
  readonly unavailable: number;
}

const deploymentDefault = '25%';

/** Neither limit exceeds the replicas, because an update has no more pods to replace. */
export function deploymentLimits({ strategy }: Workload['spec'], replicas: number): UpdateLimits {
  if (strategy?.type === 'Recreate') return { surge: 0, unavailable: replicas };
  const { maxSurge, maxUnavailable } = strategy?.rollingUpdate ?? {};
  const surge = Math.ceil(inPods(maxSurge ?? deploymentDefault, replicas));
  const unavailable = Math.floor(inPods(maxUnavailable ?? deploymentDefault, replicas));
  // If both were zero, the update could never start.
  const minimum = surge === 0 ? 1 : 0;
  return {
    surge: Math.min(replicas, surge),
    unavailable: Math.min(replicas, Math.max(minimum, unavailable)),
  };
}

/** Counts the pods that a StatefulSet's rolling update stops at once. It never adds one. */
export function statefulSetUnavailable(
  { updateStrategy }: Workload['spec'],
  replicas: number,
): number {
  const setting = updateStrategy?.rollingUpdate?.maxUnavailable ?? 1;
  return Math.max(1, Math.floor(inPods(setting, replicas)));
}

/**
 * Converts a number or a percentage to pods, without rounding. Like Kubernetes, it multiplies before
 * it divides: in floating point, 0.58 × 50 is less than 29.
 */
export function inPods(setting: number | string, replicas: number): number {
  const amount = Number.parseInt(String(setting), 10);
  return String(setting).endsWith('%') ? (amount * replicas) / 100 : amount;
}
