import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { readUpstreamReadme, readValuesFile } from '../chart/support/upstream-readme.ts';
import { describeCluster } from '../support/cluster.ts';
import { tryChart } from '../support/try-chart.ts';

const on = { enabled: true };

const preset = new URL('../../presets/network-secure.yaml', import.meta.url);

const published = {
  service: {
    type: 'LoadBalancer',
    clusterIP: '10.96.0.77',
    externalIPs: ['192.0.2.10'],
    loadBalancerIP: '192.0.2.11',
    allocateLoadBalancerNodePorts: false,
    internalTrafficPolicy: 'Cluster',
    trafficDistribution: 'PreferSameZone',
    publishNotReadyAddresses: true,
    appProtocol: 'http',
    sessionAffinity: 'ClientIP',
    sessionAffinityTimeoutSeconds: 60,
  },
  extraPorts: [
    { name: 'hooks', port: 81, targetPort: 8081, appProtocol: 'http' },
    { name: 'syslog', port: 5514, protocol: 'UDP' },
  ],
  ingress: {
    enabled: true,
    className: 'nginx',
    labels: { tier: 'edge' },
    annotations: { number: 1_000_000 },
    hosts: [
      'a.example.com',
      '*.example.com',
      { host: 'b.example.com', paths: ['/x', { path: '/y', pathType: 'Exact', port: 'hooks' }] },
    ],
    tls: [{ secretName: 'tls', hosts: ['a.example.com'] }],
  },
  httpRoute: {
    enabled: true,
    parentRefs: [{ name: 'public', namespace: 'gateways', sectionName: 'https', port: 443 }],
    hostnames: ['a.example.com'],
    filters: [{ type: 'ResponseHeaderModifier', responseHeaderModifier: { remove: ['Server'] } }],
    timeouts: { request: '30s', backendRequest: '10s' },
    extraRules: [
      {
        matches: [{ path: { type: 'Exact', value: '/old' } }],
        filters: [{ type: 'RequestRedirect', requestRedirect: { statusCode: 301 } }],
      },
    ],
  },
};

/** Sets as many fields as possible, so that every field that the chart renders is tested. */
const releases = {
  'published in every way, with a policy': {
    ...published,
    networkPolicy: {
      enabled: true,
      labels: { tier: 'edge' },
      annotations: { number: 1_000_000 },
      clients: { namespaces: ['frontend'], podLabels: { number: 1_000_000 } },
      backendServers: { namespaces: ['data'], cidrs: ['10.0.0.0/8', 'fd00::/8'], ports: [6380] },
      egress: [{ to: [{ ipBlock: { cidr: '0.0.0.0/0', except: ['10.0.0.0/8'] } }] }],
    },
    dispatch: { backend: 'redis', redis: { url: 'rediss://[2001:db8::1]:6380' } },
    monitoring: { tracing: { enabled: true, endpoint: 'http://tempo.monitoring:4317' } },
  },
  'ports on the nodes': {
    service: { type: 'NodePort', nodePort: 30_080, externalTrafficPolicy: 'Local' },
    extraPorts: [{ name: 'hooks', port: 8081, nodePort: 30_081 }],
  },
  'a headless Service': { service: { clusterIP: 'None' }, networkPolicy: on },
  'raft, with a policy and nothing else': {
    dispatch: { backend: 'raft' },
    networkPolicy: on,
    tests: { enabled: false },
    metrics: { enabled: false },
  },
  'the README’s values-network-secure.yaml': readValuesFile(
    await readUpstreamReadme(),
    'values-network-secure.yaml',
  ),
  'the preset': await readFile(preset, 'utf8'),
};

describeCluster('the chart with Ingress, routes and network policies', (cluster) => {
  test.each(Object.entries(releases))('is accepted field by field: %s', async (_, values) => {
    const { code, stderr } = await tryChart(cluster, values);
    // Kubernetes 1.36 and newer say that externalIPs is deprecated.
    const others = stderr.replace(/^Warning: spec.externalIPs is deprecated.*\n/m, '');
    expect([code, others]).toEqual([0, '']);
  });
});
