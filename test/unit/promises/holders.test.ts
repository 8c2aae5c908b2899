// The store has no garbage collector, so these tests see which objects helm and the program delete.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { describeHeld } from '../../../src/cluster/objects/finalizers.ts';
import { findHolders } from '../../../src/release/volumes/find-holders.ts';
import {
  claim,
  database,
  databaseKind,
  namespaceNamed,
  ownedBy,
  workerSet,
} from '../../support/holders.ts';
import type { MemoryApi, Stored } from '../../support/memory/api.ts';
import { openLab } from '../../support/memory/lab.ts';
import { bindClaim } from '../../support/memory/workloads.ts';
import { printed } from '../../support/printed.ts';
import { target } from '../apply/stored-release.ts';

const pvc = 'PersistentVolumeClaim';
const drop = 'upgrade --set-json extraObjects=[] --yes';
const keep = 'uninstall --keep-data --confirm=xerv';
const erase = 'uninstall --delete-data --confirm=xerv';

/** Installs XERV, and adds the objects in revision 2. */
async function deploy(...extraObjects: readonly object[]) {
  const lab = await openLab('install');
  lab.api.put(databaseKind());
  const save = (objects: readonly object[]) =>
    writeFile(join(lab.directory, 'extra.json'), JSON.stringify({ extraObjects: objects }));
  await save(extraObjects);
  const annotations = {
    'meta.helm.sh/release-name': 'xerv',
    'meta.helm.sh/release-namespace': 'xerv',
  };
  const labels = { 'app.kubernetes.io/managed-by': 'Helm' };
  lab.api.patch('Namespace', 'xerv', { metadata: { annotations, labels } });
  const succeed = async (line: string) => {
    const result = await lab.run(line);
    expect(result.code, result.text).toBe(0);
    return result;
  };
  return { ...lab, save, succeed, deployed: await succeed('upgrade -f extra.json --yes') };
}

const db = (api: MemoryApi) => api.find('Database', 'db') ?? {};
const addClaim = (api: MemoryApi, ...owners: Stored[]) =>
  bindClaim(api, claim('db-1', ownedBy(...owners)));
const addChild = (api: MemoryApi, kind: string, name: string, ...owners: Stored[]) =>
  api.put({ apiVersion: 'v1', kind, metadata: { name, ...ownedBy(...owners) }, spec: {} });

async function deployDatabase() {
  const lab = await deploy(database());
  addClaim(lab.api, db(lab.api));
  return lab;
}

test('nothing is read if nothing is deleted', async () => {
  expect(await findHolders({} as never, 'xerv', [])).toEqual([]);
});

describe.each([drop, 'rollback --yes', keep])('%s', (line) => {
  test('keeps the owner of a PVC, names both, and says how to delete them', async () => {
    const { api, succeed } = await deployDatabase();
    const { text } = await succeed(line);
    expect(api.names('Database')).toEqual(['db']);
    expect(text).toMatch(/Keeps +Database\/db: it holds PVC db-1 \(1Gi\)/);
    expect(text).toContain('kubectl --context lab -n xerv delete database.example.com/db');
    expect(text).not.toContain('--delete-data');
  });

  test('keeps Namespaces and a PVC elsewhere, and never advises deleting a Namespace', async () => {
    const namespaces = ['xerv', 'jobs', 'empty'].map(namespaceNamed);
    const { api, succeed } = await deploy(...namespaces, claim('store', { namespace: 'jobs' }));
    const { text } = await succeed(line);
    expect(api.names('Namespace')).toEqual(['jobs', 'kube-system', 'xerv']);
    expect(api.names(pvc)).toEqual(['store']);
    expect(text.match(/kubectl.* delete .*/g)).toEqual([
      'kubectl --context lab -n jobs delete persistentvolumeclaim/store',
    ]);
  });

  test('removes a StatefulSet, and detaches its PVC first', async () => {
    const { api, succeed } = await deploy(workerSet);
    api.patch(pvc, 'work-worker-0', { metadata: ownedBy(api.find('StatefulSet', 'worker') ?? {}) });
    const { text } = await succeed(line);
    expect(api.names('StatefulSet')).toEqual([]);
    expect(api.find(pvc, 'work-worker-0')?.metadata.ownerReferences).toEqual([]);
    expect(text).toContain('delete persistentvolumeclaim/work-worker-0');
  });

  test('stops before helm if it cannot protect the holder', { tags: 'slow' }, async () => {
    const { api, run } = await deployDatabase();
    api.refuse(/^PATCH databases\/db/);
    expect(await run(line)).toMatchObject({ code: 3, writes: [] });
  });

  test('fails if something else deletes the PVC', { tags: 'slow' }, async () => {
    const { api, run } = await deployDatabase();
    api.before(/^helm/, () => api.remove(pvc, 'db-1'));
    const { code, text } = await run(line);
    expect(code).toBe(4);
    expect(text).toContain('PVC db-1 should have stayed');
    expect(text).not.toMatch(/Kept|data is kept in/);
  });

  test('does not call a PVC kept that it cannot read again', { tags: 'slow' }, async () => {
    const { api, run } = await deployDatabase();
    api.before(/^helm/, () => api.refuse(/^GET persistentvolumeclaims/));
    const { text } = await run(line);
    expect(text).toContain('Could not check whether PVC db-1');
    expect(text).not.toMatch(/Kept|data is kept in/);
  });
});

