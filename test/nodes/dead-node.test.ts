import { expect, it, onTestFinished } from 'vitest';
import { ensureTools } from '../../scripts/tools.mjs';
import { describeCluster, kubectlJson } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { stopNode } from './support/dead-node.ts';
import { ensureNodePrograms } from './support/programs.ts';
import { startRealCluster } from './support/real-cluster.ts';

interface PodList {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly spec: { readonly nodeName: string };
  }[];
}

describeCluster('a real node that dies', ({ programs }) => {
  it('is named by status and logs, until it returns', {
    tags: 'extended',
    timeout: 600_000,
  }, async () => {
    // On the shared cluster, the pods of other tests would die, too.
    const { cluster, stop } = await startRealCluster({
      programs,
      nodePrograms: await ensureNodePrograms(() => {}),
      tools: await ensureTools(),
      nodes: 3,
    });
    onTestFinished(stop);
    const { namespace, run, kubectl } = await openWorkplace(cluster, 'xerv');
    const install = ['install', '--backend=raft', '--replicas=3', '--yes'];
    const apart = ['--set=podAntiAffinity.type=required', '--set=minReadySeconds=0'];
    expect(await run([...install, ...apart])).toMatchObject({ code: 0 });
    const { items } = await kubectlJson<PodList>(cluster, ['get', 'pods', '-n', namespace]);
    const node = items.find(({ metadata }) => metadata.name === 'xerv-0')?.spec.nodeName ?? '';
    const waitForPod = (condition: string) =>
      kubectl('wait', 'pod/xerv-0', `--for=condition=${condition}`, '--timeout=150s');
    const namesNode = new RegExp(`Node ${node} of pod xerv-0 stopped answering`);

    const bringBack = await stopNode(cluster, node, onTestFinished);
    expect(await waitForPod('Ready=False')).toMatchObject({ code: 0 });

    const status = await run(['status']);
    expect(status.stdout + status.stderr).toMatch(namesNode);
    expect(status.code).toBe(1);

    // A request to the frozen kubelet would take 10 s, until its TLS handshake times out.
    const asked = Date.now();
    const logs = await run(['logs']);
    expect(Date.now() - asked).toBeLessThan(10_000);
    expect(logs).toMatchObject({ code: 0, stderr: expect.stringMatching(namesNode) });
    expect(new Set(logs.stdout.match(/^\[\S+]/gm))).toEqual(new Set(['[xerv-1]', '[xerv-2]']));

    bringBack();
    // The kubelet may report the pod as ready before it notices that the containers have died.
    const restarted = '--for=jsonpath={.status.containerStatuses[0].restartCount}=1';
    expect(await kubectl('wait', 'pod/xerv-0', restarted, '--timeout=150s')).toMatchObject({
      code: 0,
    });
    expect(await waitForPod('Ready')).toMatchObject({ code: 0 });

    const recovered = await run(['status']);
    expect(recovered.stdout + recovered.stderr).not.toContain('stopped answering');
    expect(recovered).toMatchObject({ code: 0 });
  });
});
