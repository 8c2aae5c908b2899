import { expect, test } from 'vitest';
import { uninstallRelease } from '../../src/apply/uninstall/uninstall-release.ts';
import { planUninstall } from '../../src/plan/uninstall/plan-uninstall.ts';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import {
  bundledChart,
  names,
  openDependencies,
  outcomeOf,
  run,
  runHelm,
  targetOf,
} from '../support/release.ts';

describeCluster('PVCs that are created while an uninstall deletes the data', (cluster) => {
  const never = new AbortController().signal;

  test('are deleted while the StatefulSet still creates more', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const { namespace } = target;
    const replicas = 15;
    const values = ['--set', `dispatch.backend=raft,replicaCount=${replicas},storage.size=1Gi`];
    await runHelm(cluster, 'helm4', ['install', 'xerv', bundledChart, '-n', namespace, ...values]);
    const plan = await eventually(async () => {
      const made = await planUninstall(deps, target);
      return made.claims.length > 0 ? made : undefined;
    });
    // Usually some do not exist yet. On a busy machine, all may have been created by now.
    await eventually(async () => {
      const { length } = await names(cluster, 'pvc', namespace);
      return length > plan.claims.length || length === replicas ? true : undefined;
    });

    const { events, result } = await run(uninstallRelease(deps, plan, { deleteData: true }, never));

    expect(await names(cluster, 'pvc', namespace)).toEqual([]);
    expect(result).toEqual({ outcome: 'done', exitCode: 0 });
    expect(outcomeOf(events).problems).toEqual([]);
  });
});
