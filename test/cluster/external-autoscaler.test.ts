import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { type HelmName, openWorkplace } from '../support/on-cluster.ts';

describeCluster('an autoscaler outside the release', (cluster) => {
  test.for(['helm4'] as const)('with %s, gets the replicas, and no pod stops', handOver);
  test.for(['helm3'] as const)('with %s, too', { tags: 'extended' }, handOver);

  async function handOver(helm: HelmName): Promise<void> {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster), { helm });
    const expectCode = async (line: string, expected: number) => {
      const { code, stdout, stderr } = await run(line.split(' '));
      expect(code, stdout + stderr).toBe(expected);
      return (stdout + stderr).replace(/\s+/g, ' ');
    };
    const pods = async () => (await kubectl('get', 'pods', '-o', 'name')).stdout;

    await expectCode(
      'install --backend redis --redis-url redis://queue.example.com:6379 --replicas 2 --set minReadySeconds=0 --yes',
      0,
    );
    await kubectl('autoscale', 'deployment/xerv', '--name=platform', '--min=4', '--max=8');
    // The autoscaler may take 15 seconds to act, so this writes what it would.
    await kubectl(
      ...['patch', 'deployment/xerv', '--subresource=scale', '--type=merge'],
      ...['--field-manager=kube-controller-manager', '-p', '{"spec":{"replicas":4}}'],
    );
    await kubectl('rollout', 'status', 'deployment/xerv');
    const before = await pods();
    expect(before.trim().split('\n')).toHaveLength(4);

    if (helm === 'helm4') {
      const refusal = await expectCode('upgrade --log-level warn --force-conflicts --yes', 3);
      expect(refusal).toContain('HorizontalPodAutoscaler platform scales');
      expect(refusal).toContain('leave a controller’s fields alone');
      expect(refusal).toContain('--set externalAutoscaler=true');
    }
    await expectCode('upgrade --set externalAutoscaler=true --yes', 0);

    expect(await pods()).toBe(before);
    expect(await expectCode('status', 0)).toContain('HPA platform');
  }
});
