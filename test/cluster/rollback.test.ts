import { expect, test } from 'vitest';
import { applyRelease } from '../../src/apply/apply.ts';
import { dangersOf, typedNameFor } from '../../src/plan/summary/dangers.ts';
import type { ReleaseWriter } from '../../src/release/types.ts';
import type { Tree } from '../../src/values/tree.ts';
import { describeCluster, kubectl, kubectlJson, makeNamespace } from '../support/cluster.ts';
import {
  bundledChart,
  install,
  makePlan,
  openDependencies,
  outcomeOf,
  planRollback,
  run,
  runHelm,
  setReleaseStatus,
  shortGraces,
  targetOf,
} from '../support/release.ts';

describeCluster('rollback', (cluster) => {
  const read = <T>(kind: string, namespace: string) =>
    kubectlJson<{ readonly items: readonly T[] }>(cluster, ['get', kind, '-n', namespace]);

  /** A change that fails after helm has ended. */
  async function failChange(
    deps: ReleaseWriter,
    target: ReturnType<typeof targetOf>,
    values: Tree,
  ) {
    const change = await makePlan(deps, target, { values });
    const { result } = await run(
      applyRelease({ ...deps, gracePeriods: shortGraces }, change, new AbortController().signal),
    );
    expect(result.outcome).toBe('failed');
  }

  /** To the last revision that ran. */
  async function goBack(deps: ReleaseWriter, target: ReturnType<typeof targetOf>) {
    const plan = await planRollback(deps, target);
    const { events } = await run(applyRelease(deps, plan.change, new AbortController().signal));
    return { plan, events };
  }

  test('ends an upgrade that was interrupted, after the release’s name is typed', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    await install(deps, target);
    await install(deps, target, { values: { minReadySeconds: 1 } });
    await setReleaseStatus(cluster, target.namespace, 'pending-upgrade');

    // A helm that has just started may still finish, so nothing is planned yet.
    const later = { ...deps, now: () => Date.now() + 120_000 };
    const plan = await planRollback(later, target);
    expect(plan.findings.find(({ check }) => check === 'XV-901')).toMatchObject({
      status: 'warn',
      message: expect.stringMatching(/helm upgrade of release xerv started 2 minutes ago/),
    });
    expect(typedNameFor(target, dangersOf(plan))).toMatchObject({ yesIsEnough: false });
    const { events } = await run(applyRelease(deps, plan.change, new AbortController().signal));
    expect(outcomeOf(events)).toMatchObject({ outcome: 'done' });
    const read = await deps.releases.history({ namespace: target.namespace, name: target.release });
    expect(read.ok && read.value?.newest).toMatchObject({ revision: 3, status: 'deployed' });
  });

  test('expects only the conflicts that helm 4 meets with this revision', {
    tags: 'extended',
  }, async () => {
    const deps = await openDependencies(cluster, { helm: 'helm4' });
    const target = targetOf(cluster, await makeNamespace(cluster));
    const { namespace } = target;
    const chart = ['xerv', bundledChart, '-n', namespace];
    // helm 3 merges on the client, and so does helm 4 when it restores this revision.
    await runHelm(cluster, 'helm3', ['install', ...chart]);
    const onServer = ['--server-side=true', '--force-conflicts', '--set', 'minReadySeconds=1'];
    await runHelm(cluster, 'helm4', ['upgrade', ...chart, ...onServer]);
    const patch = JSON.stringify({ spec: { minReadySeconds: 2 } });
    const by = ['--field-manager=somebody', '-n', namespace];
    const patched = await kubectl(cluster, ['patch', 'deployment', 'xerv', '-p', patch, ...by]);
    expect(patched.code, patched.stderr).toBe(0);

    const plan = await planRollback(deps, target, 1);
    const { findings } = plan;

    expect(findings.find(({ check }) => check === 'XV-102')).toMatchObject({ status: 'pass' });
    const { events } = await run(applyRelease(deps, plan.change, new AbortController().signal));
    expect(outcomeOf(events)).toMatchObject({ outcome: 'done' });
  });

  test('keeps a volume that the restored revision does not use', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    await install(deps, target, { values: { persistence: { enabled: false } } });
    const persistence = { enabled: true, size: '1Gi' };
    await failChange(deps, target, { persistence, image: { tag: '0.1.0-crash-loop' } });

    const { plan, events } = await goBack(deps, target);

    expect(plan.preview.data).toMatchObject([{ claim: 'xerv-data', fate: 'kept' }]);
    expect(outcomeOf(events).problems).toEqual([]);
    expect(outcomeOf(events).outcome).toBe('done');
    const { items } = await read<{ metadata: { name: string } }>('pvc', target.namespace);
    expect(items.map(({ metadata }) => metadata.name)).toEqual(['xerv-data']);
  });
});
