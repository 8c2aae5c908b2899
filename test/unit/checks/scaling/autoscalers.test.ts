import { describe, expect, test } from 'vitest';
import type { CheckId } from '../../../../src/checks/types.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import {
  hpaValues as hpa,
  kedaValues as keda,
  makePrometheus,
  operatorWith,
  scaledBy,
} from '../../../support/check-facts.ts';
import { type CheckSituation, type KnownFacts, runCheck } from '../../../support/check-input.ts';
import { expectFixWorks, expectStatuses, type Row } from '../../../support/check-table.ts';

const prometheusTrigger = (more: Tree = {}) =>
  keda({ triggers: { pendingTraces: { enabled: true, ...more } } });
const ownTriggers = keda({
  triggers: { redisStreams: { enabled: true }, pendingTraces: { enabled: false } },
  extraTriggers: [
    { type: 'memory', metadata: { value: '80' } },
    { type: 'cron', metadata: {} },
  ],
});
const cpuTrigger = keda({ triggers: { cpu: { enabled: true } } });

const controller = (name: string, ready = 1) => ({
  namespace: 'keda',
  name,
  image: '',
  version: '2.20.2',
  wanted: 1,
  ready,
});
const operator = controller('keda-operator');
const kedaFact = (...controllers: (typeof operator)[]) => ({ keda: { served: true, controllers } });
const operatorOf = (version: string) => ({ ...operator, version });
const fromHpa = { values: keda(), live: { autoscaling: { enabled: true } } };
const noKeda = { keda: { served: false, controllers: [] } };

const apiService = (group: string, service: string, available = true) => ({
  apiServices: [
    { name: `v1beta1.${group}`, available, reason: available ? '' : 'no endpoints', service },
  ],
});
const external = (service: string, available = true) =>
  apiService('external.metrics.k8s.io', service, available);
const none = { apiServices: [], apis: ['v1'] };
const metricsServer = apiService('metrics.k8s.io', 'kube-system/metrics-server');
const adapter = apiService('custom.metrics.k8s.io', 'monitoring/adapter');

const cpuOnly = scaledBy('ScaledObject', { triggers: [{ type: 'cpu' }] });

const prometheuses = (address: string): KnownFacts => ({
  prometheusOperator: operatorWith(makePrometheus({ address })),
});
const prometheusService = (exists: boolean): KnownFacts => ({
  services: {
    'monitoring/prometheus-server': { exists, ports: exists ? [80] : [], readyEndpoints: 1 },
  },
});

const custom = hpa({ metrics: { pendingTraces: { enabled: true } } });
const externalMetric = hpa({
  customMetrics: [{ type: 'External', external: { metric: { name: 'a' } } }],
});

