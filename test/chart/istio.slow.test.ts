// @module-tag slow
import { expect, test } from 'vitest';
import { render, renderNotes } from '../support/render.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { readUpstreamReadme, readValuesFile } from './support/upstream-readme.ts';

const istio = (values: object = {}) => ({
  serviceMesh: { enabled: true, provider: 'istio', istio: values },
});
const raft = { dispatch: { backend: 'raft' } };
const host = 'xerv.team.svc.cluster.local';

interface Route {
  readonly name: string;
  readonly match: readonly Readonly<Record<string, unknown>>[];
  readonly timeout?: string;
  readonly retries?: Readonly<Record<string, unknown>>;
  readonly directResponse?: unknown;
}

async function routesOf(values: object): Promise<Readonly<Record<string, Route>>> {
  const { spec } = (await render(values)).get('VirtualService');
  return Object.fromEntries((spec.http as Route[]).map((route) => [route.name, route]));
}

const trafficPolicyOf = async (values: object, name = 'xerv') =>
  (await render(values)).get('DestinationRule', name).spec.trafficPolicy;

test.concurrent('values-istio.yaml of the README', async () => {
  const readme = await readUpstreamReadme();
  const rendering = await render(readValuesFile(readme, 'values-istio.yaml'));
  expect(rendering.get('DestinationRule').spec).toEqual({
    host,
    trafficPolicy: {
      connectionPool: {
        tcp: { maxConnections: 100 },
        http: { h2UpgradePolicy: 'UPGRADE', http1MaxPendingRequests: 100, http2MaxRequests: 1000 },
      },
      loadBalancer: { simple: 'ROUND_ROBIN', localityLbSetting: { enabled: true } },
      outlierDetection: {
        consecutive5xxErrors: 5,
        interval: '30s',
        baseEjectionTime: '30s',
        maxEjectionPercent: 50,
      },
      tls: { mode: 'ISTIO_MUTUAL' },
    },
  });
  expect(rendering.get('PeerAuthentication').spec).toEqual({
    selector: {
      matchLabels: { 'app.kubernetes.io/name': 'xerv', 'app.kubernetes.io/instance': 'xerv' },
    },
    mtls: { mode: 'STRICT' },
  });
  expect(rendering.get('VirtualService').spec.hosts).toEqual([host]);
  expect(rendering.find('AuthorizationPolicy')).toBeUndefined();
  expect(rendering.find('ServiceEntry')).toBeUndefined();
});

test.concurrent('HTTP/2 is set for the API’s port only', async () => {
  const extraPorts = [{ name: 'hooks', port: 8081 }];
  const policy = (await render({ ...istio(), extraPorts })).get('DestinationRule').spec
    .trafficPolicy as { connectionPool: { http: object }; portLevelSettings: unknown[] };
  expect(policy.connectionPool.http).not.toHaveProperty('h2UpgradePolicy');
  expect(policy.portLevelSettings).toEqual([
    expect.objectContaining({
      port: { number: 8080 },
      connectionPool: {
        tcp: { maxConnections: 100 },
        http: expect.objectContaining({ h2UpgradePolicy: 'UPGRADE' }),
      },
      tls: { mode: 'ISTIO_MUTUAL' },
    }),
  ]);
});

test.concurrent.each([{ ambient: { enabled: true } }, { injection: { enabled: false } }])(
  'XERV gets HTTP/1 with %j, whatever the values ask for',
  async (mode) => {
    const pool = (h2UpgradePolicy: string) => ({ connectionPool: { http: { h2UpgradePolicy } } });
    const policy = (forApi: string) => ({
      ...pool(forApi),
      portLevelSettings: [
        { port: { number: 8080 }, ...pool(forApi) },
        { port: { number: 8081 }, ...pool('UPGRADE') },
      ],
    });
    const rendered = await render(
      istio({ ...mode, destinationRule: { trafficPolicy: policy('UPGRADE') } }),
    );
    expect(rendered.get('DestinationRule').spec.trafficPolicy).toMatchObject(
      policy('DO_NOT_UPGRADE'),
    );
  },
);

test.concurrent('injection uses a pod label, not an annotation', async () => {
  const { metadata } = (await render(istio())).podTemplate;
  expect(metadata.labels).toMatchObject({ 'sidecar.istio.io/inject': 'true' });
  expect(metadata.labels).not.toHaveProperty(['istio.io/rev']);
  expect(metadata.annotations).not.toHaveProperty(['sidecar.istio.io/inject']);
});

