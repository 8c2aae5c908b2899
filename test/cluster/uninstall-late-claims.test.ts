import { expect, onTestFinished, test } from 'vitest';
import { uninstallRelease } from '../../src/apply/uninstall/uninstall-release.ts';
import { planUninstall } from '../../src/plan/uninstall/plan-uninstall.ts';
import type { ReleaseWriter } from '../../src/release/types.ts';
import {
  describeCluster,
  eventually,
  kubectl,
  kubectlJson,
  makeNamespace,
} from '../support/cluster.ts';
import { apply } from '../support/pods.ts';
import {
  bundledChart,
  install,
  names,
  openDependencies,
  outcomeOf,
  run,
  runHelm,
  targetOf,
} from '../support/release.ts';

const raft = { dispatch: { backend: 'raft' }, storage: { size: '1Gi' } };

describeCluster('PVCs that are created while an uninstall deletes the data', (cluster) => {
  const never = new AbortController().signal;

  /** Acts as soon as PVC `data-xerv-0` is gone, before the uninstall notices. */
  function onceGone(deps: ReleaseWriter, act: () => Promise<void>): ReleaseWriter {
    let isDone = false;
    const get: typeof deps.api.get = async (path, ...rest) => {
      const answer = await deps.api.get(path, ...rest);
      const isGone = !answer.ok && answer.failure.kind === 'not-found';
      if (!isDone && isGone && path.endsWith('/persistentvolumeclaims/data-xerv-0')) {
        isDone = true;
        await act();
      }
      return answer;
    };
    return { ...deps, api: { ...deps.api, get } };
  }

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

  test('are deleted if they belong to the removed StatefulSet', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    await install(deps, target, { values: { ...raft, replicaCount: 3 } });
    const plan = await planUninstall(deps, target);
    // As if the controller had created the others later.
    const early = { ...plan, claims: plan.claims.slice(0, 1) };

    const { events, result } = await run(
      uninstallRelease(deps, early, { deleteData: true }, never),
    );

    expect(await names(cluster, 'pvc', target.namespace)).toEqual([]);
    expect(result).toEqual({ outcome: 'done', exitCode: 0 });
    expect(events).toContainEqual({
      type: 'removed',
      object: 'PersistentVolumeClaim data-xerv-2',
    });
  });

  test('stay and are reported if the StatefulSet is there again', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const { namespace } = target;
    await install(deps, target, { values: { ...raft, replicaCount: 2 } });
    const { apiVersion, kind, metadata, spec } = await kubectlJson<{
      metadata: { name: string; labels: object };
      spec: object;
      apiVersion: string;
      kind: string;
    }>(cluster, ['get', 'statefulset', 'xerv', '-n', namespace]);
    const { name, labels } = metadata;
    const plan = await planUninstall(deps, target);
    // Without data-xerv-1, as if the controller had created it later.
    const early = { ...plan, claims: plan.claims.slice(0, 1) };
    const again = onceGone(deps, async () => {
      await apply(cluster, namespace, { apiVersion, kind, spec, metadata: { name, labels } });
      await eventually(() => kubectl(cluster, ['get', 'pvc', 'data-xerv-0', '-n', namespace]));
    });
    onTestFinished(async () => {
      await kubectl(cluster, ['delete', 'statefulset', 'xerv', '-n', namespace]);
    });

    const { events, result } = await run(
      uninstallRelease(again, early, { deleteData: true }, never),
    );

    expect(await names(cluster, 'pvc', namespace)).toEqual(['data-xerv-0', 'data-xerv-1']);
    expect(result).toEqual({ outcome: 'failed', exitCode: 4 });
    const why = expect.stringContaining('StatefulSet xerv uses it');
    expect(outcomeOf(events).problems).toMatchObject([{ why }, { why }]);
  });
});
