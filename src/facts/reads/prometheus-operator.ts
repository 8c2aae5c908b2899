import * as z from 'zod/mini';
import { byLabels } from '../../cluster/api/paths.ts';
import { listOf, objectMetadata, optionalFlag, optionalText } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { defineRead, unwrapOptional } from '../reads.ts';
import { controller, selector } from './common-schemas.ts';
import { readControllers } from './controllers.ts';
import { labelSelector } from './selectors.ts';
import { readGroups } from './served.ts';
import { readService } from './service-object.ts';

/** A Prometheus or PrometheusAgent, and what it selects. */
const prometheus = z.strictObject({
  kind: z.string(),
  namespace: z.string(),
  name: z.string(),
  /** `http://…` of its Service; empty if there is none. */
  address: z.string(),
  serviceMonitorSelector: selector,
  serviceMonitorNamespaceSelector: selector,
  podMonitorSelector: selector,
  podMonitorNamespaceSelector: selector,
  ruleSelector: selector,
  ruleNamespaceSelector: selector,
  /** True if it gets series from other sources than monitors. Absent in older facts files. */
  hasOtherSources: z.optional(z.boolean()),
});

const schema = z.strictObject({
  served: z.boolean(),
  controllers: z.array(controller),
  prometheuses: z.array(prometheus),
});

const group = 'monitoring.coreos.com';

/** Labels of the operator in its own manifests, and in kube-prometheus-stack. */
const queries = [
  byLabels('app.kubernetes.io/name=prometheus-operator'),
  byLabels('app.kubernetes.io/component=prometheus-operator'),
];

const prometheusObject = z.object({
  metadata: objectMetadata,
  spec: z._default(
    z.object({
      serviceName: optionalText,
      serviceMonitorSelector: labelSelector,
      serviceMonitorNamespaceSelector: labelSelector,
      podMonitorSelector: labelSelector,
      podMonitorNamespaceSelector: labelSelector,
      ruleSelector: labelSelector,
      ruleNamespaceSelector: labelSelector,
      probeSelector: labelSelector,
      scrapeConfigSelector: labelSelector,
      additionalScrapeConfigs: z._default(z.nullable(z.looseObject({})), null),
      remoteRead: listOf(z.unknown()),
      enableRemoteWriteReceiver: optionalFlag,
      enableFeatures: listOf(z.string()),
    }),
    {
      probeSelector: null,
      scrapeConfigSelector: null,
      additionalScrapeConfigs: null,
      remoteRead: [],
      enableFeatures: [],
      serviceMonitorSelector: null,
      serviceMonitorNamespaceSelector: null,
      podMonitorSelector: null,
      podMonitorNamespaceSelector: null,
      ruleSelector: null,
      ruleNamespaceSelector: null,
    },
  ),
});
type PrometheusObject = z.infer<typeof prometheusObject>;

export const prometheusOperator = defineRead({
  name: 'prometheusOperator',
  words: 'the Prometheus Operator',
  schema,
  async find({ api }) {
    const served = (await readGroups(api)).find(({ name }) => name === group);
    if (!served) return { served: false, controllers: [], prometheuses: [] };
    const [controllers, servers, agents] = await Promise.all([
      readControllers(api, queries),
      api.list(`/apis/${group}/v1/prometheuses`, prometheusObject),
      api.list(`/apis/${group}/v1alpha1/prometheusagents`, prometheusObject),
    ]);
    const prometheuses = await Promise.all([
      ...(unwrapOptional(servers) ?? []).map((one) => toPrometheus(api, 'Prometheus', one)),
      ...(unwrapOptional(agents) ?? []).map((one) => toPrometheus(api, 'PrometheusAgent', one)),
    ]);
    return { served: true, controllers, prometheuses };
  },
});

async function toPrometheus(
  api: ReadApi,
  kind: 'Prometheus' | 'PrometheusAgent',
  { metadata, spec }: PrometheusObject,
): Promise<z.infer<typeof schema>['prometheuses'][number]> {
  const namespace = metadata.namespace ?? '';
  return {
    kind,
    namespace,
    name: metadata.name,
    // An agent only forwards what it scrapes. It does not answer queries.
    address:
      kind === 'Prometheus'
        ? await addressOf(api, namespace, spec.serviceName || 'prometheus-operated')
        : '',
    serviceMonitorSelector: spec.serviceMonitorSelector,
    serviceMonitorNamespaceSelector: spec.serviceMonitorNamespaceSelector,
    podMonitorSelector: spec.podMonitorSelector,
    podMonitorNamespaceSelector: spec.podMonitorNamespaceSelector,
    ruleSelector: spec.ruleSelector,
    ruleNamespaceSelector: spec.ruleNamespaceSelector,
    hasOtherSources: hasOtherSources(spec),
  };
}

/**
 * True if it gets series from other sources than monitors and ScrapeConfigs. Without any selector,
 * users write its whole configuration themselves.
 * Source: https://prometheus-operator.dev/docs/api-reference/api/#monitoring.coreos.com/v1.PrometheusSpec
 */
function hasOtherSources(spec: PrometheusObject['spec']): boolean {
  const selectors = [
    spec.serviceMonitorSelector,
    spec.podMonitorSelector,
    spec.probeSelector,
    spec.scrapeConfigSelector,
  ];
  return (
    selectors.every((selector) => selector === null) ||
    spec.additionalScrapeConfigs !== null ||
    spec.remoteRead.length > 0 ||
    spec.enableRemoteWriteReceiver === true ||
    spec.enableFeatures.some((feature) => /remote-write-receiver|otlp/.test(feature))
  );
}

/** Returns the URL of the Service that the operator creates; empty if we cannot read it. */
async function addressOf(api: ReadApi, namespace: string, name: string): Promise<string> {
  const found = await readService(api, { namespace, name });
  if (!found.ok) return '';
  const { ports } = found.value.spec;
  const port = (ports.find((one) => /web/.test(one.name)) ?? ports[0])?.port;
  return port === undefined ? '' : `http://${name}.${namespace}.svc:${port}`;
}
