import { expect, test } from 'vitest';
import { uninstallRelease } from '../../src/apply/uninstall/uninstall-release.ts';
import { planUninstall } from '../../src/plan/uninstall/plan-uninstall.ts';
import type { ReleaseEvent } from '../../src/release/events.ts';
import type { ReleaseWriter } from '../../src/release/types.ts';
import { describeCluster, kubectl, kubectlJson, makeNamespace } from '../support/cluster.ts';
import { untilHookRuns, waitingHook } from '../support/hooks.ts';
import { apply, endPod } from '../support/pods.ts';
import {
  install,
  names,
  openDependencies,
  outcomeOf,
  run,
  runHelm,
  setReleaseStatus,
  targetOf,
  upstreamChart,
} from '../support/release.ts';

const raft = { dispatch: { backend: 'raft' }, replicaCount: 3, storage: { size: '1Gi' } };

describeCluster('uninstall', (cluster) => {
  const never = new AbortController().signal;

  const uninstall = async (
    deps: ReleaseWriter,
    target: ReturnType<typeof targetOf>,
    options: { deleteData: boolean; timeoutSeconds?: number },
  ) => {
    const plan = await planUninstall(deps, target);
    expect(plan.problems).toEqual([]);
    return { plan, ...(await run(uninstallRelease(deps, plan, options, never))) };
  };

  /** By somebody else's pod. */
  const holdFirstClaim = (namespace: string) =>
    apply(cluster, namespace, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'backup' },
      spec: {
        containers: [{ name: 'backup', image: 'registry.example/backup:1' }],
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-xerv-0' } }],
      },
    });

  const kept = (events: readonly ReleaseEvent[]) =>
    events.flatMap((event) => (event.type === 'kept' ? [event.object] : []));

  test('deletes the volumes if the release was removed after the review, and none if it was installed again', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const values = { ...raft, replicaCount: 1 };
    await install(deps, target, { values });
    const ofRelease = await planUninstall(deps, target);
    await uninstall(deps, target, { deleteData: false });
    const ofVolumes = await planUninstall(deps, target);
    await install(deps, target, { values });

    const own = await openDependencies(cluster);
    const refused = await run(uninstallRelease(own, ofVolumes, { deleteData: true }, never));

    expect(refused.result).toEqual({ outcome: 'failed', exitCode: 3 });
    expect(await names(cluster, 'pvc', target.namespace)).toEqual(['data-xerv-0']);
    await uninstall(deps, target, { deleteData: false });

    const { result } = await run(uninstallRelease(deps, ofRelease, { deleteData: true }, never));

    expect(result.outcome).toBe('done');
    expect(await names(cluster, 'pvc', target.namespace)).toEqual([]);
  });

  test('names the volumes that their class retains', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    await install(deps, target, {
      values: { ...raft, replicaCount: 1, storage: { size: '1Gi', class: 'retain' } },
    });

    const { plan, events, result } = await uninstall(deps, target, { deleteData: true });

    expect(plan.claims[0]?.onDelete).toContain('stays as Released');
    expect(result.outcome).toBe('done');
    const volume = kept(events).find((object) => object.startsWith('PersistentVolume '));
    const name = volume?.split(' ')[1] ?? '';
    const { status } = await kubectlJson<{ status: { phase: string } }>(cluster, [
      ...['get', 'pv', name],
    ]);
    expect(status.phase).toBe('Released');
    await kubectl(cluster, ['delete', 'pv', name]);
  });

  test('keeps the volume of a release of upstream 0.1.0 whose uninstall was interrupted', async () => {
    const deps = await openDependencies(cluster);
    const namespace = await makeNamespace(cluster);
    await runHelm(cluster, 'helm4', ['install', 'xerv', upstreamChart, '-n', namespace]);
    await setReleaseStatus(cluster, namespace, 'uninstalling');

    const { plan, result } = await uninstall(deps, targetOf(cluster, namespace), {
      deleteData: false,
    });

    expect(plan.warnings).toHaveLength(1);
    expect(result.outcome).toBe('done');
    const { items } = await kubectlJson<{
      items: { metadata: { deletionTimestamp?: string } }[];
    }>(cluster, ['get', 'pvc', '-n', namespace]);
    expect(items.map(({ metadata }) => metadata.deletionTimestamp)).toEqual([undefined]);
    expect(await names(cluster, 'deployment', namespace)).toEqual([]);
  });

  test('says what is left after a cancellation, and a second uninstall removes it', {
    tags: 'extended',
  }, async () => {
    const deps = await openDependencies(cluster, { helm: 'helm3' });
    const target = targetOf(cluster, await makeNamespace(cluster));
    const extraObjects = [waitingHook('pre-delete')];
    await install(deps, target, { values: { ...raft, replicaCount: 2, extraObjects } });
    const plan = await planUninstall(deps, target);
    const controller = new AbortController();

    const ending = run(uninstallRelease(deps, plan, { deleteData: true }, controller.signal));
    await untilHookRuns(cluster, target.namespace).finally(() => controller.abort());

    const { events, result } = await ending;
    expect(result).toEqual({ outcome: 'cancelled', exitCode: 130 });
    expect(outcomeOf(events).state).toContain('partly removed');
    expect(await names(cluster, 'pvc', target.namespace)).toEqual(['data-xerv-0', 'data-xerv-1']);

    await kubectl(cluster, ['delete', 'pod/hook', '-n', target.namespace]);
    const [again] = await Promise.all([
      uninstall(deps, target, { deleteData: true }),
      untilHookRuns(cluster, target.namespace).then(() =>
        endPod(cluster, target.namespace, 'hook', 'shutDown'),
      ),
    ]);
    expect(again.result.outcome).toBe('done');
    expect(await names(cluster, 'pvc', target.namespace)).toEqual([]);
    expect(await names(cluster, 'statefulset', target.namespace)).toEqual([]);
  });

  test('says after a cancellation which volumes are left, and which pod uses them', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const retentionPolicy = { whenDeleted: 'Delete' };
    await install(deps, target, {
      values: {
        ...raft,
        replicaCount: 1,
        image: { tag: 'stuck-terminating' },
        storage: { size: '1Gi', retentionPolicy },
      },
    });
    const brokenOff = async (phase: ReleaseEvent['type'] | 'marked') => {
      const plan = await planUninstall(deps, target);
      const controller = new AbortController();
      const ending = run(
        uninstallRelease(deps, plan, { deleteData: true }, controller.signal),
        ({ type }) => {
          if (type === phase) controller.abort();
        },
      );
      if (phase === 'marked')
        await expect
          .poll(async () => (await claim()).metadata.deletionTimestamp, { timeout: 15_000 })
          .toBeDefined()
          .then(() => controller.abort());
      return outcomeOf((await ending).events);
    };
    const claim = () =>
      kubectlJson<{ metadata: { deletionTimestamp?: string } }>(cluster, [
        ...['get', 'pvc', 'data-xerv-0', '-n', target.namespace],
      ]);

    expect(await brokenOff('rollout')).toMatchObject({
      outcome: 'cancelled',
      state: `There is no release xerv in namespace ${target.namespace}. No PVC was deleted.`,
    });
    expect((await claim()).metadata.deletionTimestamp).toBeUndefined();

    // Somebody else's pod holds the claim.
    await kubectl(cluster, [
      ...['delete', 'pod', 'xerv-0', '--force', '--grace-period=0', '-n', target.namespace],
    ]);
    await holdFirstClaim(target.namespace);
    expect(await brokenOff('marked')).toMatchObject({
      outcome: 'cancelled',
      state: expect.stringContaining('Still there: data-xerv-0.'),
      problems: [
        {
          message: 'PVC data-xerv-0 is marked for deletion but still there.',
          why: expect.stringContaining('backup'),
        },
      ],
    });
  });

  test('says that a volume may be left if the server’s answer was lost', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    await install(deps, target, { values: { ...raft, replicaCount: 2 } });
    const lost = { ok: false, failure: { kind: 'unreachable', message: 'EOF' } } as const;
    let isAway = false;
    const api: typeof deps.api = {
      ...deps.api,
      delete: async (path, ...rest) => {
        const answer = await deps.api.delete(path, ...rest);
        return path.endsWith('/data-xerv-1') ? lost : answer;
      },
      get: async (path, ...rest) =>
        isAway && path.endsWith('/data-xerv-1') ? lost : deps.api.get(path, ...rest),
    };
    const plan = await planUninstall(deps, target);
    isAway = true;

    const { events, result } = await run(
      uninstallRelease({ ...deps, api }, plan, { deleteData: true, timeoutSeconds: 5 }, never),
    );

    expect(result).toEqual({ outcome: 'failed', exitCode: 4 });
    expect(outcomeOf(events)).toMatchObject({
      message: 'The release is removed, but it is unknown whether all of its data is.',
      state: 'Possibly still there: data-xerv-1.',
    });
    isAway = false;
    const answerLost = await run(
      uninstallRelease({ ...deps, api }, plan, { deleteData: true, timeoutSeconds: 5 }, never),
    );
    expect(answerLost.result.outcome).toBe('done');
  });

  test('keeps volumes that the StatefulSet would delete', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    await install(deps, target, { values: { ...raft, replicaCount: 2 } });
    const patch = { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } } };
    await kubectl(cluster, [
      ...['patch', 'statefulset', 'xerv', '-n', target.namespace, '--type=merge'],
      ...['-p', JSON.stringify(patch)],
    ]);
    await expect
      .poll(async () => (await planUninstall(deps, target)).claims, { timeout: 15_000 })
      .toMatchObject([{ deletedWithStatefulSet: true }, { deletedWithStatefulSet: true }]);

    const { result } = await uninstall(deps, target, { deleteData: false });

    expect(result.outcome).toBe('done');
    const claims = await kubectlJson<{ items: { metadata: { deletionTimestamp?: string } }[] }>(
      cluster,
      ['get', 'pvc', '-n', target.namespace],
    );
    expect(claims.items.map(({ metadata }) => metadata.deletionTimestamp)).toEqual([
      undefined,
      undefined,
    ]);
  });
});