test.concurrent('the revision is set on the pods', async () => {
  const rendering = await render(istio({ injection: { revision: '1-30-3' } }));
  expect(rendering.podTemplate.metadata.labels).toMatchObject({
    'sidecar.istio.io/inject': 'true',
    'istio.io/rev': '1-30-3',
  });
  expect(rendering.workload.spec.selector).toEqual((await render()).workload.spec.selector);
});

test.concurrent('the verification in NOTES lists containers and init containers', async () => {
  const notes = await renderNotes(istio());
  expect(notes).toContain(
    'kubectl -n team get pods -l app.kubernetes.io/instance=xerv -o jsonpath=\'{range .items[*]}{.metadata.name}: {.spec.initContainers[*].name} {.spec.containers[*].name}{"\\n"}{end}\'',
  );
  expect(notes).toContain('Each pod must have istio-proxy');
  expect(notes).toContain('STRICT: callers outside the mesh are refused.');
});

test.concurrent('rules match the API port, and apply to the mesh if there are no gateways', async () => {
  const { spec } = (await render({ ...istio(), server: { apiPort: 9000 } })).get('VirtualService');
  expect(spec).not.toHaveProperty('gateways');
  const routes = spec.http as Route[];
  expect(routes.map(({ name }) => name)).toEqual(['streams', 'reads', 'writes']);
  for (const { match } of routes) expect(match).toMatchObject([{ port: 9000 }]);
  expect(routes.at(-1)).toMatchObject({
    match: [{ port: 9000 }],
    route: [{ destination: { host, port: { number: 9000 } } }],
  });
});

test.concurrent('gateways keep the mesh, and do not publish metrics', async () => {
  const virtualService = { gateways: ['ingress/public', 'mesh'], hosts: ['xerv.example.com'] };
  const values = { ...istio({ virtualService }), metrics: { path: '/internal' } };
  const { spec } = (await render(values)).get('VirtualService');
  expect(spec).toMatchObject({
    hosts: [host, 'xerv.example.com'],
    gateways: ['ingress/public', 'mesh'],
  });
  const [hidden, ...routes] = spec.http as Route[];
  const gateways = ['ingress/public'];
  expect(hidden).toEqual({
    name: 'metrics-hidden',
    match: ['/metrics', '/api/v1/metrics', '/internal'].map((prefix) => ({
      uri: { prefix },
      gateways,
    })),
    directResponse: { status: 404 },
  });
  // At a gateway, a port would mean the gateway's own port.
  for (const { match } of routes) {
    expect(match).toMatchObject([{ port: 8080, gateways: ['mesh'] }, { gateways }]);
    expect(match[1]).not.toHaveProperty('port');
  }
});

test.concurrent('NOTES warn of gateways without hosts', async () => {
  const virtualService = { gateways: ['ingress/public'] };
  expect(await renderNotes(istio({ virtualService }))).toContain(
    'WARNING: serviceMesh.istio.virtualService.gateways is set, but hosts is empty: the gateways know XERV only by its in-cluster name.',
  );
});

test.concurrent('after a response, only reads are retried', async () => {
  const routes = await routesOf(istio());
  expect(routes.reads).toMatchObject({
    match: [{ method: { regex: 'GET|HEAD' } }],
    timeout: '30s',
    retries: { attempts: 3, perTryTimeout: '10s' },
  });
  expect(routes.writes?.retries).toEqual({
    attempts: 3,
    perTryTimeout: '10s',
    retryOn: 'connect-failure,refused-stream',
  });
});

test.concurrent('the user’s retryOn applies to reads, and 0 attempts turn retries off', async () => {
  const routes = await routesOf(
    istio({ virtualService: { retries: { retryOn: ['5xx', 'reset'] } } }),
  );
  expect(routes.reads?.retries).toMatchObject({ retryOn: '5xx,reset' });
  expect(routes.writes?.retries).toMatchObject({ retryOn: 'connect-failure,refused-stream' });
  const none = await routesOf(istio({ virtualService: { retries: { attempts: 0 } } }));
  expect([none.reads?.retries, none.writes?.retries]).toEqual([{ attempts: 0 }, { attempts: 0 }]);
});

