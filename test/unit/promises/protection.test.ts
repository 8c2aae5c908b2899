import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { catalogue } from '../../../src/checks/catalogue.ts';
import { runChecks } from '../../../src/checks/run.ts';
import type { ManifestObject } from '../../../src/cluster/objects/manifest.ts';
import {
  callersOf,
  describeCallers,
  liveObjectsOf,
} from '../../../src/release/addresses/callers.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { callersLabel } from '../../../src/wizard/questions/ask-callers.ts';
import { balancerFor, deploymentOf } from '../../support/api-key.ts';
import { checkInput, clusterOf } from '../../support/check-input.ts';
import { openLab } from '../../support/memory/lab.ts';
import { object } from '../../support/network-situations.ts';

// We call the API protected only if XERV's own pods enforce that, and every screen says the same.

interface Row {
  readonly what: string;
  readonly via: ManifestObject | ManifestObject[];
  /** The spec of the chart's AuthorizationPolicy. */
  readonly policy?: Tree;
  /** The metadata of the pods. */
  readonly pods?: Tree;
}

const ingressWith = (settings: Record<string, string>, prefix = 'nginx.ingress.kubernetes.io') =>
  object(
    'Ingress',
    { rules: [{ host: 'a.example' }] },
    Object.fromEntries(Object.entries(settings).map(([key, text]) => [`${prefix}/${key}`, text])),
  );

const office = '192.0.2.0/24';
const [lower, upper] = ['0.0.0.0/1', '128.0.0.0/1'];
const login = { 'auth-url': 'https://login.example' };
const middleware = ingressWith({ 'router.middlewares': 'a@file' }, 'traefik.ingress.kubernetes.io');
const balancer = balancerFor();
const cloudBalancer = (key: string, value: string, ...loadBalancerSourceRanges: string[]) =>
  object(
    'Service',
    { type: 'LoadBalancer', loadBalancerSourceRanges },
    { [`service.beta.kubernetes.io/${key}`]: value },
  );
const external = (spec: Tree = {}) => object('Service', { externalIPs: ['192.0.2.10'], ...spec });
const route = object('HTTPRoute', { parentRefs: [{ name: 'public', namespace: 'edge' }] });
const filtered = (type: string) => object('HTTPRoute', { rules: [{ filters: [{ type }] }] });
const gateway = object('VirtualService', { gateways: ['edge/public'] });

const from = (...sources: Tree[]) => ({ from: sources.map((source) => ({ source })) });
const to = (operation: Tree) => ({ to: [{ operation }] });
const allow = (...sources: Tree[]) => ({ action: 'ALLOW', rules: [from(...sources)] });
const deny = (source: Tree) => ({ action: 'DENY', rules: [from(source)] });
const shop = { namespaces: ['shop'] };
const users = { requestPrincipals: ['https://login.example/*'] };
const injected = { labels: { 'sidecar.istio.io/inject': 'true' } };
const bypass = (key: string, ports: string) => ({
  ...injected,
  annotations: { [`traffic.sidecar.istio.io/${key}`]: ports },
});
const policyOf = (spec: Tree, annotations = {}) => ({
  ...object('AuthorizationPolicy', spec, annotations),
  apiVersion: 'security.istio.io/v1',
});
const containers = [
  { name: 'xerv', image: 'xerv', ports: [{ name: 'http', containerPort: 8080 }] },
];
const workloadOf = (metadata: Tree) =>
  object('Deployment', { selector: {}, template: { metadata, spec: { containers } } });

/** These are unverified, but clearly ask for a protection. */
const requested: Row[] = [
  { what: 'source ranges', via: balancerFor(office) },
  {
    what: 'ALLOW for remote addresses on a Service',
    via: balancer,
    policy: allow({ remoteIpBlocks: [office] }),
  },
];

const known: Row[] = [
  { what: 'ALLOW at external IPs', via: external(), policy: allow(shop) },
  {
    what: 'ALLOW beside another workload',
    via: [route, deploymentOf({ containers: [{ name: 'shop', image: 'shop' }] })],
    policy: allow(users),
  },
  { what: 'ALLOW without rules', via: route, policy: {} },
  { what: 'ALLOW for a namespace', via: balancer, policy: allow(shop) },
  { what: 'ALLOW for the office', via: balancer, policy: allow({ ipBlocks: [office] }) },
  { what: 'ALLOW for remote addresses', via: route, policy: allow({ remoteIpBlocks: [office] }) },
  {
    what: 'ALLOW for a gateway’s users',
    via: route,
    policy: allow({ ...users, namespaces: ['edge'] }),
  },
  {
    what: 'ALLOW for users and raft',
    via: route,
    policy: { rules: [from(users), { ...from(shop), ...to({ ports: ['5000'] }) }] },
  },
];

