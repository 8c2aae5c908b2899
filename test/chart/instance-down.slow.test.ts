// @module-tag slow
import { test } from 'vitest';
import { expectRuleTests, hasPromtool } from '../support/promtool.ts';
import { render } from '../support/render.ts';

/** One sample a minute, in promtool's notation. The rule is judged in minute 40. */
type Samples = number | string;

const series = (name: string, labels: string, samples?: Samples) =>
  samples === undefined
    ? []
    : [
        {
          series: `${name}{namespace="team",${labels}}`,
          values: typeof samples === 'number' ? `${samples}x40` : samples,
        },
      ];

const reported = (name: string, labels: string, samples?: Samples) =>
  series(name, `job="kube-state-metrics",${labels}`, samples);

const deployment = (ready: Samples, name = 'xerv') =>
  reported('kube_deployment_status_replicas_ready', `deployment="${name}"`, ready);

const statefulSet = (ready: number) =>
  reported('kube_statefulset_status_replicas_ready', 'statefulset="xerv"', ready);

interface Pod {
  /** A pod without a node has no such condition. */
  readonly ready?: 0 | 1;
  readonly owner?: string;
  readonly phase?: string;
  readonly minutesOld?: number;
  readonly restarts?: number;
  readonly initRestarts?: number;
  readonly isStopping?: boolean;
}

function pod({ owner = 'ReplicaSet/xerv-5d9c7b6f4', ...state }: Pod, name = 'a') {
  const [kind, ownerName] = owner.split('/');
  const { ready, phase = 'Running', minutesOld = 40, restarts = 0, initRestarts } = state;
  const of = (metric: string, labels: string, samples?: number) =>
    reported(`kube_pod_${metric}`, `pod="${name}",${labels}`, samples);
  return [
    ...of('owner', `owner_kind="${kind}",owner_name="${ownerName}"`, 1),
    ...of('created', '', (40 - minutesOld) * 60),
    ...of('status_ready', 'condition="true"', ready),
    ...['Pending', 'Running', 'Failed', 'Succeeded'].flatMap((each) =>
      of('status_phase', `phase="${each}"`, Number(each === phase)),
    ),
    ...of('container_status_restarts_total', 'container="xerv"', restarts),
    ...of('init_container_status_restarts_total', 'container="wait"', initRestarts),
    ...of('deletion_timestamp', '', state.isStopping ? 1 : undefined),
  ];
}

const scrape = (samples: Samples, labels = 'job="xerv"') =>
  series('up', `pod="a",${labels}`, samples);
const stoppedAnswering = '1x10 0x30';
const healthy = [deployment(1), pod({ ready: 1 })];
const beside = (state: Pod) => [deployment(1), pod({ ready: 1 }, 'b'), pod(state)];

const raft = { dispatch: { backend: 'raft' }, replicaCount: 3 };
const canary = {
  serviceMesh: { enabled: true, provider: 'linkerd', linkerd: { trafficSplit: { enabled: true } } },
};
const canaryOwner = 'ReplicaSet/xerv-canary-5d9c7b6f4';
const matchers = { metrics: { matchers: { job: 'pods', app: 'x$1' } } };
const matched = 'job="pods",app="x$1"';
const idle = {
  dispatch: { backend: 'redis', redis: { url: 'redis://redis' } },
  keda: {
    enabled: true,
    minReplicaCount: 2,
    idleReplicaCount: 0,
    triggers: {
      cron: [{ timezone: 'UTC', start: '0 8 * * *', end: '0 18 * * *', desiredReplicas: 2 }],
    },
  },
};

const ofRelease = 'job="xerv"';
const ofPod = 'job="xerv",pod="a"';

