import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';

describeCluster('objects that are created later', (cluster) => {
  test('does not stop an install: its Redis, its PriorityClass, another namespace', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, directory } = await openWorkplace(cluster, namespace);
    const name = `${namespace}-own`;
    const extraObjects = [
      { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name }, value: 0 },
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name } },
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'extra', namespace: name } },
    ];
    const values = JSON.stringify({ priorityClassName: name, extraObjects });
    await writeFile(join(directory, 'more.json'), values);
    const install = ['install', '--preset', 'redis', '-f', 'more.json', '--yes'];

    const example = await run(install);
    expect(example.code).toBe(3);
    expect(example.stderr).toContain('--skip-check XV-201=later');
    expect(example.stderr).not.toContain('XV-102');

    const env = { XERV_DEPLOY_REDIS_URL: 'redis://:hunter2@redis:6379' };
    const installed = await run([...install, '-o', 'json'], { env });
    expect(outcomeOf(installed), installed.stderr).toMatchObject({ outcome: 'done' });
    expect((await run(['uninstall', '--yes', '--keep-data'])).code).toBe(0);
  });
});
