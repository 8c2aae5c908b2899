import { expect, test } from 'vitest';
import { describeCluster, eventually, kubectlJson } from '../support/cluster.ts';
import { startOwnCluster } from '../support/own-cluster.ts';
import { newPlace } from '../support/wizard.ts';

interface Pod {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly nodeName: string };
  readonly status: { readonly conditions?: readonly { type: string; status: string }[] };
}

const isReady = ({ status }: Pod) =>
  status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');

/** By default, Kubernetes evicts a pod only after five minutes. */
const tolerations = [
  {
    key: 'node.kubernetes.io/unreachable',
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds: 1,
  },
];

describeCluster('a Deployment with a volume, whose old pod is on a dead node', (shared) => {
  test('keeps its ready pod, unless the user skips the check', { tags: 'extended' }, async ({
    onTestFinished,
  }) => {
    const cluster = await startOwnCluster(shared);
    onTestFinished(() => cluster.stop(), 120_000);
    const { namespace, run, kubectl } = await newPlace(cluster);
    const listReadyPods = async () => {
      const list = ['get', 'pods', '-n', namespace];
      return (await kubectlJson<{ items: Pod[] }>(cluster, list)).items.filter(isReady);
    };
    const evictSoon = `--set-json=tolerations=${JSON.stringify(tolerations)}`;
    expect(await run(['install', '--persistence', evictSoon, '--yes'])).toMatchObject({ code: 0 });
    const [first] = await listReadyPods();
    const node = first?.spec.nodeName ?? '';

    await kubectl('annotate', 'node', node, 'test.xerv.io/behaviour=off');
    const successor = await eventually(
      async () => (await listReadyPods()).find(({ spec }) => spec.nodeName !== node),
      150_000,
    );

    const upgrade = ['upgrade', '--log-level=debug', '--yes'];
    for (const command of [upgrade, ['restart', '--yes']]) {
      const { code, stdout, stderr } = await run(command);
      expect(code, stdout + stderr).toBe(3);
      expect(stdout + stderr).toContain('XV-304');
      expect(await listReadyPods()).toEqual([successor]);
    }

    // The program should give up after 30 s. If it does not, its usual limit would outlast the test.
    const forced = await run([...upgrade, '--skip-check=XV-304=to see the harm', '--timeout=90s']);
    expect(forced.code, forced.stdout + forced.stderr).toBe(4);
    expect(forced.stderr).toContain(`Node ${node} `);
    expect(await listReadyPods()).toEqual([]);
    expect(await run(['status'])).toMatchObject({ code: 1 });

    const rolledBack = await run(['rollback', '--yes']);
    expect(rolledBack.code, rolledBack.stdout + rolledBack.stderr).toBe(0);
    expect(await listReadyPods()).toHaveLength(1);
    expect(await run(['status'])).toMatchObject({ code: 0 });

    // Once the node is back, the old pod goes, and nothing blocks the change.
    await kubectl('annotate', 'node', node, 'test.xerv.io/behaviour-');
    const gone = await kubectl('wait', `pod/${first?.metadata.name}`, '--for=delete');
    expect(gone).toMatchObject({ code: 0 });
    expect(await run(upgrade)).toMatchObject({ code: 0 });

    // A kubelet that returns can leave the node controller's mark on a pod. A restart cures that.
    const [last] = await listReadyPods();
    const conditions = [
      { type: 'Ready', status: 'False' },
      { type: 'ContainersReady', status: 'True' },
    ];
    const mark = [
      '--subresource=status',
      '--type=merge',
      '-p',
      JSON.stringify({ status: { conditions } }),
    ];
    expect(await kubectl('patch', `pod/${last?.metadata.name}`, ...mark)).toMatchObject({
      code: 0,
    });
    expect(await listReadyPods()).toEqual([]);
    const restarted = await run(['restart', '--yes']);
    expect(restarted.code, restarted.stdout + restarted.stderr).toBe(0);
    expect(await listReadyPods()).toHaveLength(1);
  });
});
