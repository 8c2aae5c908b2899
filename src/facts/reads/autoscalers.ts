import * as z from 'zod/mini';
import { helmAnnotations } from '../../cluster/objects/helm-fields.ts';
import { gitOwnerOf } from '../../cluster/objects/object-owner.ts';
import { objectMetadata, text } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { awaitAll, defineRead, unwrapOptional } from '../reads.ts';
import { servedVersion } from './served.ts';

/** Everything in the namespace that changes replicas or requests of a workload. */
const schema = z.array(
  z.strictObject({
    kind: z.string(),
    name: z.string(),
    /** `Kind/name` of the workload. */
    target: z.string(),
    /** The helm release that owns it; empty if none does. */
    owner: z.string(),
    /** Argo CD or another tool that keeps it as its Git repository has it. */
    keptBy: z.optional(z.string()),
  }),
);

const target = z.object({ kind: text, name: text });

/** Each kind of autoscaler has one of these two fields. */
const autoscaler = z.object({
  metadata: objectMetadata,
  spec: z.object({ scaleTargetRef: z.optional(target), targetRef: z.optional(target) }),
});
type Autoscaler = z.infer<typeof autoscaler>;

const kinds = [
  { kind: 'HorizontalPodAutoscaler', group: 'autoscaling', plural: 'horizontalpodautoscalers' },
  { kind: 'ScaledObject', group: 'keda.sh', plural: 'scaledobjects' },
  {
    kind: 'VerticalPodAutoscaler',
    group: 'autoscaling.k8s.io',
    plural: 'verticalpodautoscalers',
  },
] as const;

export const autoscalers = defineRead({
  name: 'autoscalers',
  words: 'the autoscalers of the namespace',
  schema,
  async find({ api, subject }) {
    const found = await awaitAll(
      kinds.map(async ({ kind, group, plural }) => {
        const items = await readAll(api, { group, plural, namespace: subject.namespace });
        return items.map((item) => ({ kind, item }));
      }),
    );
    const all = found.flat();

    return all.map(({ kind, item: { metadata, spec } }) => {
      const scaled = spec.scaleTargetRef ?? spec.targetRef;
      // KEDA creates an autoscaler for each ScaledObject. Both have the same owner.
      const controllerRef = metadata.ownerReferences.find(({ controller }) => controller);
      const scaledObject = all.find(
        (one) => one.kind === controllerRef?.kind && one.item.metadata.name === controllerRef?.name,
      );
      const marks = scaledObject?.item.metadata ?? metadata;
      const keptBy = gitOwnerOf(marks);
      return {
        kind,
        name: metadata.name,
        // KEDA's default kind is Deployment.
        target: scaled ? `${scaled.kind || 'Deployment'}/${scaled.name}` : '',
        owner: marks.annotations[helmAnnotations.release] ?? '',
        ...(keptBy && { keptBy }),
      };
    });
  },
});

async function readAll(
  api: ReadApi,
  { group, plural, namespace }: Readonly<Record<'group' | 'plural' | 'namespace', string>>,
): Promise<readonly Autoscaler[]> {
  const version = await servedVersion(api, group);
  if (!version) return [];
  const path = `/apis/${group}/${version}/namespaces/${encodeURIComponent(namespace)}/${plural}`;
  return unwrapOptional(await api.list(path, autoscaler)) ?? [];
}
