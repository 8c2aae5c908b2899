// The volumes of a laptop's cluster cannot grow, and its provisioner refuses some PVCs.
// The objects come from the real local-path provisioner: see test/fixtures/local-path/README.md.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root } from '../../../scripts/setup.mjs';
import type { Stored } from '../../support/memory/api.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';

const slow = { tags: 'slow' };

const recorded = (name: string): Stored =>
  JSON.parse(readFileSync(join(root, `test/fixtures/local-path/${name}.json`), 'utf8'));

const withRaft = `${raft} --storage-size 10Gi`;
const withVolume = 'install --persistence --persistence-size 10Gi';
const backends = [
  { backend: 'Raft', install: withRaft, section: 'storage' },
  { backend: 'Memory', install: withVolume, section: 'persistence' },
];

/** Gives the class and the PVCs of the release to the provisioner. */
async function onLocalPath(install: string, allowVolumeExpansion: boolean): Promise<Lab> {
  const lab = await openLab(install);
  const { provisioner } = recorded('class');
  lab.api.patch('StorageClass', 'standard', { provisioner, allowVolumeExpansion });
  const { annotations } = recorded('not-grown').metadata;
  for (const name of lab.api.names('PersistentVolumeClaim'))
    lab.api.patch('PersistentVolumeClaim', name, { metadata: { annotations } });
  return lab;
}

describe('a volume that cannot grow', () => {
  test('gets no patch for its class', async () => {
    const { run } = await onLocalPath(withRaft, false);
    const { code, text } = await run('upgrade --storage-size 20Gi --yes');
    expect(code).toBe(3);
    expect(text).toMatch(/their provisioner cannot resize them.*XV-307.*rancher\.io\/local-path/s);
    expect(text).not.toContain('patch storageclass');
  });

  test.each(['disk.csi.example.com', 'kubernetes.io/aws-ebs'])(
    'is not assumed for %s',
    async (provisioner) => {
      const { api, run } = await openLab(withRaft);
      api.patch('StorageClass', 'standard', { provisioner, allowVolumeExpansion: false });
      expect((await run('upgrade --storage-size 20Gi --yes')).text).toContain('patch storageclass');
    },
  );

  test.each([
    { allowVolumeExpansion: false, code: 3 },
    { allowVolumeExpansion: true, code: 0 },
  ])(
    'may be a local disk, whose class gets no patch: %o',
    slow,
    async ({ allowVolumeExpansion, code }) => {
      const { api, run } = await openLab(withRaft);
      const provisioner = 'kubernetes.io/no-provisioner';
      api.patch('StorageClass', 'standard', { provisioner, allowVolumeExpansion });
      const result = await run('upgrade --storage-size 20Gi --dry-run');
      expect(result.code).toBe(code);
      expect(result.text).toMatch(
        /only if a CSI driver manages.*XV-307|XV-307.*only if a CSI driver/s,
      );
      expect(result.text).not.toContain('patch storageclass');
      // A volume of a CSI driver can have such a class, too.
      if (code === 0) expect(result.text).toContain('wait until the volumes');
    },
  );

  test.each(backends)(
    'blocks no change of $backend if its class allows it all the same',
    async ({ install, section }) => {
      const { run, waited } = await onLocalPath(install, true);
      const grown = await run(`upgrade --${section}-size 20Gi --yes`);
      expect(grown.text).toMatch(/Warning.*cannot grow to 20Gi|cannot grow to 20Gi.*XV-307/);

      const later = await run('upgrade --log-level debug --yes');
      expect(waited()).toBeLessThan(60);
      for (const { code, text } of [grown, later]) {
        expect(code, text).toBe(0);
        // The review says it once, and so does the outcome.
        expect(text.match(/keeps? (?:its|their) 10Gi/g), text).toHaveLength(2);
        expect(text).not.toMatch(/grew|→ 20Gi$|have grown|may restart|cannot shrink again\./m);
      }

      const status = await run('status');
      expect(status.code).toBe(0);
      expect(status.text).not.toContain('Grow the volumes');
      expect((await run('upgrade --yes')).writes).toEqual([]);
    },
  );

  test('is not awaited beside one that grows', slow, async () => {
    const { api, run } = await onLocalPath(withRaft, true);
    api.patch('PersistentVolumeClaim', 'data-xerv-2', { metadata: { annotations: null } });
    api.before(/^helm upgrade/, () =>
      api.patch('PersistentVolumeClaim', 'data-xerv-2', {
        status: { capacity: { storage: '20Gi' } },
      }),
    );
    const { code, text } = await run('upgrade --storage-size 20Gi --yes');
    expect(code, text).toBe(0);
    expect(text).toContain('the volume of PVC data-xerv-2 has grown');
  });
});

test('the outcome does not say that a volume grew if it cannot read the PVC', async () => {
  const { api, run, onPrint } = await openLab(withVolume);
  onPrint((line) => {
    if (line.includes('rollout is complete')) api.refuse(/^GET persistentvolumeclaims/);
  });
  const { text } = await run('upgrade --persistence-size 20Gi --yes');
  expect(text).toContain('The volume may not have grown to 20Gi yet');
});

