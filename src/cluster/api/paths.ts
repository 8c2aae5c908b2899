import type { WorkloadKind } from '../objects/manifest.ts';

const within = (group: string, plural: string) => (namespace: string) =>
  `/${group}/namespaces/${encodeURIComponent(namespace)}/${plural}`;

/** Paths of the API. */
export const paths = {
  /** The API server answers this by itself, without etcd or a webhook. */
  version: '/version',
  namespace: (namespace: string) => `/api/v1/namespaces/${encodeURIComponent(namespace)}`,
  pods: within('api/v1', 'pods'),
  claims: within('api/v1', 'persistentvolumeclaims'),
  allClaims: '/api/v1/persistentvolumeclaims',
  secrets: within('api/v1', 'secrets'),
  configMaps: within('api/v1', 'configmaps'),
  serviceAccounts: within('api/v1', 'serviceaccounts'),
  services: within('api/v1', 'services'),
  quotas: within('api/v1', 'resourcequotas'),
  limitRanges: within('api/v1', 'limitranges'),
  events: within('api/v1', 'events'),
  statefulSets: within('apis/apps/v1', 'statefulsets'),
  deployments: within('apis/apps/v1', 'deployments'),
  replicaSets: within('apis/apps/v1', 'replicasets'),
  controllerRevisions: within('apis/apps/v1', 'controllerrevisions'),
  jobs: within('apis/batch/v1', 'jobs'),
  autoscalers: within('apis/autoscaling/v2', 'horizontalpodautoscalers'),
  secretProviderClasses: within('apis/secrets-store.csi.x-k8s.io/v1', 'secretproviderclasses'),
  nodes: '/api/v1/nodes',
  priorityClass: (name: string) =>
    `/apis/scheduling.k8s.io/v1/priorityclasses/${encodeURIComponent(name)}`,
  apiService: (name: string) =>
    `/apis/apiregistration.k8s.io/v1/apiservices/${encodeURIComponent(name)}`,
  volumes: '/api/v1/persistentvolumes',
  volume: (name: string) => `/api/v1/persistentvolumes/${encodeURIComponent(name)}`,
  storageClasses: '/apis/storage.k8s.io/v1/storageclasses',
  csiDriver: (name: string) => `/apis/storage.k8s.io/v1/csidrivers/${encodeURIComponent(name)}`,
} as const;

/** Query parameter `?labelSelector=…`. */
export const byLabels = (selector: string) => `?labelSelector=${encodeURIComponent(selector)}`;

/** Query parameter that selects the objects that have all of these labels. */
export const labelQuery = (labels: Readonly<Record<string, string>>) =>
  byLabels(labelPairs(labels).join(','));

/** Query parameter `?fieldSelector=…`. */
export const byFields = (selector: string) => `?fieldSelector=${encodeURIComponent(selector)}`;

/** Query parameter that finds a name in all namespaces. */
export const byName = (name: string) => byFields(`metadata.name=${name}`);

export function collectionOf(kind: WorkloadKind, namespace: string): string {
  return kind === 'StatefulSet' ? paths.statefulSets(namespace) : paths.deployments(namespace);
}

/** Labels as kubectl takes them: `app=x`. */
export const labelPairs = (labels: Readonly<Record<string, unknown>>): string[] =>
  Object.entries(labels).map(([key, value]) => `${key}=${value}`);