/** Each case has its series, the labels of the alerts that fire, and the chart's values. */
const cases: Record<string, [input: object[][], firing: string[], values?: object]> = {
  'a ready pod that nothing scrapes': [healthy, []],
  'a ready pod whose scrape always fails': [[...healthy, scrape(0)], []],
  'a ready pod that stopped answering': [[...healthy, scrape(stoppedAnswering)], [ofPod]],
  'an unready pod': [beside({ ready: 0 }), [ofPod]],
  'an unready pod that stopped answering': [
    [...beside({ ready: 0 }), scrape(stoppedAnswering, 'job="xerv",instance="a"')],
    [ofPod],
  ],
  'a pod without a node': [beside({ phase: 'Pending' }), [ofPod]],
  'a pod that starts': [[...beside({ ready: 0, minutesOld: 9 }), scrape(0)], []],
  'a new pod that restarted': [beside({ ready: 0, minutesOld: 3, restarts: 1 }), [ofPod]],
  'a new pod whose init container restarted': [
    beside({ ready: 0, minutesOld: 3, initRestarts: 1 }),
    [ofPod],
  ],
  'a pod that stops': [beside({ ready: 0, isStopping: true }), []],
  'a pod that stops, and still counts as ready': [
    [...beside({ ready: 1, isStopping: true }), scrape(stoppedAnswering)],
    [],
  ],
  'an evicted pod': [[...beside({ ready: 0, phase: 'Failed' }), scrape(stoppedAnswering)], []],
  'a release without a ready pod': [[deployment(0), deployment(1, 'xerv-two')], [ofRelease]],
  'a deleted Deployment': [[deployment('1x36 stale'), deployment(1, 'xerv-two')], [ofRelease]],
  'an unready pod of xerv-two': [beside({ ready: 0, owner: 'ReplicaSet/xerv-two-5d9c7b6f4' }), []],
  'an unready bundled server': [beside({ ready: 0, owner: 'StatefulSet/xerv-bundled-redis' }), []],
  'a test pod or trial pod': [beside({ ready: 0, owner: '/' }), []],
  'a ready Raft member': [
    [statefulSet(3), pod({ ready: 1, owner: 'StatefulSet/xerv' }), scrape(0)],
    [],
    raft,
  ],
  'an unready Raft member': [
    [statefulSet(2), pod({ ready: 0, owner: 'StatefulSet/xerv' })],
    [ofPod],
    raft,
  ],
  'Raft without a ready member': [[statefulSet(0)], [ofRelease], raft],
  'an unready canary': [beside({ ready: 0, owner: canaryOwner }), [ofPod], canary],
  'a canary alone': [
    [deployment(0), deployment(1, 'xerv-canary'), pod({ ready: 1, owner: canaryOwner })],
    [ofRelease],
    canary,
  ],
  'another release that is named like a canary': [beside({ ready: 0, owner: canaryOwner }), []],
  'matchers, and a ready pod': [[...healthy, scrape(0, matched)], [], matchers],
  'matchers, and an unready pod': [beside({ ready: 0 }), [`${matched},pod="a"`], matchers],
  'idle KEDA': [[deployment(0)], [], idle],
  'idle KEDA without kube-state-metrics': [[], [], idle],
  'a restart of kube-state-metrics': [[deployment('1x36 stale'), scrape(0)], []],
  'a failed scrape without kube-state-metrics': [[scrape(0)], [ofPod]],
  'a good scrape without kube-state-metrics': [[scrape(1)], []],
  'no series at all': [[], [ofRelease]],
};

test.runIf(hasPromtool).each(Object.entries(cases))(
  'XervInstanceDown judges %s',
  async (_, [input, firing, values]) => {
    const rendering = await render({ ...values, monitoring: { alerts: { enabled: true } } });
    const alerts = {
      expr: 'count by (namespace, job, app, pod) (ALERTS{alertstate="firing"})',
      eval_time: '40m',
      exp_samples: firing.map((labels) => ({ labels: `{namespace="team",${labels}}`, value: 1 })),
    };
    await expectRuleTests(
      [rendering.get('PrometheusRule').spec],
      [{ interval: '1m', input_series: input.flat(), promql_expr_test: [alerts] }],
    );
  },
);
