import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

describeCluster('a restart', (cluster) => {
  test('stops before it writes if the quota has no room for its extra pod, and says how to continue', async () => {
    const { run, kubectl, paste } = await openWorkplace(cluster, await makeNamespace(cluster));
    await run(['install', '--preset=evaluation', '--memory=256Mi:1Gi', '--yes']);
    await kubectl('create', 'quota', 'team', '--hard=limits.memory=1536Mi');
    await kubectl('wait', 'quota/team', '--for=jsonpath={.status.used.limits\\.memory}=1Gi');

    const refused = await run(['restart', '--yes']);
    expect(refused).toMatchObject({ code: 3, stderr: expect.stringContaining('the extra pod') });
    expect(refused.stderr).toMatch(/deploy restart --yes --skip-check.XV-802=REASON/);
    expect((await kubectl('get', 'deployment/xerv', '-o=json')).stdout).not.toContain(
      'restartedAt',
    );
    expect(await run(['restart', '--skip-check=XV-802=soon', '--dry-run'])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('XV-802 skipped: soon'),
    });

    const [upgrade] = /create-xerv-deploy upgrade .*/.exec(refused.stderr) ?? [];
    expect(await paste(`${upgrade} --yes`)).toMatchObject({ code: 0 });
    expect(await run(['restart', '--yes'])).toMatchObject({ code: 0 });
  });
});
