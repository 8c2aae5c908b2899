import { readdir, readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { clientOf, describeCluster, makeNamespace } from '../support/cluster.ts';
import { type PodSpec, render } from '../support/render.ts';
import { makeStrict } from '../support/strict-namespace.ts';

const presets = new URL('../../presets/', import.meta.url);

describeCluster('the strict namespace', (cluster) => {
  test('admits the pods of every preset, with the key’s proxy and the bundled servers', async () => {
    const namespace = await makeNamespace(cluster);
    await makeStrict(cluster, namespace);
    const client = await clientOf(cluster);
    const dryRun = `/api/v1/namespaces/${namespace}/pods?dryRun=All`;
    const files = await readdir(presets);
    const all = [
      ...(await Promise.all(files.map((file) => readFile(new URL(file, presets), 'utf8')))),
      {
        auth: { enabled: true },
        dispatch: { backend: 'redis', redis: { bundled: { enabled: true } } },
      },
      { dispatch: { backend: 'nats', nats: { bundled: { enabled: true } } } },
    ];
    for (const values of all) {
      const { objects } = await render(values);
      const templates = objects
        .filter(({ kind }) => ['Deployment', 'StatefulSet'].includes(kind))
        .map(({ spec }) => spec.template as { metadata: object; spec: Partial<PodSpec> });
      expect(templates).not.toEqual([]);
      for (const { metadata, spec } of templates) {
        // Raft's volume comes from its StatefulSet.
        const volumes = [{ name: 'data', emptyDir: {} }, ...(spec.volumes ?? [])];
        const unique = new Map(volumes.map((one) => [one.name, one]));
        const pod = {
          metadata: { ...metadata, name: 'pod' },
          spec: { ...spec, serviceAccountName: 'default', volumes: [...unique.values()] },
        };
        const { status, body } = await client.send('POST', dryRun, { body: pod });
        expect(status, body.message).toBe(201);
      }
    }
  });
});
