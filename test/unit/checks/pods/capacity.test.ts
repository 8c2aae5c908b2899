import { describe, expect, test } from 'vitest';
import {
  apartFrom,
  free,
  judge,
  raft,
  type Situation,
  spreadOver,
  taint,
  zone,
  zones,
} from '../../../support/capacity-situations.ts';
import { runCheck } from '../../../support/check-input.ts';
import {
  allNodes,
  gibibyte,
  keptApart,
  makeNode,
  makeWorkload,
  type WorkloadOptions,
} from '../../../support/workloads.ts';

const disks: WorkloadOptions = {
  kind: 'StatefulSet',
  spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }] },
};
const onNode = (name: string) => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [
          { matchFields: [{ key: 'metadata.name', operator: 'In', values: [name] }] },
        ],
      },
    },
  },
});
const fits: readonly (readonly [string, Situation])[] = [
  ['one pod, one node', { nodes: allNodes(makeNode('n1')), workload: {} }],
  ['four of one CPU on four', { nodes: allNodes(makeNode('n1')), workload: { replicas: 4 } }],
  [
    'apart, a node for each',
    {
      nodes: allNodes(makeNode('n1'), makeNode('n2')),
      workload: { kind: 'StatefulSet', replicas: 2, pod: keptApart },
    },
  ],
  [
    'a tolerated taint',
    {
      nodes: allNodes(makeNode('n1', taint('dedicated', 'xerv'))),
      workload: { pod: { tolerations: [{ key: 'dedicated', value: 'xerv' }] } },
    },
  ],
  [
    'a taint that is a preference',
    { nodes: allNodes(makeNode('n1', taint('x', '', 'PreferNoSchedule'))), workload: {} },
  ],
  [
    'a NoExecute taint, tolerated for a while',
    {
      nodes: allNodes(makeNode('n1', taint('dedicated', 'xerv', 'NoExecute'))),
      workload: {
        pod: { tolerations: [{ key: 'dedicated', operator: 'Exists', tolerationSeconds: 60 }] },
      },
    },
  ],
  ['a node by its name', { nodes: zones('a', 'b'), workload: { pod: onNode('n1') } }],
  [
    'a volume on the disk of a node with room',
    {
      nodes: zones('a', 'a'),
      workload: disks,
      claims: [{ name: 'data-xerv-0', zones: [], hosts: ['n1'] }],
    },
  ],
  [
    'a volume of Azure, whose driver and cloud write “no zone” in two ways',
    {
      nodes: allNodes(
        makeNode('n1', {
          labels: { 'topology.kubernetes.io/zone': '0', 'topology.disk.csi.azure.com/zone': '' },
        }),
      ),
      workload: disks,
      claims: [{ name: 'data-xerv-0', zones: [''] }],
    },
  ],
  [
    'a volume in a zone that only its driver knows',
    {
      nodes: allNodes(
        makeNode('n1', { labels: { 'topology.cinder.csi.openstack.org/zone': 'nova' } }),
      ),
      workload: disks,
      claims: [{ name: 'data-xerv-0', zones: ['nova'] }],
    },
  ],
  [
    'new volumes in a zone with room',
    { nodes: zones('a', 'b'), workload: disks, classZones: ['b'] },
  ],
  [
    'bound volumes: the pods with least choice go first',
    {
      nodes: allNodes(
        makeNode('n1', { ...zone('a'), ...free(1) }),
        makeNode('n2', { ...zone('b'), ...free(1) }),
      ),
      workload: {
        kind: 'StatefulSet',
        replicas: 2,
        spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }] },
      },
      claims: [{ name: 'data-xerv-1', zones: ['a'] }],
    },
  ],
  [
    'an upgrade on full nodes: its own pods give their room back',
    {
      nodes: allNodes(
        makeNode('n1', {
          ...free(0),
          ownPods: ['xerv-0'],
          ownRoom: { cpu: 1, memory: gibibyte, pods: 1 },
        }),
      ),
      workload: { kind: 'StatefulSet' },
      live: {},
    },
  ],
  [
    'init containers run one after the other',
    {
      nodes: allNodes(makeNode('n1', free(1))),
      workload: {
        pod: {
          initContainers: [
            { name: 'a', resources: { requests: { cpu: '1' } } },
            { name: 'b', resources: { requests: { cpu: '1' } } },
          ],
        },
      },
    },
  ],
];

