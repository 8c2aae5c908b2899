import type { Values } from './schema/index.ts';

/** The autoscaler that the chart creates for these values. It creates none for raft. */
export function scalerOf({ dispatch, keda, autoscaling }: Values): 'keda' | 'hpa' | undefined {
  if (dispatch.backend === 'raft') return undefined;
  if (keda.enabled) return 'keda';
  return autoscaling.enabled ? 'hpa' : undefined;
}

/** Whether the chart leaves the number of pods to an autoscaler that it does not create. */
export const isScaledExternally = (values: Values): boolean =>
  values.externalAutoscaler && values.dispatch.backend !== 'raft' && !scalerOf(values);

/** Whether any autoscaler sets the number of pods, instead of helm. */
export const isAutoscaled = (values: Values): boolean =>
  scalerOf(values) !== undefined || isScaledExternally(values);

/** Minimum and maximum replicas with these values. */
export function replicaRange(values: Values): { readonly min: number; readonly max: number } {
  const { replicaCount, keda, autoscaling } = values;
  switch (scalerOf(values)) {
    case 'keda':
      return { min: keda.minReplicaCount, max: keda.maxReplicaCount };
    case 'hpa':
      return { min: autoscaling.minReplicas, max: autoscaling.maxReplicas };
    default:
      return { min: replicaCount, max: replicaCount };
  }
}
