import { describe, expect, test } from 'vitest';
import { callerChecks } from '../../../../src/checks/network/callers.ts';
import { runChecks } from '../../../../src/checks/run.ts';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
import type { CheckInput } from '../../../../src/facts/check-input.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { balancerFor, deploymentOf, podWithKey, podWithoutKey } from '../../../support/api-key.ts';
import { anyListener } from '../../../support/check-facts.ts';
import {
  type CheckSituation,
  checkInput,
  clusterOf,
  runCheck,
} from '../../../support/check-input.ts';
import { expectResults } from '../../../support/check-table.ts';
import { ingress, mesh, object } from '../../../support/network-situations.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

const keyed = deploymentOf(podWithKey);
const plain = deploymentOf(podWithoutKey);
const withKey = (...ways: ManifestObject[]): CheckSituation => ({ objects: [keyed, ...ways] });
const listeners = [
  { ...anyListener, name: 'http', protocol: 'HTTP', port: 80 },
  { ...anyListener, name: 'https', protocol: 'HTTPS', port: 443 },
];
const onGateway = (parent: Tree): CheckSituation => ({
  ...withKey(
    object('HTTPRoute', { parentRefs: [{ name: 'public', namespace: 'edge', ...parent }] }),
  ),
  facts: {
    gateways: {
      served: true,
      classes: [],
      gateways: [{ namespace: 'edge', name: 'public', class: 'own', listeners }],
    },
  },
});
const noLogin = object('Ingress', {}, { 'alb.ingress.kubernetes.io/auth-type': 'none' });

expectResults([
  ['XV-701', 'an API key', withKey(balancerFor(), ingress), ['pass']],
  [
    'XV-701',
    'the key in the values only',
    { values: { auth: { enabled: true } }, objects: [plain, ingress] },
    ['warn'],
  ],
  [
    'XV-701',
    'both halves of all addresses',
    { objects: [balancerFor('0.0.0.0/1', '128.0.0.0/1')] },
    ['warn'],
  ],
  ['XV-701', 'all addresses in another notation', { objects: [balancerFor('0::0/0')] }, ['warn']],
  ['XV-701', 'an annotation that turns the login off', { objects: [noLogin] }, ['warn']],
  ['XV-719', 'no key', { objects: [plain, ingress] }, []],
  ['XV-719', 'inside the cluster', withKey(), []],
  ['XV-719', 'a load balancer', withKey(balancerFor()), ['warn']],
  ['XV-719', 'an Ingress without TLS', withKey(ingress), ['warn']],
  ['XV-719', 'an Ingress with TLS', withKey(object('Ingress', { tls: [{}] })), ['pass']],
  ['XV-719', 'every listener', onGateway({}), ['warn']],
  ['XV-719', 'the HTTPS listener', onGateway({ sectionName: 'https' }), ['pass']],
  ['XV-719', 'the HTTPS port', onGateway({ port: 443 }), ['pass']],
  ['XV-719', 'a missing Gateway', onGateway({ name: 'other' }), ['skip']],
  ['XV-719', 'unreadable Gateways', { ...onGateway({}), unknown: ['gateways'] }, ['unknown']],
]);

test.each([
  ['LoadBalancer', '0.0.0.0/0', 'The known addresses 0.0.0.0/0 include everyone.'],
  ['NodePort', '192.0.2.0/24', 'Known addresses protect only a load balancer.'],
])('XV-701 says why known addresses do not help: %s, %s', async (type, range, why) => {
  const service = { type, loadBalancerSourceRanges: [range] };
  const [result] = await runCheck('XV-701', {
    values: { service },
    objects: [object('Service', service)],
  });
  expect(result?.message).toContain(why);
});

test.each([
  [{}, true],
  [{ 'service.beta.kubernetes.io/azure-allowed-ip-ranges': '192.0.2.0/24' }, false],
])('XV-701 offers known addresses beside %j: %s', async (annotations, isOffered) => {
  const service = { type: 'LoadBalancer' };
  const objects = [object('Service', service, annotations)];
  const results = await runCheck('XV-701', { values: { service }, objects });
  expect(JSON.stringify(results).includes('--known-addresses')).toBe(isOffered);
});

const office = balancerFor('192.0.2.0/24');
const ready = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };

const judgeKeyFirst = (way: ManifestObject, more: Partial<CheckInput>, ...items: Tree[]) =>
  runChecks(
    callerChecks.filter(({ id }) => id === 'XV-720'),
    { ...checkInput({ ...withKey(way), action: 'upgrade' }), ...more },
    clusterOf({ answers: { pods: { metadata: {}, items } } }),
  );
const podOf = (spec: Tree, status: Tree = ready, metadata: Tree = {}): Tree => ({
  metadata: { name: 'xerv-0', ...metadata },
  spec,
  status,
});
const currentOf = (running: ManifestObject[], recorded = running) => ({
  current: { releaseNamespace: 'xerv', running, recorded },
});

test.each([
  ['a new way', [plain], balancerFor(), podWithoutKey, 'fail'],
  ['a new exposure after a failed rollout of the key', [keyed], ingress, podWithoutKey, 'fail'],
  ['a new exposure of pods that have the key', [keyed], ingress, podWithKey, 'pass'],
  [
    'an exposure that loses its known addresses',
    [plain, office],
    balancerFor(),
    podWithoutKey,
    'fail',
  ],
  ['a new exposure to known addresses', [plain], office, podWithoutKey, 'fail'],
  [
    'another ingress class',
    [plain, ingress],
    object('Ingress', { ingressClassName: 'other' }),
    podWithoutKey,
    'fail',
  ],
  ['known addresses that stay', [plain, office], office, podWithoutKey, undefined],
  ['an exposure that was already open', [plain, ingress], ingress, podWithoutKey, undefined],
])('XV-720 gives $4 with %s', async (_, objects, way, spec, status) => {
  const [found] = await judgeKeyFirst(way, currentOf(objects), podOf(spec));
  expect(found?.status).toBe(status);
});

