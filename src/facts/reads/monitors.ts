import * as z from 'zod/mini';
import { helmAnnotations } from '../../cluster/objects/helm-fields.ts';
import { listOf, objectMetadata, optionalFlag } from '../../cluster/objects/parts.ts';
import { awaitAll, defineRead, unwrapOptional } from '../reads.ts';
import { names, selector } from './common-schemas.ts';
import { labelSelector } from './selectors.ts';
import { readGroups } from './served.ts';

/** ServiceMonitors, PodMonitors and ScrapeConfigs in all namespaces. */
const schema = z.strictObject({
  monitors: z.array(
    z.strictObject({
      kind: z.enum(['ServiceMonitor', 'PodMonitor']),
      namespace: z.string(),
      name: z.string(),
      /** Selects Services or pods. */
      selector,
      /** Namespaces that it searches; null for all. */
      namespaces: z.nullable(names),
      /** `namespace/name` of the helm release that owns it; empty if none does. */
      owner: z.string(),
    }),
  ),
  /** Number of ScrapeConfigs. They can scrape anything. */
  scrapeConfigs: z.number(),
});

type Monitor = z.infer<typeof schema>['monitors'][number];

const group = 'monitoring.coreos.com';

const monitor = z.object({
  metadata: objectMetadata,
  spec: z.object({
    selector: labelSelector,
    namespaceSelector: z.optional(
      z.nullable(z.object({ any: optionalFlag, matchNames: listOf(z.string()) })),
    ),
  }),
});

export const monitors = defineRead({
  name: 'monitors',
  words: 'the monitors',
  schema,
  async find({ api }) {
    const served = (await readGroups(api)).some(({ name }) => name === group);
    if (!served) return { monitors: [], scrapeConfigs: 0 };
    const [services, pods, scrapeConfigs] = await awaitAll([
      api.list(`/apis/${group}/v1/servicemonitors`, monitor),
      api.list(`/apis/${group}/v1/podmonitors`, monitor),
      api.listMetadata(`/apis/${group}/v1alpha1/scrapeconfigs`),
    ]);
    return {
      monitors: [
        ...(unwrapOptional(services) ?? []).map((one) => toMonitor('ServiceMonitor', one)),
        ...(unwrapOptional(pods) ?? []).map((one) => toMonitor('PodMonitor', one)),
      ],
      scrapeConfigs: unwrapOptional(scrapeConfigs)?.length ?? 0,
    };
  },
});

function toMonitor(kind: Monitor['kind'], { metadata, spec }: z.infer<typeof monitor>): Monitor {
  const namespace = metadata.namespace ?? '';
  const { any, matchNames = [] } = spec.namespaceSelector ?? {};
  const { [helmAnnotations.release]: release, [helmAnnotations.namespace]: home } =
    metadata.annotations;
  const named = matchNames.length > 0 ? matchNames : [namespace];
  return {
    kind,
    namespace,
    name: metadata.name,
    selector: spec.selector,
    namespaces: any ? null : named,
    owner: release === undefined ? '' : `${home ?? namespace}/${release}`,
  };
}
