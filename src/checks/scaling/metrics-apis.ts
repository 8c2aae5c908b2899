import { textAt } from '../../cluster/objects/rendered.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { keda } from '../../facts/reads/keda.ts';
import { servedMetrics } from '../../facts/reads/served-metrics.ts';
import { server } from '../../facts/reads/server.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { cmd, inTurn } from '../../shell/command.ts';
import { scalerOf } from '../../values/scale.ts';
import { ownMetrics } from '../observability/collected-metrics.ts';
import { fail, orElse, pass, unknown, warn } from '../results.ts';
import type { Check, CheckResult, Remedy, ValueChange } from '../types.ts';
import {
  findMetricsApi,
  type MetricsApi,
  type MetricsGroup,
  usesExternalMetrics,
} from './find-metrics-api.ts';
import { resourcesScaledOn, scaledResources } from './scaled-resources.ts';

const isHpa = ({ values }: CheckInput) => scalerOf(values) === 'hpa';

/** The kubelets of kind sign their own certificates, which metrics-server refuses by default. */
async function installMetricsServer(
  { target }: CheckInput,
  cluster: ClusterReader,
): Promise<Remedy> {
  const distribution = (await cluster.hint(server))?.distribution;
  const isKind = distribution ? distribution === 'kind' : target.context.startsWith('kind-');
  const flags = ['--set', 'args={--kubelet-insecure-tls}'];
  return {
    text: isKind
      ? 'Install metrics-server.'
      : `Install metrics-server (on kind and bare metal with ${flags.join(' ')}).`,
    command: inTurn(
      cmd`helm repo add metrics-server https://kubernetes-sigs.github.io/metrics-server/`,
      cmd`helm install metrics-server metrics-server/metrics-server -n kube-system ${isKind ? flags : []}`,
    ),
  };
}

/** The Prometheus names of XERV's own metrics, as in the chart. */
const ownSeries = {
  pendingTraces: 'xerv_dispatch_queue_depth',
  activeTraces: 'xerv_active_traces',
} as const;

/** The metrics APIs that autoscalers read: metrics-server and the adapters. */
export const metricsApiChecks: readonly Check[] = [
  {
    id: 'XV-410',
    category: 'scaling',
    title: 'CPU and memory usage is measured',
    why: 'Autoscalers read CPU and memory usage from metrics-server. Without it they do nothing, and say so only in their conditions.',
    fix: 'Install metrics-server, or turn off what scales on CPU or memory usage.',
    reads: 'the APIService of metrics.k8s.io; the targets of the autoscaler; vpa.enabled',
    applies: ({ values }) => resourcesScaledOn(values).length > 0 || values.vpa.enabled,
    run: async (input, cluster) =>
      judgeApi('metrics.k8s.io', await findMetricsApi('metrics.k8s.io', cluster), {
        missing: 'metrics-server is not installed: nothing measures CPU and memory usage.',
        evidence: measured(input),
        addOn: 'metrics-server',
        remedies: [
          await installMetricsServer(input, cluster),
          { ...orElse('turn off what scales on CPU or memory.'), changes: withoutMeasuring(input) },
        ],
      }),
  },
  {
    id: 'XV-412',
    category: 'scaling',
    title: 'The autoscaler’s metrics are served',
    why: 'A HorizontalPodAutoscaler reads pod metrics from custom.metrics.k8s.io and others from external.metrics.k8s.io. Only an adapter serves them, and only those it is configured for; without one the autoscaler stops with ScalingActive False.',
    fix: 'Let an adapter such as prometheus-adapter serve the metric, scale on CPU and memory only, or use KEDA.',
    reads:
      'autoscaling.metrics, autoscaling.customMetrics; the APIServices, and the metrics that they list',
    applies: (input) => isHpa(input) && adapterGroups(input).length > 0,
    run: async (input, cluster) => {
      const groups = adapterGroups(input);
      const results = await Promise.all(groups.map((group) => judgeAdapter(group, input, cluster)));
      return results.flat();
    },
  },
];

