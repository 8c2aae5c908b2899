import { describe, expect, test } from 'vitest';
import {
  allWorkloadsOf,
  apiWorkloadsOf,
  toObjects,
  xervWorkloadsIn,
} from '../../../../src/cluster/objects/manifest.ts';
import {
  autoscalerKinds,
  xervAutoscalers,
  xervRoutes,
  xervServices,
} from '../../../../src/cluster/objects/xerv-objects.ts';

const selector = { 'app.kubernetes.io/name': 'xerv', 'app.kubernetes.io/instance': 'shop' };
const ofChart = { ...selector, 'helm.sh/chart': 'xerv-0.1.0' };
const narrower = { ...selector, component: 'worker' };
const env = [{ name: 'XERV_DISPATCH_BACKEND' }];
const server = { name: 'xerv', env, ports: [{ name: 'http', containerPort: 8080 }] };

const object = (kind: string, name: string, spec: object, metadata = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace: 'team', ...metadata },
  spec,
});

function workload(name: string, labels: object, matchLabels: object, container: object) {
  const template = { metadata: { labels: matchLabels }, spec: { containers: [container] } };
  return object('Deployment', name, { selector: { matchLabels }, template }, { labels });
}

const xerv = workload('shop-xerv', ofChart, selector, server);
const worker = workload('worker', {}, { app: 'worker' }, { name: 'work' });
const lookalike = workload('worker', ofChart, narrower, { name: 'xerv', env });
const second = workload('second', ofChart, narrower, server);

const namesBy = (find: typeof xervRoutes, ...objects: object[]) =>
  find(objects.flatMap(toObjects)).map(({ metadata }) => metadata.name);

describe('workloads', () => {
  const renamed = { ...selector, 'app.kubernetes.io/name': 'flows' };
  const ofFork = { ...renamed, 'helm.sh/chart': 'flows-1.0.0' };

  test.each([
    ['a plain worker', xerv, worker],
    ['a worker with its labels and its container’s name', xerv, lookalike],
    ['a worker with its selector', xerv, workload('worker', ofChart, selector, { name: 'xerv' })],
    ['a second server', xerv, second],
    [
      'a worker, in a fork',
      workload('shop-xerv', ofFork, renamed, { ...server, name: 'app' }),
      lookalike,
    ],
    [
      'a worker, if it fails our schema',
      object('Deployment', 'shop-xerv', { template: 1 }, { labels: ofChart }),
      worker,
    ],
  ])('finds XERV beside %s', (_, own, other) => {
    expect(namesBy(xervWorkloadsIn, other, own)).toEqual(['shop-xerv']);
  });

  test('takes no live worker for a deleted XERV', () => {
    expect(namesBy(xervWorkloadsIn, { ...lookalike, status: {} })).toEqual([]);
    expect(namesBy(xervWorkloadsIn, { ...xerv, status: {} })).toEqual(['shop-xerv']);
  });

  test.each([
    ['shop', 'shop-xerv'],
    ['xerv', 'xerv'],
  ])(
    'finds the live XERV of release %s if a fork changes its selector and its port',
    (release, name) => {
      const matchLabels = { ...selector, 'app.kubernetes.io/instance': release, tier: 'api' };
      const container = { ...server, ports: [{ name: 'http-api' }] };
      const live = [name, 'worker'].map((one) => ({
        ...workload(one, ofChart, matchLabels, container),
        status: {},
      }));
      expect(namesBy(xervWorkloadsIn, ...live)).toEqual([name]);
    },
  );

  test('lists XERV, its canary, the user’s workloads and the bundled server in that order', () => {
    const canary = workload('next', { 'xerv.io/track': 'canary' }, renamed, server);
    const redis = workload('redis', { 'xerv.io/bundled': 'redis' }, renamed, { name: 'redis' });
    const all = allWorkloadsOf([redis, worker, canary, xerv].flatMap(toObjects));
    expect(all.map(({ name }) => name)).toEqual(['shop-xerv', 'next', 'worker', 'redis']);
  });

  test('knows that a second server has an API to protect, and that a worker has none', () => {
    const serving = apiWorkloadsOf([lookalike, second, xerv].flatMap(toObjects));
    expect(serving.map(({ name }) => name)).toEqual(['shop-xerv', 'second']);
  });
});

test.each(autoscalerKinds)('finds a %s by its target', (kind) => {
  const field = kind === 'VerticalPodAutoscaler' ? 'targetRef' : 'scaleTargetRef';
  const scalers = [
    object(kind, 'other-name', { [field]: { name: 'worker' } }),
    object(kind, 'other-kind', { [field]: { kind: 'StatefulSet', name: 'shop-xerv' } }),
    object(kind, 'elsewhere', { [field]: { name: 'shop-xerv' } }, { namespace: 'other' }),
    object(kind, 'extra', { [field]: { name: 'shop-xerv' } }),
  ];
  expect(namesBy((all) => xervAutoscalers(all, [kind]), worker, xerv, ...scalers)).toEqual([
    'extra',
  ]);
});

const services = [
  object('Service', 'worker', { selector: narrower }),
  object('Service', 'extra', { selector }),
  object('Service', 'shop-xerv', { selector: { broken: 'yes' } }),
];

test('finds the Services by their selector, and the main one by its name', () => {
  expect(namesBy(xervServices, xerv, ...services)).toEqual(['shop-xerv', 'extra']);
});

test.each<[string, (name: string) => object]>([
  ['Ingress', (name) => ({ rules: [{ http: { paths: [{ backend: { service: { name } } }] } }] })],
  ['Ingress', (name) => ({ defaultBackend: { service: { name } } })],
  ['HTTPRoute', (name) => ({ rules: [{ backendRefs: [{ name }] }] })],
  [
    'VirtualService',
    (name) => ({ http: [{ route: [{ destination: { host: `${name}.team.svc` } }] }] }),
  ],
])('finds each %s by its backend, the chart’s first', (kind, specFor) => {
  const routes = services.map(({ metadata: { name } }) => object(kind, name, specFor(name)));
  expect(namesBy(xervRoutes, xerv, ...services, ...routes)).toEqual(['shop-xerv', 'extra']);

  const edited = object(kind, 'shop-xerv', specFor('worker'), { labels: ofChart });
  expect(namesBy(xervRoutes, xerv, edited)).toEqual(['shop-xerv']);
});
