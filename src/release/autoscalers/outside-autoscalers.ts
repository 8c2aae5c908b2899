import { helmAnnotations } from '../../cluster/objects/helm-fields.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { Target } from '../target.ts';
import { type Autoscaler, hpas, readLiveAutoscalers, scaledObjects } from './autoscalers.ts';

export type OutsideAutoscaler = Autoscaler & { readonly kind: string };

/** Lists the readable autoscalers that set XERV's number of pods and are not part of its release. */
export async function readOutsideAutoscalers(
  api: ReadApi,
  { namespace, release }: Target,
  objects: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<OutsideAutoscaler[]> {
  const [main] = workloadsOf(objects);
  if (!main) return [];
  const { keda = [], hpa = [] } = await readLiveAutoscalers(api, namespace, main, signal);
  return [
    ...keda.map((one) => ({ ...one, kind: scaledObjects.kind })),
    ...hpa.filter((one) => !isMadeByKeda(one)).map((one) => ({ ...one, kind: hpas.kind })),
  ].filter(({ metadata }) => metadata.annotations[helmAnnotations.release] !== release);
}

const isMadeByKeda = ({ metadata }: Autoscaler): boolean =>
  metadata.ownerReferences.some(({ kind }) => kind === scaledObjects.kind);
