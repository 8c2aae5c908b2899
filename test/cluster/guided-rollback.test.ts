import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { stepsDone, withMajority } from '../support/guided.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { openDependencies } from '../support/release.ts';

describeCluster('a rollback that helm alone cannot do', (cluster) => {
  test.each([
    ['adds members that a failed upgrade removed', 5, 3],
    ['removes members that were added by hand after a failed upgrade', 3, 5],
  ])('%s', { tags: 'extended' }, async (_, before, scaled) => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    await run(['install', '--backend', 'raft', '--replicas', `${before}`, '--yes']);
    const broken = ['--image', 'ghcr.io/ml-rust/xerv:0.1.0-crash-loop', '--replicas', '3'];
    expect(await run(['upgrade', ...broken, '--confirm=xerv'])).toMatchObject({ code: 4 });
    await kubectl('scale', 'statefulset/xerv', `--replicas=${scaled}`);

    const back = await run(['rollback', '--confirm=xerv', '--manual-changes=overwrite']);

    expect(back.stdout).toContain(`XERV is running: ${before} of ${before} ready`);
  });

  test('keeps the size of a PVC that the failed upgrade has grown', {
    tags: 'extended',
  }, async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    await run(['install', '--persistence', '--persistence-size', '5Gi', '--yes']);
    const broken = ['--image', 'ghcr.io/ml-rust/xerv:0.1.0-crash-loop', '--persistence-size=20Gi'];

    const { stdout, stderr } = await run(['upgrade', ...broken, '--rollback-on-failure', '--yes']);

    expect(stdout + stderr).toContain('The change failed, and is rolled back.');
    const size = await kubectl('get', 'pvc', '-o', 'jsonpath={..requests.storage}');
    expect(size.stdout).toBe('20Gi');
    expect(await run(['status'])).toMatchObject({ code: 0 });
  });

  test('removes added raft members and keeps larger volumes, also after a failed upgrade', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl } = await openWorkplace(cluster, namespace, { helm: 'helm3' });
    const { api } = await openDependencies(cluster);
    const raft = ['--backend', 'raft', '--replicas', '3', '--storage-size', '1Gi'];
    expect(await run(['install', ...raft, '--yes'])).toMatchObject({ code: 0 });
    const volumes = async (field: string) =>
      (await kubectl('get', 'pvc', '-o', `jsonpath={.items[*].${field}}`)).stdout.split(' ');
    const before = await volumes('metadata.uid');
    const larger = ['--replicas', '5', '--storage-size', '2Gi'];
    expect(await run(['upgrade', ...larger, '--yes'])).toMatchObject({ code: 0 });
    const failing = ['--image', 'ghcr.io/ml-rust/xerv:0.1.0-crash-loop', '--storage-size', '3Gi'];
    expect(await run(['upgrade', ...failing, '--yes'])).toMatchObject({ code: 4 });

    const done = await withMajority(api, namespace, () =>
      run(['rollback', '1', '--yes', '-o', 'json']),
    );

    expect(done.code, done.stdout + done.stderr).toBe(0);
    expect(stepsDone(done.stdout)).toEqual([
      'write the values to ./xerv-values.yaml',
      'remove raft members: 5 → 4 → 3',
      'replace StatefulSet xerv; its pods keep running on their volumes',
      expect.stringMatching(/^helm rollback xerv /),
      expect.stringMatching(/^watch the pods/),
    ]);
    // Volumes cannot shrink, and those of the members that left keep their data.
    expect((await volumes('metadata.uid')).slice(0, 3)).toEqual(before);
    expect(await volumes('spec.resources.requests.storage')).toEqual(Array(5).fill('3Gi'));
    const set = await kubectl('get', 'sts', 'xerv', '-o', 'jsonpath={.status.readyReplicas}');
    expect(set.stdout).toBe('3');
  });
});
