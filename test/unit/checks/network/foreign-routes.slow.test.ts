// @module-tag slow
import { expect, test } from 'vitest';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { judgeProtection } from '../../../../src/facts/access/protection.ts';
import { openLab } from '../../../support/memory/lab.ts';
import { render } from '../../../support/render.ts';

const metadata = { name: 'mine', namespace: 'xerv' };
const ingress = (annotations = {}, name = 'xerv') => {
  const backend = { service: { name, port: { number: 8080 } } };
  const rules = [
    { host: 'a.example', http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } },
  ];
  return { kind: 'Ingress', metadata: { ...metadata, annotations }, spec: { rules } };
};
const nginx = (key: string, value: string) =>
  ingress({
    [`nginx.ingress.kubernetes.io/${key}`]: value,
  });
const balancer = (spec = {}) => ({
  kind: 'Service',
  metadata,
  spec: {
    type: 'LoadBalancer',
    selector: { 'app.kubernetes.io/instance': 'xerv' },
    ports: [{ port: 80, targetPort: 8080 }],
    ...spec,
  },
});
const warning = /mine .*is not part of the release/;

test.each([
  { what: 'another Service', route: ingress({}, 'shop'), levels: [] },
  {
    what: 'known addresses',
    route: nginx('whitelist-source-range', '10.0.0.0/8, 192.0.2.1'),
    levels: ['unverified'],
  },
  {
    what: 'a limited load balancer',
    route: balancer({ loadBalancerSourceRanges: ['10.0.0.0/8'] }),
    levels: ['unverified'],
  },
  {
    what: 'external IPs',
    route: balancer({ type: 'ClusterIP', externalIPs: ['192.0.2.10'] }),
    levels: ['open'],
  },
  { what: 'another port', route: balancer({ ports: [{ port: 4180 }] }), levels: [] },
])('the user’s own route with $what is $levels', async ({ route, levels }) => {
  const objects = parseManifest((await render({}, { namespace: 'xerv' })).text);
  const apiVersion = route.kind === 'Service' ? 'v1' : 'networking.k8s.io/v1';
  const foreign = parseManifest(JSON.stringify({ apiVersion, ...route }));
  const protections = judgeProtection(objects, {
    current: { releaseNamespace: 'xerv', running: objects, recorded: objects, foreign },
  });
  expect(protections).toMatchObject(levels.map((level) => ({ level, isForeign: true })));
});

test.each([
  { what: 'an Ingress', route: ingress(), warns: true },
  {
    what: 'an API with a key',
    route: ingress(),
    install: 'install',
    warns: false,
  },
  { what: 'a login', route: nginx('auth-url', 'https://login.example'), warns: false },
  { what: 'a load balancer', route: balancer(), warns: true },
])(
  'check and status judge the user’s own route: $what (warns: $warns)',
  async ({ route, install = 'install --no-require-api-key', warns }) => {
    const { api, run } = await openLab(install);
    api.put(route);
    for (const line of ['check', 'status']) {
      const { code, text } = await run(line);
      expect([code, warning.test(text)], text).toEqual([0, warns]);
    }
  },
);

test('check, the outcome and status call a middleware on the user’s own route unverified', async () => {
  const { api, run } = await openLab();
  api.put(ingress({ 'traefik.ingress.kubernetes.io/router.middlewares': 'https@file' }));
  for (const line of [
    'check --no-require-api-key',
    'install --no-require-api-key --yes',
    'status',
  ]) {
    const { code, text } = await run(line);
    expect(code, text).toBe(0);
    expect(text.split('is deployed in').at(-1)).toMatch(/unverified\.\s+Ingress\s+mine/);
  }
});

test('only the release’s own route needs the typed name, also in a saved plan', async () => {
  const { api, run } = await openLab();
  api.put(ingress());
  expect((await run('plan --no-require-api-key --out plan.json')).text).toMatch(warning);
  expect(await run('install --plan plan.json --yes')).toMatchObject({ code: 0 });
  expect(await run('upgrade --set service.annotations.a=b --yes')).toMatchObject({ code: 0 });
  expect(await run('upgrade --ingress-host b.example.com --yes')).toMatchObject({ code: 2 });
});
