import { describe, expect, test } from 'vitest';
import {
  apartFrom,
  free,
  judge,
  raft,
  type Situation,
  taint,
} from '../../../support/capacity-situations.ts';
import { fix } from '../../../support/check-input.ts';
import { allNodes, gibibyte, keptApart, makeNode } from '../../../support/workloads.ts';

test('only warns if a node group may grow', async () => {
  const nodes = allNodes(
    makeNode('n1', { ...free(0), labels: { 'karpenter.sh/nodepool': 'default' } }),
  );
  expect(await judge({ nodes, workload: {} })).toMatchObject({ status: 'warn' });
});

describe('room for the extra pod of a rolling update', () => {
  const rolling = { strategy: { type: 'RollingUpdate' } };
  const workload = { spec: rolling };
  test('an install warns about the first upgrade', async () => {
    expect((await judge({ nodes: allNodes(makeNode('n1', free(1))), workload }))?.status).toBe(
      'warn',
    );
    expect((await judge({ nodes: allNodes(makeNode('n1', free(2))), workload }))?.status).toBe(
      'pass',
    );
  });
  const ours = { ownPods: ['xerv-1'], ownRoom: { cpu: 1, memory: gibibyte, pods: 1 } };
  test('an upgrade fails without it, and the suggested fix works', async () => {
    const nodes = allNodes(makeNode('n1', { ...free(0), ...ours }));
    const result = await judge({ nodes, workload, live: {} });
    expect(result?.status).toBe('fail');
    const [change] = result?.remedies?.[0]?.changes ?? [];
    const fixed = { spec: { strategy: change?.value } };
    expect((await judge({ nodes, workload: fixed, live: {} }))?.status).toBe('pass');
  });
  test('a fix that opens nodes whose pods were not read stops no pod first', async () => {
    const pod = { nodeSelector: { pool: 'none' } };
    const nodes = allNodes(makeNode('n1', { free: null }));
    const result = await judge({ nodes, workload: { ...workload, pod }, values: pod, live: {} });
    expect(result?.remedies?.[0]?.text).toBe('Do not require node labels.');
  });
  test.each([
    [true, 'fail'],
    [false, 'pass'],
  ])('XV-801 gives $1 in an upgrade (pods are replaced: %s)', async (restarts, status) => {
    const nodes = allNodes(makeNode('n1', { ...free(0), ...ours }));
    const rollouts = { 'Deployment/xerv': { replicas: 1, restarts } };
    expect((await judge({ nodes, workload, live: {}, rollouts }))?.status).toBe(status);
  });
  test.each([
    [{}, 'fail'],
    [{ matchLabelKeys: ['pod-template-hash'] }, 'unknown'],
  ])('XV-801 gives $1 beside the running pods, with the rule’s keys %j', async (keys, status) => {
    const nodes = allNodes(makeNode('n1', { ...free(3), ...ours }));
    const [rule] =
      keptApart.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution;
    const apart = { spec: rolling, pod: apartFrom({ ...rule, ...keys }) };
    expect((await judge({ nodes, workload: apart, live: {} }))?.status).toBe(status);
  });
});

describe('running pods with required anti-affinity', () => {
  const apart = 'kubernetes.io/hostname';
  const nodes = allNodes(
    ...['0', '1', '2'].map((one) =>
      makeNode(`n${one}`, {
        ownPods: [`xerv-${one}`],
        ownRoom: { cpu: 1, memory: gibibyte, pods: 1 },
        ownRepelling: [{ pod: `xerv/xerv-${one}`, key: apart, of: ['xerv'] }],
      }),
    ),
  );
  const strategy = { type: 'RollingUpdate' };

  test('block an extra pod, whatever its own rules say', async () => {
    const result = await judge({ nodes, workload: { replicas: 3, spec: { strategy } }, live: {} });
    expect(result).toMatchObject({
      status: 'fail',
      message: expect.stringContaining('needs room for one more pod'),
      remedies: [{ changes: [{ path: ['updateStrategy'] }] }],
    });
    expect(result?.evidence).toContain(
      `pod xerv/xerv-0: must not share a ${apart} with these pods`,
    );
  });

  test('count for a suggested change, too', async () => {
    const result = await judge({
      nodes,
      workload: { replicas: 4, spec: { strategy }, pod: keptApart },
      live: {},
      rollouts: { 'Deployment/xerv': { replicas: 3, restarts: false } },
      values: { podAntiAffinity: { type: 'required' }, replicaCount: 4 },
    });
    expect(result?.remedies?.[0]?.changes).toMatchObject([
      { path: ['podAntiAffinity', 'type'], value: 'preferred' },
      { path: ['updateStrategy'], value: { rollingUpdate: { maxSurge: 0 } } },
    ]);
  });
});

describe('suggests the smallest change that helps', () => {
  const remedy = async (situation: Situation) => (await judge(situation))?.remedies?.[0];
  test('preferred anti-affinity', async () => {
    expect(
      (
        await remedy({
          nodes: allNodes(makeNode('n1'), makeNode('n2')),
          workload: { kind: 'StatefulSet', replicas: 3, pod: keptApart },
          values: raft(3, { podAntiAffinity: { type: 'required' } }),
        })
      )?.changes,
    ).toEqual([{ path: ['podAntiAffinity', 'type'], value: 'preferred' }]);
  });
  test('fewer replicas, an odd number for raft', async () => {
    expect(
      (
        await remedy({
          nodes: allNodes(makeNode('n1')),
          workload: { kind: 'StatefulSet', replicas: 5 },
          values: raft(5),
        })
      )?.changes,
    ).toEqual([{ path: ['replicaCount'], value: 3 }]);
  });
  test('smaller requests, as large as they can be', async () => {
    const nodes = allNodes(makeNode('n1', free(0.7, gibibyte / 2)), makeNode('n2', free(0.4)));
    const result = await judge({ nodes, workload: {}, values: { replicaCount: 1 } });
    const [first] = result?.remedies ?? [];
    expect(first?.changes).toContainEqual({
      path: ['resources', 'requests', 'cpu'],
      value: '700m',
    });
    const fixed = fix(result, {}) as { resources: { requests: Record<string, string> } };
    const requests = { cpu: '1', memory: '1Gi', ...fixed.resources.requests };
    expect((await judge({ nodes, workload: { requests } }))?.status).toBe('pass');
  });
  test('a toleration, in addition to existing ones', async () => {
    const before = { key: 'a', operator: 'Exists' };
    const found = await remedy({
      // Pods on nodes that ours may not use are not read.
      nodes: allNodes(makeNode('n1', { ...taint('dedicated', 'batch'), free: null })),
      workload: { pod: { tolerations: [before] } },
      values: { tolerations: [before] },
    });
    expect(found?.changes).toEqual([
      {
        path: ['tolerations'],
        value: [
          before,
          { key: 'dedicated', operator: 'Equal', value: 'batch', effect: 'NoSchedule' },
        ],
      },
    ]);
  });
  test('with a toleration, room on unread nodes is unknown', async () => {
    const nodes = allNodes(makeNode('n1', { ...taint('dedicated', 'batch'), free: null }));
    const tolerations = [{ key: 'dedicated', operator: 'Exists' }];
    expect((await judge({ nodes, workload: {} }))?.status).toBe('fail');
    expect((await judge({ nodes, workload: { pod: { tolerations } } }))?.status).toBe('unknown');
  });
});