test.each([
  ['10Gi', 'The volume still has 10Gi, not 20Gi.'],
  ['20Gi', 'Volumes grew to 20Gi.'],
])('the outcome tells the size of a single volume that has %s', slow, async (storage, sentence) => {
  const { api, run } = await openLab(withVolume);
  api.before(/^helm upgrade/, () =>
    api.patch('PersistentVolumeClaim', 'xerv-data', { status: { capacity: { storage } } }),
  );
  expect((await run('upgrade --persistence-size 20Gi --yes')).text).toContain(sentence);
});

describe('a PVC that never got a volume', () => {
  /** @param bound how many PVCs keep their volumes */
  async function withRefused(install: string, bound = 0): Promise<Lab> {
    const lab = await onLocalPath(install, false);
    const { metadata, status } = recorded('refused');
    for (const claim of lab.api.all('PersistentVolumeClaim').slice(bound)) {
      delete claim.spec.volumeName;
      Object.assign(claim.metadata.annotations, metadata.annotations);
      claim.status = status;
    }
    return lab;
  }

  const deletesIn = (text: string): string[] => text.match(/(?<=-n xerv delete ).*/g) ?? [];
  const raftClaims = 'pvc data-xerv-0 data-xerv-1 data-xerv-2';
  const changes = ['accessMode=ReadWriteOncePod', 'size=5Gi', 'size=20Gi'];

  test.each(backends.flatMap((one) => changes.map((change) => ({ ...one, change }))))(
    'can be replaced: $change of $backend',
    slow,
    async ({ install, section, change }) => {
      const { api, run } = await withRefused(install);
      const upgrade = `upgrade --set ${section}.${change} --yes`;
      const { code, text } = await run(upgrade);
      expect(code).toBe(3);
      expect(deletesIn(text), text).toEqual(
        install === withRaft
          ? ['statefulset xerv --ignore-not-found', raftClaims]
          : ['pvc xerv-data'],
      );
      expect(text).not.toMatch(/copy of the data|Leave it at Read|XV-307/);

      for (const kind of ['StatefulSet', 'PersistentVolumeClaim'])
        for (const name of api.names(kind)) api.remove(kind, name);
      const again = await run(upgrade);
      expect(again.code, again.text).toBe(0);
      expect(again.text).not.toContain('Volumes grew');
    },
  );

  test.each(backends)('gets that advice once for two changes: $backend', async (one) => {
    const { run } = await withRefused(one.install);
    const values = `${one.section}.accessMode=ReadWriteOncePod,${one.section}.size=20Gi`;
    const { text } = await run(`upgrade --set ${values} --yes`);
    expect(text.match(/delete pvc/g), text).toHaveLength(1);
  });

  test.each(changes)('can be replaced after an uninstall of Raft: %s', slow, async (change) => {
    const { run } = await withRefused(withRaft);
    await run('uninstall --keep-data --yes');
    const { text } = await run(`${raft} --set storage.size=10Gi,storage.${change} --dry-run`);
    // A PVC that is larger than its template does no harm.
    expect(deletesIn(text), text).toEqual(change === 'size=5Gi' ? [] : [raftClaims]);
    expect(text).not.toContain('copy of the data');
  });

  describe('but restores a snapshot', () => {
    const dataSourceRef = {
      apiGroup: 'snapshot.storage.k8s.io',
      kind: 'VolumeSnapshot',
      name: 'a',
    };
    async function restoring(install: string, spec: Stored = {}): Promise<Lab> {
      const lab = await withRefused(install);
      for (const claim of lab.api.all('PersistentVolumeClaim'))
        Object.assign(claim.spec, { dataSourceRef, ...spec });
      return lab;
    }
    const callsEmpty = /delete pvc|empty PVCs|No volume exists/;

    test.each(backends)('is not called empty by an upgrade of $backend', async (one) => {
      const { run } = await restoring(one.install);
      const { code, text } = await run(`upgrade --set ${one.section}.${changes[0]} --yes`);
      expect(code).toBe(3);
      expect(text).not.toMatch(callsEmpty);
    });

    test.each(changes)('is not called empty by an install with %s', async (change) => {
      const { run } = await restoring(withRaft);
      await run('uninstall --keep-data --yes');
      const { text } = await run(`${raft} --set storage.size=10Gi,storage.${change} --dry-run`);
      expect(text).toContain('XERV install');
      expect(text).not.toMatch(callsEmpty);
    });

    test.each(['upgrade --dry-run', 'status'])(
      'must be restored again if its class is missing, says %s',
      async (line) => {
        const { api, run } = await restoring(withRaft, { storageClassName: 'gone' });
        for (const pod of api.all('Pod')) {
          delete pod.spec.nodeName;
          pod.status = { phase: 'Pending' };
        }
        api.patch('StatefulSet', 'xerv', { status: { readyReplicas: 0, availableReplicas: 0 } });
        const { text } = await run(line);
        expect(text).toMatch(/data-xerv-0.* again from the same source/);
        expect(text).not.toMatch(callsEmpty);
      },
    );
  });

  test.each(changes)('is not deleted together with one that holds data: %s', async (change) => {
    const { run } = await withRefused(withRaft, 1);
    const { code, text } = await run(`upgrade --set storage.${change} --yes`);
    expect(code).toBe(3);
    expect(text).not.toContain('delete pvc');
  });
});