const failures: readonly (readonly [string, Situation, string])[] = [
  [
    'full nodes',
    { nodes: allNodes(makeNode('n1', free(0.5)), makeNode('n2', free(0.5))), workload: {} },
    '0/2 nodes are available: 2 Insufficient cpu',
  ],
  [
    'several reasons',
    {
      nodes: allNodes(
        makeNode('n1', free(0.5, gibibyte / 2)),
        makeNode('n2', { unschedulable: true }),
        makeNode('n3', taint('dedicated', 'batch')),
        makeNode('n4', { ready: false }),
        makeNode('n5', free(4, 16 * gibibyte, 0)),
      ),
      workload: {},
    },
    '0/5 nodes are available: 1 Insufficient cpu, 1 Insufficient memory, 1 node(s) were unschedulable, 1 node(s) had untolerated taint {dedicated: batch}, 1 node(s) were not ready, 1 Too many pods',
  ],
  [
    'memory that the first ones take',
    { nodes: allNodes(makeNode('n1', free(16, 2 * gibibyte))), workload: { replicas: 3 } },
    '1 Insufficient memory',
  ],
  [
    'pod slots that the first ones take',
    { nodes: allNodes(makeNode('n1', free(16, 16 * gibibyte, 2))), workload: { replicas: 3 } },
    '1 Too many pods',
  ],
  [
    'fewer nodes than replicas that must be apart',
    {
      nodes: allNodes(makeNode('n1'), makeNode('n2')),
      workload: { kind: 'StatefulSet', replicas: 3, pod: keptApart },
      values: raft(3, { podAntiAffinity: { type: 'required' } }),
    },
    "2 node(s) didn't match pod anti-affinity rules",
  ],
  [
    'a selector that no node meets',
    {
      nodes: allNodes(makeNode('n1')),
      workload: { pod: { nodeSelector: { disk: 'ssd' } } },
      values: { nodeSelector: { disk: 'ssd' } },
    },
    "1 node(s) didn't match Pod's node affinity/selector",
  ],
  [
    'a volume in a zone without room',
    {
      nodes: allNodes(makeNode('n1', zone('b')), makeNode('n2', { ...zone('a'), ...free(0) })),
      workload: {
        kind: 'StatefulSet',
        spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }] },
      },
      claims: [{ name: 'data-xerv-0', zones: ['a'] }],
    },
    '1 node(s) had volume node affinity conflict',
  ],
  [
    'a NoExecute taint',
    {
      nodes: allNodes(makeNode('n1', taint('dedicated', 'batch', 'NoExecute'))),
      workload: { pod: { tolerations: [{ key: 'dedicated', value: 'xerv' }] } },
    },
    '1 node(s) had untolerated taint {dedicated: batch}',
  ],
  [
    'a node name that does not exist',
    { nodes: zones('a'), workload: { pod: onNode('n9') } },
    "1 node(s) didn't match Pod's node affinity/selector",
  ],
  [
    'a volume on the disk of a full node',
    {
      nodes: allNodes(makeNode('n1'), makeNode('n2', free(0))),
      workload: disks,
      claims: [{ name: 'data-xerv-0', zones: [], hosts: ['n2'] }],
    },
    '1 node(s) had volume node affinity conflict',
  ],
  [
    'new volumes in a zone without nodes',
    { nodes: zones('a'), workload: disks, classZones: ['b'] },
    '1 node(s) had volume node affinity conflict',
  ],
  [
    'a sidecar of Istio counts',
    {
      nodes: allNodes(makeNode('n1', free(1))),
      workload: { podLabels: { 'sidecar.istio.io/inject': 'true' } },
    },
    '1100m CPU and 1152Mi of memory with istio-proxy',
  ],
  [
    'where the namespace is in the mesh, too',
    {
      nodes: allNodes(makeNode('n1', free(1))),
      workload: {},
      namespaceLabels: { 'istio-injection': 'enabled' },
    },
    'with istio-proxy',
  ],
  [
    'what the annotations of Linkerd say',
    {
      nodes: allNodes(makeNode('n1', free(1))),
      workload: {
        podAnnotations: {
          'linkerd.io/inject': 'enabled',
          'config.linkerd.io/proxy-cpu-request': '250m',
        },
      },
    },
    '1250m CPU and 1Gi of memory with linkerd-proxy',
  ],
  [
    'a native sidecar keeps running',
    {
      nodes: allNodes(makeNode('n1', free(1))),
      workload: {
        pod: {
          initContainers: [
            { name: 's', restartPolicy: 'Always', resources: { requests: { cpu: '100m' } } },
          ],
        },
      },
    },
    '1100m CPU',
  ],
];

