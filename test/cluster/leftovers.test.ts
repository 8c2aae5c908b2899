// @module-tag extended
import { expect, test } from 'vitest';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { apply, endPod } from '../support/pods.ts';

describeCluster('leftovers', (cluster) => {
  const open = async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl } = await openWorkplace(cluster, namespace);
    /** Runs a command that must exit with this code, and returns its output on one line. */
    const say = async (code: number, ...args: string[]) => {
      const result = await run(args);
      const output = result.stdout + result.stderr;
      expect(result.code, output).toBe(code);
      return output.replace(/\s+/g, ' ');
    };
    return { namespace, kubectl, say };
  };

  test('terminated pods get one note, and too few pods a warning', async () => {
    const { namespace, kubectl, say } = await open();
    const scaled = ['--set', 'autoscaling.enabled=true,autoscaling.maxReplicas=1'];
    const skip = '--skip-check=XV-410=no metrics needed';
    await say(0, 'install', ...scaled, skip, '--yes');
    const ended: string[] = [];
    for (const ending of ['evicted', 'shutDown'] as const) {
      const running = ['--field-selector=status.phase=Running', '-o', 'name'];
      const name = (await kubectl('get', 'pods', ...running)).stdout.trim().replace('pod/', '');
      await endPod(cluster, namespace, name, ending);
      ended.push(name);
      await eventually(async () => (await kubectl('get', 'pods', ...running)).stdout || undefined);
      await kubectl('rollout', 'status', 'deployment/xerv');
    }

    expect((await kubectl('logs', ended[0] ?? '')).stderr).toContain('is terminated');
    const status = await say(0, 'status');
    expect(status).toContain('2 old pods are still listed');
    expect(status).toContain(`${ended[0]} (Evicted)`);
    expect(status).not.toMatch(/restarting|failing|minimum/);
    const restart = await say(0, 'restart', '--yes');
    for (const name of ended) expect(restart).not.toContain(name);

    const two = ['--set', 'autoscaling.minReplicas=2,autoscaling.maxReplicas=2'];
    const upgrade = ['upgrade', ...two, skip, '--skip-check=XV-203=no work to share', '--yes'];
    expect(await say(0, ...upgrade)).not.toContain('below the minimum');
    await kubectl('scale', 'deployment/xerv', '--replicas=0');
    expect(await say(1, 'status')).toContain('scale deployment/xerv --replicas=2');
    expect(await say(0, ...upgrade)).toContain('Warning: XERV has 0 pods, below the minimum');
    const uninstall = await say(0, 'uninstall', '--yes');
    for (const name of ended) expect(uninstall).not.toContain(name);
  });

  test('an evicted pod does not stall a Deployment that recreates its pods', async () => {
    const { namespace, kubectl, say } = await open();
    await say(0, 'install', '--set=updateStrategy.type=Recreate', '--yes');

    for (const change of [['upgrade', '--log-level=debug'], ['restart']]) {
      const name = (await kubectl('get', 'pods', '-o', 'name')).stdout.trim().replace('pod/', '');
      await endPod(cluster, namespace, name, 'evicted');
      await eventually(
        async () => (await kubectl('get', 'pods')).stdout.match('Running') ?? undefined,
      );

      const output = await say(0, ...change, '--timeout=40s', '--yes');

      expect(output).toContain(`delete the old pod ${name}, which has ended`);
      expect((await kubectl('get', 'pods')).stdout).not.toContain(name);
    }
  });

  test('a Released volume of an uninstall is named, and the printed patch frees it', async () => {
    const { namespace, kubectl, say } = await open();
    await apply(cluster, namespace, {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: namespace },
      spec: {
        storageClassName: 'no-provisioner',
        persistentVolumeReclaimPolicy: 'Retain',
        capacity: { storage: '100Gi' },
        accessModes: ['ReadWriteOnce'],
        claimRef: { namespace, name: 'xerv-data' },
        nfs: { server: 'files.example', path: '/xerv' },
      },
    });
    const install = ['install', '--persistence', '--persistence-class', 'no-provisioner', '--yes'];
    const patch = 'spec: {claimRef: {uid: null}}';
    await say(0, ...install);

    expect(await say(0, 'uninstall', '--delete-data', '--confirm=xerv')).toContain(patch);
    const second = await say(4, ...install);

    const cause = `xerv-data gets no volume: PersistentVolume ${namespace} is Released`;
    expect(second).toContain(`PVC ${cause}`);
    expect(second).toContain(`The rollout failed: ${cause}`);
    expect(second).toContain(patch);
    await kubectl('patch', 'pv', namespace, '-p', patch);
    await kubectl('wait', 'pvc/xerv-data', '--for=jsonpath={.status.phase}=Bound', '--timeout=60s');
    await say(0, ...install);
  });

  // With OrderedReady, every Kubernetes waits for a broken pod, as 1.35.0 also does with Parallel.
  test('a broken member blocks no rollback, and a restart says why it does not come back', async () => {
    const { kubectl, say } = await open();
    const raft = [
      '--backend',
      'raft',
      '--replicas',
      '3',
      '--set',
      'podManagementPolicy=OrderedReady',
    ];
    const image = 'ghcr.io/ml-rust/xerv:0.1.0';
    const setImage = (name: string) => kubectl('set', 'image', 'statefulset/xerv', `xerv=${name}`);
    await say(0, 'install', ...raft, '--yes');
    await say(4, 'upgrade', '--image', `${image}-crash-loop`, '--yes');

    const back = await say(0, 'rollback', '--yes');

    expect(back).toContain('delete the unready xerv-2, if the StatefulSet waits for it');
    expect(back).toContain('3 of 3 ready');

    const onDelete = { spec: { updateStrategy: { type: 'OnDelete', rollingUpdate: null } } };
    await kubectl('patch', 'statefulset/xerv', '-p', JSON.stringify(onDelete));
    await setImage(`${image}-crash-loop`);
    expect(await say(4, 'restart', '--yes')).toContain(
      'Pod xerv-2 did not come back: Container xerv of xerv-2 keeps restarting',
    );
    await setImage(image);
    expect(await say(0, 'restart', '--yes')).toContain('3 of 3 ready');
  });
});
