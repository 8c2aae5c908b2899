import { idOf, type ObjectId } from '../../src/cluster/objects/identity.ts';

const apiVersions: Readonly<Record<string, string>> = {
  CronJob: 'batch/v1',
  DaemonSet: 'apps/v1',
  Deployment: 'apps/v1',
  HorizontalPodAutoscaler: 'autoscaling/v2',
  Ingress: 'networking.k8s.io/v1',
  Job: 'batch/v1',
  NetworkPolicy: 'networking.k8s.io/v1',
  ScaledObject: 'keda.sh/v1alpha1',
  ServiceMonitor: 'monitoring.coreos.com/v1',
  StatefulSet: 'apps/v1',
};

export const apiVersionOf = (kind: string): string => apiVersions[kind] ?? 'v1';

/** Adds the id to a `Kind/name`, as dry runs and plans have it. */
export function identified(object: string, namespace = 'xerv'): { id: ObjectId; object: string } {
  const [kind = '', name = ''] = object.split('/');
  const apiVersion = apiVersionOf(kind);
  return { id: idOf({ apiVersion, kind, metadata: { name } }, namespace), object };
}