test.each(['upgrade --set-json extraObjects=[]', 'uninstall'])(
  '%s stops if an object gets a PVC after the review',
  async (line) => {
    const { api, run, onPrompt } = await deploy(database());
    onPrompt(() => addClaim(api, db(api)));
    const { code, text, writes } = await run(line, ['y']);
    expect({ code, writes }).toEqual({ code: 3, writes: [] });
    expect(text).toContain('volumes that the review did not show');
  },
);

test.each<{ it: string; stays: boolean; arrange: (api: MemoryApi) => void }>([
  { it: 'owns no PVC', stays: false, arrange: (api) => addClaim(api) },
  {
    it: 'owns the owner of a PVC',
    stays: true,
    arrange: (api) => addClaim(api, addChild(api, 'ConfigMap', 'part', db(api))),
  },
  {
    it: 'owns a pod with an ephemeral volume',
    stays: false,
    arrange: (api) => addClaim(api, addChild(api, 'Pod', 'db', db(api))),
  },
  {
    it: 'shares a PVC with another owner',
    stays: true,
    arrange: (api) => addClaim(api, db(api), addChild(api, 'ConfigMap', 'other')),
  },
  {
    it: 'may own a PVC through an unreadable object',
    stays: true,
    arrange: (api) => {
      addClaim(api, addChild(api, 'ConfigMap', 'part'));
      api.refuse(/^GET configmaps\/part/);
    },
  },
  {
    it: 'cannot own the unreadable, cluster-wide owner of a PVC',
    stays: false,
    arrange: (api) => {
      addClaim(api, api.put(namespaceNamed('other')));
      api.refuse(/^GET namespaces\/other/);
    },
  },
])('an object that $it stays: $stays', { tags: 'slow' }, async ({ stays, arrange }) => {
  const { api, succeed } = await deploy(database());
  arrange(api);
  await succeed(keep);
  expect(api.names('Database')).toEqual(stays ? ['db'] : []);
  expect(api.names('Service')).toEqual([]);
});

test.each([null, 'Keep'])('XERV’s PVC stays if its live resource policy is %s', async (policy) => {
  const { api, run } = await openLab('install --persistence');
  api.patch(pvc, 'xerv-data', { metadata: { annotations: { 'helm.sh/resource-policy': policy } } });
  const { code, text } = await run('upgrade --set persistence.existingClaim=xerv-data --yes');
  expect(code, text).toBe(0);
  expect(api.names(pvc)).toEqual(['xerv-data']);
  expect(text).not.toMatch(/kubectl.* delete/);
});

test('a PVC in a List stays, although helm ignores its own policy', { tags: 'slow' }, async () => {
  const annotations = { 'helm.sh/resource-policy': 'keep' };
  const items = [claim('store', { annotations }), database()];
  const { api, succeed } = await deploy({ apiVersion: 'v1', kind: 'List', items });
  await succeed(keep);
  expect([api.names(pvc), api.names('Database')]).toEqual([['store'], []]);
});

test.each([
  ['xerv', 'work-worker-1'],
  ['kube-system', 'work-worker-1 in namespace kube-system'],
])(
  'fewer replicas need the typed name if that deletes PVCs in %s',
  { tags: 'slow' },
  async (namespace, lost) => {
    const withReplicas = (replicas: number, whenScaled = 'Delete') => ({
      ...workerSet,
      metadata: { name: 'worker', namespace },
      spec: {
        ...workerSet.spec,
        replicas,
        persistentVolumeClaimRetentionPolicy: { whenScaled },
      },
    });
    const { run, save, succeed } = await deploy(withReplicas(2));
    await save([withReplicas(1)]);
    const { text, writes } = await run('upgrade -f extra.json --yes');
    expect(writes).toEqual([]);
    expect(text).toContain(`DELETED, the data is lost (${lost})`);

    await save([withReplicas(1, 'Retain')]);
    await succeed('upgrade -f extra.json --yes');
  },
);