const hosts = (...names: string[]) =>
  object('Ingress', { rules: names.map((host) => (host ? { host } : {})) });
const route = (...hostnames: string[]) => object('HTTPRoute', { hostnames });
const withExternalIp = (...loadBalancerSourceRanges: string[]) =>
  object('Service', { type: 'LoadBalancer', externalIPs: ['10.0.0.1'], loadBalancerSourceRanges });
const byAnnotation = (...loadBalancerSourceRanges: string[]) =>
  object(
    'Service',
    { type: 'LoadBalancer', loadBalancerSourceRanges },
    { 'service.beta.kubernetes.io/load-balancer-source-ranges': '192.0.2.0/25' },
  );

test.each([
  ['a first allow-list', balancerFor(), office, false],
  ['an allow-list in place of everyone', balancerFor('0.0.0.0/0'), office, false],
  ['a narrower allow-list', office, balancerFor('192.0.2.0/25', '192.0.2.200/32'), false],
  ['a wider allow-list', office, balancerFor('192.0.2.0/23'), true],
  ['a further range', office, balancerFor('192.0.2.0/24', '198.51.100.0/24'), true],
  ['a range of the other family', office, balancerFor('c000:200::/24'), true],
  [
    'a wider list beside an open externalIP',
    withExternalIp('192.0.2.0/24'),
    withExternalIp(),
    true,
  ],
  ['a list that overrules the annotation', byAnnotation(), byAnnotation('192.0.2.0/24'), true],
  ['one host less', hosts('a.example', 'b.example'), hosts('b.example'), false],
  ['another host', hosts('a.example'), hosts('b.example'), true],
  ['a rule for every host', hosts('a.example'), hosts('a.example', ''), true],
  ['one host name less', route('a.example', 'b.example'), route('b.example'), false],
  ['a route for every host name', route('a.example'), route(), true],
])('XV-720 knows whether %s opens something', async (_, before, after, opens) => {
  const found = await judgeKeyFirst(after, currentOf([plain, before]), podOf(podWithoutKey));
  expect(found.map(({ status }) => status)).toEqual(opens ? ['fail'] : []);
});

test('XV-720 fails if the change undoes an allow-list that someone narrowed with kubectl', async () => {
  const current = currentOf([plain, balancerFor('192.0.2.0/25')], [plain, office]);
  const found = await judgeKeyFirst(office, current, podOf(podWithoutKey));
  expect(found).toMatchObject([{ status: 'fail' }]);
});

const stopping = { deletionTimestamp: '2027-01-01T00:00:00Z' };
const unready = { phase: 'Pending' };
const openPod = podOf(podWithoutKey);
const restart = /Replace those pods.*restart/;
const deploy = /Deploy this change without/;

test.each([
  { when: 'the pod is stopping', pods: [podOf(podWithoutKey, ready, stopping)], says: /No pod/ },
  { when: 'only its template has the key', pods: [openPod], says: restart },
  {
    when: 'an unready pod is stopping',
    pods: [openPod, podOf(podWithKey, unready, stopping)],
    says: restart,
  },
  {
    when: 'an evicted pod is left',
    pods: [openPod, podOf(podWithKey, { phase: 'Failed' })],
    says: restart,
  },
  {
    when: 'the pod with the key is unready',
    pods: [openPod, podOf(podWithKey, unready)],
    says: deploy,
  },
  { when: 'the failed deploy has created no pod', pods: [openPod], status: 'failed', says: deploy },
])('XV-720 advises $says if $when', async ({ pods, status = 'deployed', says }) => {
  const record = { status } as CheckInput['record'];
  const found = await judgeKeyFirst(ingress, { ...currentOf([keyed]), record }, ...pods);
  expect(JSON.stringify(found)).toMatch(says);
});

test('XV-720 fails if the key replaces Istio’s policy in one change', async () => {
  const policy = { ...object('AuthorizationPolicy'), apiVersion: 'security.istio.io/v1' };
  const found = await judgeKeyFirst(ingress, currentOf([plain, ingress, policy], []), openPod);
  expect(found).toMatchObject([{ status: 'fail' }]);
});

test('XV-705 does not rely on the sidecar behind the API key proxy', async () => {
  const podAnnotations = { 'sidecar.istio.io/interceptionMode': 'TPROXY' };
  const values = mesh('istio', { podAnnotations, auth: { enabled: true } });
  expect(await runCheck('XV-705', { values })).toMatchObject([{ status: 'warn' }]);
});

const own = { auth: { enabled: true, existingSecret: 'mine' } };
const holding = (key: string, name = 'api-key'): CheckSituation => ({
  values: own,
  answers: { 'secrets/mine': { metadata: { name: 'mine' }, data: { [name]: btoa(key) } } },
});

describe('the key in a Secret', () => {
  expectResults([
    ['XV-211', 'no API key', {}, []],
    ['XV-211', 'long enough', holding('0123456789abcdef\n'), ['pass']],
    ['XV-211', 'too short', holding('0123456789abcde\n'), ['fail']],
    ['XV-211', 'an empty key', holding(''), ['fail']],
    ['XV-211', 'under another key', holding('short', 'token'), ['skip']],
    ['XV-211', 'a missing Secret', { values: own, answers: {} }, ['skip']],
    [
      'XV-211',
      'an unreadable Secret',
      { values: own, answers: { 'secrets/mine': 403 } },
      ['unknown'],
    ],
  ]);

  test('stays out of the result', async () => {
    expectNoSecret(await runCheck('XV-211', holding('hunter2')), 'hunter2');
  });
});
