import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { type HelmName, openWorkplace } from '../support/on-cluster.ts';
import { plainHelm, upstreamChart } from '../support/plain-helm.ts';

describeCluster('create-xerv-deploy rollback', (cluster) => {
  const open = async (helm?: HelmName) =>
    openWorkplace(cluster, await makeNamespace(cluster), helm && { helm });

  test('reuses a volume that an upgrade kept, which helm alone cannot do', async () => {
    const { run, kubectl } = await open('helm3');
    const install = ['install', '--preset', 'evaluation', '--persistence', '--yes'];
    expect(await run(install)).toMatchObject({ code: 0 });
    const volume = async () =>
      (await kubectl('get', 'pvc', '-o', 'jsonpath={.items[*].metadata.uid}')).stdout;
    const before = await volume();
    expect(await run(['upgrade', '--no-persistence', '--confirm=xerv:data'])).toMatchObject({
      code: 0,
    });

    const done = await run(['rollback', '--yes']);
    expect(done, done.stdout + done.stderr).toMatchObject({ code: 0 });
    expect(done.stdout).toContain('add PersistentVolumeClaim/xerv-data to helm’s record');
    expect(await volume()).toBe(before);
    const workload = await kubectl('get', 'deployment', 'xerv', '-o', 'yaml');
    expect(workload.stdout).toContain('claimName: xerv-data');
  });

  test('says what a newer chart changes, and how to undo it', async () => {
    const { run, namespace, kubectl } = await open();
    await plainHelm(cluster, { namespace }, ['install', 'xerv', upstreamChart]);
    await kubectl('rollout', 'status', 'deployment/xerv', '--timeout=120s');

    const plan = JSON.parse((await run(['plan', '-o', 'json'])).stdout);
    expect(plan.wayBack).toMatch(/^create-xerv-deploy rollback 1 /);
    expect(plan.upgradeNotes).toContainEqual({
      of: 'chart',
      version: '0.2.0',
      note: expect.stringMatching(/^persistence\.enabled is false by default/),
    });
    const review = (await run(['upgrade', '--dry-run'])).stdout;
    expect(review).toMatch(/Chart 0\.2\.0: persistence\.enabled is false by default/);
    expect(review).toMatch(/To undo +create-xerv-deploy rollback 1 /);
    const kept = (await run(['upgrade', '--persistence', '--dry-run'])).stdout;
    expect(kept).not.toContain('persistence.enabled is false');
  });
});
