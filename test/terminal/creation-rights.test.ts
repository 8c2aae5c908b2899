import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

describeCluster('with a role that may create but not patch', (cluster) => {
  it('helm 3 installs, and for helm 4 the missing permission is named', async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    const user = `user-${randomBytes(4).toString('hex')}`;
    const kinds =
      'secrets,configmaps,services,serviceaccounts,pods,persistentvolumeclaims,deployments.apps,replicasets.apps';
    const verbs = '--verb=get,list,watch,create,update,delete';
    await kubectl('create', 'role', user, verbs, `--resource=${kinds}`);
    await kubectl('create', 'rolebinding', user, `--role=${user}`, `--user=${user}`);
    const install = ['install', '--as', user, '--replicas', '1', '--yes'];

    const refused = await run(install);
    expect(refused.stderr).toContain('patch deployments.apps');
    expect(refused.code).toBe(3);

    const installed = await run(install, { env: { XERV_DEPLOY_HELM: cluster.tools.helm3 } });
    expect(installed.stderr).toBe('');
    expect(installed.code).toBe(0);
  });
});
