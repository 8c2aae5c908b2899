import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Finding } from '../../src/checks/types.ts';
import { describeCluster, eventually, kubectl, makeNamespace } from '../support/cluster.ts';
import { applyObjects } from '../support/facts.ts';
import { findingsOf, openWorkplace } from '../support/on-cluster.ts';

const nodes = Array.from({ length: 6 }, (_, index) => `node-${index + 1}`);
const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const host = 'kubernetes.io/hostname';
const ours = { 'app.kubernetes.io/name': 'xerv' };

/** Nodes with 100 GiB of scratch space each. */
describeCluster('room beside other pods', (cluster) => {
  async function roomFor(namespace: string, values: object): Promise<Finding[]> {
    const { run, directory } = await openWorkplace(cluster, namespace);
    await writeFile(join(directory, 'values.json'), JSON.stringify(values));
    const findings = findingsOf(await run(['check', '-f', 'values.json', '-o', 'json']));
    return findings.filter(({ check }) => check === 'XV-801');
  }
  const pod = (namespace: string, name: string, labels: object, spec: object) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace, name, labels },
    spec: { containers: [{ name: 'x', image: 'x' }], ...spec },
  });
  /** The scheduler's message for an unschedulable pod. */
  const whyPending = (namespace: string, name: string) =>
    eventually(async () => {
      const path = '{.status.conditions[?(@.type=="PodScheduled")].message}';
      const args = ['-n', namespace, 'get', 'pod', name, '-o', `jsonpath=${path}`];
      const { stdout } = await kubectl(cluster, args);
      return stdout || undefined;
    }, 30_000);

  test('none of our pods fits beside pods that repel all others, as the scheduler confirms', async () => {
    const [namespace, elsewhere] = await Promise.all([
      makeNamespace(cluster),
      makeNamespace(cluster),
    ]);
    const rule = {
      topologyKey: host,
      labelSelector: { matchLabels: ours },
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
    };
    const affinity = { podAntiAffinity: { [required]: [rule] } };
    const guard = (nodeName: string) =>
      pod(elsewhere, `guard-${nodeName}`, {}, { nodeName, affinity });
    await applyObjects(cluster, nodes.slice(1).map(guard));
    expect(await roomFor(namespace, {})).toMatchObject([{ status: 'pass' }]);
    await applyObjects(cluster, [guard('node-1')]);
    const [found] = await roomFor(namespace, {});
    expect(found).toMatchObject({ status: 'fail' });
    expect(found?.evidence?.[0]).toContain("6 node(s) didn't match pod anti-affinity rules");
    expect(found?.evidence).toContain(
      `pod ${elsewhere}/guard-node-1: must not share a ${host} with these pods`,
    );
    await applyObjects(cluster, [pod(namespace, 'tried', ours, {})]);
    expect(await whyPending(namespace, 'tried')).toContain(
      "6 node(s) didn't satisfy existing pods anti-affinity rules",
    );
    // They have no access to other namespaces.
    expect(await roomFor(await makeNamespace(cluster), {})).toMatchObject([{ status: 'pass' }]);
    await kubectl(cluster, ['-n', elsewhere, 'delete', 'pod', '--all', '--wait', '--force']);
  });

  test('none of our pods fits beside pods that they must avoid', { tags: 'extended' }, async () => {
    const namespace = await makeNamespace(cluster);
    const rule = { topologyKey: host, labelSelector: { matchLabels: { app: 'noisy' } } };
    const away = { affinity: { podAntiAffinity: { [required]: [rule] } } };
    const noisy = (nodeName: string) =>
      pod(namespace, `noisy-${nodeName}`, { app: 'noisy' }, { nodeName });
    await applyObjects(cluster, nodes.slice(1).map(noisy));
    expect(await roomFor(namespace, away)).toMatchObject([{ status: 'pass' }]);
    await applyObjects(cluster, [noisy('node-1')]);
    const [found] = await roomFor(namespace, away);
    const words = "6 node(s) didn't match pod anti-affinity rules";
    expect(found).toMatchObject({ status: 'fail' });
    expect(found?.evidence?.[0]).toContain(words);
    await applyObjects(cluster, [pod(namespace, 'tried', {}, away)]);
    expect(await whyPending(namespace, 'tried')).toContain(words);
  });

  test('the stable pods fit beside pods that repel only the canary', {
    tags: 'extended',
  }, async () => {
    const [namespace, elsewhere] = await Promise.all([
      makeNamespace(cluster),
      makeNamespace(cluster),
    ]);
    const canary = { 'app.kubernetes.io/name': 'xerv-canary' };
    const rule = {
      topologyKey: host,
      labelSelector: { matchLabels: canary },
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
    };
    const affinity = { podAntiAffinity: { [required]: [rule] } };
    await applyObjects(
      cluster,
      nodes.map((nodeName) => pod(elsewhere, `guard-${nodeName}`, {}, { nodeName, affinity })),
    );
    const split = {
      serviceMesh: {
        enabled: true,
        provider: 'linkerd',
        linkerd: { trafficSplit: { enabled: true, canary: { image: { tag: '9' } } } },
      },
    };
    expect(await roomFor(namespace, {})).toMatchObject([{ status: 'pass' }]);
    const [found] = await roomFor(namespace, split);
    expect(found).toMatchObject({
      status: 'fail',
      message: expect.stringContaining('No replica of xerv-canary fits on your nodes'),
    });
    await applyObjects(cluster, [pod(namespace, 'tried', canary, {})]);
    expect(await whyPending(namespace, 'tried')).toContain(
      "6 node(s) didn't satisfy existing pods anti-affinity rules",
    );
    await kubectl(cluster, ['-n', elsewhere, 'delete', 'pod', '--all', '--wait', '--force']);
  });

  test('too much scratch space for a node: a smaller size is suggested', async () => {
    const namespace = await makeNamespace(cluster);
    const asks = (amount: string) => ({ resources: { requests: { 'ephemeral-storage': amount } } });
    expect(await roomFor(namespace, asks('90Gi'))).toMatchObject([{ status: 'pass' }]);
    const [found] = await roomFor(namespace, asks('101Gi'));
    expect(found).toMatchObject({
      status: 'fail',
      remedies: [
        { changes: [{ path: ['resources', 'requests', 'ephemeral-storage'], value: '100Gi' }] },
        {},
      ],
    });
    expect(found?.evidence?.[0]).toContain('6 Insufficient ephemeral-storage');
  });
});
