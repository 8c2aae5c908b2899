import { apiGroups, apiResources } from '../objects/objects.ts';
import type { ApiResult, ReadApi } from '../types.ts';

/** The API resource of a kind. */
export interface Resource {
  readonly plural: string;
  readonly namespaced: boolean;
}

/** Kinds that every cluster serves. We ask the server about all others. */
const knownResources: Readonly<Record<string, Resource>> = {
  'v1/ConfigMap': { plural: 'configmaps', namespaced: true },
  'v1/Namespace': { plural: 'namespaces', namespaced: false },
  'v1/PersistentVolumeClaim': { plural: 'persistentvolumeclaims', namespaced: true },
  'v1/Pod': { plural: 'pods', namespaced: true },
  'v1/Secret': { plural: 'secrets', namespaced: true },
  'v1/Service': { plural: 'services', namespaced: true },
  'v1/ServiceAccount': { plural: 'serviceaccounts', namespaced: true },
  'apps/v1/Deployment': { plural: 'deployments', namespaced: true },
  'apps/v1/StatefulSet': { plural: 'statefulsets', namespaced: true },
  'autoscaling/v2/HorizontalPodAutoscaler': {
    plural: 'horizontalpodautoscalers',
    namespaced: true,
  },
  'batch/v1/Job': { plural: 'jobs', namespaced: true },
  'networking.k8s.io/v1/Ingress': { plural: 'ingresses', namespaced: true },
  'networking.k8s.io/v1/NetworkPolicy': { plural: 'networkpolicies', namespaced: true },
  'policy/v1/PodDisruptionBudget': { plural: 'poddisruptionbudgets', namespaced: true },
  'rbac.authorization.k8s.io/v1/Role': { plural: 'roles', namespaced: true },
  'rbac.authorization.k8s.io/v1/RoleBinding': { plural: 'rolebindings', namespaced: true },
};

/** The kinds of an API version that need no request. */
export function knownKinds(apiVersion: string): readonly string[] {
  const prefix = `${apiVersion}/`;
  return Object.keys(knownResources)
    .filter((key) => key.startsWith(prefix))
    .map((key) => key.slice(prefix.length));
}

/**
 * Reads which API versions the server has.
 * @returns a test that is always true if the user may not read the list
 */
async function servedVersions(
  api: ReadApi,
  signal?: AbortSignal,
): Promise<(apiVersion: string) => boolean> {
  const answer = await api.get('/apis', apiGroups, signal);
  if (!answer.ok) return () => true;
  const versions = new Set(
    answer.value.groups.flatMap((group) => group.versions.map(({ groupVersion }) => groupVersion)),
  );
  return (apiVersion) => !apiVersion.includes('/') || versions.has(apiVersion);
}

export interface KindReference {
  readonly apiVersion: string;
  readonly kind: string;
}

/**
 * Finds the API resource of each kind.
 * @returns resources by {@link kindKey}, without kinds that are not served, and the requests that failed
 */
export async function discoverResources(
  api: ReadApi,
  kinds: readonly KindReference[],
  signal?: AbortSignal,
): Promise<{ readonly found: Map<string, Resource>; readonly failed: ApiResult<never>[] }> {
  const failed: ApiResult<never>[] = [];
  const found = new Map<string, Resource>();
  const unknownVersions = new Set<string>();
  for (const kind of kinds) {
    const known = knownResources[kindKey(kind)];
    if (known) found.set(kindKey(kind), known);
    else unknownVersions.add(kind.apiVersion);
  }
  if (unknownVersions.size === 0) return { found, failed };
  const isServed = await servedVersions(api, signal);
  await Promise.all(
    [...unknownVersions].filter(isServed).map(async (apiVersion) => {
      const answer = await api.get(versionPath(apiVersion), apiResources, signal);
      if (!answer.ok && answer.failure.kind !== 'not-found') failed.push(answer);
      if (!answer.ok) return;
      for (const { name, kind, namespaced } of answer.value.resources)
        if (!name.includes('/')) found.set(`${apiVersion}/${kind}`, { plural: name, namespaced });
    }),
  );
  return { found, failed };
}

/** Guesses the name of a kind's resource, without asking the server. */
export function pluralOf(kind: string): string {
  const word = kind.toLowerCase();
  if (/[^aeiou]y$/.test(word)) return `${word.slice(0, -1)}ies`;
  return /(s|x|ch|sh)$/.test(word) ? `${word}es` : `${word}s`;
}

export function kindKey({ apiVersion, kind }: KindReference): string {
  return `${apiVersion}/${kind}`;
}

/** The API group; empty for the core group. */
export const groupOf = (apiVersion: string): string =>
  apiVersion.includes('/') ? apiVersion.replace(/\/.*/, '') : '';

/** `/api/v1` or `/apis/GROUP/VERSION`. */
export function versionPath(apiVersion: string): string {
  return apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
}

/** The path of an object, or of the collection if there is no name. */
export function resourcePath(
  apiVersion: string,
  resource: Resource,
  namespace: string,
  name?: string,
): string {
  const scope = resource.namespaced ? `/namespaces/${namespace}` : '';
  const item = name === undefined ? '' : `/${name}`;
  return `${versionPath(apiVersion)}${scope}/${resource.plural}${item}`;
}
