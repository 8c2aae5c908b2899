import { describe, expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { openClusterReader } from '../../../../src/facts/reads.ts';
import { makeSubject, makeWorkloads } from '../../../support/facts.ts';
import { readFacts } from '../../../support/reads.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

interface Cluster {
  readonly count: number;
  /** CPU that the pods on a node request; it has 4. */
  readonly used: (node: number) => number;
  readonly zone?: (node: number) => string;
}

/** A cluster that answers pages of nodes, and the pods of one node or of all, as the API server does. */
function serve({ count, used, zone = (index) => 'abc'[index % 3] ?? '' }: Cluster) {
  return fakeTransport(({ path }) => {
    const url = new URL(path, 'http://cluster');
    const query = url.searchParams;
    if (url.pathname === '/api/v1/nodes') {
      const start = Number(query.get('continue') ?? 0);
      const end = Math.min(start + Number(query.get('limit')), count);
      const items = Array.from({ length: end - start }, (_, index) => ({
        metadata: {
          name: `node-${start + index}`,
          labels: { 'topology.kubernetes.io/zone': zone(start + index) },
        },
        status: {
          allocatable: { cpu: '4', memory: '16Gi', pods: '110' },
          conditions: [{ type: 'Ready', status: 'True' }],
        },
      }));
      const metadata =
        end < count ? { continue: String(end), remainingItemCount: count - end } : {};
      return { json: { items, metadata } };
    }
    if (url.pathname !== '/api/v1/pods') return { json: { items: [] } };
    expect(query.get('resourceVersion')).toBe('0');
    const node = /spec\.nodeName=node-(\d+)/.exec(query.get('fieldSelector') ?? '')?.[1];
    const nodes = node === undefined ? [...Array(count).keys()] : [Number(node)];
    const items = nodes.map((index) => ({
      metadata: { name: 'p' },
      spec: {
        nodeName: `node-${index}`,
        containers: [{ resources: { requests: { cpu: String(used(index)) } } }],
      },
    }));
    return { json: { items } };
  });
}

async function look(cluster: Cluster, replicas = 3) {
  const transport = serve(cluster);
  const workloads = makeWorkloads({ replicas, requests: { cpu: '1' } });
  const { nodes } = await readFacts(
    openClusterReader({
      api: createApi(transport, 5_000),
      subject: makeSubject({ workloads, selector: {} }),
      signal: new AbortController().signal,
    }),
    ['nodes'],
  );
  if (nodes?.state !== 'known') throw new Error(JSON.stringify(nodes));
  return { nodes: nodes.value, requests: transport.requests.length };
}

describe('room on nodes', () => {
  test('needs no more requests on 5,000 nodes than on 50', async () => {
    const small = await look({ count: 50, used: () => 1 });
    const large = await look({ count: 5_000, used: () => 1 });
    expect(large.requests).toBe(small.requests);
    expect(large.nodes).toMatchObject({ total: 5_000, complete: false });
    expect(large.nodes.seen).toHaveLength(50);
    const asked = large.nodes.seen.filter(({ free }) => free);
    expect(asked).toHaveLength(10);
    expect(asked[0]?.free).toMatchObject({ cpu: 3, pods: 109 });
  });

  test('reads the next page if the first is full', async () => {
    const { nodes } = await look({ count: 500, used: (index) => (index < 60 ? 4 : 0) });
    expect(nodes.seen).toHaveLength(100);
    expect(nodes.seen.filter(({ free }) => (free?.cpu ?? 0) >= 1).length).toBeGreaterThanOrEqual(4);
  });

  test('stops at a limit on a full cluster', async () => {
    const { nodes, requests } = await look({ count: 5_000, used: () => 4 });
    expect(nodes).toMatchObject({ total: 5_000, complete: false });
    expect(requests).toBeLessThanOrEqual(210);
  });

  test('is complete for a small, full cluster', async () => {
    const { nodes } = await look({ count: 6, used: () => 4 });
    expect(nodes).toMatchObject({ total: 6, complete: true });
    expect(nodes.seen.every(({ free }) => free?.cpu === 0)).toBe(true);
  });

  test('is searched in every zone, even if the nodes of one zone come first', async () => {
    const zone = (index: number) => 'abc'[Math.floor(index / 10)] ?? 'c';
    const { nodes } = await look({ count: 30, used: () => 0, zone });
    const zones = nodes.seen
      .filter(({ free }) => free)
      .map(({ labels }) => labels['topology.kubernetes.io/zone']);
    expect(new Set(zones)).toEqual(new Set(['a', 'b', 'c']));
  });
});

/** A cluster with these answers; everything else is missing. */
async function lookAt(answers: Readonly<Record<string, unknown>>, subject = makeSubject()) {
  const transport = fakeTransport(({ path }) => {
    const { pathname } = new URL(path, 'http://cluster');
    const json = answers[pathname];
    return json
      ? { json }
      : { status: 404, json: { kind: 'Status', code: 404, reason: 'NotFound' } };
  });
  const { nodes } = await readFacts(
    openClusterReader({
      api: createApi(transport, 5_000),
      subject,
      signal: new AbortController().signal,
    }),
    ['nodes'],
  );
  if (nodes?.state !== 'known') throw new Error(JSON.stringify(nodes));
  return nodes.value;
}

describe('node provisioners in a cluster without nodes', () => {
  const version = (gitVersion: string) => ({
    '/version': { major: '1', minor: '33', gitVersion, platform: 'linux/amd64' },
  });
  test.each<[string | undefined, object]>([
    [undefined, version('v1.33.1')],
    [
      'NodePool default',
      { '/apis/karpenter.sh/v1/nodepools': { items: [{ metadata: { name: 'default' } }] } },
    ],
    [undefined, { '/apis/karpenter.sh/v1/nodepools': { items: [] } }],
    ['GKE', version('v1.33.1-gke.100')],
    [
      'cluster autoscaler',
      { '/api/v1/namespaces/kube-system/configmaps/cluster-autoscaler-status': { data: {} } },
    ],
  ])('%s', async (source, answers) => {
    const nodes = await lookAt({ '/api/v1/nodes': { metadata: {}, items: [] }, ...answers });
    expect(nodes).toMatchObject({ total: 0, seen: [], complete: true });
    if (source) expect(nodes.source).toContain(source);
    else expect(nodes.source).toBeUndefined();
    const items = [{ metadata: { name: 'n1' } }];
    const withNode = await lookAt({ '/api/v1/nodes': { metadata: {}, items }, ...answers });
    expect(withNode.source).toBe(nodes.source);
  });
});

describe('required anti-affinity between our pods and others', () => {
  const topologyKey = 'kubernetes.io/hostname';
  const apart = (labelSelector: object, more: object = {}) => ({
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector, ...more }],
    },
  });
  const ours = { matchLabels: { 'app.kubernetes.io/name': 'xerv' } };
  const look = async (other: object, affinity = {}) => {
    const { seen } = await lookAt(
      {
        '/api/v1/nodes': {
          metadata: {},
          items: [
            {
              metadata: { name: 'n1' },
              status: {
                allocatable: { cpu: '4', memory: '4Gi', pods: '9' },
                conditions: [{ type: 'Ready', status: 'True' }],
              },
            },
          ],
        },
        '/api/v1/pods': { items: [other] },
      },
      makeSubject({ workloads: makeWorkloads({ pod: { affinity } }) }),
    );
    return seen[0]?.repelling ?? [];
  };
  const pod = (namespace: string, affinity?: object, labels = { app: 'noisy' }) => ({
    metadata: { namespace, name: 'other', labels },
    spec: { nodeName: 'n1', containers: [], affinity },
  });
  const found = (namespace: string) => [
    { pod: `${namespace}/other`, key: topologyKey, of: ['xerv'] },
  ];

  test('in the other pod', async () => {
    expect(await look(pod('xerv', apart(ours)))).toEqual(found('xerv'));
    expect(await look(pod('db', apart(ours)))).toEqual([]);
    expect(await look(pod('db', apart(ours, { namespaces: ['xerv'] })))).toEqual(found('db'));
    expect(await look(pod('db', apart(ours, { namespaceSelector: {} })))).toEqual(found('db'));
  });
  test('in our pods', async () => {
    const rule = apart({ matchLabels: { app: 'noisy' } });
    expect(await look(pod('xerv'), rule)).toEqual(found('xerv'));
    expect(await look(pod('db'), rule)).toEqual([]);
    expect(await look(pod('xerv', undefined, { app: 'quiet' }), rule)).toEqual([]);
  });
  test('ignores pods of our own release', async () => {
    const labels = { app: 'noisy', 'app.kubernetes.io/instance': 'xerv' };
    expect(await look(pod('xerv', apart(ours), labels))).toEqual([]);
  });
});