interface ApiQuestion {
  readonly missing: string;
  readonly addOn?: string;
  readonly evidence: readonly string[];
  readonly remedies: readonly Remedy[];
}

function judgeApi(
  group: MetricsGroup,
  api: MetricsApi,
  { missing, ...details }: ApiQuestion,
): CheckResult {
  if (api.state === 'absent') return fail(missing, details);
  if (api.state === 'unseen') return unknown(`Could not see who serves ${group}.`);
  if (api.available) return pass(`${api.service} serves ${group}.`);
  return warn(`${api.service} does not serve ${group} right now.`, {
    evidence: [`APIService ${api.name}: not available`, ...(api.reason ? [api.reason] : [])],
    remedies: [{ text: 'See why:', command: cmd`kubectl describe apiservice ${api.name}` }],
  });
}

function measured({ values }: CheckInput): string[] {
  return [
    ...scaledResources(values).map(
      ({ setting, resource }) => `${setting}: scales on ${resource} usage`,
    ),
    ...(values.vpa.enabled ? ['vpa.enabled: true'] : []),
  ];
}

function withoutMeasuring(input: CheckInput): ValueChange[] {
  const { values } = input;
  const vpa = values.vpa.enabled ? [{ path: ['vpa', 'enabled'], value: false }] : [];
  const resources = resourcesScaledOn(values);
  if (resources.length === 0) return vpa;
  if (isHpa(input)) return [{ path: ['autoscaling', 'enabled'], value: false }, ...vpa];
  if (!usesExternalMetrics(input)) return [{ path: ['keda', 'enabled'], value: false }, ...vpa];
  const { triggers, extraTriggers } = values.keda;
  const others = extraTriggers.filter(({ type }) => type !== 'cpu' && type !== 'memory');
  return [
    ...(['cpu', 'memory'] as const)
      .filter((one) => triggers[one].enabled)
      .map((one) => ({ path: ['keda', 'triggers', one, 'enabled'], value: false })),
    ...(others.length < extraTriggers.length
      ? [{ path: ['keda', 'extraTriggers'], value: others }]
      : []),
    ...vpa,
  ];
}

/** Metric types of a HorizontalPodAutoscaler that need an adapter. */
const groupOfType: Readonly<Record<string, MetricsGroup>> = {
  Pods: 'custom.metrics.k8s.io',
  Object: 'custom.metrics.k8s.io',
  External: 'external.metrics.k8s.io',
};

function adapterUsers({ values: { autoscaling } }: CheckInput) {
  return [
    ...ownMetrics
      .filter((key) => autoscaling.metrics[key].enabled)
      .map((key) => ({
        group: 'custom.metrics.k8s.io' as MetricsGroup,
        setting: `autoscaling.metrics.${key}`,
        type: 'Pods',
        name: ownSeries[key],
        key,
      })),
    ...autoscaling.customMetrics.flatMap((metric, index) => {
      const type = String(metric.type);
      const group = groupOfType[type];
      const name = textAt(metric, type.toLowerCase(), 'metric', 'name');
      const setting = `autoscaling.customMetrics[${index}]`;
      return group ? [{ group, setting, type, name, key: undefined }] : [];
    }),
  ];
}

async function judgeAdapter(
  group: MetricsGroup,
  input: CheckInput,
  cluster: ClusterReader,
): Promise<readonly CheckResult[]> {
  const [api, served, operator] = await Promise.all([
    findMetricsApi(group, cluster),
    cluster.ifKnown(servedMetrics),
    cluster.hint(keda),
  ]);
  const remedies = withoutAdapter(input, operator?.served === true);
  const answering = judgeApi(group, api, {
    missing: `Nothing serves ${group}, which the autoscaler reads.`,
    evidence: adapterSettings(input, group),
    remedies,
  });
  if (answering.status !== 'pass') return [answering];
  const listed = served?.[group === 'custom.metrics.k8s.io' ? 'custom' : 'external'];
  if (listed && isRealList(group, listed))
    return [answering, ...judgeListed(group, listed, input, remedies)];
  const names = namedUsers(input, group).map(({ name }) => name);
  const why = listed ? 'it lists no metrics' : 'its list of metrics could not be read';
  return [
    unknown(`Could not see whether ${group} has ${names.join(', ')}: ${why}.`, {
      evidence: [answering.message],
    }),
  ];
}

