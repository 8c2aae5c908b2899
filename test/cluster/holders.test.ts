import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import {
  claim,
  database,
  databaseKind,
  namespaceNamed,
  ownedBy,
  workerSet,
} from '../support/holders.ts';
import type { Stored } from '../support/memory/api.ts';
import { openWorkplace } from '../support/on-cluster.ts';

describeCluster('objects that hold data', (cluster) => {
  test.for(['helm4'] as const)('with %s, only --delete-data deletes their volumes', live);
  test.for(['helm3'] as const)('with %s, too', { tags: 'extended' }, live);

  async function live(helm: 'helm3' | 'helm4') {
    const namespace = await makeNamespace(cluster);
    const other = `${namespace}-other`;
    const group = `${namespace}.example.com`;
    const { run, kubectl, directory } = await openWorkplace(cluster, namespace, { helm });
    const save = async (name: string, content: object) => {
      await writeFile(join(directory, name), JSON.stringify(content));
      return join(directory, name);
    };
    const create = async (object: object) =>
      JSON.parse(
        (await kubectl('create', '-f', await save('new.json', object), '-o', 'json')).stdout,
      );
    const succeed = async (line: string) => {
      const { code, stdout, stderr } = await run(line.split(' '));
      expect(code, stdout + stderr).toBe(0);
      return stdout + stderr;
    };
    const volumes = async () =>
      JSON.parse((await kubectl('get', 'pvc,pv', '-A', '-o', 'json')).stdout)
        .items.filter(({ metadata }: Stored) =>
          [namespace, other].includes(metadata.namespace ?? metadata.name),
        )
        .map(
          ({ metadata }: Stored) =>
            `${metadata.name} ${metadata.uid} ${metadata.deletionTimestamp}`,
        );

    const share = {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: namespace },
      spec: {
        capacity: { storage: '1Gi' },
        accessModes: ['ReadWriteOnce'],
        hostPath: { path: '/share' },
      },
    };
    const extraObjects = [
      namespaceNamed(namespace),
      database(group),
      workerSet,
      namespaceNamed(other),
      { apiVersion: 'v1', kind: 'List', items: [claim('store', { namespace: other })] },
      share,
      claim('share', {}, { storageClassName: '', volumeName: namespace }),
    ];
    await save('all.json', { persistence: { enabled: true }, extraObjects });
    await save('none.json', { persistence: { enabled: true } });
    await create(databaseKind(group));
    await kubectl('label', 'namespace', namespace, 'app.kubernetes.io/managed-by=Helm');
    await kubectl(
      ...['annotate', 'namespace', namespace, 'meta.helm.sh/release-name=xerv'],
      `meta.helm.sh/release-namespace=${namespace}`,
    );

    await succeed('install -f all.json --yes');
    const owner = JSON.parse((await kubectl('get', `database.${group}/db`, '-o', 'json')).stdout);
    await create(claim('db-1', ownedBy(owner)));
    const before = await volumes();
    expect(before).toHaveLength(6);

    for (const line of [
      'install -f none.json --reset-values --yes',
      'rollback --yes',
      'uninstall --keep-data --yes',
      'install -f all.json --rollback-on-failure --yes',
    ]) {
      expect(await succeed(line)).not.toMatch(/XV-907|takes over/);
      expect(await volumes(), line).toEqual(before);
    }

    await succeed('uninstall --delete-data --confirm=xerv');
    expect(await volumes()).toEqual([]);
    expect((await kubectl('get', `database.${group}`, '-o', 'name')).stdout).toBe('');
    const phases = ['--ignore-not-found', '-o', 'jsonpath={..status.phase}'];
    expect((await kubectl('get', 'namespace', namespace, other, ...phases)).stdout).toBe('Active');
  }
});
