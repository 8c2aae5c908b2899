import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

const breaking = ['upgrade', '--image=ghcr.io/ml-rust/xerv:never-ready', '--timeout=5s', '--yes'];

describeCluster('a broken pod that fills the quota', (cluster) => {
  test('blocks no way back to the pod that still runs', async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    const image = '--image=ghcr.io/ml-rust/xerv:0.1.0';
    const pods = async () => (await kubectl('get', 'pods', '-o=name')).stdout;
    const quotaCounts = (count: number) =>
      kubectl('wait', 'quota/team', `--for=jsonpath={.status.used.pods}=${count}`);
    await run(['install', '--preset=evaluation', image, '--yes']);
    await kubectl('create', 'quota', 'team', '--hard=pods=2');
    await quotaCounts(1);
    const original = await pods();

    expect(await run([...breaking, '--rollback-on-failure'])).toMatchObject({
      code: 4,
      stdout: expect.stringContaining('Revision 1 is restored'),
    });
    await quotaCounts(1);

    for (const wayBack of [['rollback'], ['upgrade', image]]) {
      expect(await run(breaking)).toMatchObject({ code: 4 });
      await quotaCounts(2);
      const { code, stdout, stderr } = await run([...wayBack, '--yes']);
      expect(code, stdout + stderr).toBe(0);
      expect(stdout + stderr).not.toMatch(/XV-104|XV-802/);
      await quotaCounts(1);
      expect(await pods()).toBe(original);
    }
  });
});
