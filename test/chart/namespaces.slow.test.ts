// @module-tag slow
import { readdir } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { describeValues, leavesOf } from '../../src/values/schema/describe.ts';
import { native } from '../support/platform.ts';
import { type Rendering, type RenderOptions, render } from '../support/render.ts';

const templates = new URL('../../charts/xerv/templates/', import.meta.url);
const on = { enabled: true };

/** Objects whose namespace can be set in the values. */
const namespaceValues = leavesOf(describeValues().flatMap(({ values }) => values))
  .map(({ path }) => path)
  .filter((path) => path.endsWith('.namespace'));

/** Turns on all that fits together. Backends, meshes and autoscalers exclude each other, so `releases` adds them. */
const everything = {
  networkPolicy: on,
  ingress: on,
  httpRoute: { ...on, gkeHealthCheck: true },
  persistence: on,
  podDisruptionBudget: on,
  vpa: on,
  metrics: { serviceMonitor: on, podMonitor: on },
  monitoring: { alerts: on, dashboards: on, tracing: { enabled: true, endpoint: 'http://o:4317' } },
  tests: on,
};
const istio = {
  serviceMesh: {
    enabled: true,
    provider: 'istio',
    istio: {
      authorizationPolicy: on,
      serviceEntry: { hosts: [{ host: 'a.example.com', port: 1 }] },
    },
  },
};
const linkerd = {
  serviceMesh: {
    enabled: true,
    provider: 'linkerd',
    linkerd: { trafficSplit: on },
  },
};
const redis = { dispatch: { backend: 'redis', redis: { url: 'redis://:p@redis:6379' } } };
const releases = {
  'istio, raft': { ...everything, ...istio, dispatch: { backend: 'raft' }, replicaCount: 3 },
  'linkerd, redis, keda': {
    ...everything,
    ...linkerd,
    ...redis,
    keda: { enabled: true, triggers: { pendingTraces: on } },
  },
  'a bundled server': { ...everything, dispatch: { backend: 'redis', redis: { bundled: on } } },
  'linkerd, memory, hpa': { ...everything, ...linkerd, autoscaling: on },
  'linkerd, raft, open to the outside': {
    ...everything,
    ...linkerd,
    dispatch: { backend: 'raft' },
    service: { type: 'LoadBalancer' },
  },
};
const split = ['--api-versions', 'split.smi-spec.io/v1alpha2'];

function expectNamespaces({ objects, names }: Rendering): void {
  expect(names.length).toBeGreaterThan(0);
  expect(
    objects
      .filter(({ metadata }) => metadata.namespace !== 'team')
      .map(({ kind, metadata }) => `${kind}/${metadata.name}`),
  ).toEqual([]);
}

test('every template names the namespace of the release', async () => {
  const made = new Set<string>();
  for (const [values, args] of [
    ...Object.values(releases).map((release) => [release, []] as const),
    [{ ...everything, ...linkerd }, split] as const,
  ]) {
    const rendering = await render(values, { args });
    expectNamespaces(rendering);
    for (const [, path = ''] of rendering.text.matchAll(/^# Source: xerv\/templates\/(.*)$/gm))
      made.add(native(path));
  }
  const files = (await readdir(templates, { recursive: true })).filter((file) =>
    file.endsWith('.yaml'),
  );
  // Extra objects are the user's own, and requirements.yaml renders none.
  const others = ['extra-objects.yaml', 'requirements.yaml'];
  expect(files.filter((file) => !made.has(file)).sort()).toEqual(others);
});

test.concurrent('only objects with a namespace value are in another namespace', async () => {
  const elsewhere = { enabled: true, namespace: 'monitoring' };
  const { objects } = await render({
    ...releases['istio, raft'],
    metrics: { serviceMonitor: elsewhere, podMonitor: elsewhere },
    monitoring: { alerts: elsewhere, dashboards: elsewhere },
  });
  const moved = objects.filter(({ metadata }) => metadata.namespace === 'monitoring');
  expect(moved).toHaveLength(namespaceValues.length);
  expect(objects.every(({ metadata }) => metadata.namespace)).toBe(true);
});

/** The objects that have a namespace value, and the dashboard's file. */
async function sentTo(namespace: string, options: RenderOptions = {}, fullnameOverride = '') {
  const sent = { enabled: true, namespace };
  const rendering = await render(
    {
      fullnameOverride,
      metrics: { serviceMonitor: sent, podMonitor: sent },
      monitoring: { alerts: sent, dashboards: sent },
    },
    options,
  );
  const kinds = ['ServiceMonitor', 'PodMonitor', 'PrometheusRule', 'ConfigMap'];
  return [
    ...kinds.map((kind) => rendering.get(kind).metadata.name),
    ...Object.keys(rendering.get('ConfigMap').data ?? {}),
  ];
}

test.concurrent.each([
  ['', ['xerv', 'xerv', 'xerv', 'xerv-dashboard', 'team-xerv.json']],
  ['team', ['xerv', 'xerv', 'xerv', 'xerv-dashboard', 'team-xerv.json']],
  ['monitoring', ['xerv.team', 'xerv.team', 'xerv.team', 'xerv-dashboard.team', 'team.xerv.json']],
])('objects with the namespace value "%s" are named %j', async (namespace, names) => {
  expect(await sentTo(namespace)).toEqual(names);
});

test('no two releases send objects of one name to a namespace', async () => {
  const long = 'x'.repeat(62);
  const senders = [
    ['a-b', 'c'],
    ['a', 'b-c'],
    ['b-a', 'c'],
    ['a', 'c-b'],
    ['a', 'c'],
    ['monitoring', 'c'],
    ['monitoring', 'a-c'],
    ['monitoring', 'c-a'],
    [`${long}1`, `${long}x`],
    [`${long}2`, `${long}x`],
  ] as const;
  const sent = await Promise.all(
    senders.map(([namespace, name]) => sentTo('monitoring', { namespace }, name)),
  );
  const names = sent.flatMap((each) => each.map((name, kind) => `${kind}/${name}`));
  expect(new Set(names).size).toBe(names.length);
  for (const name of sent.flat()) expect(name).toMatch(/^[a-z0-9.-]{1,253}$/);
});
