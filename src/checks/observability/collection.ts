import { xervWorkloadsIn } from '../../cluster/objects/manifest.ts';
import { mapAt, textsAt } from '../../cluster/objects/rendered.ts';
import { xervServices } from '../../cluster/objects/xerv-objects.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { apis } from '../../facts/reads/apis.ts';
import { monitors } from '../../facts/reads/monitors.ts';
import { prometheusOperator } from '../../facts/reads/prometheus-operator.ts';
import { selects } from '../../facts/reads/selectors.ts';
import { services } from '../../facts/reads/services.ts';
import type { ClusterReader, ValueOf } from '../../facts/reads.ts';
import { servicesOf } from '../../values/addresses.ts';
import { scalerOf } from '../../values/scale.ts';
import { fail, orIf, pass, warn } from '../results.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';
import {
  isCollected,
  ownMetrics,
  renameSeries,
  scalersOnMetrics,
  scrapeByAnnotation,
} from './collected-metrics.ts';

type Monitor = ValueOf<typeof monitors>['monitors'][number];

const alertsAreOn = ({ values }: Pick<CheckInput, 'values'>) =>
  values.monitoring.alerts.enabled && values.metrics.enabled;

/** Whether Prometheus scrapes the metrics that alerts and autoscalers read. */
export const collectionChecks: readonly Check[] = [
  {
    id: 'XV-605',
    category: 'observability',
    title: 'Prometheus scrapes XERV for the alerts and autoscalers',
    why: 'Alerts and KEDA query Prometheus, not XERV. Without a scrape, KEDA always sees 0, and only XervInstanceDown can fire. That alert then needs the workload’s count of ready pods from kube-state-metrics, or it fires permanently.',
    fix: 'Add --service-monitor or metrics.scrapeAnnotations. If Prometheus collects them another way, set metrics.matchers.',
    reads:
      'metrics, monitoring.alerts, the Prometheus triggers of keda, autoscaling.metrics; monitors and prometheus.io/scrape annotations; if the release has none, the cluster’s monitors and the Prometheus that KEDA queries',
    applies: (input) => scalersOnMetrics(input.values).length > 0 || alertsAreOn(input),
    run: judgeCollection,
  },
];

async function judgeCollection(input: CheckInput, cluster: ClusterReader): Promise<CheckResult> {
  const { values } = input;
  const scalers = scalersOnMetrics(values);
  if (!values.metrics.enabled)
    return fail('The metrics that replicas scale on do not exist: metrics are off.', {
      evidence: ['metrics.enabled: false', ...scalers.map((path) => `${path}.enabled: true`)],
      remedies: [await collectRemedy(input, cluster)],
    });
  if (isCollected(input)) return pass('The release defines how its metrics are collected.');

  const evidence = [
    'metrics.serviceMonitor, metrics.podMonitor, metrics.scrapeAnnotations: off',
    'metrics.matchers: empty',
  ];
  // KEDA queries a Prometheus in this cluster, so monitors outside the release count, too.
  const isScaledByKeda = scalerOf(values) === 'keda' && scalers.length > 0;
  const [collect, other, idle] = await Promise.all([
    collectRemedy(input, cluster),
    isScaledByKeda ? findOtherMonitor(input, cluster) : undefined,
    isScaledByKeda ? findIdlePrometheus(input, cluster) : undefined,
  ]);

  if (other)
    return pass('Another monitor in the cluster collects the metrics.', {
      evidence: [`${other.kind} ${other.namespace}/${other.name} selects them`],
    });
  if (idle)
    return fail('KEDA would always see 0: the Prometheus it queries does not scrape XERV.', {
      evidence: [
        ...evidence,
        `${idle.setting}: Prometheus ${idle.name}, with no scrape configuration other than monitors`,
        'ServiceMonitors and PodMonitors that select XERV: none',
      ],
      remedies: [collect],
    });

  const users = [...scalers, ...(alertsAreOn(input) ? ['monitoring.alerts'] : [])];
  return warn(`Nothing in the release collects the metrics that ${users.join(', ')} need.`, {
    evidence: [
      ...evidence,
      ...(alertsAreOn(input)
        ? ['XervInstanceDown works without them if Prometheus has kube-state-metrics']
        : []),
    ],
    remedies: [
      collect,
      orIf(
        'your Prometheus collects them some other way, set the labels it adds in metrics.matchers.',
      ),
    ],
  });
}

