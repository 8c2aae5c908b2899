import * as z from 'zod/mini';
import { repositoryUrl } from '../../base/repository.ts';
import { xervFeatures } from '../../base/xerv-features.ts';
import { section, setting, value } from './documented.ts';
import { objects, optionalName, scalar, stringMap } from './formats.ts';
import { prometheusDuration } from './metrics.ts';

const amount = z.number().check(z.gte(0));
const share = z.number().check(z.gte(0), z.lte(1));
const alertDuration = (time: string) =>
  value(prometheusDuration, time, 'How long the condition must last.');

export const alertNames = [
  'XervHighErrorRate',
  'XervCriticalErrorRate',
  'XervQueueDepthHigh',
  'XervQueueDepthCritical',
  'XervRaftLeaderMissing',
  'XervRaftLeaderFlapping',
  'XervArenaStorageHigh',
  'XervArenaStorageCritical',
  'XervSlowTraceExecution',
  'XervNoTracesProcessed',
  'XervInstanceDown',
] as const;

const alerts = section(
  'PrometheusRule with alerts for this release only. Not created without metrics.enabled. Thresholds may be 0.',
  {
    enabled: value(z.boolean(), false, 'Create the PrometheusRule.'),
    labels: setting(
      value(
        stringMap,
        {},
        'Labels for the PrometheusRule. Prometheus uses only those that its selector matches.',
        { release: 'kube-prometheus-stack' },
      ),
    ),
    annotations: value(stringMap, {}, 'Annotations for the PrometheusRule.'),
    namespace: value(
      optionalName,
      '',
      "Namespace of the object. Empty: the release's. In another one, the name ends in a dot and the release's namespace.",
    ),
    ruleLabels: setting(
      value(
        stringMap,
        {},
        "More labels for the chart's alerts, for example to route them. extraRules do not get them.",
        {
          team: 'platform',
        },
      ),
    ),
    disabled: value(z.array(z.enum(alertNames)), [], 'Alerts to leave out.', [
      'XervSlowTraceExecution',
    ]),
    extraRules: value(objects, [], 'More rules for the group, in the format of Prometheus.'),
    runbookUrl: value(
      z.string(),
      `${repositoryUrl}/blob/main/docs/runbooks.md`,
      'URL of the runbooks. The annotation runbook_url of each alert links to its section there. Empty: no such annotation.',
    ),
    rateWindow: value(
      prometheusDuration,
      '5m',
      'Time window for rates; at least four scrape intervals.',
    ),
    errorRateThreshold: value(share, 0.05, 'Share of failed workflow runs, as a warning.'),
    errorRateDuration: alertDuration('5m'),
    criticalErrorRateThreshold: value(share, 0.2, 'Share of failed workflow runs, as critical.'),
    criticalErrorRateDuration: alertDuration('2m'),
    queueDepthWarning: value(amount, 100, 'Depth of the dispatch queue, as a warning.'),
    queueDepthDuration: alertDuration('5m'),
    queueDepthCritical: value(amount, 500, 'Depth of the dispatch queue, as critical.'),
    queueDepthCriticalDuration: alertDuration('2m'),
    raftLeaderMissingDuration: alertDuration('1m'),
    raftLeaderFlappingThreshold: value(amount, 3, 'Changes of the raft leader in 15 minutes.'),
    raftLeaderFlappingDuration: alertDuration('5m'),
    arenaSizeWarning: value(amount, 1073741824, 'Bytes in the arena of a pod, as a warning.'),
    arenaSizeDuration: alertDuration('5m'),
    arenaSizeCritical: value(amount, 4294967296, 'Bytes in the arena of a pod, as critical.'),
    arenaSizeCriticalDuration: alertDuration('2m'),
    slowTraceThreshold: value(
      amount,
      30,
      'Seconds within which 95% of workflow runs should finish.',
    ),
    slowTraceDuration: alertDuration('10m'),
    noTracesProcessedDuration: alertDuration('5m'),
    instanceDownDuration: alertDuration('1m'),
  },
);

const logging = section('How much XERV logs to its standard output, and in which format.', {
  format: value(
    z.enum(['json', 'pretty', 'compact', '']),
    'json',
    `Format (XERV_LOG_FORMAT). Empty: left to XERV. ${xervFeatures.logFormat.missing}`,
  ),
  level: value(
    z.enum(['trace', 'debug', 'info', 'warn', 'error', 'off', '']),
    'info',
    "Level of XERV's own modules (RUST_LOG xerv=<level>). Empty: the image's RUST_LOG, or else warn.",
  ),
  filter: setting(
    value(z.string(), '', 'Complete log filter (RUST_LOG); replaces level.', 'warn,xerv=debug'),
  ),
});

const tracing = section(
  `The OpenTelemetry collector that is meant to get traces. ${xervFeatures.tracing.missing}`,
  {
    enabled: value(z.boolean(), false, 'Send traces (OTEL_ENABLED).'),
    endpoint: value(
      z.string(),
      '',
      'Collector (OTEL_EXPORTER_OTLP_ENDPOINT); http:// is added if it has no scheme. Use its port for gRPC, usually 4317.',
      'http://tempo.monitoring:4317',
    ),
    serviceName: value(z.string(), 'xerv', 'Name of the service (OTEL_SERVICE_NAME).'),
    protocol: value(
      z.enum(['', 'grpc', 'http/protobuf']),
      '',
      'OTEL_EXPORTER_OTLP_PROTOCOL. Empty: grpc, the only one that XERV supports.',
    ),
    sampler: value(
      z.enum([
        '',
        'always_on',
        'always_off',
        'traceidratio',
        'parentbased_always_on',
        'parentbased_always_off',
        'parentbased_traceidratio',
      ]),
      '',
      "OTEL_TRACES_SAMPLER. Empty: XERV's own.",
    ),
    samplerArgument: value(scalar, '', 'OTEL_TRACES_SAMPLER_ARG, such as the share to keep.', 0.1),
    resourceAttributes: value(stringMap, {}, 'OTEL_RESOURCE_ATTRIBUTES.', {
      'deployment.environment': 'production',
    }),
    headersSecret: value(
      optionalName,
      '',
      'Secret with headers for the collector (OTEL_EXPORTER_OTLP_HEADERS), such as a token.',
    ),
    headersSecretKey: value(z.string(), 'headers', 'Key of that Secret.'),
  },
);

const dashboards = section("ConfigMap with a dashboard, which Grafana's sidecar loads.", {
  enabled: value(z.boolean(), false, 'Create the ConfigMap.'),
  labels: setting(
    value(
      stringMap,
      { grafana_dashboard: '1' },
      'Labels for the ConfigMap; the sidecar selects it by them.',
    ),
  ),
  annotations: value(stringMap, {}, 'Annotations for the ConfigMap.'),
  namespace: value(
    optionalName,
    '',
    "Namespace of the ConfigMap, where the sidecar looks. Empty: the release's. In another one, the name ends in a dot and the release's namespace.",
  ),
  folder: value(z.string(), '', "Folder in Grafana. Empty: the provider's folder.", 'XERV'),
  folderAnnotation: value(
    z.string().check(z.minLength(1)),
    'grafana_folder',
    'Annotation that tells the sidecar the folder.',
  ),
});

/** Alerts, dashboards, logs and traces. */
export const monitoring = {
  monitoring: section('Alerts, dashboards, logs and traces.', {
    alerts,
    dashboards,
    logging,
    tracing,
  }),
};