const table: readonly Row[] = [
  ['XV-405', 'installed', { values: keda(), facts: kedaFact(operator) }, ['pass']],
  ['XV-405', 'no KEDA', { values: keda(), facts: noKeda }, ['fail']],
  ['XV-405', 'KEDA is unreadable', { values: keda(), unknown: ['keda'] }, ['unknown']],
  ['XV-405', 'the values use an HPA', { values: hpa() }, []],
  ['XV-424', 'new enough', { ...fromHpa, facts: kedaFact(operatorOf('2.14.0')) }, ['pass']],
  ['XV-424', 'too old', { ...fromHpa, facts: kedaFact(operatorOf('2.13.1')) }, ['fail']],
  ['XV-424', 'of no known version', { ...fromHpa, facts: kedaFact(operatorOf('')) }, ['unknown']],
  [
    'XV-424',
    'without an autoscaler before',
    { values: keda(), live: {}, facts: kedaFact(operatorOf('2.13.1')) },
    [],
  ],

  ['XV-406', 'a ready operator', { values: keda(), facts: kedaFact(operator) }, ['pass']],
  ['XV-406', 'no KEDA', { values: keda(), facts: noKeda }, []],
  ['XV-406', 'only the CRDs', { values: keda(), facts: { ...kedaFact(), ...none } }, ['fail']],
  [
    'XV-406',
    'under other labels',
    { values: keda(), facts: { ...kedaFact(), ...external('openshift-keda/keda-metrics') } },
    ['warn'],
  ],
  [
    'XV-406',
    'the operator is down',
    { values: keda(), facts: kedaFact(controller('keda-operator', 0)) },
    ['warn'],
  ],
  [
    'XV-409',
    'KEDA serves them',
    {
      values: keda(),
      facts: { ...kedaFact(operator), ...external('keda/keda-operator-metrics-apiserver') },
    },
    ['pass'],
  ],
  [
    'XV-409',
    'Datadog serves them',
    { values: keda(), facts: { ...kedaFact(operator), ...external('datadog/cluster-agent') } },
    ['fail'],
  ],
  [
    'XV-409',
    'nothing serves them',
    { values: keda(), facts: { ...kedaFact(operator), ...none } },
    ['fail'],
  ],
  [
    'XV-409',
    'its metrics server is down',
    {
      values: keda(),
      facts: { ...kedaFact(operator), ...external('keda/keda-metrics-apiserver', false) },
    },
    ['warn'],
  ],
  [
    'XV-409',
    'unreadable APIServices',
    {
      values: keda(),
      facts: { ...kedaFact(operator), apis: ['external.metrics.k8s.io/v1beta1'] },
      unknown: ['apiServices'],
    },
    ['unknown'],
  ],
  ['XV-409', 'CPU only', { values: cpuTrigger, objects: cpuOnly }, []],
  ['XV-409', 'no KEDA', { values: keda(), facts: noKeda }, []],
  ['XV-410', 'metrics-server runs', { values: hpa(), facts: metricsServer }, ['pass']],
  ['XV-410', 'no metrics-server', { values: hpa(), facts: none }, ['fail']],
  [
    'XV-410',
    'metrics-server is down',
    { values: hpa(), facts: apiService('metrics.k8s.io', 'kube-system/metrics-server', false) },
    ['warn'],
  ],
  [
    'XV-410',
    'a VPA without metrics-server',
    { values: { vpa: { enabled: true } }, facts: none },
    ['fail'],
  ],
  ['XV-410', 'a CPU trigger without metrics-server', { values: cpuTrigger, facts: none }, ['fail']],
  ['XV-410', 'for KEDA, a trigger of its own', { values: ownTriggers, facts: none }, ['fail']],
  [
    'XV-410',
    'not served, and cannot look',
    { values: hpa(), facts: { apis: [] }, unknown: ['apiServices'] },
    ['fail'],
  ],
  [
    'XV-410',
    'served, and cannot look',
    { values: hpa(), facts: { apis: ['metrics.k8s.io/v1beta1'] }, unknown: ['apiServices'] },
    ['unknown'],
  ],
  ['XV-410', 'no CPU or memory trigger', { values: keda() }, []],
  ['XV-412', 'an adapter', { values: custom, facts: adapter }, ['unknown']],
  ['XV-412', 'no adapter', { values: custom, facts: { ...none, ...noKeda } }, ['fail']],
  [
    'XV-412',
    'no external metrics API',
    { values: externalMetric, facts: { ...none, ...noKeda } },
    ['fail'],
  ],
  ['XV-412', 'CPU only', { values: hpa() }, []],
  [
    'XV-413',
    'its Service exists',
    { values: prometheusTrigger(), facts: prometheusService(true) },
    ['pass'],
  ],
  [
    'XV-413',
    'a missing Service',
    { values: prometheusTrigger(), facts: { ...prometheusService(false), ...prometheuses('') } },
    ['warn'],
  ],
  [
    'XV-413',
    'an outside Prometheus',
    { values: prometheusTrigger({ serverAddress: 'https://prometheus.example.com' }) },
    [],
  ],
  ['XV-414', 'the chart’s query', { values: prometheusTrigger() }, []],
  ['XV-414', 'a name alone', { values: prometheusTrigger({ query: 'xerv_active_traces' }) }, []],
  ['XV-414', 'one number', { values: prometheusTrigger({ query: 'sum(a)' }) }, ['pass']],
  ['XV-414', 'several series', { values: prometheusTrigger({ query: 'a{b="c"}' }) }, ['warn']],
  [
    'XV-414',
    'in a trigger of the user’s',
    {
      values: keda({ extraTriggers: [{ type: 'prometheus', metadata: { query: 'rate(a[5m])' } }] }),
    },
    ['warn'],
  ],
];

