import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';

const remaining = '--for=condition=NamespaceFinalizersRemaining';

describeCluster('objects that are missing or cannot be deleted', (cluster) => {
  test('make status and uninstall fail, and are named', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, directory, kubectl } = await openWorkplace(cluster, namespace);
    const held = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'held', finalizers: ['keda.sh/held'] },
    };
    const plain = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'plain' } };
    await writeFile(join(directory, 'more.json'), JSON.stringify({ extraObjects: [held, plain] }));
    onTestFinished(async () => {
      await kubectl('patch', 'configmap', 'held', '-p', '{"metadata":{"finalizers":null}}');
    });
    const installed = await run(['install', '-f', 'more.json', '--yes', '-o', 'json']);
    expect(outcomeOf(installed), installed.stderr).toMatchObject({ outcome: 'done' });
    expect((await run(['status'])).code).toBe(0);

    await kubectl('delete', 'configmap', 'plain');
    const status = await run(['status']);
    expect(status.code).toBe(1);
    expect(status.stdout.replace(/\s+/g, ' ')).toContain(
      'Missing in the cluster: ConfigMap plain.',
    );
    const repaired = await run(['upgrade', '--yes', '-o', 'json']);
    expect(outcomeOf(repaired), repaired.stderr).toMatchObject({ outcome: 'done' });
    expect((await run(['status'])).code).toBe(0);

    const removed = await run(['uninstall', '--keep-data', '--yes', '--timeout', '15s']);
    expect(removed.code).toBe(4);
    const output = (removed.stdout + removed.stderr).replace(/\s+/g, ' ');
    expect(output).toContain('removed ConfigMap plain');
    expect(output).not.toContain('removed ConfigMap held');
    expect(output).toMatch(/It waits for KEDA \(finalizer keda\.sh\/held\)/);
    expect(output).toMatch(/kubectl .*patch configmap held --type=merge -p/);

    await kubectl('delete', 'namespace', namespace, '--wait=false');
    // The controller records what it waits for after its first attempt.
    await kubectl('wait', `namespace/${namespace}`, remaining, '--timeout=60s');
    const ending = await run(['status']);
    expect(ending.code).toBe(3);
    expect(ending.stdout).toMatch(/configmaps held/);
    expect(ending.stdout).toContain('is being deleted');
  });
});
