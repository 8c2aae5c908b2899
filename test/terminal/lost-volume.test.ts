import { expect, it } from 'vitest';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { applyObjects } from '../support/facts.ts';
import { findingsOf, openWorkplace } from '../support/on-cluster.ts';
import { runCommand } from '../support/run-command.ts';

describeCluster('a member whose volume was on a node that is gone', (cluster) => {
  it('gets a new volume by the printed command, and other changes stay possible', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl, env } = await openWorkplace(cluster, namespace);
    const claim = 'data-xerv-2';
    const volume = `${namespace}-lost`;
    const common = {
      accessModes: ['ReadWriteOnce'],
      storageClassName: 'fast-ssd',
    };
    await applyObjects(cluster, [
      {
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        metadata: { name: volume },
        spec: {
          ...common,
          capacity: { storage: '1Gi' },
          persistentVolumeReclaimPolicy: 'Retain',
          claimRef: { namespace, name: claim },
          local: { path: '/data' },
          nodeAffinity: {
            required: {
              nodeSelectorTerms: [
                {
                  matchExpressions: [
                    { key: 'kubernetes.io/hostname', operator: 'In', values: ['gone'] },
                  ],
                },
              ],
            },
          },
        },
      },
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: claim, namespace },
        spec: { ...common, volumeName: volume, resources: { requests: { storage: '1Gi' } } },
      },
    ]);
    const raft = [
      '--backend',
      'raft',
      '--replicas',
      '3',
      '--storage-size',
      '1Gi',
      '--storage-class',
      'fast-ssd',
    ];
    const lost = `volume of PVC ${claim} can only be used on node gone, which is not in the cluster`;

    const refused = await run(['install', ...raft, '--yes']);
    expect(refused.code).toBe(3);
    expect(refused.stderr).toContain(lost);

    const failed = await run(['install', ...raft, '--yes', '--skip-check', 'XV-801=test']);
    expect(failed.code, failed.stderr).toBe(4);
    const output = failed.stdout + failed.stderr;
    expect(output).toContain(`xerv-2 fits on no node: the ${lost}`);
    expect(output).not.toMatch(/nodeSelector/);

    const check = await run(['check', '--reuse-values', '-o', 'json']);
    const findings = findingsOf(check).filter(({ check: id }) => id === 'XV-801');
    expect(findings).toMatchObject([{ status: 'warn', message: expect.stringContaining(lost) }]);

    const [, command = ''] = /^\s*kubectl (.* delete pvc\/.*)$/m.exec(output) ?? [];
    const deleted = await runCommand(cluster.tools.kubectl, command.split(' '), { env });
    expect(deleted.code, command + deleted.stderr).toBe(0);
    await eventually(async () => {
      const { stdout } = await kubectl('get', 'pod', 'xerv-2', '-o', 'jsonpath={.status.phase}');
      return stdout === 'Running' ? true : undefined;
    });
    await kubectl('rollout', 'status', 'statefulset/xerv', '--timeout=60s');
    const status = await run(['status']);
    expect(status.code, status.stdout).toBe(0);
    expect(status.stdout).toContain('3 of 3 pods are ready');
    await kubectl('delete', 'pv', volume, '--wait=false');
  });
});