expectStatuses(table);

describe('fixes', () => {
  test.each<[CheckId, CheckSituation & { values: Tree }]>([
    ['XV-405', { values: keda(), facts: noKeda }],
    ['XV-406', { values: keda(), facts: { ...kedaFact(), ...none } }],
    ['XV-409', { values: keda(), facts: { ...kedaFact(operator), ...external('datadog/agent') } }],
    ['XV-410', { values: hpa(), facts: none }],
    ['XV-410', { values: cpuTrigger, facts: none, objects: cpuOnly }],
    ['XV-410', { values: cpuTrigger, facts: none }],
    ['XV-410', { values: ownTriggers, facts: none }],
    ['XV-410', { values: { vpa: { enabled: true } }, facts: none }],
    ['XV-412', { values: custom, facts: { ...none, ...noKeda } }],
    ['XV-412', { values: custom, facts: { ...none, ...kedaFact(operator) } }],
    ['XV-412', { values: externalMetric, facts: { ...none, ...noKeda } }],
    ['XV-414', { values: prometheusTrigger({ query: 'a{b="c"}' }) }],
  ])('%s has no complaint after its fix (row %$)', async (id, situation) => {
    await expectFixWorks(id, situation);
  });

  test('XV-413 suggests the Prometheus of the operator', async () => {
    const facts = {
      ...prometheusService(false),
      ...prometheuses('http://prometheus-operated.monitoring.svc:9090'),
    };
    const [result] = await runCheck('XV-413', { values: prometheusTrigger(), facts });
    expect(result?.remedies?.[0]?.changes).toEqual([
      {
        path: ['keda', 'triggers', 'pendingTraces', 'serverAddress'],
        value: 'http://prometheus-operated.monitoring.svc:9090',
      },
    ]);
  });

  test('prints exact commands', async () => {
    const command = async (id: CheckId, values: Tree, facts: KnownFacts) =>
      (await runCheck(id, { values, facts }))[0]?.remedies?.[0]?.command;
    expect(await command('XV-405', keda(), noKeda)).toContain(
      'helm install keda kedacore/keda -n keda --create-namespace',
    );
    expect(await command('XV-410', hpa(), none)).toContain('metrics-server/metrics-server');
  });

  test('KEDA is offered first where it is installed', async () => {
    const [result] = await runCheck('XV-412', {
      values: custom,
      facts: { ...none, ...kedaFact(operator) },
    });
    expect(result?.remedies?.[0]?.text).toContain('Scale with KEDA');
  });
});

test.each([
  ['kind', 'lab', true],
  ['', 'kind-dev', true],
  ['eks', 'kind-of-prod', false],
  ['', 'lab', false],
])(
  'XV-410 on “%s” in context %s lets metrics-server trust every kubelet: %s',
  async (distribution, context, hasFlag) => {
    const facts = { ...none, server: { gitVersion: 'v1.33.0', minor: 33, distribution } };
    const [result] = await runCheck('XV-410', { values: hpa(), facts, target: { context } });
    expect(result?.remedies?.[0]?.command?.includes("--set 'args={--kubelet-insecure-tls}'")).toBe(
      hasFlag,
    );
  },
);