const unverified: Row[] = [
  { what: 'a Traefik middleware', via: middleware },
  { what: 'a login annotation', via: ingressWith(login) },
  { what: 'an allow-list annotation', via: ingressWith({ 'allowlist-source-range': office }) },
  { what: 'Azure’s tags', via: cloudBalancer('azure-allowed-service-tags', 'Internet', office) },
  {
    what: 'annotated ranges',
    via: cloudBalancer('load-balancer-source-ranges', office),
  },
  { what: 'an extension filter', via: filtered('ExtensionRef') },
  { what: 'a middleware beside source ranges', via: [middleware, balancerFor(office)] },
  { what: 'ALLOW for a namespace behind an Ingress', via: ingressWith({}), policy: allow(shop) },
  { what: 'ALLOW for a gateway’s address', via: route, policy: allow({ ipBlocks: [office] }) },
  { what: 'ALLOW for the nodes', via: balancer, policy: allow({ ipBlocks: ['10.1.0.0/16'] }) },
  { what: 'ALLOW for the mesh', via: balancer, policy: allow({ principals: ['cluster.local/*'] }) },
  { what: 'ALLOW for any token', via: route, policy: allow({ requestPrincipals: ['*'] }) },
  {
    what: 'ALLOW for a header',
    via: route,
    policy: { rules: [{ when: [{ key: 'request.headers[version]', values: ['1'] }] }] },
  },
  { what: 'ALLOW for a path', via: route, policy: { rules: [to({ paths: ['/a'] })] } },
  { what: 'DENY without a token', via: route, policy: deny({ notRequestPrincipals: ['*'] }) },
  { what: 'pods without a sidecar', via: route, policy: allow(users), pods: {} },
  { what: 'an excluded port', via: route, policy: {}, pods: bypass('excludeInboundPorts', '8080') },
  { what: 'no included port', via: route, policy: {}, pods: bypass('includeInboundPorts', '') },
];

const open: Row[] = [
  { what: 'external IPs', via: external() },
  {
    what: 'external IPs beside source ranges',
    via: external({ type: 'LoadBalancer', loadBalancerSourceRanges: [office] }),
  },
  { what: 'external IPs on a node port', via: external({ type: 'NodePort' }) },
  { what: 'external IPs beside an open route', via: [external(), route] },
  { what: 'both halves of IPv4', via: balancerFor(lower, upper) },
  { what: 'all of IPv6', via: balancerFor(office, '::/0') },
  { what: 'one half on each exposure', via: [balancerFor(lower), balancerFor(upper)] },
  { what: 'an empty auth-url', via: ingressWith({ 'auth-url': '' }) },
  { what: 'a blank auth-url', via: ingressWith({ 'auth-url': ' ' }) },
  { what: 'a deny-list', via: ingressWith({ 'denylist-source-range': office }) },
  { what: 'a header filter', via: filtered('RequestHeaderModifier') },
  { what: 'a login beside an open load balancer', via: [ingressWith(login), balancer] },
  { what: 'a middleware beside an open route', via: [middleware, route] },
  { what: 'DENY for one address', via: balancer, policy: deny({ ipBlocks: [office] }) },
  { what: 'DENY without rules', via: route, policy: { action: 'DENY' } },
  { what: 'AUDIT', via: route, policy: { ...allow(users), action: 'AUDIT' } },
  { what: 'ALLOW for all but one', via: balancer, policy: allow({ notIpBlocks: [office] }) },
  { what: 'ALLOW with an empty source', via: balancer, policy: allow(shop, {}) },
  {
    what: 'ALLOW with an empty rule',
    via: route,
    policy: { rules: [from(users), {}] },
  },
  {
    what: 'ALLOW for both halves',
    via: balancer,
    policy: allow({ ipBlocks: [lower] }, { remoteIpBlocks: [upper] }),
  },
  { what: 'ALLOW for any peer', via: gateway, policy: allow({ principals: ['*'] }) },
  {
    what: 'ALLOW for the Gateway’s namespace',
    via: route,
    policy: allow({ namespaces: ['edge'] }),
  },
  {
    what: 'ALLOW for Istio’s gateway',
    via: gateway,
    policy: allow({ principals: ['cluster.local/ns/istio-system/sa/istio-ingressgateway'] }),
  },
  { what: 'a second ALLOW for all', via: [route, policyOf({ rules: [{}] })], policy: allow(users) },
  { what: 'a dry run', via: [route, policyOf({}, { 'istio.io/dry-run': 'true' })] },
  {
    what: 'a policy for other pods',
    via: [route, policyOf({ selector: { matchLabels: { app: 'shop' } } })],
  },
];

const phrases = {
  known: /authenticated or restricted|need no key; from outside only/,
  unverified: /(protection is|from outside) unverified/,
  open: /no protection that this program recognises/,
};
const levelsIn = (text = '') =>
  Object.entries(phrases).flatMap(([level, phrase]) =>
    phrase.test(text.replace(/\s+/g, ' ')) ? level : [],
  );

