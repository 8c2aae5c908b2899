import * as z from 'zod/mini';
import { helmAnnotations } from '../../cluster/objects/helm-fields.ts';
import { gitOwnerOf } from '../../cluster/objects/object-owner.ts';
import { objectMetadata, text } from '../../cluster/objects/parts.ts';
import { scaleTargetOf } from '../../cluster/objects/xerv-objects.ts';
import { isOfXervChart } from '../../cluster/objects/xerv-workloads.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { scalerOf } from '../../values/scale.ts';
import { ownOfKind } from '../own-objects.ts';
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
    /** Set if it is among the release's `extraObjects`. */
    isExtra: z.optional(z.boolean()),
  }),
);

const target = z.object({ kind: text, name: text });

/** Each kind of autoscaler has one of the two references. */
const autoscaler = z.object({
  metadata: objectMetadata,
  spec: z.object({
    scaleTargetRef: z.optional(target),
    targetRef: z.optional(target),
    updatePolicy: z.optional(z.object({ updateMode: text })),
  }),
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
        return items.filter(isActive).map((item) => ({ kind, item }));
      }),
    );
    const all = found.flat();

    return all.map(({ kind, item: { metadata, spec } }) => {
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
        target: scaleTargetOf({ spec }),
        owner: marks.annotations[helmAnnotations.release] ?? '',
        ...(keptBy && { keptBy }),
      };
    });
  },
  withRelease(live, input) {
    const { namespace, release } = input.target;
    const chartMakes = {
      HorizontalPodAutoscaler: scalerOf(input.values) === 'hpa',
      ScaledObject: scalerOf(input.values) === 'keda',
      VerticalPodAutoscaler: input.values.vpa.enabled,
    };
    const own = kinds.flatMap(({ kind }) => {
      const rendered = ownOfKind(input, kind, autoscaler);
      // An extra object may copy the chart's labels, but helm puts it before the chart's own.
      const ofChart = chartMakes[kind] && rendered.findLast((one) => isOfXervChart(one.metadata));
      return rendered
        .filter(
          (item) => item !== ofChart && item.metadata.namespace === namespace && isActive(item),
        )
        .map(({ metadata: { name }, spec }) => ({
          kind,
          name,
          target: scaleTargetOf({ spec }),
          owner: release,
          isExtra: true,
        }));
    });
    const isOwn = ({ kind, name }: (typeof live)[number]) =>
      own.some((one) => one.kind === kind && one.name === name);
    return [...live.filter((one) => !isOwn(one)), ...own];
  },
});

/** A VPA in mode Off only recommends. */
const isActive = ({ spec }: Autoscaler): boolean => spec.updatePolicy?.updateMode !== 'Off';

async function readAll(
  api: ReadApi,
  { group, plural, namespace }: Readonly<Record<'group' | 'plural' | 'namespace', string>>,
): Promise<readonly Autoscaler[]> {
  const version = await servedVersion(api, group);
  if (!version) return [];
  const path = `/apis/${group}/${version}/namespaces/${encodeURIComponent(namespace)}/${plural}`;
  return unwrapOptional(await api.list(path, autoscaler)) ?? [];
}
