import type { CheckInput } from '../../facts/check-input.ts';
import { scalerOf } from '../../values/scale.ts';
import type { Values } from '../../values/schema/index.ts';
import { renamingRule } from '../../values/schema/metrics.ts';
import type { ValueChange } from '../types.ts';

/** XERV's own metrics, under the same keys in both autoscalers' values. */
export const ownMetrics = ['pendingTraces', 'activeTraces'] as const;

/** Enabled settings that let the Prometheus Operator scrape XERV. */
export function monitorsOf({ metrics }: Values): ('serviceMonitor' | 'podMonitor')[] {
  return (['serviceMonitor', 'podMonitor'] as const).filter((key) => metrics[key].enabled);
}

/** Enabled settings that create objects for the Prometheus Operator, with their kinds. */
export function operatorKinds(values: Values) {
  const kinds = { serviceMonitor: 'ServiceMonitor', podMonitor: 'PodMonitor' } as const;
  return [
    ...monitorsOf(values).map((key) => ({ setting: `metrics.${key}`, kind: kinds[key] })),
    ...(values.monitoring.alerts.enabled
      ? [{ setting: 'monitoring.alerts', kind: 'PrometheusRule' }]
      : []),
  ];
}

/** Paths of the autoscaler settings that read XERV's own metrics. */
export function scalersOnMetrics(values: Values): string[] {
  const { keda, autoscaling } = values;
  switch (scalerOf(values)) {
    case 'keda':
      return [
        ...ownMetrics
          .filter((key) => keda.triggers[key].enabled && readsXerv(keda.triggers[key].query))
          .map((key) => `keda.triggers.${key}`),
        ...keda.extraTriggers.flatMap(({ type, metadata }, index) => {
          const query = String(metadata?.query ?? '');
          return type === 'prometheus' && query.includes('xerv_')
            ? [`keda.extraTriggers[${index}]`]
            : [];
        }),
      ];
    case 'hpa':
      return ownMetrics
        .filter((key) => autoscaling.metrics[key].enabled)
        .map((key) => `autoscaling.metrics.${key}`);
    default:
      return [];
  }
}

/** An empty query means the chart's default, which reads XERV's metrics. */
const readsXerv = (query: string) => query === '' || query.includes('xerv_');

/**
 * Kinds that configure scraping in Prometheus and compatible systems. Users add them in
 * extraObjects.
 */
const collectingKinds: ReadonlySet<string> = new Set([
  'ServiceMonitor',
  'PodMonitor',
  'ScrapeConfig',
  'PodMonitoring',
  'VMServiceScrape',
  'VMPodScrape',
]);

/**
 * Whether the release defines how its metrics are scraped, or the user declared it with
 * metrics.matchers.
 */
export function isCollected({ values, objects }: Pick<CheckInput, 'values' | 'objects'>): boolean {
  const { metrics, podAnnotations, service } = values;
  const key = 'prometheus.io/scrape';
  return (
    monitorsOf(values).length > 0 ||
    metrics.scrapeAnnotations ||
    Object.keys(metrics.matchers).length > 0 ||
    [podAnnotations, service.annotations].some((annotations) => annotations[key] === 'true') ||
    objects.some(({ kind }) => collectingKinds.has(kind))
  );
}

/** For a remedy that calls {@link scrapeByAnnotation}. */
export const renameSeries = `The names of the series then begin with xerv_xerv_, and alerts and scaling look for xerv_. Let that Prometheus rename them: ${renamingRule}.`;

/**
 * Lets a Prometheus from the `prometheus` chart find the pods by annotation. The matchers are the
 * labels that its scrape jobs add.
 */
export function scrapeByAnnotation(
  { metrics }: CheckInput['values'],
  { namespace, release }: CheckInput['target'],
): ValueChange[] {
  return [
    { path: ['metrics', 'scrapeAnnotations'], value: true },
    ...(Object.keys(metrics.matchers).length > 0
      ? []
      : [
          {
            path: ['metrics', 'matchers'],
            value: { namespace, app_kubernetes_io_instance: release },
          },
        ]),
  ];
}
