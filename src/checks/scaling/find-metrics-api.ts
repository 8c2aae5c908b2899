import { xervScaledObject } from '../../cluster/objects/xerv-objects.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { apiServices } from '../../facts/reads/api-services.ts';
import { apis } from '../../facts/reads/apis.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import type { Values } from '../../values/schema/index.ts';
import { getNode } from '../../values/tree.ts';
import { ownMetrics } from '../observability/collected-metrics.ts';

/** State of an aggregated metrics API. */
export type MetricsApi =
  | { readonly state: 'absent' }
  | { readonly state: 'unseen' }
  | {
      readonly state: 'served';
      readonly name: string;
      /** `namespace/name` of the Service behind the API. */
      readonly service: string;
      readonly available: boolean;
      readonly reason: string;
    };

export type MetricsGroup = 'metrics.k8s.io' | 'custom.metrics.k8s.io' | 'external.metrics.k8s.io';

/**
 * Finds an aggregated metrics API. Users who may not list APIServices still see which groups exist,
 * but not whether they work: the state is then `unseen`.
 */
export async function findMetricsApi(
  group: MetricsGroup,
  cluster: ClusterReader,
): Promise<MetricsApi> {
  const [services = [], served] = await Promise.all([
    cluster.hint(apiServices),
    cluster.hint(apis),
  ]);
  const found = services.filter(({ name }) => /^v[^.]+\.(.*)$/.exec(name)?.[1] === group);
  const best = found.find(({ available }) => available) ?? found[0];
  if (best) return { state: 'served', ...best };
  const isAbsent = served?.every((one) => !one.startsWith(`${group}/`));
  return { state: isAbsent ? 'absent' : 'unseen' };
}

/** KEDA triggers that read metrics.k8s.io and do not need KEDA's metrics server. */
const resourceTypes: ReadonlySet<string> = new Set(['cpu', 'memory']);

/** Whether KEDA's autoscaler would read external metrics. */
export function usesExternalMetrics({ values, objects }: CheckInput): boolean {
  const scaled = xervScaledObject(objects);
  const triggers = getNode(scaled, ['spec', 'triggers']);
  if (!Array.isArray(triggers)) return valuesUseExternalMetrics(values);
  return triggers.some((one) => !resourceTypes.has(String(getNode(one, ['type']))));
}

/**
 * Judges by the values, before helm has rendered. Settings that depend on rendering count as no.
 */
function valuesUseExternalMetrics({ dispatch, keda }: Values): boolean {
  const { redisStreams, cron } = keda.triggers;
  const { useStreams, existingSecret } = dispatch.redis;
  const isQueue =
    dispatch.backend === 'redis' && redisStreams.enabled && useStreams && existingSecret === '';
  const isAsked =
    isQueue || cron.length > 0 || ownMetrics.some((key) => keda.triggers[key].enabled);
  return keda.enabled && isAsked;
}
