import { expect, test } from 'vitest';
import { readStatus } from '../../src/release/status/status.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { printed } from '../support/printed.ts';
import { install, openDependencies, runHelm, targetOf } from '../support/release.ts';

describeCluster('status', (cluster) => {
  test('shows a healthy release, as far as the user may see it', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    await install(deps, target, {
      values: { dispatch: { backend: 'raft' }, replicaCount: 3, storage: { size: '1Gi' } },
    });

    const status = await readStatus(deps, target);

    expect(status).toMatchObject({
      health: 'healthy',
      summary: 'Release xerv is deployed at revision 1. 3 of 3 pods are ready.',
      release: { revision: 1, status: 'deployed', chartName: 'xerv' },
      backend: 'raft',
      workloads: [{ kind: 'StatefulSet', name: 'xerv', ready: 3, wanted: 3, updated: 3 }],
      claims: [{ name: 'data-xerv-0', phase: 'Bound' }, {}, {}],
      diagnoses: [],
      notices: [],
      problems: [],
    });
    expect(status.pods.map(({ name, state }) => `${name} ${state}`)).toEqual([
      'xerv-0 ready',
      'xerv-1 ready',
      'xerv-2 ready',
    ]);

    // Users who may see less of it.
    const viewed = await readStatus(await openDependencies(cluster, { user: 'viewer' }), target);
    expect(viewed).toMatchObject({
      health: 'unknown',
      summary: expect.stringMatching(
        /no permission to read helm's record .* 3 of 3 pods are ready\.$/,
      ),
      release: undefined,
      workloads: [{ kind: 'StatefulSet', name: 'xerv', ready: 3, wanted: 3 }],
      pods: [{ name: 'xerv-0', state: 'ready' }, {}, {}],
      claims: [{ name: 'data-xerv-0' }, {}, {}],
      diagnoses: [],
      problems: [{ message: expect.stringContaining("helm's record") }],
    });
    const unseen = await readStatus(await openDependencies(cluster, { user: 'nobody' }), target);
    expect(unseen.health).toBe('unknown');
    expect(unseen.problems[0]?.message).toContain("read helm's record for release xerv");
  });

  test('names the volumes of an earlier release, and another namespace with XERV', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const other = targetOf(cluster, await makeNamespace(cluster));
    const values = { dispatch: { backend: 'raft' }, replicaCount: 1, storage: { size: '1Gi' } };
    await install(deps, target, { values });
    await install(deps, other);
    await runHelm(cluster, 'helm4', ['uninstall', 'xerv', '-n', target.namespace]);

    const status = await readStatus(deps, target);

    expect(status.health).toBe('absent');
    expect(status.summary).toContain('An earlier one left its data: data-xerv-0.');
    expect(printed(status.problems[0]?.next)).toContain(
      `status --context ${cluster.context} -n ${other.namespace}`,
    );
  });
});
