import { joinWithAnd } from '../../base/text.ts';
import { describeMissing, hasFeature, xervFeatures } from '../../base/xerv-features.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { fail, orElse, pass, warn } from '../results.ts';
import type { Check } from '../types.ts';
import { monitorsOf, operatorKinds, scalersOnMetrics } from './collected-metrics.ts';

const isRead = ({ values }: Pick<CheckInput, 'values'>) =>
  values.metrics.enabled &&
  (operatorKinds(values).length > 0 || scalersOnMetrics(values).length > 0);

const failedScrapes =
  'A monitor whose scrapes fail raises kube-prometheus-stack’s TargetDown. Without kube-state-metrics, it raises XervInstanceDown, too.';
const fromKubernetes =
  'Use the dashboard’s first row and XervInstanceDown: they read kube-state-metrics and the kubelet.';

/** Whether scraping XERV returns metrics, and each of them once. */
export const scrapingChecks: readonly Check[] = [
  {
    id: 'XV-604',
    category: 'observability',
    title: 'Metrics are turned on if alerts or monitors are',
    why: 'Without metrics.enabled the chart creates no monitors and no alerts, even if they are turned on.',
    fix: 'Turn metrics on with --metrics, or turn monitors and alerts off.',
    reads: 'metrics.enabled, metrics.serviceMonitor, metrics.podMonitor, monitoring.alerts',
    applies: ({ values }) => operatorKinds(values).length > 0,
    run: ({ values }) => {
      if (values.metrics.enabled) return pass('metrics.enabled is true.');
      const settings = operatorKinds(values).map(({ setting }) => setting);
      const say = values.monitoring.alerts.enabled ? fail : warn;
      return say(
        `${joinWithAnd(settings)} ${settings.length > 1 ? 'are' : 'is'} on, but metrics.enabled is false: nothing is created.`,
        {
          evidence: ['metrics.enabled: false', ...settings.map((one) => `${one}.enabled: true`)],
          remedies: [
            { text: 'Turn metrics on.', changes: [{ path: ['metrics', 'enabled'], value: true }] },
            {
              ...orElse('turn off what needs the metrics.'),
              changes: settings.map((one) => ({
                path: [...one.split('.'), 'enabled'],
                value: false,
              })),
            },
          ],
        },
      );
    },
  },
  {
    id: 'XV-606',
    category: 'observability',
    title: 'Metrics are scraped on a port that answers',
    why: `${xervFeatures.metricsPort.missing} Nothing answers on metrics.port. ${failedScrapes}`,
    fix: 'Set metrics.onApiPort to true.',
    reads: 'image.tag, metrics.onApiPort, monitors and alerts',
    applies: isRead,
    run: ({ values: { image, metrics } }) => {
      if (metrics.onApiPort) return pass('They are scraped on the API port.');
      if (hasFeature('metricsPort', image)) return pass('XERV answers on metrics.port.');
      return warn(describeMissing('metricsPort', image), {
        evidence: [`metrics.port: ${metrics.port}`, 'metrics.onApiPort: false'],
        remedies: [
          {
            text: 'Scrape the API port.',
            changes: [{ path: ['metrics', 'onApiPort'], value: true }],
          },
        ],
      });
    },
  },
  {
    id: 'XV-607',
    category: 'observability',
    title: 'XERV serves metrics',
    why: `XERV 0.1.0 has no metrics yet. Alerts other than XervInstanceDown stay silent, and autoscalers that read them see 0. With some images every scrape fails. ${failedScrapes}`,
    fix: `${fromKubernetes} The chart’s README names the metrics that a managed Prometheus must keep for them.`,
    reads: 'image.tag, monitors, alerts, the triggers of autoscalers',
    applies: isRead,
    run: ({ values }) =>
      hasFeature('metrics', values.image)
        ? pass('It does.')
        : warn(describeMissing('metrics', values.image), {
            remedies: [
              { text: fromKubernetes },
              ...(monitorsOf(values).length > 0
                ? [
                    {
                      text: 'If Prometheus alerts that it cannot scrape XERV (TargetDown), turn the monitor off.',
                    },
                  ]
                : []),
            ],
          }),
  },
  {
    id: 'XV-609',
    category: 'observability',
    title: 'Metrics are collected once',
    why: 'A ServiceMonitor and a PodMonitor find the same pods: every series exists twice, and sums are doubled.',
    fix: 'Turn metrics.podMonitor off.',
    reads: 'metrics.serviceMonitor, metrics.podMonitor',
    applies: ({ values }) => values.metrics.enabled && monitorsOf(values).length > 0,
    run: ({ values }) =>
      monitorsOf(values).length < 2
        ? pass('There is one monitor.')
        : warn('metrics.serviceMonitor and metrics.podMonitor collect everything twice.', {
            evidence: ['metrics.serviceMonitor.enabled: true', 'metrics.podMonitor.enabled: true'],
            remedies: [
              {
                text: 'Keep the ServiceMonitor.',
                changes: [{ path: ['metrics', 'podMonitor', 'enabled'], value: false }],
              },
            ],
          }),
  },
  {
    id: 'XV-610',
    category: 'observability',
    title: 'A scrape ends before the next one begins',
    why: 'The Prometheus Operator skips a monitor whose scrapeTimeout exceeds its interval: nothing is collected, and only the operator’s log says so.',
    fix: 'Shorten scrapeTimeout to the interval.',
    reads: 'interval and scrapeTimeout of metrics.serviceMonitor and metrics.podMonitor',
    applies: ({ values }) => values.metrics.enabled && monitorsOf(values).length > 0,
    run: ({ values }) => {
      const wrong = monitorsOf(values).filter((key) => {
        const { interval, scrapeTimeout } = values.metrics[key];
        return secondsOf(scrapeTimeout) > secondsOf(interval);
      });
      if (wrong.length === 0) return pass('It does.');
      return fail('The scrape timeout exceeds the scrape interval.', {
        evidence: wrong.map((key) => {
          const { interval, scrapeTimeout } = values.metrics[key];
          return `metrics.${key}: interval ${interval}, scrapeTimeout ${scrapeTimeout}`;
        }),
        remedies: [
          {
            text: 'Shorten scrapeTimeout to the interval.',
            changes: wrong.map((key) => ({
              path: ['metrics', key, 'scrapeTimeout'],
              value: values.metrics[key].interval,
            })),
          },
        ],
      });
    },
  },
];

const unitSeconds: Readonly<Record<string, number>> = {
  ms: 0.001,
  s: 1,
  m: 60,
  h: 3600,
  d: 86_400,
  w: 604_800,
  y: 31_536_000,
};

/** Converts a Prometheus duration such as `1m30s`. */
function secondsOf(duration: string): number {
  return [...duration.matchAll(/(\d+)(ms|[smhdwy])/g)].reduce(
    (sum, [, count, unit]) => sum + Number(count) * (unitSeconds[unit ?? ''] ?? 0),
    0,
  );
}