/** Some adapters list nothing, or one placeholder for all metrics. */
const isRealList = (group: MetricsGroup, listed: readonly string[]): boolean =>
  listed.some((name) => group === 'external.metrics.k8s.io' || name.includes('/')) &&
  !listed.some((name) => /^externalmetrics$|\*/i.test(name));

const namedUsers = (input: CheckInput, group: MetricsGroup) =>
  adapterUsers(input).filter((one) => one.group === group && one.name !== '');

/** Checks that the adapter lists the metrics. */
function judgeListed(
  group: MetricsGroup,
  listed: readonly string[],
  input: CheckInput,
  remedies: readonly Remedy[],
): readonly CheckResult[] {
  return namedUsers(input, group).map(({ name, type, setting, key: own }) => {
    const path = type === 'Pods' ? `pods/${name}` : name;
    const isListed = listed.some((one) =>
      type === 'Object' ? one.endsWith(`/${name}`) : one === path,
    );
    if (isListed) return pass(`${group} lists ${path}.`);
    const evidence = [`${setting}: ${path}`, `${group} lists ${listed.length} others`];
    // prometheus-adapter lists a metric only once a series exists.
    if (own !== undefined && input.action !== 'upgrade')
      return unknown(`${group} does not list ${path} yet; it can only appear once XERV runs.`, {
        evidence,
      });
    return warn(`${group} does not list ${path}: the autoscaler could not read it.`, {
      evidence,
      remedies: [
        { text: 'Configure the adapter to serve it, for example with a prometheus-adapter rule.' },
        ...remedies,
      ],
    });
  });
}

const adapterGroups = (input: CheckInput) => [
  ...new Set(adapterUsers(input).map(({ group }) => group)),
];
const adapterSettings = (input: CheckInput, group: MetricsGroup) =>
  adapterUsers(input)
    .filter((one) => one.group === group)
    .map(({ setting }) => setting);

/** Two ways to do without an adapter: KEDA first if it is installed, otherwise CPU and memory. */
function withoutAdapter(input: CheckInput, hasKeda: boolean): readonly Remedy[] {
  const { values } = input;
  const keys = adapterUsers(input).flatMap(({ key }) => key ?? []);
  const hasOwn = adapterUsers(input).some(({ key }) => key === undefined);

  const off: Remedy = {
    text: 'Scale on CPU and memory usage only.',
    changes: [
      ...keys.map((key) => ({ path: ['autoscaling', 'metrics', key, 'enabled'], value: false })),
      ...(hasOwn
        ? [
            {
              path: ['autoscaling', 'customMetrics'],
              value: values.autoscaling.customMetrics.filter(
                ({ type }) => !groupOfType[String(type)],
              ),
            },
          ]
        : []),
    ],
  };

  const useKeda: Remedy = {
    text: 'Scale with KEDA, which queries Prometheus itself.',
    changes: [
      { path: ['autoscaling', 'enabled'], value: false },
      { path: ['keda', 'enabled'], value: true },
      ...(keys.length > 0 ? keys : (['pendingTraces'] as const)).map((key) => ({
        path: ['keda', 'triggers', key, 'enabled'],
        value: true,
      })),
    ],
  };

  return hasKeda
    ? [useKeda, off]
    : [off, orElse('install KEDA, which queries Prometheus itself, and scale with it.')];
}
