// @module-tag extended
import { expect, onTestFinished, test } from 'vitest';
import { applyRelease } from '../../src/apply/apply.ts';
import type { Tree } from '../../src/values/tree.ts';
import { describeCluster, kubectl, kubectlJson, makeNamespace } from '../support/cluster.ts';
import {
  killWhen,
  stepsDone,
  stepsPlanned,
  upgradeOnceFree,
  whenDone,
  withMajority,
} from '../support/guided.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { deployPipeline } from '../support/pipeline.ts';
import {
  install as installRelease,
  makePlan,
  openDependencies,
  outcomeOf,
  run,
  setReleaseStatus,
  targetOf,
} from '../support/release.ts';

const install = [
  ...['install', '--backend', 'raft', '--replicas', '3', '--storage-size', '1Gi', '--yes'],
];
const larger = ['--storage-size', '2Gi'];

describeCluster('larger volumes', (cluster) => {
  const uids = async (kind: string, namespace: string) => {
    const { items } = await kubectlJson<{ items: { metadata: { uid: string } }[] }>(cluster, [
      ...['get', kind, '-n', namespace],
    ]);
    return items.map(({ metadata }) => metadata.uid);
  };

  const sizes = async (namespace: string) => {
    const claims = await kubectlJson<{ items: { status: { capacity: { storage: string } } }[] }>(
      cluster,
      ['get', 'pvc', '-n', namespace],
    );
    const set = await kubectlJson<{
      spec: { volumeClaimTemplates: { spec: { resources: { requests: { storage: string } } } }[] };
    }>(cluster, ['get', 'statefulset', 'xerv', '-n', namespace]);
    return [
      ...claims.items.map(({ status }) => status.capacity.storage),
      ...set.spec.volumeClaimTemplates.map(({ spec }) => spec.resources.requests.storage),
    ];
  };

  test('grow in the planned steps while every pod keeps running, unless a quota is too small', {
    tags: 'strict',
  }, async () => {
    const namespace = await makeNamespace(cluster);
    const place = await openWorkplace(cluster, namespace);
    const { api } = await openDependencies(cluster);
    expect((await place.run(install)).code).toBe(0);
    const before = [await uids('pvc', namespace), await uids('pod', namespace)];
    const planned = await stepsPlanned(place, larger);

    // One of them may grow, all three may not.
    await place.kubectl('create', 'quota', 'disks', '--hard=requests.storage=5Gi');
    await place.kubectl(
      ...['wait', 'quota/disks', '--for=jsonpath={.status.used.requests\\.storage}=3Gi'],
    );
    const full = await place.run(['upgrade', ...larger, '--yes']);
    expect(full.code).toBe(3);
    expect(full.stderr).toContain('3Gi more of requests.storage, but quota disks has 2Gi left');
    expect(await sizes(namespace)).toEqual(['1Gi', '1Gi', '1Gi', '1Gi']);
    await place.kubectl('delete', 'quota', 'disks');

    const { code, stdout, stderr } = await withMajority(api, namespace, () =>
      place.run(['upgrade', ...larger, '--yes', '-o', 'json']),
    );

    expect(stderr).toBe('');
    expect(code, stdout).toBe(0);
    expect(planned).toEqual([
      'grow PVC data-xerv-0, data-xerv-1, data-xerv-2 to 2Gi',
      'replace StatefulSet xerv; its pods keep running on their volumes',
      expect.stringMatching(/^helm upgrade --install xerv \(.*1 changed/),
      expect.stringMatching(/^watch the pods/),
      'wait until the volumes of PVC data-xerv-0, data-xerv-1, data-xerv-2 have grown',
    ]);
    // The upgrade's only other effect is on disk.
    expect(stepsDone(stdout).slice(1)).toEqual(planned);
    expect([await uids('pvc', namespace), await uids('pod', namespace)]).toEqual(before);
    expect(await sizes(namespace)).toEqual(['2Gi', '2Gi', '2Gi', '2Gi']);
    expect(await stepsPlanned(place, [])).toEqual([expect.stringMatching(/^watch the pods/)]);

    const back = await place.run(['rollback', '--yes']);
    expect(back.code, back.stderr).toBe(0);
    // The volumes stay as large as they are, and the review says so.
    expect(back.stdout).toMatch(/Volumes +stay at 2Gi: they cannot shrink\n/);
    expect(await sizes(namespace)).toEqual(['2Gi', '2Gi', '2Gi', '1Gi']);
    expect([await uids('pvc', namespace), await uids('pod', namespace)]).toEqual(before);
  });

  test('an upgrade without flags completes one that was killed halfway', async () => {
    const namespace = await makeNamespace(cluster);
    const place = await openWorkplace(cluster, namespace, { helm: 'helm3' });
    expect((await place.run(install)).code).toBe(0);
    const before = [await uids('pvc', namespace), await uids('pod', namespace)];

    await killWhen(place, ['upgrade', ...larger], whenDone('replace'));
    const { code, stdout, stderr } = await upgradeOnceFree(place);

    expect(code, `${stdout}${stderr}`).toBe(0);
    expect([await uids('pvc', namespace), await uids('pod', namespace)]).toEqual(before);
    expect(await sizes(namespace)).toEqual(['2Gi', '2Gi', '2Gi', '2Gi']);
  });

  test('the old StatefulSet is created again if helm fails, and a volume may grow by a restart', async () => {
    const deps = await openDependencies(cluster);
    const namespace = await makeNamespace(cluster);
    const target = targetOf(cluster, namespace);
    const raft = (size: string): Tree => ({
      dispatch: { backend: 'raft' },
      replicaCount: 3,
      storage: { size },
    });
    await installRelease(deps, target, { values: raft('1Gi') });
    const [first, ...others] = await uids('pod', namespace);
    const refused = await makePlan(deps, target, { values: raft('2Gi') });
    // helm refuses, as if another helm were running.
    await setReleaseStatus(cluster, namespace, 'pending-upgrade');

    const failed = await run(applyRelease(deps, refused, new AbortController().signal));

    expect(failed.result).toEqual({ outcome: 'failed', exitCode: 4 });
    expect(outcomeOf(failed.events).state).toContain(
      'StatefulSet xerv was created again as it was',
    );
    expect((await sizes(namespace)).at(-1)).toBe('1Gi');
    expect(await uids('pod', namespace)).toEqual([first, ...others]);

    await setReleaseStatus(cluster, namespace, 'deployed');
    await kubectl(cluster, [
      ...['-n', namespace, 'annotate', 'pvc/data-xerv-0', 'test.xerv.io/behaviour=grow-on-restart'],
    ]);
    for (const pod of ['xerv-0', 'xerv-1'])
      await deployPipeline(cluster, namespace, `pods/${pod}:8080`);
    // The pipelines are saved in the working directory.
    const root = process.cwd();
    process.chdir((await openWorkplace(cluster, namespace)).directory);
    onTestFinished(() => process.chdir(root));
    const change = await makePlan(deps, target, { values: raft('3Gi') });
    // While it waits for the volume, its clock is a hundred times faster.
    let isClockFast = false;
    let skipped = 0;
    let started = 0;
    let restarted = 0;
    const now = () => Date.now() + skipped;
    const sleep: typeof deps.sleep = async (milliseconds, signal) => {
      if (!isClockFast) return deps.sleep(milliseconds, signal);
      skipped += milliseconds;
      return deps.sleep(milliseconds / 100, signal);
    };
    const { result, events } = await run(
      applyRelease({ ...deps, now, sleep }, change, new AbortController().signal),
      (event) => {
        const text = JSON.stringify(event);
        if (/wait until the volumes.*started/.test(text)) [isClockFast, started] = [true, now()];
        if (text.includes('Pod xerv-0 restarts')) [isClockFast, restarted] = [false, now()];
      },
    );

    expect(result.outcome).toBe('done');
    expect(restarted - started).toBeGreaterThanOrEqual(120_000);
    expect(await sizes(namespace)).toEqual(['3Gi', '3Gi', '3Gi', '3Gi']);
    const after = await uids('pod', namespace);
    const { xerv, next } = outcomeOf(events);
    expect(xerv).toMatchObject([
      { pipelines: ['hello@v1'] },
      { pipelines: ['hello@v1'] },
      { pipelines: [] },
    ]);
    expect(next.join()).not.toMatch(/xerv-\d-hello/);
    expect(after).not.toContain(first);
    expect(after).toEqual(expect.arrayContaining(others));
  });

  test('are refused if their class does not allow them; a StatefulSet is replaced without a restart', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl } = await openWorkplace(cluster, namespace);
    expect((await run([...install, '--storage-class', 'fixed'])).code).toBe(0);
    const before = [await uids('pvc', namespace), await uids('pod', namespace)];
    const fixed = await run(['upgrade', ...larger, '--yes']);
    expect(fixed.code).toBe(3);
    expect(fixed.stderr).toContain('The volumes cannot grow to 2Gi.');
    expect(await sizes(namespace)).toEqual(['1Gi', '1Gi', '1Gi', '1Gi']);

    const ordered = await run(['upgrade', '--set', 'podManagementPolicy=OrderedReady', '--yes']);

    expect(ordered.code, ordered.stderr).toBe(0);
    expect(ordered.stdout).toContain(
      'replace StatefulSet xerv; its pods keep running on their volumes',
    );
    const policy = ['get', 'sts', 'xerv', '-o', 'jsonpath={.spec.podManagementPolicy}'];
    expect((await kubectl(...policy)).stdout).toBe('OrderedReady');
    expect([await uids('pvc', namespace), await uids('pod', namespace)]).toEqual(before);
  });
});