test.each(fits)('XV-801 passes: %s', async (_, situation) => {
  expect(await judge(situation)).toMatchObject({ status: 'pass' });
});

test.each(failures)('XV-801 fails: %s', async (_, situation, words) => {
  const result = await judge(situation);
  expect(result?.status).toBe('fail');
  expect(result?.evidence?.join('\n')).toContain(words);
  expect(result?.remedies?.length).toBeGreaterThan(0);
});

describe('unreadable nodes and pods count neither as room nor as a lack of it', () => {
  test('nodes that may not be listed', async () => {
    expect(
      (await runCheck('XV-801', { objects: [makeWorkload()], unknown: ['nodes'] }))[0],
    ).toMatchObject({
      status: 'unknown',
    });
  });
  test('pods that may not be listed', async () => {
    const nodes = { ...allNodes(makeNode('n1', { free: null })), complete: false };
    expect(await judge({ nodes, workload: {} })).toMatchObject({ status: 'unknown' });
  });
  test('a pod larger than every node never fits', async () => {
    const nodes = allNodes(makeNode('n1', { free: null }));
    expect((await judge({ nodes, workload: { requests: { cpu: '5' } } }))?.status).toBe('fail');
  });
  test('some of the nodes', async () => {
    const nodes = { total: 900, seen: [makeNode('n1', free(0))], complete: false };
    expect(await judge({ nodes, workload: {} })).toMatchObject({
      status: 'unknown',
      message: '1 of 900 nodes were checked, and not every replica fits on them.',
    });
  });
});

test.each([
  [['n0', 'n1'], 'pass'],
  [['n1'], 'fail'],
])(
  'XV-801 gives $1 if a class provisions new volumes only on nodes %j',
  async (classHosts, status) => {
    const nodes = allNodes(makeNode('n0'), makeNode('n1'), makeNode('n2'));
    const workload = { ...disks, replicas: 2, pod: keptApart };
    const result = await judge({ nodes, workload, classHosts });
    expect(result?.status).toBe(status);
    if (status === 'fail')
      expect(result?.evidence).toContain('volume of PVC data-xerv-0: can only be used in n1');
  },
);

const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const near = [{ topologyKey: 'kubernetes.io/hostname', labelSelector: {} }];
const container = (requests: object) => ({
  containers: [{ name: 'xerv', resources: { requests } }],
});

