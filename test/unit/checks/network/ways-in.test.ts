import { describe, expect, test } from 'vitest';
import type { Tree } from '../../../../src/values/tree.ts';
import { anyListener } from '../../../support/check-facts.ts';
import { type CheckSituation, runCheck } from '../../../support/check-input.ts';
import {
  expectFixWorks,
  expectStatuses,
  type Row,
  withChanges,
} from '../../../support/check-table.ts';
import { ingress, mesh, object } from '../../../support/network-situations.ts';
import type { FactValue } from '../../../support/reads.ts';

const balancer = object('Service', { type: 'LoadBalancer' });
const route = object('HTTPRoute', { parentRefs: [{ name: 'public' }] });
const canaryRoute = object('HTTPRoute', { parentRefs: [{ kind: 'Service', name: 'xerv' }] });
const ingressClass = (name: string, isDefault: boolean, controller = 'traefik.io/ingress') => ({
  name,
  isDefault,
  controller,
});
const byClass = (inner: Tree, ...ingressClasses: FactValue<'ingressClasses'>): CheckSituation => ({
  values: { ingress: { enabled: true, ...inner } },
  objects: [ingress],
  facts: { ingressClasses },
});
const onGke = (inner: Tree): CheckSituation => {
  const situation = byClass(inner, ingressClass('own', false));
  const server = { gitVersion: 'v1.33.2-gke.1', minor: 33, distribution: 'gke' };
  return { ...situation, facts: { ...situation.facts, server } };
};
const oldAnnotation = (name: string) => ({ annotations: { 'kubernetes.io/ingress.class': name } });
type Gateways = FactValue<'gateways'>;
type Listener = Gateways['gateways'][number]['listeners'][number];
const toGateway = (
  parentRefs: Tree[],
  parts: Partial<Gateways> = {},
  labels: Record<string, string> = {},
): CheckSituation => ({
  values: { httpRoute: { enabled: true, parentRefs } },
  facts: {
    namespace: { exists: true, terminating: false, conditions: [], labels },
    gateways: {
      served: true,
      classes: [{ name: 'own', controller: 'example.com/x', accepted: true }],
      gateways: [{ namespace: 'edge', name: 'public', class: 'own', listeners: [anyListener] }],
      ...parts,
    },
  },
});
const toListeners = (
  listener: Partial<Listener>,
  labels: Record<string, string> = {},
  parent: Tree = {},
) =>
  toGateway(
    [{ ...edge, ...parent }],
    {
      gateways: [
        {
          namespace: 'edge',
          name: 'public',
          class: 'own',
          listeners: [{ ...anyListener, ...listener }],
        },
      ],
    },
    labels,
  );
const bySelector = (key: string, value: string): Partial<Listener> => ({
  from: 'Selector',
  selector: { matchLabels: {}, matchExpressions: [{ key, operator: 'In', values: [value] }] },
});
const byTeam = (team: string): Partial<Listener> => ({
  from: 'Selector',
  selector: { matchLabels: { team }, matchExpressions: [] },
});
const toHost = (hostname: string, wanted: string): CheckSituation => {
  const situation = toListeners({ hostname });
  return {
    ...situation,
    values: {
      httpRoute: { ...(situation.values?.httpRoute as Tree), hostnames: [wanted] },
    },
  };
};
const edge = { name: 'public', namespace: 'edge' };

const balancerFor = (...loadBalancerSourceRanges: string[]): CheckSituation => ({
  values: { service: { type: 'LoadBalancer', loadBalancerSourceRanges } },
  objects: [object('Service', { type: 'LoadBalancer', loadBalancerSourceRanges })],
});

const withAddress = (inner: Tree, spec: Tree = {}): CheckSituation => ({
  ...byClass(inner),
  objects: [
    { ...object('Ingress', spec), status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } },
  ],
});
const extraIngress = (ingressClassName: string): CheckSituation => ({
  objects: [object('Ingress', { ingressClassName })],
  facts: { ingressClasses: [ingressClass('own', false)] },
});
/** A live route in its second generation. Its listener seems to refuse it. */
const withAccepted = (status: string, observedGeneration: number): CheckSituation => ({
  ...toListeners({ from: 'Same' }),
  objects: [
    {
      ...route,
      metadata: { ...route.metadata, generation: 2 },
      status: { parents: [{ conditions: [{ type: 'Accepted', status, observedGeneration }] }] },
    },
  ],
});

