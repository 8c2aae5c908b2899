import { groupOf, type KindReference } from '../api/resources.ts';

const kindsByVersion = {
  v1: ['ConfigMap', 'PersistentVolumeClaim', 'Secret', 'Service', 'ServiceAccount'],
  'apps/v1': ['Deployment', 'StatefulSet'],
  'autoscaling/v2': ['HorizontalPodAutoscaler'],
  'networking.k8s.io/v1': ['Ingress', 'NetworkPolicy'],
  'policy/v1': ['PodDisruptionBudget'],
  'autoscaling.k8s.io/v1': ['VerticalPodAutoscaler'],
  'gateway.networking.k8s.io/v1': ['HTTPRoute'],
  'keda.sh/v1alpha1': ['ScaledObject', 'TriggerAuthentication'],
  'linkerd.io/v1alpha2': ['ServiceProfile'],
  'monitoring.coreos.com/v1': ['PodMonitor', 'PrometheusRule', 'ServiceMonitor'],
  'networking.gke.io/v1': ['HealthCheckPolicy'],
  'networking.istio.io/v1': ['DestinationRule', 'ServiceEntry', 'VirtualService'],
  'security.istio.io/v1': ['AuthorizationPolicy', 'PeerAuthentication'],
  'split.smi-spec.io/v1alpha2': ['TrafficSplit'],
};

/** Every kind that the chart's templates make, without the pod of `helm test`. */
export const chartKinds: readonly KindReference[] = Object.entries(kindsByVersion).flatMap(
  ([apiVersion, kinds]) => kinds.map((kind) => ({ apiVersion, kind })),
);

export const isChartKind = ({ apiVersion, kind }: KindReference): boolean =>
  chartKinds.some((one) => one.kind === kind && groupOf(one.apiVersion) === groupOf(apiVersion));

/** Values can put the dashboard and Prometheus's objects into another namespace. */
export const mayLieElsewhere = ({ apiVersion, kind }: KindReference): boolean =>
  kind === 'ConfigMap' || apiVersion.startsWith('monitoring.coreos.com/');
