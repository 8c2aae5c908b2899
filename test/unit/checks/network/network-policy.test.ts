import { expect, test } from 'vitest';
import type { Tree } from '../../../../src/values/tree.ts';
import { makePrometheus, operatorWith } from '../../../support/check-facts.ts';
import { runCheck } from '../../../support/check-input.ts';
import { judgeTable } from '../../../support/check-table.ts';
import { controller, from, mesh, namespaces, policy } from '../../../support/network-situations.ts';
import type { FactValue } from '../../../support/reads.ts';

const istioIn = (namespace: string): FactValue<'istio'> => ({
  served: true,
  revisions: [
    {
      revision: 'default',
      controller: controller(namespace),
      outboundPolicy: '',
      prometheusMerge: true,
      trustDomain: '',
    },
  ],
  tags: {},
  injectsNamespace: '',
  peers: { mode: 'PERMISSIVE', source: '' },
  ambient: false,
  cni: false,
});
const linkerdIn = (namespace: string): FactValue<'linkerd'> => ({
  served: true,
  controllers: [controller(namespace)],
  clusterDomain: '',
  opaquePorts: '',
  defaultInboundPolicy: '',
  proxyRequests: {},
  cni: false,
  injectsNamespace: false,
});
const redis = (inner: Tree): Tree => ({ dispatch: { backend: 'redis', redis: inner } });
const prometheusIn = (namespace: string): FactValue<'prometheusOperator'> =>
  operatorWith(makePrometheus({ namespace }));
const keda = {
  keda: { enabled: true, extraTriggers: [{ type: 'metrics-api', metadata: {} }] },
  dispatch: { backend: 'redis', redis: { url: 'redis://redis:6379' } },
};
const plugin = (name: string, enforces: boolean | null) => ({
  name,
  daemonSet: `kube-system/${name}`,
  enforces,
});

judgeTable([
  [
    'XV-710',
    'Istio in istio-system',
    { values: policy({}, mesh('istio')), facts: { istio: istioIn('istio-system') } },
    ['pass'],
  ],
  [
    'XV-710',
    'Istio in another namespace',
    { values: policy({}, mesh('istio')), facts: { istio: istioIn('mesh') } },
    ['fail'],
  ],
  [
    'XV-710',
    'Linkerd elsewhere',
    { values: policy({}, mesh('linkerd')), facts: { linkerd: linkerdIn('mesh') } },
    ['fail'],
  ],
  [
    'XV-710',
    'no control plane',
    {
      values: policy({}, mesh('linkerd')),
      facts: { linkerd: { ...linkerdIn('x'), controllers: [] } },
    },
    ['skip'],
  ],
  ['XV-710', 'no mesh', { values: policy() }, []],
  ['XV-711', 'no server', { values: policy() }, []],
  [
    'XV-711',
    'Redis in the cluster',
    { values: policy({}, redis({ url: 'redis://redis:6379' })) },
    ['pass'],
  ],
  [
    'XV-711',
    'an IP address',
    { values: policy({}, redis({ url: 'redis://10.0.0.9:6379' })) },
    ['pass'],
  ],
  [
    'XV-711',
    'an outside host name',
    { values: policy({}, redis({ url: 'rediss://a.example.com' })) },
    ['warn'],
  ],
  [
    'XV-711',
    'an outside host name, whose port backendServers does not close',
    {
      values: policy(
        { backendServers: { cidrs: ['10.0.0.0/8'] } },
        redis({ url: 'rediss://a.example.com' }),
      ),
    },
    ['warn'],
  ],
  [
    'XV-711',
    'a URL in a Secret',
    { values: policy({}, redis({ existingSecret: 'redis' })) },
    ['warn'],
  ],
  [
    'XV-711',
    'Secret, and where it is',
    {
      values: policy(
        { backendServers: { cidrs: ['10.0.0.0/8'] } },
        redis({ existingSecret: 'redis' }),
      ),
    },
    ['pass'],
  ],
  ['XV-712', 'no callers', { values: policy(), facts: { namespaces } }, ['pass']],
  [
    'XV-712',
    'Prometheus',
    {
      values: policy({}, { metrics: { enabled: true } }),
      facts: { namespaces, prometheusOperator: prometheusIn('monitoring') },
    },
    ['pass', 'pass'],
  ],
  [
    'XV-712',
    'Prometheus elsewhere',
    {
      values: policy({}, { metrics: { enabled: true } }),
      facts: { namespaces, prometheusOperator: prometheusIn('frontend') },
    },
    ['warn', 'pass'],
  ],
  [
    'XV-712',
    'KEDA elsewhere',
    {
      values: policy({}, keda),
      facts: { namespaces, keda: { served: true, controllers: [controller('frontend')] } },
    },
    ['warn', 'pass'],
  ],
  [
    'XV-712',
    'a name that matches nothing',
    { values: policy({ clients: { namespaces: ['shop'] } }), facts: { namespaces } },
    ['warn'],
  ],
  ['XV-712', 'unreadable namespaces', { values: policy(), unknown: ['namespaces'] }, ['unknown']],
  ['XV-713', 'no rules', { values: policy() }, []],
  [
    'XV-713',
    'a matching label',
    { values: policy(from({ team: 'web' })), facts: { namespaces } },
    ['pass'],
  ],
  [
    'XV-713',
    'a selector on the label “name”',
    { values: policy(from({ team: 'web' }, { name: 'monitoring' })), facts: { namespaces } },
    ['warn'],
  ],
  [
    'XV-713',
    'selects nothing',
    { values: policy(from({ team: 'shop' })), facts: { namespaces } },
    ['warn'],
  ],
  [
    'XV-713',
    'unreadable namespaces',
    { values: policy(from({ a: 'b' })), unknown: ['namespaces'] },
    ['unknown'],
  ],
  [
    'XV-714',
    'enforced',
    {
      values: policy(),
      facts: { networkPlugins: [plugin('flannel', false), plugin('canal', true)] },
    },
    ['pass'],
  ],
  [
    'XV-714',
    'not enforced',
    { values: policy(), facts: { networkPlugins: [plugin('flannel', false)] } },
    ['warn'],
  ],
  [
    'XV-714',
    'a plugin that needs a setting',
    { values: policy(), facts: { networkPlugins: [plugin('amazon-vpc-cni', null)] } },
    ['unknown'],
  ],
  ['XV-714', 'no known plugin', { values: policy(), facts: { networkPlugins: [] } }, ['unknown']],
]);

test('corrects the rule, and leaves the other namespace alone', async () => {
  const values = policy(from({ name: 'monitoring' }));
  const [result] = await runCheck('XV-713', { values, facts: { namespaces } });
  expect(result?.remedies).toMatchObject([
    { changes: [{ value: { 'kubernetes.io/metadata.name': 'monitoring' } }] },
  ]);
});
