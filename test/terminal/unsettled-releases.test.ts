import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { plainHelm, upstreamChart } from '../support/plain-helm.ts';
import { setReleaseStatus } from '../support/release.ts';

describeCluster('an interrupted or failed release', (cluster) => {
  it('is removed by the printed command, which keeps the data', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl } = await openWorkplace(cluster, namespace);
    // Its chart does not protect the claim: helm's own uninstall would delete it.
    await plainHelm(cluster, { namespace }, ['install', 'xerv', upstreamChart]);
    await setReleaseStatus(cluster, namespace, 'pending-install');
    const claim = async () =>
      (await kubectl('get', 'pvc', '-o', 'jsonpath={.items[*].metadata.uid}')).stdout;
    const before = await claim();

    const refused = await run(['upgrade', '--yes', '-o', 'json']);
    expect(refused.code).toBe(3);
    const [, advised = ''] = /install again: create-xerv-deploy ([^"]*)/.exec(refused.stdout) ?? [];
    const status = await run(['status']);
    expect(status.stdout).toContain('a helm install started');
    expect(status.stdout).toContain(advised);
    expect(await run([...advised.split(' '), '--yes'])).toMatchObject({ code: 0 });

    expect(await claim()).toBe(before);
    expect((await run(['install', '--persistence', '--yes'])).code).toBe(0);
    expect(await claim()).toBe(before);
  });
});

describeCluster('a release in a namespace that is being deleted', (cluster) => {
  it('is reported as failing, with a way to save the volumes', { tags: 'extended' }, async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl } = await openWorkplace(cluster, namespace);
    const raft = ['--backend', 'raft', '--replicas', '3', '--storage-size', '1Gi'];
    expect((await run(['install', ...raft, '--yes'])).code).toBe(0);
    const hold = (finalizers: readonly string[]) =>
      kubectl(
        'patch',
        'pod',
        'xerv-0',
        '-p',
        JSON.stringify({ metadata: { finalizers } }),
        '--type=merge',
      );
    await hold(['example.com/hold']);
    onTestFinished(async () => {
      await hold([]);
    });
    await kubectl('delete', 'namespace', namespace, '--wait=false');

    const status = JSON.parse((await run(['status', '-o', 'json'])).stdout);
    expect(status.health).toBe('failing');
    expect(status.summary).toMatch(/is being deleted, and with it every PVC in it\./);
    expect(status.problems[0].next).toMatch(
      /To keep the volumes and their data, run this now: kubectl .* patch pv pvc-/,
    );
    const removed = await run(['uninstall', '--yes', '--timeout', '2s']);
    expect(removed.code).toBe(4);
    expect(removed.stdout + removed.stderr).toContain(
      'with it every PVC in it. To keep the volumes',
    );
    expect(removed.stdout + removed.stderr).not.toMatch(
      /data is still there|used again by a later install/,
    );
  });
});

describeCluster('a release with an object that a finalizer holds', (cluster) => {
  async function installHeld() {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    expect((await run(['install', '--yes'])).code).toBe(0);
    const hold = (finalizers: readonly string[]) =>
      kubectl(
        'patch',
        'service',
        'xerv',
        '--type=merge',
        '-p',
        JSON.stringify({ metadata: { finalizers } }),
      );
    await hold(['example.com/hold']);
    onTestFinished(async () => void (await hold([])));
    return { run, kubectl, letGo: () => hold([]) };
  }

  it('is not reported as fully removed', { tags: 'extended' }, async () => {
    const { run } = await installHeld();

    const { stdout } = await run(['uninstall', '--yes', '--timeout', '10s']);

    expect(stdout).toContain('not all of its objects');
    expect(stdout).not.toContain('objects removed by helm');
  });

  it('is removed if the finalizer goes after a minute, and not installed again before', {
    tags: 'extended',
  }, async () => {
    const { run, kubectl, letGo } = await installHeld();

    const removing = run(['uninstall', '--yes']);
    await kubectl('wait', 'deployment/xerv', '--for=delete', '--timeout=60s');
    await setTimeout(60_000);
    const early = await run(['install', '--yes']);
    await letGo();
    const { code, stdout, stderr } = await removing;

    expect(early.code).toBe(3);
    expect(early.stderr).toContain('Service xerv is still being deleted.');
    expect(code, stdout + stderr).toBe(0);
    expect(stdout + stderr).toContain('The cluster is still deleting Service xerv.');
    expect(stdout + stderr).not.toContain('finalizer');
    expect((await run(['install', '--yes'])).code).toBe(0);
  });
});
