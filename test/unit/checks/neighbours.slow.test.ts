// @module-tag slow
// The checks of what other teams and earlier releases already have in the cluster.
import { describe, expect, test } from 'vitest';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import { findingsOf } from '../../support/on-cluster.ts';

const policy = (name: string, spec: object) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name },
  spec,
});
const denyAll = policy('default-deny', { podSelector: {}, policyTypes: ['Ingress', 'Egress'] });
const allowDns = policy('dns', {
  podSelector: {},
  policyTypes: ['Egress'],
  egress: [{ ports: [{ port: 53, protocol: 'UDP' }] }],
});
const ofOthers = policy('others', { podSelector: { matchLabels: { app: 'other' } } });

const ingress = (name: string, host: string, path: string, ingressClassName?: string) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name, namespace: 'shop' },
  spec: {
    ingressClassName,
    rules: [
      {
        host,
        http: {
          paths: [
            { path, pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } },
          ],
        },
      },
    ],
  },
});

async function openWith(...objects: readonly object[]): Promise<Lab> {
  const lab = await openLab();
  for (const object of objects) lab.api.put(object);
  return lab;
}

async function resultsOf({ run }: Lab, id: string, flags = '') {
  return findingsOf(await run(`check -o json ${flags}`)).filter(({ check }) => check === id);
}

const passes = [{ status: 'pass' }];
const warns = (message: string) => [{ status: 'warn', message }];

test.each([
  {
    when: 'a policy denies all traffic',
    policies: [denyAll],
    results: warns(
      'NetworkPolicy default-deny blocks all traffic of the pods, unless a policy of your network plugin allows it.',
    ),
  },
  {
    when: 'XERV may only resolve names',
    policies: [denyAll, allowDns],
    results: warns(
      'NetworkPolicy default-deny blocks all traffic to the pods, unless a policy of your network plugin allows it.',
    ),
  },
  { when: 'a policy applies to other pods', policies: [ofOthers], results: passes },
  { when: 'XERV has its own policy', policies: [denyAll], flags: '--network-policy', results: [] },
])('XV-715 judges a namespace where $when', async ({ policies, flags, results }) => {
  expect(await resultsOf(await openWith(...policies), 'XV-715', flags)).toMatchObject(results);
});

describe('XV-716 judges another team’s Ingress', () => {
  const taken = (host: string) =>
    warns(`Ingress shop/web already serves ${host}, so XERV may get no requests from there.`);

  test.each([
    { path: '/', results: taken('flows.test') },
    { path: '/manual', results: passes },
  ])('at $path of the same host', async ({ path, results }) => {
    const lab = await openWith(ingress('web', 'flows.test', path));
    expect(await resultsOf(lab, 'XV-716', '--ingress-host flows.test')).toMatchObject(results);
  });

  test.each([
    { controller: 'traefik.io/ingress-controller', results: taken('every host') },
    { controller: 'ingress.k8s.aws/alb', results: passes },
  ])('for every host of $controller', async ({ controller, results }) => {
    const ingressClass = {
      kind: 'IngressClass',
      metadata: { name: 'shared' },
      spec: { controller },
    };
    const lab = await openWith(ingressClass, ingress('web', '', '/', 'shared'));
    const flags = '--expose ingress --ingress-class shared';
    expect(await resultsOf(lab, 'XV-716', flags)).toMatchObject(results);
  });
});

test('an install does not advertise an API address that others block', async () => {
  const { api, run } = await openWith(ingress('web', 'flows.test', '/'));
  const { stdout } = await run('install --ingress-host flows.test --confirm=xerv:access');
  expect(stdout).toContain('In the cluster     http://xerv.xerv.svc:8080');
  expect(stdout).toMatch(/From outside +not yet: .*already serves/);

  api.put(policy('closed', { podSelector: {}, policyTypes: ['Ingress'] }));
  expect((await run('install --log-level debug --reset-values --yes')).stdout).toContain(
    'In the cluster     not yet: NetworkPolicy closed blocks all traffic to the pods,',
  );
});

test.each([
  {
    nodePort: 30_017,
    results: [{ status: 'fail', message: 'Node port 30017 belongs to Service shop/web.' }],
  },
  { nodePort: 30_018, results: passes },
])(
  'XV-717 judges node port 30017 beside a Service with $nodePort',
  async ({ nodePort, results }) => {
    const lab = await openWith({
      kind: 'Service',
      metadata: { name: 'web', namespace: 'shop' },
      spec: { type: 'NodePort', ports: [{ port: 80, nodePort }] },
    });
    const flags = '--expose node-port --set service.nodePort=30017';
    expect(await resultsOf(lab, 'XV-717', flags)).toMatchObject(results);
  },
);

test('XV-812 warns of a disruption budget for every pod of the namespace', async () => {
  const lab = await openWith({
    kind: 'PodDisruptionBudget',
    metadata: { name: 'everyone' },
    spec: { maxUnavailable: 1, selector: {} },
  });
  expect(await resultsOf(lab, 'XV-812', '--preset production-raft')).toMatchObject(
    warns('PodDisruptionBudget everyone covers the pods too, so they cannot be evicted.'),
  );
});

test('XV-311 suggests the name under which the data of a removed release stays in use', async () => {
  const lab = await openLab(`${raft} --release orders`);
  const renamed = '--release invoices --backend raft --replicas 3';
  expect(await resultsOf(lab, 'XV-311', renamed)).toMatchObject(passes);

  await lab.run('uninstall --release orders --keep-data --yes');
  expect(await resultsOf(lab, 'XV-311', renamed)).toMatchObject([
    {
      status: 'warn',
      message: 'The removed release orders left its data here, and this one starts empty.',
      remedies: [{ changes: [{ path: ['fullnameOverride'], value: 'orders-xerv' }] }],
    },
  ]);

  const fixed = `${renamed} --set fullnameOverride=orders-xerv`;
  expect(await resultsOf(lab, 'XV-311', fixed)).toMatchObject(passes);
  expect((await lab.run(`plan ${fixed}`)).stdout).toMatch(
    /data-orders-xerv-2 .* is used again, with its old data/,
  );
});
