import { describe, expect, test } from 'vitest';
import { free, judge, taint } from '../../../support/capacity-situations.ts';
import { runCheck } from '../../../support/check-input.ts';
import { allNodes, makeNode, makeWorkload } from '../../../support/workloads.ts';

const onNodesWith = async (...args: Parameters<typeof taint>) =>
  await judge({ nodes: allNodes(makeNode('n1', { ...taint(...args), free: null })), workload: {} });

describe('taints that do not reserve nodes for workloads are explained, never tolerated', () => {
  test.each([
    ['node.cilium.io/agent-not-ready', 'Cilium', '-l k8s-app=cilium'],
    ['node.cloudprovider.kubernetes.io/uninitialized', 'cloud controller manager', 'get pods'],
    ['disk.csi.azure.com/agent-not-ready', 'wait for the agent', 'get pods'],
    ['cni.istio.io/not-ready', 'wait for the agent', 'get pods'],
    ['startup-taint.cluster-autoscaler.kubernetes.io/gpu', 'wait for the agent', 'get pods'],
    ['ToBeDeletedByClusterAutoscaler', 'are being removed', 'cluster-autoscaler-status'],
    ['karpenter.sh/disrupted', 'Karpenter', 'describe nodeclaims'],
    ['karpenter.sh/unregistered', 'Karpenter', 'describe nodeclaims'],
    ['node.kubernetes.io/disk-pressure', 'unhealthy', 'describe nodes'],
    ['CriticalAddonsOnly', 'reserved for the cluster’s own pods', undefined],
    ['node-role.kubernetes.io/infra', 'Add worker nodes', undefined],
    ['nvidia.com/gpu', 'GPU', undefined],
    ['virtual-kubelet.io/provider', 'are virtual', undefined],
  ])('XV-801 fails on %s, and names %s', async (key, words, command) => {
    const result = await onNodesWith(key, 'true', 'NoExecute');
    expect(result?.status).toBe('fail');
    expect(result?.remedies?.filter(({ changes }) => changes)).toEqual([]);
    const [mark] = result?.remedies ?? [];
    expect(mark?.text).toContain(words);
    expect(mark?.text).toContain(`Nodes with the taint ${key} `);
    if (command) expect(mark?.command).toContain(command);
    else expect(mark?.command).toBeUndefined();
  });

  test('even if the node also has a workload taint', async () => {
    const { taints } = taint('karpenter.sh/disrupted');
    const both = { taints: [...taints, ...taint('team', 'a').taints], free: null };
    const result = await judge({ nodes: allNodes(makeNode('n1', both)), workload: {} });
    expect(result?.remedies?.filter(({ changes }) => changes)).toEqual([]);
  });

  test('a workload taint on another node is still suggested', async () => {
    const nodes = allNodes(
      makeNode('n1', { ...taint('CriticalAddonsOnly'), free: null }),
      makeNode('n2', { ...taint('team', 'a'), free: null }),
    );
    const [toleration, mark] = (await judge({ nodes, workload: {} }))?.remedies ?? [];
    expect(toleration?.changes).toEqual([
      {
        path: ['tolerations'],
        value: [{ key: 'team', operator: 'Equal', value: 'a', effect: 'NoSchedule' }],
      },
    ]);
    expect(mark?.text).toContain('CriticalAddonsOnly');
  });
});

describe('a cluster without nodes', () => {
  const none = { total: 0, seen: [], complete: true };
  test('warns if something adds nodes', async () => {
    const source = 'Karpenter’s NodePool small';
    expect(await judge({ nodes: { ...none, source }, workload: {} })).toMatchObject({
      status: 'warn',
      message: 'The cluster has no nodes yet. The first pods will wait a few minutes for one.',
      evidence: [`nodes: none; ${source} adds them`],
    });
  });
  test('fails with that reason if nothing does', async () => {
    expect(await judge({ nodes: none, workload: {} })).toMatchObject({
      status: 'fail',
      message: 'The cluster has no nodes.',
    });
  });
  test('says nothing about the processors of its nodes', async () => {
    const results = await runCheck('XV-810', {
      objects: [makeWorkload()],
      facts: { nodes: none },
    });
    expect(results.map(({ status }) => status)).toEqual(['skip', 'skip']);
  });
});

test('Fargate nodes are full by design: more come if a profile selects the namespace', async () => {
  const fargate = {
    ...taint('eks.amazonaws.com/compute-type', 'fargate'),
    ...free(0),
    labels: { 'eks.amazonaws.com/compute-type': 'fargate' },
  };
  const result = await judge({
    nodes: allNodes(makeNode('fargate-ip-10-0-0-1', fargate)),
    workload: {},
  });
  expect(result?.status).toBe('warn');
  expect(result?.remedies?.filter(({ changes }) => changes)).toEqual([]);
  expect(result?.remedies?.[0]?.text).toContain('Fargate profile');
});

describe('the taint of the control plane', () => {
  const key = 'node-role.kubernetes.io/control-plane';
  test('is removed if there is no other node', async () => {
    expect((await onNodesWith(key))?.remedies?.[0]?.command).toBe(
      `kubectl taint nodes --all ${key}-`,
    );
  });
  test('stays if there is a worker node', async () => {
    const nodes = allNodes(makeNode('n1', taint(key)), makeNode('n2', free(0)));
    const advice = JSON.stringify((await judge({ nodes, workload: {} }))?.remedies);
    expect(advice).toContain('Add worker nodes');
    expect(advice).not.toContain('--all');
  });
});

test('full nodes are only a warning with a cluster autoscaler', async () => {
  const nodes = allNodes(makeNode('n1', free(0)));
  expect(await judge({ nodes, workload: {} })).toMatchObject({ status: 'fail' });
  expect(
    await judge({ nodes: { ...nodes, source: 'the cluster autoscaler' }, workload: {} }),
  ).toMatchObject({ status: 'warn' });
});
