import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { applyObjects } from '../support/facts.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';

const rbac = 'rbac.authorization.k8s.io';

describeCluster('an uninstall or upgrade without every permission to delete', (cluster) => {
  it('is refused before it starts if PVCs cannot be deleted, but may keep them', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl } = await openWorkplace(cluster, namespace);
    const user = `user-${randomBytes(4).toString('hex')}`;
    const metadata = { name: user, namespace };
    const claims = ['get', 'list', 'watch', 'create', 'update', 'patch'];
    await applyObjects(cluster, [
      {
        apiVersion: `${rbac}/v1`,
        kind: 'Role',
        metadata,
        rules: [
          {
            apiGroups: [''],
            resources: ['secrets', 'configmaps', 'services', 'serviceaccounts', 'pods', 'pods/log'],
            verbs: ['*'],
          },
          { apiGroups: ['apps', 'policy'], resources: ['*'], verbs: ['*'] },
          { apiGroups: [''], resources: ['persistentvolumeclaims'], verbs: claims },
        ],
      },
      {
        apiVersion: `${rbac}/v1`,
        kind: 'RoleBinding',
        metadata,
        roleRef: { apiGroup: rbac, kind: 'Role', name: user },
        subjects: [{ apiGroup: rbac, kind: 'User', name: user }],
      },
    ]);
    const raft = ['--backend', 'raft', '--replicas', '3', '--storage-size', '1Gi'];
    expect((await run(['install', ...raft, '--yes'])).code).toBe(0);
    const erase = ['uninstall', '--as', user, '--delete-data', '--confirm=xerv', '-o', 'json'];

    for (const more of [[], ['--dry-run']]) {
      const refused = await run([...erase, ...more]);
      expect(refused.code).toBe(3);
      expect(outcomeOf(refused)).toMatchObject({
        outcome: 'failed',
        state: 'Nothing was changed.',
        problems: [{ message: expect.stringContaining('no permission to delete PVCs') }],
      });
    }
    expect((await kubectl('get', 'sts', '-o', 'name')).stdout).toContain('xerv');

    const kept = await run(['uninstall', '--as', user, '--yes', '-o', 'json']);
    expect(kept.code, kept.stderr).toBe(0);
    expect(outcomeOf(kept).state).toContain('The data is kept in data-xerv-0');
  });

  it('is refused if it would leave an object that the user may not delete', async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    const user = `user-${randomBytes(4).toString('hex')}`;
    const core = 'secrets,configmaps,services,serviceaccounts,pods,persistentvolumeclaims';
    await kubectl('create', 'role', user, '--verb=*', `--resource=${core},deployments.apps`);
    await kubectl('create', 'rolebinding', user, `--role=${user}`, `--user=${user}`);
    const budget = ['--set', 'podDisruptionBudget.enabled=true'];
    expect((await run(['install', '--replicas', '1', ...budget, '--yes'])).code).toBe(0);
    const without = [
      'upgrade',
      '--as',
      user,
      '--set',
      'podDisruptionBudget.enabled=false',
      '--yes',
    ];
    const { code, stderr } = await run(without);
    expect(stderr).toContain('delete poddisruptionbudgets.policy');
    expect(code).toBe(3);
  });
});
