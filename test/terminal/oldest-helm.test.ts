// @module-tag extended
import { expect, it } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

describeCluster('the oldest helm that we support', (cluster) => {
  it('installs, upgrades, rolls back and uninstalls', async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    const env = { XERV_DEPLOY_HELM: cluster.tools.oldestHelm };
    for (const args of [
      ['install', '--backend', 'raft', '--replicas', '3', '--yes'],
      ['upgrade', '--image', 'ghcr.io/ml-rust/xerv:0.1.1', '--yes'],
      ['rollback', '--confirm=xerv', '--yes'],
      ['uninstall', '--delete-data', '--confirm=xerv', '--yes'],
    ]) {
      const result = await run(args, { env });
      expect(result.stderr).toBe('');
      expect(result.code).toBe(0);
    }
    expect((await kubectl('get', 'all,pvc', '-o', 'name')).stdout).toBe('');
  });
});