test.each<[Row[0], string, CheckSituation, string, string?]>([
  [
    'XV-702',
    'an annotated class with an address',
    withAddress(oldAnnotation('azure/application-gateway')),
    'pass',
  ],
  ['XV-702', 'an annotated class without one', byClass(oldAnnotation('gone')), 'warn', 'Ingress'],
  [
    'XV-702',
    'a deleted class with an address',
    withAddress({ className: 'gone' }, { ingressClassName: 'gone' }),
    'warn',
    'Ingress',
  ],
  ['XV-702', 'an extra Ingress with its class', extraIngress('own'), 'pass'],
  ['XV-702', 'an extra Ingress without it', extraIngress('gone'), 'warn', 'Ingress'],
  ['XV-704', 'an accepted route', withAccepted('True', 2), 'pass'],
  ['XV-704', 'a route that has changed since', withAccepted('True', 1), 'warn', 'HTTPRoute'],
  ['XV-704', 'a refused route', withAccepted('False', 2), 'warn', 'HTTPRoute'],
  ['XV-704', 'a ListenerSet', toGateway([{ ...edge, kind: 'ListenerSet' }]), 'skip'],
  [
    'XV-704',
    'unreadable labels',
    { ...toListeners(byTeam('shop')), unknown: ['namespace'] },
    'unknown',
  ],
])('%s tells whether the path is closed for %s', async (...[id, , situation, status, closes]) => {
  const [result] = await runCheck(id, situation);
  expect([result?.status, result?.closes]).toEqual([status, closes]);
});

const table: readonly Row[] = [
  ['XV-701', 'no way in from outside', { objects: [canaryRoute] }, ['pass']],
  ['XV-701', 'Ingress', { objects: [ingress] }, ['warn']],
  ['XV-701', 'HTTPRoute', { objects: [route] }, ['warn']],
  ['XV-701', 'load balancer', { objects: [balancer] }, ['warn']],
  ['XV-701', 'known addresses', balancerFor('10.0.0.0/8'), ['warn']],
  ['XV-701', 'any address', balancerFor('10.0.0.0/8', '0.0.0.0/0'), ['warn']],
  ['XV-701', 'any IPv6 address', balancerFor('::/0'), ['warn']],
  ['XV-702', 'no Ingress', {}, []],
  ['XV-702', 'a default class', byClass({}, ingressClass('own', true)), ['pass']],
  ['XV-702', 'a named class', byClass({ className: 'own' }, ingressClass('own', false)), ['pass']],
  ['XV-702', 'no default', byClass({}, ingressClass('own', false)), ['warn']],
  [
    'XV-702',
    'a missing class',
    byClass({ className: 'nginx' }, ingressClass('own', true)),
    ['warn'],
  ],
  ['XV-702', 'no IngressClasses', byClass({}), ['warn']],
  ['XV-702', 'GKE takes an Ingress without a class', onGke({}), ['pass']],
  [
    'XV-702',
    'OpenShift takes an Ingress without a class',
    byClass({}, ingressClass('openshift-default', false, 'openshift.io/ingress-to-route')),
    ['pass'],
  ],
  ['XV-702', 'GKE takes its old annotation', onGke(oldAnnotation('gce-internal')), ['pass']],
  ['XV-702', 'GKE takes no other class', onGke({ className: 'gce' }), ['warn']],
  [
    'XV-702',
    'a missing class in the annotation',
    byClass({ annotations: { 'kubernetes.io/ingress.class': 'gone' } }, ingressClass('own', true)),
    ['warn'],
  ],
  [
    'XV-702',
    'ingress-nginx',
    byClass({}, ingressClass('nginx', true, 'k8s.io/ingress-nginx')),
    ['warn'],
  ],
  [
    'XV-702',
    'unreadable classes',
    { values: { ingress: { enabled: true } }, objects: [ingress], unknown: ['ingressClasses'] },
    ['unknown'],
  ],
  ['XV-704', 'no HTTPRoute', {}, []],
  ['XV-704', 'an existing Gateway', toGateway([edge]), ['pass']],
  ['XV-704', 'no Gateway API', toGateway([edge], { served: false }), ['fail']],
  ['XV-704', 'no parentRefs', toGateway([]), ['warn']],
  ['XV-704', 'no parentRefs and no Gateways', toGateway([], { gateways: [] }), ['warn']],
  ['XV-704', 'a missing Gateway', toGateway([{ name: 'public' }]), ['warn']],
  ['XV-704', 'no controller', toGateway([edge], { classes: [] }), ['warn']],
  ['XV-704', 'of its own namespace', toListeners({ from: 'Same' }), ['warn']],
  ['XV-704', 'a listener for no namespace', toListeners({ from: 'None' }), ['warn']],
  ['XV-704', 'a selector for our label', toListeners(byTeam('shop'), { team: 'shop' }), ['pass']],
  [
    'XV-704',
    'a selector for our name',
    toListeners(bySelector('kubernetes.io/metadata.name', 'xerv')),
    ['pass'],
  ],
  [
    'XV-704',
    'a selector for another label',
    toListeners(byTeam('other'), { team: 'shop' }),
    ['warn'],
  ],
  ['XV-704', 'a missing selector', toListeners({ from: 'Selector' }), ['warn']],
  ['XV-704', 'a TCP listener', toListeners({ protocol: 'TCP' }), ['warn']],
  ['XV-704', 'a listener for gRPC only', toListeners({ kinds: ['GRPCRoute'] }), ['warn']],
  [
    'XV-704',
    'a listener for gRPC and HTTP',
    toListeners({ kinds: ['GRPCRoute', 'HTTPRoute'] }),
    ['pass'],
  ],
  ['XV-704', 'a missing listener', toListeners({}, {}, { sectionName: 'https' }), ['warn']],
  [
    'XV-704',
    'an existing listener',
    toListeners({}, {}, { sectionName: 'http', port: 80 }),
    ['pass'],
  ],
  ['XV-704', 'another port', toListeners({}, {}, { port: 443 }), ['warn']],
  ['XV-704', 'for our host', toHost('xerv.example.com', 'xerv.example.com'), ['pass']],
  ['XV-704', 'for our domain', toHost('*.example.com', 'xerv.example.com'), ['pass']],
  ['XV-704', 'for one of our domain', toHost('xerv.example.com', '*.example.com'), ['pass']],
  ['XV-704', 'for another host', toHost('example.com', 'xerv.example.com'), ['warn']],
  ['XV-704', 'for another domain', toHost('*.example.org', 'xerv.example.com'), ['warn']],
  ['XV-705', 'no proxy in between', { objects: [balancer] }, []],
  ['XV-705', 'Istio', { values: mesh('istio') }, ['warn']],
  ['XV-705', 'Linkerd', { values: mesh('linkerd') }, ['warn']],
  ['XV-705', 'Ingress', { objects: [ingress] }, ['warn']],
  [
    'XV-705',
    'TPROXY',
    {
      values: mesh('istio', {
        podAnnotations: { 'sidecar.istio.io/interceptionMode': 'TPROXY' },
      }),
    },
    ['pass'],
  ],
];

