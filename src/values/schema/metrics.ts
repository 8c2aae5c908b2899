import * as z from 'zod/mini';
import { xervFeatures } from '../../base/xerv-features.ts';
import { section, setting, value } from './documented.ts';
import {
  object,
  objects,
  optionalName,
  port,
  scalar,
  stringMap,
  strings,
  textMatching,
  urlPath,
  whole,
} from './formats.ts';

/** A duration in the format of Prometheus. */
export const prometheusDuration = z
  .string()
  .check(
    z.regex(
      /^([0-9]+y)?([0-9]+w)?([0-9]+d)?([0-9]+h)?([0-9]+m)?([0-9]+s)?([0-9]+ms)?$/,
      'Write whole numbers with units, the largest first, such as 30s or 1h30m.',
    ),
    z.minLength(2),
  );

const relabelExample = [{ sourceLabels: ['__meta_kubernetes_pod_node_name'], targetLabel: 'node' }];

/**
 * The Prometheus rule that removes the doubled prefix of XERV 0.1.0's metrics. With the Prometheus
 * Operator, the chart's monitors already do this.
 */
export const renamingRule =
  'metric_relabel_configs with source_labels [__name__], regex xerv_(xerv_.*), target_label __name__';

const monitor = (kind: string) => ({
  enabled: value(z.boolean(), false, `Create a ${kind}. Not created without metrics.enabled.`),
  interval: value(prometheusDuration, '30s', 'Time between two scrapes.'),
  scrapeTimeout: value(prometheusDuration, '10s', 'Time that a scrape may take; at most interval.'),
  labels: setting(
    value(
      stringMap,
      {},
      `Labels for the ${kind}. Prometheus uses only those that its selector matches.`,
      { release: 'kube-prometheus-stack' },
    ),
  ),
  annotations: value(stringMap, {}, `Annotations for the ${kind}.`),
  namespace: value(
    optionalName,
    '',
    "Namespace of the object. Empty: the release's. In another one, the name ends in a dot and the release's namespace. Secrets named in it must be there too.",
  ),
  jobLabel: value(
    z.string(),
    '',
    'Label that holds the name of the job. Empty: the job is the name of the Service. Then also set metrics.matchers.',
  ),
  podTargetLabels: setting(value(strings, [], 'Pod labels to add to each series.')),
  honorLabels: value(
    z.boolean(),
    false,
    'Keep labels from XERV that collide with those of Prometheus.',
  ),
  scheme: value(
    z.enum(['http', 'https']),
    'http',
    "Protocol. With Istio's sidecar, http scrapes the sidecar's port 15020, which answers under STRICT too; https scrapes XERV's own port, with the certificates in tlsConfig.",
  ),
  tlsConfig: value(object, {}, 'tlsConfig of the endpoint.', { insecureSkipVerify: true }),
  authorization: value(object, {}, 'authorization of the endpoint; its credentials are a Secret.', {
    credentials: { name: 'scrape-token', key: 'token' },
  }),
  basicAuth: value(object, {}, 'basicAuth of the endpoint, as references to Secrets.'),
  bearerTokenSecret: value(
    z.strictObject({ name: z.optional(z.string()), key: z.optional(z.string()) }),
    {},
    'Key of a Secret that holds a bearer token. Prefer authorization.',
    { name: 'scrape-token', key: 'token' },
  ),
  params: value(z.record(z.string(), strings), {}, 'Parameters of the request.'),
  relabelings: value(
    objects,
    [],
    'Relabelings of the target, applied after those of the chart.',
    relabelExample,
  ),
  metricRelabelings: value(
    objects,
    [],
    'Relabelings of each series, applied after those of the chart.',
    [{ action: 'drop', sourceLabels: ['__name__'], regex: 'xerv_node_execution_seconds_bucket' }],
  ),
  sampleLimit: value(whole(0), 0, 'Maximum series per scrape. 0: no limit.'),
  targetLimit: value(whole(0), 0, 'Maximum targets. 0: no limit.'),
  labelLimit: value(whole(0), 0, 'Maximum labels per series. 0: no limit.'),
});

/** XERV's metrics and how Prometheus scrapes them. */
export const metrics = {
  metrics: section("XERV's metrics for Prometheus.", {
    enabled: value(z.boolean(), true, 'Open a port for metrics on the pods and the Service.'),
    onApiPort: value(
      z.boolean(),
      false,
      `Read the metrics at /api/v1/metrics on the API port, not on their own port. ${xervFeatures.metricsPort.missing}`,
    ),
    port: value(
      port,
      9090,
      "The Service's port for metrics, and without onApiPort the container's.",
    ),
    path: value(urlPath, '/metrics', 'Path of the metrics, without onApiPort.'),
    exposeOutside: value(
      z.boolean(),
      false,
      'Expose the metrics port on the Service even if its type is NodePort or LoadBalancer. Otherwise a separate Service <name>-metrics inside the cluster has it.',
    ),
    scrapeAnnotations: value(
      z.boolean(),
      false,
      `Annotate the pods for a Prometheus without the operator. They get prometheus.io/scrape, port and path. Then also set matchers. That Prometheus must rename the series itself: ${renamingRule}.`,
    ),
    matchers: value(
      z.record(
        textMatching(
          /^[a-zA-Z_][a-zA-Z0-9_]*$/,
          'Use the name of a Prometheus label as the key: letters, digits and _, with no digit first.',
        ),
        scalar,
      ),
      {},
      "Labels by which alerts, the dashboard and scaling find this release's series. Empty: namespace, and job as the monitors below set it. A label cluster also limits the series of kube-state-metrics and the kubelet, if they have it.",
      { namespace: 'xerv', app_kubernetes_io_instance: 'xerv' },
    ),
    serviceMonitor: section(
      'Tells the Prometheus Operator to scrape the pods behind the Service.',
      {
        ...monitor('ServiceMonitor'),
        targetLabels: setting(value(strings, [], 'Service labels to add to each series.')),
      },
    ),
    podMonitor: section(
      'Tells the Prometheus Operator to scrape the pods, without a Service. One of the two monitors is enough; both would collect everything twice.',
      monitor('PodMonitor'),
    ),
  }),
};
