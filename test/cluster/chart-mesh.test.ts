import { expect, test } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { tryChart } from '../support/try-chart.ts';

/** Every mesh setting, so that every field that the chart renders is tested. */
const istio = {
  injection: { revision: '1-30-3' },
  destinationRule: {
    trafficPolicy: {
      connectionPool: {
        tcp: { connectTimeout: '1s', tcpKeepalive: { time: '7200s' } },
        http: { maxRequestsPerConnection: 1_000_000, idleTimeout: '1m30s' },
      },
      loadBalancer: { consistentHash: { useSourceIp: true } },
    },
  },
  virtualService: {
    hosts: ['xerv.example.com'],
    gateways: ['istio-ingress/public'],
    retries: { retryOn: ['5xx', 'reset'] },
  },
  peerAuthentication: { portLevelMtls: { '8080': { mode: 'PERMISSIVE' } } },
  authorizationPolicy: {
    enabled: true,
    rules: [{ from: [{ source: { namespaces: ['frontend'] } }] }],
  },
  serviceEntry: {
    hosts: [
      { host: '10.0.0.3', port: 6379 },
      { host: 'otlp.example.com', port: 4317 },
    ],
  },
};
const linkerd = {
  injection: { opaquePorts: [4222] },
  serviceProfile: {
    routes: [
      {
        name: 'api',
        condition: { method: '*', pathRegex: '/api/.*' },
        isRetryable: true,
        timeout: '30s',
      },
    ],
  },
};
const mesh = (provider: 'istio' | 'linkerd', values: object) => ({
  serviceMesh: { enabled: true, provider, [provider]: values },
});
const raft = { dispatch: { backend: 'raft' }, replicaCount: 3 };
const nats = { dispatch: { backend: 'nats', nats: { url: 'nats://nats.example.com:4222' } } };

describeCluster('the chart in a mesh', (cluster) => {
  test.each([
    ['every field of istio, raft', { ...mesh('istio', istio), ...raft }],
    ['every field of istio, nats', { ...mesh('istio', istio), ...nats }],
    ['ambient', mesh('istio', { ambient: { enabled: true } })],
    ['every field of linkerd, raft', { ...mesh('linkerd', linkerd), ...raft }],
    ['a canary, nats', { ...mesh('linkerd', { trafficSplit: { enabled: true } }), ...nats }],
  ])('is accepted field by field: %s', async (_, values) => {
    expect(await tryChart(cluster, values)).toMatchObject({ code: 0, stderr: '' });
  });
});
