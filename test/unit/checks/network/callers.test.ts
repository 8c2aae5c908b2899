import { describe, expect, test } from 'vitest';
import { callerChecks } from '../../../../src/checks/network/callers.ts';
import { runChecks } from '../../../../src/checks/run.ts';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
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
  const current = { releaseNamespace: 'xerv', running: objects, recorded: objects };
  const input = { ...checkInput({ ...withKey(way), action: 'upgrade' }), current };
  const items = [{ metadata: { name: 'xerv-0' }, spec, status: { phase: 'Running' } }];
  const checks = callerChecks.filter(({ id }) => id === 'XV-720');
  const [found] = await runChecks(
    checks,
    input,
    clusterOf({ answers: { pods: { metadata: {}, items } } }),
  );
  expect(found?.status).toBe(status);
});

test.each([
  {
    when: 'the pod is stopping',
    metadata: { deletionTimestamp: '2027-01-01T00:00:00Z' },
    says: /No pod/,
  },
  { when: 'only its template has the key', metadata: {}, says: /Replace those pods.*restart/ },
])('XV-720 asks for no upgrade if $when', async ({ metadata, says }) => {
  const current = { releaseNamespace: 'xerv', running: [keyed], recorded: [keyed] };
  const items = [
    {
      metadata: { name: 'xerv-0', ...metadata },
      spec: podWithoutKey,
      status: { phase: 'Running' },
    },
  ];
  const found = await runChecks(
    callerChecks.filter(({ id }) => id === 'XV-720'),
    { ...checkInput({ ...withKey(ingress), action: 'upgrade' }), current },
    clusterOf({ answers: { pods: { metadata: {}, items } } }),
  );
  expect(JSON.stringify(found)).toMatch(says);
});

test('XV-720 fails if the key replaces Istio’s policy in one change', async () => {
  const policy = { ...object('AuthorizationPolicy'), apiVersion: 'security.istio.io/v1' };
  const current = { releaseNamespace: 'xerv', running: [plain, ingress, policy], recorded: [] };
  const input = { ...checkInput({ ...withKey(ingress), action: 'upgrade' }), current };
  const items = [
    { metadata: { name: 'xerv-0' }, spec: podWithoutKey, status: { phase: 'Running' } },
  ];
  const found = await runChecks(
    callerChecks.filter(({ id }) => id === 'XV-720'),
    input,
    clusterOf({ answers: { pods: { metadata: {}, items } } }),
  );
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