/** A monitor outside this release that selects its Services or pods. */
async function findOtherMonitor(
  { objects, target }: CheckInput,
  cluster: ClusterReader,
): Promise<Monitor | undefined> {
  const found = await cluster.ifKnown(monitors);
  const labelsOf: Readonly<Record<Monitor['kind'], readonly Readonly<Record<string, string>>[]>> = {
    ServiceMonitor: xervServices(objects).map(({ metadata }) => metadata.labels),
    PodMonitor: xervWorkloadsIn(objects).map((object) =>
      textsAt(mapAt(object, 'spec', 'template'), 'metadata', 'labels'),
    ),
  };
  return found?.monitors.find(
    ({ kind, selector, namespaces, owner }) =>
      owner !== `${target.namespace}/${target.release}` &&
      (namespaces === null || namespaces.includes(target.namespace)) &&
      labelsOf[kind].some(
        (labels) =>
          Object.keys(labels).length > 0 && selector !== null && selects(selector, labels),
      ),
  );
}

/**
 * The Prometheus that KEDA queries, if it certainly does not scrape XERV: the operator manages it,
 * and no monitor selects XERV.
 */
async function findIdlePrometheus({ objects, values, target }: CheckInput, cluster: ClusterReader) {
  // Without rendered objects it is unknown which monitors select XERV.
  if (objects.length === 0) return undefined;
  const [all, operator, seen] = await Promise.all([
    cluster.ifKnown(monitors),
    cluster.ifKnown(prometheusOperator),
    cluster.ifKnown(services),
  ]);
  if (!all || !operator || all.scrapeConfigs > 0) return undefined;

  const { triggers } = values.keda;
  for (const key of ownMetrics) {
    const setting = `keda.triggers.${key}`;
    const [asked] = servicesOf(triggers[key].serverAddress, target.namespace);
    if (!asked || !scalersOnMetrics(values).includes(setting)) continue;
    const service = seen?.[`${asked.namespace}/${asked.name}`];
    const found = operator.prometheuses.filter(
      ({ kind, namespace, name, address }) =>
        kind === 'Prometheus' &&
        namespace === asked.namespace &&
        (service?.prometheus === name ||
          servicesOf(address, '').some((one) => one.name === asked.name)),
    );
    const [one] = found;
    // The operator's own Service leads to every Prometheus in the namespace.
    if (one && found.every(({ hasOtherSources }) => hasOtherSources === false))
      return { name: `${one.namespace}/${one.name}`, setting: `${setting}.serverAddress` };
  }
  return undefined;
}

const monitorKind = 'monitoring.coreos.com/v1/ServiceMonitor';

/** Turns on scraping in the way that this cluster supports. */
async function collectRemedy(
  { values, target }: CheckInput,
  cluster: ClusterReader,
): Promise<Remedy> {
  const on = values.metrics.enabled ? [] : [{ path: ['metrics', 'enabled'], value: true }];
  const kinds = await cluster.hint(apis);
  if (kinds && !kinds.includes(monitorKind))
    return {
      text: `Annotate the pods for a Prometheus that discovers them by annotation. ${renameSeries}`,
      changes: [...on, ...scrapeByAnnotation(values, target)],
    };
  return {
    text: 'Create a ServiceMonitor.',
    changes: [...on, { path: ['metrics', 'serviceMonitor', 'enabled'], value: true }],
  };
}
