import { expect, test } from 'vitest';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
import { readAddresses } from '../../../../src/release/addresses/read-addresses.ts';
import { rolloutState } from '../../../../src/release/rollout/rollout-state.ts';
import { describeRunning } from '../../../../src/release/status/status-running.ts';
import type { Target } from '../../../../src/release/target.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { object } from '../../../support/network-situations.ts';
import { makePod, makeSnapshot } from '../../../support/snapshots.ts';
import { memoryApi } from '../memory-api.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined } as Target;
const ports = [{ name: 'http', port: 80 }];
const containers = [{ name: 'xerv', ports: [{ name: 'http', containerPort: 8080 }] }];
const ingress = object('Ingress', {
  ingressClassName: 'own',
  defaultBackend: { service: { name: 'xerv', port: { number: 80 } } },
});
const route = object('HTTPRoute', {
  parentRefs: [{ name: 'edge' }],
  rules: [{ backendRefs: [{ name: 'xerv' }] }],
});
const strict = { mtls: { mode: 'STRICT' } };

interface Row {
  readonly when: string;
  readonly exposure?: ManifestObject;
  readonly controller?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly namespaceLabels?: Readonly<Record<string, string>>;
  /** The containers of a running pod. */
  readonly running?: readonly Tree[];
  /** The PeerAuthentications of others, by namespace. */
  readonly others?: Readonly<Record<string, Tree>>;
  /** The live PeerAuthentication. helm's record always has a strict one. */
  readonly policy?: Tree | 'deleted' | 'forbidden';
}

async function statusOf({
  exposure = ingress,
  controller = 'traefik.io/controller',
  labels = { 'sidecar.istio.io/inject': 'true' },
  policy = strict,
  namespaceLabels,
  running,
  others = {},
}: Row) {
  const status = {
    loadBalancer: { ingress: [{ ip: '203.0.113.7' }] },
    addresses: [{ value: '203.0.113.7' }],
    parents: [{ parentRef: { name: 'edge' }, controllerName: controller }],
  };
  const policyPath = '/apis/security.istio.io/v1/namespaces/xerv/peerauthentications/xerv';
  const { api } = memoryApi({
    '/api/v1/namespaces/xerv/services/xerv': { ...exposure, status },
    '/apis/v1/namespaces/xerv/ingresses/xerv': { ...exposure, status },
    '/apis/v1/namespaces/xerv/httproutes/xerv': { ...exposure, status },
    '/apis/v1/namespaces/xerv/gateways/edge': { ...object('Gateway', {}), status },
    '/apis/networking.k8s.io/v1/ingressclasses/own': {
      metadata: { name: 'own' },
      spec: { controller },
    },
    ...(running && {
      '/api/v1/namespaces/xerv/pods/xerv-0': {
        metadata: { name: 'xerv-0', labels },
        spec: { containers: running },
      },
    }),
    ...(namespaceLabels && {
      '/api/v1/namespaces/xerv': { metadata: { name: 'xerv', labels: namespaceLabels } },
    }),
    ...Object.fromEntries(
      Object.entries(others).map(([home, spec]) => [
        `/apis/security.istio.io/v1/namespaces/${home}/peerauthentications/default`,
        object('PeerAuthentication', spec),
      ]),
    ),
    ...(typeof policy === 'object' && { [policyPath]: object('PeerAuthentication', policy) }),
  });
  const get: typeof api.get = async (path, ...rest) =>
    path === policyPath && policy === 'forbidden'
      ? ({ ok: false, failure: { kind: 'forbidden' } } as never)
      : api.get(path, ...rest);

  const workload = object('Deployment', {
    template: { metadata: { labels }, spec: { containers } },
  });
  const objects = [
    { ...workload, apiVersion: 'apps/v1' },
    object('Service', { ports }),
    { ...object('PeerAuthentication', strict), apiVersion: 'security.istio.io/v1' },
    exposure,
  ];
  const pod = makePod('xerv-0', { ready: true });
  const initContainers = pod.spec.containers.map((one) => ({ ...one, name: 'istio-proxy' }));
  const snapshot = makeSnapshot({ pods: [{ ...pod, spec: { ...pod.spec, initContainers } }] });
  return describeRunning(target, {
    objects,
    snapshot,
    rollout: rolloutState(snapshot, 0),
    addresses: await readAddresses({ ...api, get }, 'xerv', objects),
    callers: {},
    hasPipelines: true,
    possibleCauses: [],
  });
}

const byNamespace = {
  labels: { app: 'xerv' },
  policy: 'deleted',
  namespaceLabels: { 'istio-injection': 'enabled' },
  others: { 'istio-system': strict },
} as const;

test.each<Row>([
  { ...byNamespace, when: 'the namespace brings a strict mesh' },
  {
    ...byNamespace,
    when: 'the pod has its sidecar',
    running: [...containers, { name: 'istio-proxy' }],
  },
  {
    ...byNamespace,
    when: 'the namespace is ambient and strict',
    namespaceLabels: { 'istio.io/dataplane-mode': 'ambient' },
    others: { xerv: strict },
  },
  { when: 'another controller serves the Ingress' },
  { when: 'another controller serves the route', exposure: route },
  { when: 'it is a load balancer', exposure: object('Service', { type: 'LoadBalancer', ports }) },
  { when: 'the pods are in ambient mode', labels: { 'istio.io/dataplane-mode': 'ambient' } },
  { when: 'only the API port is strict', policy: { portLevelMtls: { 8080: { mode: 'STRICT' } } } },
  { when: 'only helm’s record shows the policy', policy: 'forbidden' },
])('status says that Istio blocks the address if $when', async (row) => {
  const { next, notices } = await statusOf(row);
  expect(next[0]).toContain('http://xerv.xerv.svc:80');
  expect(next[1]).toMatch(/^From outside +not yet: Istio refuses/);
  expect(notices).toEqual([expect.stringMatching(/^Istio refuses/)]);
});

test.each<Row>([
  { when: 'Istio serves the Ingress', controller: 'istio.io/ingress-controller' },
  { when: 'Istio serves the route', exposure: route, controller: 'istio.io/gateway-controller' },
  { when: 'the pods are outside the mesh', labels: {} },
  {
    when: 'the API port is permissive',
    policy: { ...strict, portLevelMtls: { 8080: { mode: 'PERMISSIVE' } } },
  },
  { ...byNamespace, when: 'the pod is older than the namespace’s label', running: containers },
  { ...byNamespace, when: 'the pods opt out', labels: { 'sidecar.istio.io/inject': 'false' } },
  {
    ...byNamespace,
    when: 'the team has made an exception',
    others: {
      ...byNamespace.others,
      xerv: { selector: { matchLabels: { app: 'xerv' } }, mtls: { mode: 'PERMISSIVE' } },
    },
  },
  { when: 'the policy is gone', policy: 'deleted' },
])('status shows the address if $when', async (row) => {
  const { next, notices } = await statusOf(row);
  expect(next[1]).toMatch(/^From outside +(?!not )\S/);
  expect(notices).toEqual([]);
});

test('a blocked address can still be probed, because its controller may be in the mesh', async () => {
  const { outside, notices } = await statusOf({ when: 'blocked' });
  expect(outside?.urls).toEqual(['http://203.0.113.7']);
  expect(notices[0]).toContain('http://203.0.113.7');
});
