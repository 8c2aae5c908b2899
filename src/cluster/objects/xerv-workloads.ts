import * as z from 'zod/mini';
import { ownLabels } from '../../base/labels.ts';
import type { ApiResult } from '../api/api-result.ts';
import { listOf, mapOf, optionalText, text } from './parts.ts';
import type { Pod } from './pods.ts';

export const chartLabel = 'helm.sh/chart';
export const releaseLabel = 'app.kubernetes.io/instance';
export const xervContainer = 'xerv';
/** HAProxy, which asks for the API key in front of XERV. */
export const authContainer = 'auth';
export const apiKeyVariable = 'API_KEY';

interface PodSpec<Container> {
  readonly containers: readonly Container[];
}

const findContainer =
  (wanted: string) =>
  <Container extends { readonly name: string }>(
    spec: PodSpec<Container> | undefined,
  ): Container | undefined =>
    spec?.containers.find(({ name }) => name === wanted);

export const xervContainerOf = findContainer(xervContainer);
export const authContainerOf = findContainer(authContainer);

/** The variable that gives a pod its API key. */
export const apiKeyVariableOf = <Variable extends { readonly name: string }>(
  spec: PodSpec<{ readonly name: string; readonly env: readonly Variable[] }> | undefined,
): Variable | undefined => authContainerOf(spec)?.env.find(({ name }) => name === apiKeyVariable);

/** Whether a pod, or a workload's template, asks for the API key. Values only say what it will do. */
export const requiresApiKey = (spec: Parameters<typeof apiKeyVariableOf>[0]): boolean =>
  apiKeyVariableOf(spec) !== undefined;

/** The Secret, and its key, that hold an API key. */
export interface ApiKeySource {
  readonly name: string;
  readonly key: string;
}

/** Where a pod, or a workload's template, reads its API key. */
export function apiKeySourceOf(spec: Pod['spec'] | undefined): ApiKeySource | undefined {
  const { name, key } = apiKeyVariableOf(spec)?.valueFrom?.secretKeyRef ?? {};
  return name && key ? { name, key } : undefined;
}

/** Without the key, a container of the user's may have that name. */
export const isAuthContainer = (
  spec: Parameters<typeof requiresApiKey>[0],
  name: string,
): boolean => name === authContainer && requiresApiKey(spec);

const count = z._default(z.number(), 0);
const container = z.object({
  name: text,
  image: text,
  env: listOf(z.object({ name: text, value: optionalText })),
  ports: listOf(z.object({ name: optionalText })),
});

/** Only a few fields of a workload: `list` parses hundreds. */
export const briefWorkload = z.object({
  metadata: z.object({
    name: text,
    namespace: text,
    labels: mapOf(z.string()),
    annotations: mapOf(z.string()),
  }),
  spec: z.object({
    replicas: count,
    selector: z.object({ matchLabels: mapOf(z.string()) }),
    template: z.object({ spec: z.object({ containers: listOf(container) }) }),
  }),
  status: z.object({
    replicas: count,
    readyReplicas: count,
    availableReplicas: count,
    updatedReplicas: count,
  }),
});
export type BriefWorkload = z.infer<typeof briefWorkload>;

/** Uses the chart label, because values can change the name label. */
export function isOfXervChart({ labels }: Labelled['metadata']): boolean {
  return /^xerv-v?\d/.test(labels?.[chartLabel] ?? '');
}

type Labels = Readonly<Record<string, string>> | null | undefined;

interface Labelled {
  readonly metadata: { readonly labels?: Labels };
  readonly spec: {
    readonly selector?: { readonly matchLabels?: Labels } | undefined;
  };
}

/** A canary tries another version beside the release's own. */
export const isCanary = ({ metadata }: Pick<Labelled, 'metadata'>): boolean =>
  metadata.labels?.[ownLabels.track] === 'canary';

/** Prefers the selector, because Argo CD may replace the label with the name of its Application. */
export function releaseOf({ metadata, spec }: Labelled): string | undefined {
  return spec.selector?.matchLabels?.[releaseLabel] ?? metadata.labels?.[releaseLabel];
}

/** Whether a workload runs this release of XERV, or its bundled server. */
export function isOfRelease(workload: Labelled, release: string): boolean {
  return isOfXervChart(workload.metadata) && releaseOf(workload) === release;
}

/** Lists StatefulSets and Deployments: of a namespace, or of all. */
export async function listWorkloads<T>(
  namespace: string | undefined,
  read: (collection: string) => Promise<ApiResult<T[]>>,
): Promise<ApiResult<T[]>> {
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  const [sets, deployments] = await Promise.all([
    read(`/apis/apps/v1${scope}/statefulsets`),
    read(`/apis/apps/v1${scope}/deployments`),
  ]);
  if (!sets.ok) return sets;
  return deployments.ok ? { ok: true, value: [...sets.value, ...deployments.value] } : deployments;
}
