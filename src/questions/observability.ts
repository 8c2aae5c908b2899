import { withoutUrlPath } from '../base/url-credentials.ts';
import { labelPairs } from '../cluster/api/paths.ts';
import { scalerOf } from '../values/scale.ts';
import type { Values } from '../values/schema/index.ts';
import type { Tree } from '../values/tree.ts';
import { choiceQuestion, textQuestion, yesNoQuestion } from './kinds.ts';
import { knownFact, plainOption, words } from './options.ts';
import { parseList, parseName } from './parse.ts';
import {
  accept,
  type Need,
  onlyFor,
  type Purpose,
  type Question,
  type QuestionContext,
  type QuestionOption,
  reject,
} from './question.ts';

const monitoring = (values: Tree): Tree => ({ monitoring: values });

/** A valid Kubernetes label, as KEY=VALUE. */
const label =
  /^([a-z0-9][-a-z0-9.]{0,252}\/)?[A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?=([A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?)?$/;

const forMetrics = onlyFor({
  name: "XERV's metrics",
  holds: ({ metrics }) => metrics.enabled,
  needs: () => ['--metrics'],
  check: 'XV-604',
});

/** Objects of the Prometheus Operator, which the chart creates only with metrics. */
const operatorObjects = (name: string, flags: Need, isOn: Purpose['holds']): Purpose => ({
  name,
  holds: (values) => values.metrics.enabled && isOn(values),
  needs: (values) => [!values.metrics.enabled && '--metrics', !isOn(values) && flags],
});
const hasMonitor = (values: Values) => values.metrics.serviceMonitor.enabled;
const hasAlerts = (values: Values) => values.monitoring.alerts.enabled;

export const observabilityQuestions: readonly Question[] = [
  yesNoQuestion({
    id: 'metrics',
    short: 'metrics',
    section: 'observability',
    title: 'Should XERV expose metrics?',
    help: 'a port for Prometheus; alerts and scaling by workflow runs need it',
    yes: 'a port for Prometheus on the pods and the Service',
    no: (values) => `none; ${featuresNeedingMetrics(values)} them`,
    checkedBy: ['XV-604', 'XV-605'],
    neededBy: [
      { name: 'ServiceMonitor', path: ['metrics', 'serviceMonitor', 'enabled'] },
      { name: 'PodMonitor', path: ['metrics', 'podMonitor', 'enabled'] },
      { name: 'alerts', path: ['monitoring', 'alerts', 'enabled'] },
    ],
    read: ({ metrics }) => metrics.enabled,
    write: (enabled) => ({ metrics: { enabled } }),
  }),
  yesNoQuestion({
    id: 'service-monitor',
    short: 'ServiceMonitor',
    section: 'observability',
    title: 'Should the Prometheus Operator collect these metrics?',
    help: 'a ServiceMonitor; needs the Prometheus Operator in the cluster',
    yes: 'a ServiceMonitor for the API port, the only port in XERV 0.1.0',
    no: 'collected only if your Prometheus is set up for it',
    ...forMetrics,
    checkedBy: ['XV-601', 'XV-602'],
    read: ({ metrics }) => metrics.serviceMonitor.enabled,
    write: (enabled) => ({
      // XERV 0.1.0 does not listen on the metrics port (XV-606).
      metrics: { serviceMonitor: { enabled }, ...(enabled && { onApiPort: true }) },
    }),
  }),
  yesNoQuestion({
    id: 'alerts',
    short: 'alerts',
    section: 'observability',
    title: 'Should there be alerts?',
    help: 'a PrometheusRule with a runbook per alert; needs the Prometheus Operator',
    yes: 'on errors, long queues, slow workflow runs and missing pods',
    no: 'none',
    ...forMetrics,
    checkedBy: ['XV-601', 'XV-602'],
    read: (values) => values.monitoring.alerts.enabled,
    write: (enabled) => monitoring({ alerts: { enabled } }),
  }),
  textQuestion({
    id: 'prometheus-labels',
    short: 'labels {}',
    section: 'observability',
    title: 'Which labels does your Prometheus select by?',
    placeholder: 'KEY=VALUE[,...]',
    isList: true,
    help: 'labels on the ServiceMonitor and alerts that Prometheus selects by',
    ...onlyFor(
      operatorObjects(
        'a ServiceMonitor and alerts',
        '--service-monitor or --alerts',
        (values) => hasMonitor(values) || hasAlerts(values),
      ),
    ),
    valuePurposes: {
      metrics: operatorObjects('a ServiceMonitor', '--service-monitor', hasMonitor),
      monitoring: operatorObjects('alerts', '--alerts', hasAlerts),
    },
    needs: ['prometheusOperator'],
    options: ({ facts }) => [
      ...selectedLabels(facts).map(({ name, labels }) =>
        plainOption(labels, `what Prometheus ${name} selects by`),
      ),
      { value: '', label: 'none', description: 'a Prometheus that selects every monitor' },
    ],
    suggest: ({ values, facts }) =>
      readLabels(values) === '' ? selectedLabels(facts)[0]?.labels : undefined,
    read: (values) => readLabels(values),
    write: (answer) =>
      parseList(
        answer,
        { item: label, what: 'a label KEY=VALUE', example: 'release=kube-prometheus-stack' },
        (items) => {
          const labels = Object.fromEntries(items.map((item) => item.split('=', 2)));
          return accept(
            { metrics: { serviceMonitor: { labels } }, ...monitoring({ alerts: { labels } }) },
            [
              ['metrics', 'serviceMonitor', 'labels'],
              ['monitoring', 'alerts', 'labels'],
            ],
          );
        },
      ),
  }),
  yesNoQuestion({
    id: 'dashboards',
    short: 'dashboard',
    section: 'observability',
    title: 'Should Grafana get a dashboard?',
    help: "a ConfigMap with a dashboard; needs Grafana's sidecar",
    yes: "a ConfigMap that Grafana's sidecar loads",
    no: 'none',
    read: (values) => values.monitoring.dashboards.enabled,
    write: (enabled) => monitoring({ dashboards: { enabled } }),
  }),
  textQuestion({
    id: 'dashboard-namespace',
    section: 'observability',
    title: 'In which namespace does Grafana look for dashboards?',
    placeholder: 'NAME',
    help: "namespace of the dashboard (default: the release's)",
    ...onlyFor({
      name: 'the dashboard',
      holds: (values) => values.monitoring.dashboards.enabled,
      needs: () => ['--dashboards'],
    }),
    flagOnly: true,
    needs: ['grafana'],
    options: grafanaOptions,
    read: (values) => values.monitoring.dashboards.namespace,
    write: (answer) =>
      parseName(answer, (namespace) => accept(monitoring({ dashboards: { namespace } }))),
  }),
  choiceQuestion({
    id: 'log-format',
    short: '{} logs',
    section: 'observability',
    title: 'How should logs be written?',
    help: 'log format: json for collectors, pretty or compact for people; xerv-cli ignores it',
    answers: [
      {
        value: 'json',
        label: 'JSON',
        description: 'for log collectors; XERV 0.1.0 may log text',
      },
      { value: 'pretty', label: 'Pretty', description: 'several lines per entry, for people' },
      { value: 'compact', label: 'Compact', description: 'one line per entry, for people' },
    ],
    read: (values) => values.monitoring.logging.format || undefined,
    write: (format) => monitoring({ logging: { format } }),
  }),
  choiceQuestion({
    id: 'log-level',
    short: 'log level {}',
    otherwise: ({ monitoring: { logging } }) =>
      logging.filter ? `log filter ${logging.filter}` : undefined,
    section: 'observability',
    title: 'How much should be logged?',
    help: 'the lowest level that is logged; info is typical',
    answers: [
      { value: 'error', label: 'Errors', description: 'errors only' },
      { value: 'warn', label: 'Warnings', description: 'errors and warnings' },
      { value: 'info', label: 'Info', description: 'normal operation; typical' },
      { value: 'debug', label: 'Debug', description: 'details for troubleshooting' },
      { value: 'trace', label: 'Trace', description: 'everything; slows XERV down' },
    ],
    read: ({ monitoring: { logging } }) =>
      logging.filter ? undefined : logging.level || undefined,
    // A filter would override the level.
    write: (level) => monitoring({ logging: { level, filter: '' } }),
  }),
  textQuestion({
    id: 'tracing-endpoint',
    short: (url) => `traces to ${withoutUrlPath(url)}`,
    section: 'observability',
    title: 'Where should traces be sent?',
    ifEmpty: 'no tracing',
    placeholder: 'URL',
    help: 'OpenTelemetry collector for traces, gRPC, usually port 4317',
    purpose: {
      name: 'tracing',
      holds: (values) => values.monitoring.tracing.enabled,
      needs: () => ['--set monitoring.tracing.enabled=true'],
    },
    needs: ['knownServices'],
    options: ({ facts }) => [
      { value: '', label: 'nowhere', description: 'no tracing' },
      ...(knownFact(facts, 'knownServices') ?? [])
        .filter(({ kind }) => kind === 'otlp')
        .map(({ namespace, name, port }) =>
          plainOption(`http://${name}.${namespace}.svc:${port}`, 'found in this cluster'),
        ),
    ],
    read: ({ monitoring: { tracing } }) => (tracing.enabled ? tracing.endpoint || undefined : ''),
    write: (answer) => {
      if (answer === '') return accept(monitoring({ tracing: { enabled: false } }));
      return /^(https?:\/\/)?[^\s/:]+(:\d{1,5})?(\/\S*)?$/.test(answer)
        ? accept(monitoring({ tracing: { enabled: true, endpoint: answer } }))
        : reject('expected the URL of a collector', 'For example: http://tempo:4317');
    },
  }),
];

/** Features that need metrics. */
function featuresNeedingMetrics(values: Values): string {
  return scalerOf(values) === 'keda' ? 'alerts and scaling by workflow runs need' : 'alerts need';
}

const labelText = (labels: Readonly<Record<string, unknown>>) => labelPairs(labels).join(',');

function readLabels({ metrics, monitoring: { alerts } }: Values): string | undefined {
  const ofMonitor = labelText(metrics.serviceMonitor.labels);
  const ofAlerts = labelText(alerts.labels);
  if (!metrics.serviceMonitor.enabled) return ofAlerts;
  return !alerts.enabled || ofAlerts === ofMonitor ? ofMonitor : undefined;
}

/** The labels that each Prometheus selects by, without those that select everything. */
function selectedLabels(facts: QuestionContext['facts']) {
  const prometheuses = knownFact(facts, 'prometheusOperator')?.prometheuses ?? [];
  return prometheuses.flatMap(({ namespace, name, serviceMonitorSelector, ruleSelector }) => {
    const labels = labelText({
      ...serviceMonitorSelector?.matchLabels,
      ...ruleSelector?.matchLabels,
    });
    return labels === '' ? [] : [{ name: `${namespace}/${name}`, labels }];
  });
}

function grafanaOptions({ facts }: QuestionContext): readonly QuestionOption[] {
  const namespaces = (knownFact(facts, 'grafana') ?? []).flatMap(
    ({ namespace, searchNamespaces }) => {
      if (searchNamespaces.includes('ALL')) return [];
      return searchNamespaces.length > 0 ? searchNamespaces : [namespace];
    },
  );
  return [
    { value: '', label: "the release's", description: 'for a sidecar that looks everywhere' },
    ...[...new Set(namespaces)].map((namespace) =>
      plainOption(namespace, words("where Grafana's sidecar looks")),
    ),
  ];
}