test.concurrent('the timeout does not end streams', async () => {
  const { streams, writes } = await routesOf(istio({ virtualService: { timeout: '5s' } }));
  expect(writes?.timeout).toBe('5s');
  // Istio's own default: no timeout.
  expect(streams).not.toHaveProperty('timeout');
  expect(streams?.retries).toEqual({ attempts: 0 });
  const [match] = streams?.match ?? [];
  const pattern = new RegExp(`^${(match?.uri as { regex: string } | undefined)?.regex}$`);
  for (const path of ['/api/v1/logs', '/api/v1/logs/recent', '/api/v1/traces/1/stream'])
    expect(path).toMatch(pattern);
  for (const path of ['/api/v1/logsx', '/api/v1/traces', '/api/v1/traces/1'])
    expect(path).not.toMatch(pattern);
});

test.concurrent('under STRICT the sidecar serves the metrics', async () => {
  const values = { ...istio(), metrics: { enabled: true } };
  expect((await render(values)).podTemplate.metadata.annotations).toMatchObject({
    'prometheus.io/scrape': 'true',
    'prometheus.io/port': '9090',
    'prometheus.io/path': '/metrics',
  });
  const without = await render({ ...istio(), metrics: { enabled: false } });
  expect(without.podTemplate.metadata.annotations).not.toHaveProperty(['prometheus.io/scrape']);
});

test.concurrent('a port can be an exception', async () => {
  const portLevelMtls = { '8080': { mode: 'PERMISSIVE' } };
  const rendering = await render(istio({ peerAuthentication: { portLevelMtls } }));
  expect(rendering.get('PeerAuthentication').spec).toMatchObject({
    mtls: { mode: 'STRICT' },
    portLevelMtls,
  });
});

test.concurrent('the AuthorizationPolicy has a switch of its own', async () => {
  const rules = [{ from: [{ source: { namespaces: ['frontend'] } }] }];
  const policy = { peerAuthentication: { enabled: false } };
  const rendering = await render(
    istio({ ...policy, authorizationPolicy: { enabled: true, rules } }),
  );
  expect(rendering.find('PeerAuthentication')).toBeUndefined();
  expect(rendering.get('AuthorizationPolicy').spec).toMatchObject({ action: 'ALLOW', rules });
});

test.concurrent('without rules, only raft peers get in', async () => {
  const policy = istio({ authorizationPolicy: { enabled: true } });
  expect((await render(policy)).get('AuthorizationPolicy').spec).not.toHaveProperty('rules');
  const peers = (await render({ ...policy, ...raft })).get('AuthorizationPolicy');
  expect(peers.spec.rules).toEqual([
    { from: [{ source: { namespaces: ['team'] } }], to: [{ operation: { ports: ['5000'] } }] },
  ]);
  const deny = istio({ authorizationPolicy: { enabled: true, action: 'DENY' } });
  const denying = (await render({ ...deny, ...raft })).get('AuthorizationPolicy');
  expect(denying.spec).not.toHaveProperty('rules');
});

test.concurrent('every key of trafficPolicy is passed on', async () => {
  const trafficPolicy = {
    connectionPool: { http: { maxRequestsPerConnection: 1_000_000 } },
    portLevelSettings: [{ port: { number: 8080 }, loadBalancer: { simple: 'RANDOM' } }],
    loadBalancer: { consistentHash: { useSourceIp: true }, warmup: { duration: '10s' } },
    tunnel: { targetHost: 'a', targetPort: 1 },
  };
  const rendering = await render(istio({ destinationRule: { trafficPolicy } }));
  expect(rendering.get('DestinationRule').spec.trafficPolicy).toMatchObject(trafficPolicy);
  // Istio takes one kind of load balancing only.
  expect(rendering.get('DestinationRule').spec.trafficPolicy).not.toHaveProperty(
    'loadBalancer.simple',
  );
  expect(rendering.text).toContain('maxRequestsPerConnection: 1000000');
});

test.concurrent('locality preference comes with outlier detection', async () => {
  const without = { trafficPolicy: { outlierDetection: null } };
  expect(await trafficPolicyOf(istio({ destinationRule: without }))).toMatchObject({
    outlierDetection: { consecutive5xxErrors: 5, interval: '30s' },
  });
  const neither = {
    trafficPolicy: {
      outlierDetection: null,
      loadBalancer: { localityLbSetting: { enabled: false } },
    },
  };
  expect(await trafficPolicyOf(istio({ destinationRule: neither }))).not.toHaveProperty(
    'outlierDetection',
  );
});

