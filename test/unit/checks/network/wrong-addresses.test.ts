import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import type { Tree } from '../../../../src/values/tree.ts';
import { type CheckSituation, runCheck } from '../../../support/check-input.ts';
import { judgeTable } from '../../../support/check-table.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

const master = (spec = {}) => ({
  metadata: { name: 'redis-master', namespace: 'data' },
  spec: { ports: [{ port: 6379 }], ...spec },
});
const redis = (host: string, values: Tree = {}, spec = {}): CheckSituation => ({
  values: { dispatch: { backend: 'redis', redis: { url: `redis://${host}` } }, ...values },
  answers: {
    '/data/services/redis-master': master(spec),
    '/data/services/': 404,
    '/data/services': { metadata: {}, items: [master()] },
    'name%3Dredis-master': { metadata: {}, items: [master()] },
  },
});
const tracing = (endpoint: string, values: Tree = {}, service = {}): CheckSituation => ({
  values: { monitoring: { tracing: { enabled: true, endpoint } }, ...values },
  facts: {
    services: { 'xerv/tempo': { exists: true, ports: [80], readyEndpoints: 1, ...service } },
  },
});
const proxy = { name: 'proxy', image: 'proxy:1' };

const onK3s = (policy: Tree = {}, className = '', namespace = 'kube-system'): CheckSituation => ({
  values: {
    metrics: { enabled: false },
    ingress: { enabled: true, className },
    networkPolicy: { enabled: true, ...policy },
  },
  facts: {
    namespaces: { [namespace]: {} },
    ingressClasses: [
      { name: 'traefik', controller: 'traefik.io/ingress-controller', isDefault: true },
    ],
    server: { gitVersion: 'v1.33.1+k3s1', minor: 33, distribution: 'k3s' },
  },
});

/** The namespace ingress-nginx exists, and the Ingress names no class. */
const besideNginx = (controller: string, ...others: string[]): CheckSituation => ({
  ...onK3s(),
  facts: {
    namespaces: Object.fromEntries(['ingress-nginx', ...others].map((name) => [name, {}])),
    ingressClasses: [{ name: 'public', controller, isDefault: true }],
  },
});

// biome-ignore format: one row for each situation
judgeTable([
  ['XV-201', 'the right host', redis('redis-master.data.svc'), ['pass']],
  ['XV-201', 'localhost', redis('localhost:6379'), ['warn']],
  ['XV-201', 'an IPv4 loopback', redis('127.0.0.1:6380/2'), ['warn']],
  ['XV-201', 'an IPv6 loopback', redis('[::1]'), ['warn']],
  ['XV-201', 'an extra container', redis('localhost', { extraContainers: [proxy] }), ['pass']],
  ['XV-201', 'a native sidecar', redis('localhost', { initContainers: [{ ...proxy, restartPolicy: 'Always' }] }), ['pass']],
  ['XV-201', 'an init container', redis('localhost', { initContainers: [proxy] }), ['warn']],
  ['XV-201', 'a wrong port', redis('redis-master.data:6380'), ['warn']],
  ['XV-201', 'a wrong default port', redis('redis-master.data', {}, { ports: [{ port: 7000 }] }), ['warn']],
  ['XV-201', 'a headless Service', redis('redis-master.data:6380', {}, { clusterIP: 'None' }), ['pass']],
  ['XV-201', 'an ExternalName', redis('redis-master.data:6380', {}, { type: 'ExternalName' }), ['pass']],
  ['XV-612', 'localhost', tracing('http://localhost:4317'), ['warn']],
  ['XV-612', 'an extra container', tracing('http://localhost:4317', { extraContainers: [proxy] }), []],
  ['XV-612', 'a headless Service', tracing('http://tempo:4317', {}, { isHeadless: true }), ['pass']],
  ['XV-612', 'an ExternalName', tracing('http://tempo:4317', {}, { isExternalName: true }), ['pass']],
  ['XV-712', 'a wrongly guessed namespace', onK3s(), ['warn']],
  ['XV-712', 'another default controller', besideNginx('traefik.io/ingress-controller', 'public'), ['warn']],
  ['XV-712', 'another default controller in an unknown namespace', besideNginx('traefik.io/ingress-controller'), ['warn']],
  ['XV-712', 'nginx as the default under another name', besideNginx('k8s.io/ingress-nginx', 'public'), ['pass']],
  ['XV-712', 'an unreadable default class', { ...onK3s(), facts: { namespaces: { 'ingress-nginx': {} } }, unknown: ['ingressClasses'] }, ['unknown']],
  ['XV-712', 'a missing namespace', onK3s({ ingressController: { namespaces: ['gone'] } }), ['warn']],
  ['XV-712', 'a controller among the clients', onK3s({ clients: { namespaces: ['kube-system'] } }), ['pass']],
  ['XV-712', 'a rule for all namespaces', onK3s({ ingress: [{ from: [{ namespaceSelector: {} }] }] }), ['pass']],
]);

test.each(['redis.data.svc.cluster.local', 'redis-master', ':hunter2@redis-master'])(
  'XV-201 offers the Service that exists instead of %s',
  async (host) => {
    const results = await runCheck('XV-201', redis(host));
    expect(results[0]?.remedies?.[0]?.text).toContain('redis://redis-master.data.svc:6379');
    expectNoSecret(results, 'hunter2');
  },
);

test.each(['kube-system', 'traefik'])('XV-712 offers namespace %s', async (namespace) => {
  const [result] = await runCheck('XV-712', onK3s({}, '', namespace));
  expect(result?.remedies?.[0]?.changes).toMatchObject([{ value: [namespace] }]);
});

test('XV-712 knows every guess of the chart', async () => {
  const file = new URL(
    '../../../../charts/xerv/templates/_networkpolicy-ingress.tpl',
    import.meta.url,
  );
  const [line = ''] = /\$known := dict .*/.exec(await readFile(file, 'utf8')) ?? [];
  expect(line).not.toBe('');
  for (const [, className, namespace] of line.matchAll(/"(.*?)" "(.*?)"/g)) {
    expect(await runCheck('XV-712', onK3s({}, className))).toMatchObject([{ status: 'warn' }]);
    const right = className ? onK3s({}, className, namespace) : besideNginx('k8s.io/ingress-nginx');
    expect(await runCheck('XV-712', right)).toMatchObject([{ status: 'pass' }]);
  }
});
