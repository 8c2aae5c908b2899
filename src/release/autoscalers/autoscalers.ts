import * as z from 'zod/mini';
import { discoverResources, kindKey, resourcePath } from '../../cluster/api/resources.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { conditionOf } from '../../cluster/objects/objects.ts';
import {
  condition,
  listOf,
  managedMetadata,
  optionalNumber,
  optionalText,
} from '../../cluster/objects/parts.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { autoscalersOf, scaleTargetOf } from '../../cluster/objects/xerv-objects.ts';
import type { ReadApi } from '../../cluster/types.ts';

/** A HorizontalPodAutoscaler or a ScaledObject, live or from a manifest. */
export const autoscaler = z.looseObject({
  metadata: managedMetadata,
  spec: z.looseObject({
    scaleTargetRef: z.optional(z.looseObject({ kind: optionalText, name: z.string() })),
    minReplicas: optionalNumber,
    maxReplicas: optionalNumber,
    minReplicaCount: optionalNumber,
    idleReplicaCount: optionalNumber,
  }),
  status: z.optional(z.nullable(z.looseObject({ conditions: listOf(condition) }))),
});
export type Autoscaler = z.infer<typeof autoscaler>;

export const scaledObjects = { kind: 'ScaledObject', apiVersion: 'keda.sh/v1alpha1' } as const;
export const hpas = { kind: 'HorizontalPodAutoscaler', apiVersion: 'autoscaling/v2' } as const;
type AutoscalerKind = typeof scaledObjects | typeof hpas;

type Scaled = { readonly kind: string; readonly name: string };

const scales = (one: Autoscaler, { kind, name }: Scaled) =>
  scaleTargetOf(one) === `${kind}/${name}`;

/** Lists the autoscalers of these workloads, whoever made them. Returns undefined if they cannot be read. */
export async function readAutoscalers(
  api: ReadApi,
  namespace: string,
  reference: AutoscalerKind,
  workloads: readonly Scaled[],
  signal?: AbortSignal,
): Promise<Autoscaler[] | undefined> {
  const resource = { plural: `${reference.kind.toLowerCase()}s`, namespaced: true };
  const path = resourcePath(reference.apiVersion, resource, namespace);
  const read = await api.list(path, autoscaler, signal);
  if (read.ok) return read.value.filter((one) => workloads.some((scaled) => scales(one, scaled)));
  if (read.failure.kind === 'not-found') return [];

  // The API server also forbids a kind that it does not serve.
  const { found, failed } = await discoverResources(api, [reference], signal);
  return found.has(kindKey(reference)) || failed.length > 0 ? undefined : [];
}

/** The autoscaler that a manifest has for a workload. */
export const autoscalerIn = (objects: readonly ManifestObject[], scaled: Scaled) =>
  autoscalersOf(objects, scaled).map((object) => readFields(autoscaler, object))[0];

/** The default is 1 for an HPA and 0 for KEDA. Listed objects lack their kind, but only an HPA has `maxReplicas`. */
export const minimumOf = ({ spec }: Autoscaler): number =>
  spec.minReplicas ?? spec.minReplicaCount ?? (spec.maxReplicas ? 1 : 0);

const pausedReplicas = 'autoscaling.keda.sh/paused-replicas';

export const isPaused = ({ metadata: { annotations }, status }: Autoscaler): boolean =>
  annotations['autoscaling.keda.sh/paused'] === 'true' ||
  pausedReplicas in annotations ||
  conditionOf(status, 'Paused', 'True') !== undefined;

/** Whether a ScaledObject may go to zero, or below its minimum, while there is no work. */
export const mayIdle = (scaledObject: Autoscaler): boolean =>
  minimumOf(scaledObject) === 0 || typeof scaledObject.spec.idleReplicaCount === 'number';

/** The live autoscalers of a workload. A kind is undefined if it cannot be read. */
export interface LiveAutoscalers {
  readonly keda: readonly Autoscaler[] | undefined;
  readonly hpa: readonly Autoscaler[] | undefined;
}

export async function readLiveAutoscalers(
  api: ReadApi,
  namespace: string,
  workload: Scaled,
  signal?: AbortSignal,
): Promise<LiveAutoscalers> {
  const [keda, hpa] = await Promise.all(
    [scaledObjects, hpas].map((kind) => readAutoscalers(api, namespace, kind, [workload], signal)),
  );
  return { keda, hpa };
}

/** Whether zero replicas may be the work of one of these autoscalers. */
export const mayScaleToZero = ({ keda = [], hpa = [] }: LiveAutoscalers): boolean =>
  hpa.some(({ spec }) => spec.minReplicas === 0) ||
  keda.some((one) =>
    isPaused(one) ? one.metadata.annotations[pausedReplicas] === '0' : mayIdle(one),
  );
