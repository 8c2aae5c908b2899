import { expect, test } from 'vitest';
import { applyRelease } from '../../src/apply/apply.ts';
import { SecretMaterial } from '../../src/values/secret-material.ts';
import type { Tree } from '../../src/values/tree.ts';
import { describeCluster, kubectlJson, makeNamespace } from '../support/cluster.ts';
import {
  install,
  makePlan,
  names,
  openDependencies,
  outcomeOf,
  run,
  targetOf,
} from '../support/release.ts';

describeCluster('upgrade', (cluster) => {
  const podsOf = async (namespace: string) =>
    (
      await kubectlJson<{
        items: { metadata: { uid: string }; spec: { containers: [{ image: string }] } }[];
      }>(cluster, ['get', 'pods', '-n', namespace])
    ).items;

  test('adds replicas and changes the image, and counts only new pods', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const raft: Tree = { dispatch: { backend: 'raft' }, replicaCount: 3, storage: { size: '1Gi' } };
    await install(deps, target, { values: raft });

    const events = await install(deps, target, {
      values: { ...raft, replicaCount: 5, image: { tag: '0.1.1' } },
    });

    expect(outcomeOf(events).message).toMatch(/\. XERV is running: 5 of 5 ready$/);
    const pods = await podsOf(target.namespace);
    expect(pods.map(({ spec }) => spec.containers[0].image)).toEqual(
      Array.from({ length: 5 }, () => 'ghcr.io/ml-rust/xerv:0.1.1'),
    );
    const rollouts = events.flatMap((event) => (event.type === 'rollout' ? [event] : []));
    expect(rollouts[0]?.ready).toBeLessThan(5);
  });

  test('creates a new Secret for a changed password, and deletes the old one once no revision needs it', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const change = async (password: string) => {
      const material = new SecretMaterial(`redis://:${password}@redis:6379`);
      const pending = [{ backend: 'redis', name: 'redis', key: 'url', material } as const];
      const draft = await makePlan(deps, target, { pending });
      const name = draft.secrets[0]?.name ?? '';
      const redis = { existingSecret: name, existingSecretKey: 'url' };
      const values = { dispatch: { backend: 'redis', redis } };
      const change = await makePlan(deps, target, { secrets: draft.secrets, values });
      const { result } = await run(applyRelease(deps, change, new AbortController().signal));
      expect(result.outcome).toBe('done');
      return { name, pods: (await podsOf(target.namespace)).map(({ metadata }) => metadata.uid) };
    };

    const first = await change('one');
    const same = await change('one');
    const other = await change('two');

    expect(same).toEqual(first);
    expect(other.name).not.toBe(first.name);
    expect(other.pods).not.toEqual(first.pods);
    const ours = async () =>
      (await names(cluster, 'secrets', target.namespace)).filter((name) =>
        name.startsWith('xerv-redis'),
      );
    // helm could still roll back to revision 1.
    expect(await ours()).toEqual([first.name, other.name].sort());

    for (const revision of ['1', '2'])
      await deps.api.delete(
        `/api/v1/namespaces/${target.namespace}/secrets/sh.helm.release.v1.xerv.v${revision}`,
      );
    await change('two');
    expect(await ours()).toEqual([other.name]);
  });
});
