import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { applyRelease } from '../../src/apply/apply.ts';
import { paths } from '../../src/cluster/api/paths.ts';
import { workload } from '../../src/cluster/objects/objects.ts';
import type { ReadApi } from '../../src/cluster/types.ts';
import type { Tree } from '../../src/values/tree.ts';
import { describeCluster, kubectl, makeNamespace } from '../support/cluster.ts';
import type { HelmName } from '../support/on-cluster.ts';
import {
  bundledChart,
  install,
  openDependencies,
  planRollback,
  run,
  runHelm,
  targetOf,
} from '../support/release.ts';

const redis: Tree = { dispatch: { backend: 'redis', redis: { url: 'redis://redis:6379' } } };
const autoscaling: Tree = { enabled: true, minReplicas: 2, maxReplicas: 9 };
const keda: Tree = {
  enabled: true,
  minReplicaCount: 2,
  triggers: {
    cron: [{ timezone: 'UTC', start: '0 8 * * *', end: '0 18 * * *', desiredReplicas: 3 }],
  },
};

describeCluster('the number of pods', (cluster) => {
  async function changeAutoscalers(helm: HelmName): Promise<void> {
    const deps = await openDependencies(cluster, { helm });
    const { api } = deps;
    const namespace = await makeNamespace(cluster);
    const target = targetOf(cluster, namespace);
    const change = (values: Tree) =>
      replicasDuring(api, namespace, () =>
        install(deps, target, { values: { ...redis, ...values } }),
      );
    await install(deps, target, { values: { ...redis, replicaCount: 4 } });

    expect(await change({ autoscaling })).toEqual([4]);
    // As an autoscaler does it.
    await kubectl(cluster, ['scale', 'deployment/xerv', '--replicas=6', '-n', namespace]);
    expect(await change({ keda })).toEqual([6]);
    expect(await change({ replicaCount: 5 })).toEqual([6, 5]);
    // KEDA stops all pods, and a HorizontalPodAutoscaler starts none.
    await change({ keda });
    await kubectl(cluster, ['scale', 'deployment/xerv', '--replicas=0', '-n', namespace]);
    await change({ autoscaling });
    expect(await replicasOf(api, namespace)).toBeGreaterThan(0);
  }

  test('never drops while another autoscaler takes over (helm4)', { tags: 'strict' }, () =>
    changeAutoscalers('helm4'),
  );

  test('never drops while another autoscaler takes over (helm3)', { tags: 'extended' }, () =>
    changeAutoscalers('helm3'),
  );

  test('stays while a failed upgrade is rolled back', async () => {
    const deps = await openDependencies(cluster);
    const namespace = await makeNamespace(cluster);
    const target = targetOf(cluster, namespace);
    // helm 4 keeps the apply method that helm 3 used for the release.
    await install(await openDependencies(cluster, { helm: 'helm3' }), target, {
      values: { ...redis, autoscaling },
    });
    await kubectl(cluster, ['scale', 'deployment/xerv', '--replicas=5', '-n', namespace]);
    // helm applies the Deployment before the Ingress, which the API server refuses.
    const refused = {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: { name: 'refused' },
      spec: { rules: [{ host: 'not a host' }] },
    };
    const fixed = { ...redis, replicaCount: 5, extraObjects: [refused] };
    const flags = Object.entries(fixed).flatMap(([key, value]) => [
      ...['--set-json', `${key}=${JSON.stringify(value)}`],
    ]);
    const upgrade = ['upgrade', 'xerv', bundledChart, '-n', namespace, '--reset-values'];
    await expect(runHelm(cluster, 'helm4', [...upgrade, ...flags])).rejects.toThrow('not a host');

    const plan = await planRollback(deps, target, 1);
    const seen = await replicasDuring(deps.api, namespace, async () => {
      const { result } = await run(applyRelease(deps, plan.change, new AbortController().signal));
      expect(result.outcome).toBe('done');
    });

    expect(seen).toEqual([5]);
  });
});

async function replicasOf(api: ReadApi, namespace: string) {
  const read = await api.get(`${paths.deployments(namespace)}/xerv`, workload);
  return read.ok ? (read.value.spec.replicas ?? undefined) : undefined;
}

/** Runs an action, and returns each replica count that was requested meanwhile. */
async function replicasDuring(api: ReadApi, namespace: string, work: () => Promise<unknown>) {
  const seen = new Set([await replicasOf(api, namespace)]);
  let isOver = false;
  const watch = async () => {
    while (!isOver) {
      seen.add(await replicasOf(api, namespace));
      await pause(20);
    }
  };
  const watching = watch();
  await work().finally(() => {
    isOver = true;
  });
  await watching;
  seen.add(await replicasOf(api, namespace));
  return [...seen];
}