test('a rollback does not call the PVCs new that an upgrade has kept', {
  tags: 'slow',
}, async () => {
  const { succeed } = await deploy(workerSet, claim('store'));
  await succeed(drop);
  const { text } = await succeed('rollback --dry-run --skip-check XV-902=stand-in');
  expect(text).toContain('2 volumes of 1Gi: already there, with data');
});

test('someone else’s PVC that vanishes fails no upgrade, and is not called kept', {
  tags: 'slow',
}, async () => {
  const { api, succeed } = await deploy(namespaceNamed('jobs'));
  bindClaim(api, claim('theirs', { namespace: 'jobs' }));
  api.before(/^helm/, () => api.remove(pvc, 'theirs'));
  const { text } = await succeed(drop);
  expect(text).toContain('PVC theirs in namespace jobs should have stayed');
  expect(text).not.toContain('Kept');
});

test('a PVC that is a hook gets a warning', { tags: 'slow' }, async () => {
  const { deployed } = await deploy(
    claim('seed', { annotations: { 'helm.sh/hook': 'pre-upgrade' } }),
  );
  expect(deployed.text).toContain('PersistentVolumeClaim/seed is a hook, so helm replaces it');
});

test('a failed install over a kept holder is removed, and the holder stays again', {
  tags: 'slow',
}, async () => {
  const { api, run, succeed } = await deployDatabase();
  await succeed(keep);
  const { text } = await run(
    'install -f extra.json --image registry.example/unpullable:1 --rollback-on-failure --yes',
  );
  expect(text).toContain('The install failed, and is removed.');
  expect(api.names('Database')).toEqual(['db']);
});

describe('--delete-data', () => {
  const store = claim('store', { namespace: 'jobs' });

  test('advises a preview that works without a terminal', async () => {
    const { run } = await openLab('install');
    const [, flags] =
      /Preview it with (.*),/.exec((await run('uninstall --delete-data')).text) ?? [];
    expect(await run(`uninstall --delete-data ${flags}`)).toMatchObject({ code: 0, writes: [] });
  });

  test('lists the volumes, and deletes owners, PVCs and Namespaces in that order', async () => {
    const { api, succeed } = await deploy(
      namespaceNamed('xerv'),
      namespaceNamed('jobs'),
      store,
      database(),
    );
    addClaim(api, db(api));
    const { text, writes } = await succeed(erase);
    expect(text).toContain('all data: 2 volumes (store 1Gi in namespace jobs, db-1 1Gi)');
    expect(writes.slice(writes.indexOf('helm uninstall xerv') + 1)).toEqual([
      'DELETE databases/db',
      'DELETE persistentvolumeclaims/store',
      'DELETE persistentvolumeclaims/db-1',
      'DELETE namespaces/jobs',
      'DELETE secrets/create-xerv-deploy.last-deploy.xerv',
      'DELETE secrets/xerv-api-key',
    ]);
    expect(api.names('Namespace')).toContain('xerv');
  });

  const addForeignClaim = (api: MemoryApi) =>
    bindClaim(api, claim('theirs', { namespace: 'jobs' }));
  test.each<{ it: string; code: number; arrange: (api: MemoryApi) => void }>([
    { it: 'holds someone else’s PVC', code: 0, arrange: addForeignClaim },
    {
      it: 'gets such a PVC meanwhile',
      code: 4,
      arrange: (api) => api.before(/^helm/, () => addForeignClaim(api)),
    },
    {
      it: 'holds such a PVC, and cannot be protected',
      code: 4,
      arrange: (api) => {
        addForeignClaim(api);
        api.refuse(/^PATCH namespaces\//);
      },
    },
    {
      it: 'may not be listed',
      code: 0,
      arrange: (api) => {
        api.onRequest = (request, namespace) =>
          request === 'GET persistentvolumeclaims' && namespace === 'jobs' && 403;
      },
    },
  ])('keeps a Namespace that $it', { tags: 'slow' }, async ({ code, arrange }) => {
    const { api, run } = await deploy(namespaceNamed('jobs'), store);
    arrange(api);
    expect(await run(erase)).toMatchObject({ code });
    expect(api.names('Namespace')).toContain('jobs');
  });

  test('is not stopped by the marks of an interrupted uninstall', { tags: 'slow' }, async () => {
    const { api, run, succeed } = await deployDatabase();
    api.refuse(/^helm/);
    await run(keep);
    api.onRequest = () => {};
    await succeed(erase);
    expect([api.names('Database'), api.names(pvc)]).toEqual([[], []]);
  });
});

test('no advice removes the finalizers of a Namespace', () => {
  const held = { resource: 'namespace', name: 'jobs', namespace: '', finalizers: [] };
  expect(printed(describeHeld(held, target).next ?? '')).toMatch(/describe namespace jobs$/);
});