/** The fix clears it, unless it uncovers another problem. */
const staysOpen = ['Ingress'];

expectStatuses(table);

test('XV-704 leaves the version of the Gateway API to the controller', async () => {
  const [result] = await runCheck('XV-704', toGateway([edge], { served: false }));
  expect(result?.remedies?.[0]?.text).toMatch(/your Gateway controller names, such as v1\.5\.1/);
});

test('XV-704 suggests only Gateways that accept the route', async () => {
  const offered = async (listener: Partial<Listener>) =>
    (
      await runCheck('XV-704', {
        ...toListeners(listener),
        values: { httpRoute: { enabled: true, parentRefs: [] } },
      })
    )[0]?.remedies?.[0]?.changes?.[0]?.path;
  expect(await offered({})).toEqual(['httpRoute', 'parentRefs']);
  expect(await offered({ from: 'Same' })).toEqual(['httpRoute', 'enabled']);
});

describe('fixes', async () => {
  const fixable: Row[] = [];
  // The key shows only in rendered pods: test/chart/recorded-checks.slow.test.ts tries that fix.
  for (const row of table.filter(([id]) => id !== 'XV-701'))
    if (!staysOpen.includes(row[1]) && withChanges(await runCheck(row[0], row[2])))
      fixable.push(row);
  test.each(fixable)('%s has no complaint after its fix: %s', async (id, _, situation) => {
    await expectFixWorks(id, situation, ({ ingress }) =>
      (ingress as Tree | undefined)?.enabled === false ? [] : situation.objects,
    );
  });

  test('every failure has a fix', async () => {
    for (const [id, , situation] of table)
      for (const { status, message, remedies = [] } of await runCheck(id, situation))
        if (status === 'fail') expect([message, remedies.length > 0]).toEqual([message, true]);
  });
});