test.each<[string, object]>([
  [
    'affinity.podAffinity by kubernetes.io/hostname',
    { affinity: { podAffinity: { [required]: near } } },
  ],
  ['label keys or namespaces', apartFrom({ labelSelector: {}, matchLabelKeys: ['tier'] })],
  ['label keys or namespaces', apartFrom({ labelSelector: {}, namespaces: ['other'] })],
  ['topologySpreadConstraints by topology.kubernetes.io/zone (DoNotSchedule)', spreadOver()],
  ['runtimeClassName gvisor', { runtimeClassName: 'gvisor' }],
  ['schedulerName mine', { schedulerName: 'mine' }],
  ['a request of nvidia.com/gpu', container({ 'nvidia.com/gpu': '1' })],
])('XV-801 is unknown, and quotes the unsupported rule: %s', async (rule, pod) => {
  const result = await judge({ nodes: zones('a'), workload: { pod } });
  expect(result?.status).toBe('unknown');
  expect(result?.evidence?.join()).toContain(rule);
});

test.each<[string, object]>([
  ['spread where possible', spreadOver({ whenUnsatisfiable: 'ScheduleAnyway' })],
  [
    'preferred affinity',
    {
      affinity: {
        podAffinity: {
          preferredDuringSchedulingIgnoredDuringExecution: [
            { weight: 1, podAffinityTerm: near[0] },
          ],
        },
      },
    },
  ],
])('XV-801 passes with a mere preference: %s', async (_, pod) => {
  expect((await judge({ nodes: zones('a'), workload: { pod } }))?.status).toBe('pass');
});

describe('a volume whose zone or node is gone', () => {
  const members: WorkloadOptions = { ...disks, replicas: 3 };
  const situation: Situation = {
    nodes: zones('a', 'b', 'a'),
    workload: members,
    values: raft(3),
    claims: [{ name: 'data-xerv-2', zones: ['c'] }],
  };

  test('stops an install, but not an upgrade', async () => {
    const install = await judge(situation);
    expect(install).toMatchObject({
      status: 'fail',
      message: 'The volume of PVC data-xerv-2 can only be used in zone c, where there is no node.',
      remedies: [{ text: expect.stringContaining('Add a node in zone c.') }],
    });
    expect(await judge({ ...situation, live: {} })).toMatchObject({ status: 'warn' });
  });

  test('loses its data with its node, even if most members are left', async () => {
    const claims = [{ name: 'data-xerv-2', zones: [], hosts: ['old'] }];
    expect((await judge({ ...situation, claims }))?.remedies?.at(-1)).toMatchObject({
      text: expect.stringContaining('its data is lost'),
      command: expect.stringContaining('delete pvc/data-xerv-2 pod/xerv-2'),
    });
  });
});

describe('a dead node', () => {
  const dead = (name: string, ...otherTaints: string[]) =>
    makeNode(name, {
      ready: false,
      free: null,
      taints: ['node.kubernetes.io/unreachable', ...otherTaints].map((key) => ({
        key,
        value: '',
        effect: 'NoSchedule',
      })),
    });
  const workload: WorkloadOptions = { kind: 'StatefulSet', replicas: 2, pod: keptApart };

  test.each(['node.cloudprovider.kubernetes.io/shutdown', 'node.cilium.io/agent-not-ready'])(
    'is named although it also has the taint %s',
    async (key) => {
      const result = await judge({ nodes: allNodes(makeNode('n0'), dead('n1', key)), workload });
      expect(result?.message).toContain('Node n1 does not answer');
    },
  );

  test('is not named if the pods could not use it anyway', async () => {
    const nodes = allNodes(makeNode('n0'), dead('n1'), dead('gpu', 'dedicated'));
    expect((await judge({ nodes, workload }))?.message).toContain('Node n1 does not answer');
  });

  test('is not blamed if the room on the other nodes is only unknown', async () => {
    const unread = ['n0', 'n1'].map((name) => makeNode(name, { free: null }));
    const nodes = { ...allNodes(...unread, dead('n2')), complete: false };
    const result = await judge({ nodes, workload });
    expect(result?.message).toBe('Could not see what runs on the nodes.');
    expect(result?.evidence ?? []).toEqual([]);
  });
});