test.concurrent('the cluster domain is a value', async () => {
  const rendering = await render({ ...istio(), ...raft, clusterDomain: 'k8s.internal' });
  expect(rendering.get('DestinationRule', 'xerv').spec.host).toBe('xerv.team.svc.k8s.internal');
  expect(rendering.get('DestinationRule', 'xerv-headless').spec.host).toBe(
    'xerv-headless.team.svc.k8s.internal',
  );
  expect(rendering.get('VirtualService').spec.hosts).toEqual(['xerv.team.svc.k8s.internal']);
});

test.concurrent('raft peers get TLS and TCP limits only', async () => {
  expect(await trafficPolicyOf({ ...istio(), ...raft }, 'xerv-headless')).toEqual({
    connectionPool: { tcp: { maxConnections: 100 } },
    tls: { mode: 'ISTIO_MUTUAL' },
  });
  expect((await render(istio())).find('DestinationRule', 'xerv-headless')).toBeUndefined();
});

test.concurrent('without the chart’s sidecar, Istio detects TLS itself', async () => {
  const injection = { enabled: false };
  expect(await trafficPolicyOf(istio({ injection }))).not.toHaveProperty('tls');
  const destinationRule = { tlsMode: 'DISABLE' };
  expect(await trafficPolicyOf(istio({ injection, destinationRule }))).toMatchObject({
    tls: { mode: 'DISABLE' },
  });
});

test.concurrent('ambient has no sidecar, and its probes call the API', async () => {
  const rendering = await render(istio({ ambient: { enabled: true } }));
  expect(rendering.podTemplate.metadata.labels).toMatchObject({
    'istio.io/dataplane-mode': 'ambient',
    'sidecar.istio.io/inject': 'false',
  });
  expect(rendering.podTemplate.metadata.annotations).toBeUndefined();
  expect(rendering.container).toMatchObject({ readinessProbe: { httpGet: {} } });
  expect(await renderNotes(istio({ ambient: { enabled: true } }))).toContain(
    'Ambient: DestinationRule and VirtualService apply only with a waypoint',
  );
});

const nats = (url: string) => ({ dispatch: { backend: 'nats', nats: { url } } });
const bypass = 'traffic.sidecar.istio.io/excludeOutboundPorts';

test.concurrent.each([
  ['nats://nats:4222', '4222'],
  ['nats://nats', '4222'],
  ['nats://a:4223,nats://user:p/w:1@b:4224', '4223,4224'],
])('connections to NATS bypass the sidecar (%s)', async (url, ports) => {
  const rendering = await render({ ...istio(), ...nats(url) });
  expect(rendering.podTemplate.metadata.annotations).toMatchObject({ [bypass]: ports });
});

test.concurrent('connections use the sidecar with bypassNats=false or another backend', async () => {
  const values = istio({ injection: { bypassNats: false } });
  for (const other of [{ ...values, ...nats('nats://nats:4222') }, istio()])
    expect((await render(other)).podTemplate.metadata.annotations).not.toHaveProperty([bypass]);
});

const entriesOf = async (values: object) =>
  (await render(values)).objects
    .filter(({ kind }) => kind === 'ServiceEntry')
    .map(({ spec }) => spec);

test.concurrent('a backend and a collector outside of the cluster are registered', async () => {
  const entries = await entriesOf({
    ...istio({ serviceEntry: { hosts: [{ host: '10.0.0.3', port: 6379 }] } }),
    dispatch: { backend: 'redis', redis: { url: 'rediss://u:p%zz/w@redis.example.com:6380/0' } },
    monitoring: { tracing: { enabled: true, endpoint: 'http://otlp.example.com:4317' } },
  });
  const tcp = (number: number) => ({
    resolution: 'NONE',
    location: 'MESH_EXTERNAL',
    exportTo: ['.'],
    ports: [{ name: `tcp-${number}`, number, protocol: 'TCP' }],
  });
  expect(entries).toEqual([
    { hosts: ['redis.example.com'], ...tcp(6380) },
    { hosts: ['otlp.example.com'], ...tcp(4317) },
    { hosts: ['xerv-outside-2.team.internal'], addresses: ['10.0.0.3'], ...tcp(6379) },
  ]);
  expectNoSecret(entries, 'p%zz');
});

test.concurrent.each([
  'redis://redis:6379',
  'redis://redis.data:6379',
  'redis://redis.data.svc:6379',
  'redis://redis.data.svc.cluster.local:6379',
  'redis://a.redis.data.svc:6379',
])('%s is in the cluster', async (url) => {
  expect(await entriesOf({ ...istio(), dispatch: { backend: 'redis', redis: { url } } })).toEqual(
    [],
  );
});