test.each(
  Object.entries({ known, unverified: [...requested, ...unverified], open }).flatMap(
    ([level, rows]) =>
      rows.map((row) => ({ level, isCalm: level === 'known' || requested.includes(row), ...row })),
  ),
)('$what is $level', async ({ level, isCalm, via, policy, pods = injected }) => {
  const objects = [workloadOf(pods), via, policy ? policyOf(policy) : []].flat();
  const istio = { authorizationPolicy: { enabled: true, ...policy } };
  const values = policy ? { serviceMesh: { enabled: true, provider: 'istio', istio } } : {};
  const findings = await runChecks(
    catalogue.filter(({ id }) => id === 'XV-701'),
    checkInput({ values, objects }),
    clusterOf({}),
  );
  const { protection, warning } = callersOf(objects);

  expect(findings).toMatchObject([{ status: level === 'known' ? 'pass' : 'warn' }]);
  expect([protection !== undefined, warning === undefined]).toEqual([isCalm, isCalm]);
  expect({
    check: levelsIn(findings[0]?.message),
    outcome: levelsIn(describeCallers(objects).join(' ')),
    status: levelsIn(`${protection} ${warning}`),
  }).toEqual({ check: [level], outcome: [level], status: [level] });
});

test.each([
  { level: 'unverified', via: middleware, review: /status --probe.*--require-api-key/s },
  { level: 'open', via: ingressWith({}), review: /full\s+access/ },
])('the commands agree on $level', { tags: 'slow' }, async ({ level, via, review }) => {
  const { run, directory } = await openLab();
  const ingress = { enabled: true, annotations: via.metadata.annotations };
  await writeFile(
    join(directory, 'own.yaml'),
    JSON.stringify({ ingress, auth: { enabled: false } }),
  );

  const plan = await run('plan -f own.yaml');
  expect(levelsIn(plan.text)).toEqual([level]);
  const { code, stdout, text } = await run('install -f own.yaml --confirm=xerv:access');
  expect(text.split('XERV is running')[0]).toMatch(review);
  expect([code, levelsIn(stdout.split('XERV is running').at(-1))], text).toEqual([0, [level]]);
  expect(levelsIn((await run('status')).text)).toEqual([level]);
});

test.each([
  { state: 'unknown', level: 'known' },
  { state: 'missing', level: 'open' },
] as const)('status says $level if the policy’s state is $state', ({ state, level }) => {
  const live = liveObjectsOf([{ object: policyOf({}), namespace: 'xerv', state, finalizers: [] }]);
  expect(levelsIn(describeCallers([workloadOf(injected), route, ...live]).join())).toEqual([level]);
});

test('only check and the review that sets an allow-list warn about it', {
  tags: 'slow',
}, async () => {
  const { run } = await openLab();
  const warning = /protection is unverified.*outside the allow-list/;
  const install = await run(
    `install --expose load-balancer --known-addresses ${office} --no-require-api-key --confirm=xerv:access`,
  );
  expect(install).toMatchObject({ code: 0, text: expect.stringMatching(warning) });
  expect(await run('check -f xerv-values.yaml')).toMatchObject({
    code: 0,
    text: expect.stringMatching(warning),
  });

  expect((await run('upgrade --log-level debug --yes')).text).not.toMatch(warning);
  const status = JSON.parse((await run('status -o json')).stdout);
  expect(status).toMatchObject({ callers: expect.stringContaining(office), notices: [] });

  expect((await run('upgrade --known-addresses 198.51.100.0/24 --dry-run')).text).toMatch(warning);
});

test('external IPs are an outside address', async () => {
  const { run } = await openLab();
  const { text } = await run(
    'install --set service.externalIPs={192.0.2.10} --require-api-key --yes',
  );
  expect(text).toMatch(/From outside +http:\/\/192\.0\.2\.10:8080/);
  expect(text).not.toContain('inside the cluster');

  expect(await run('upgrade --no-require-api-key --yes')).toMatchObject({ code: 2, writes: [] });
  const opened = await run('upgrade --no-require-api-key --confirm=xerv:access');
  expect([opened.code, levelsIn(opened.text)], opened.text).toEqual([0, ['open']]);
});

test.each([
  ['Anyone in the cluster', {}],
  ['Anyone', { externalIPs: ['192.0.2.10'] }],
  ['Known addresses (not tested)', { type: 'LoadBalancer', loadBalancerSourceRanges: [office] }],
])('the wizard says “%s” for the Service %j', (label, service) => {
  expect(callersLabel(checkInput({ values: { service } }).values)).toBe(label);
});

const server = { name: 'xerv', env: [] };
const proxy = { name: 'istio-proxy', env: [] };
const ambient = { labels: { 'istio.io/dataplane-mode': 'ambient' } };

test.each([
  ['known', 'a sidecar', injected, { containers: [server, proxy] }],
  ['known', 'a native sidecar', injected, { containers: [server], initContainers: [proxy] }],
  ['known', 'ambient mode', ambient, { containers: [server] }],
  ['known', 'no XERV', injected, { containers: [{ name: 'redis', env: [] }] }],
  ['unverified', 'no sidecar', injected, { containers: [server] }],
])('Istio’s policy is %s if a running pod has %s', (level, _, metadata, pod) => {
  const objects = [workloadOf(metadata), route, policyOf(allow(users))];
  expect(levelsIn(describeCallers(objects, [pod]).join())).toEqual([level]);
});

test('without helm’s record, status does not rule out an Istio policy', () => {
  const { warning } = callersOf([workloadOf(injected), route], [], { lacksRecord: true });
  expect(levelsIn(warning)).toEqual(['unverified']);
});
