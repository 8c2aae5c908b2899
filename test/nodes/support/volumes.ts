import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';

/** A StorageClass, and how its volumes behave. */
const classes = {
  /** As most volumes are: the kubelet gives them to the pods' group. */
  standard: (path: string) => ({ local: { path } }),
  /** As on many NFS servers: the folders stay root's. */
  'owned-by-root': (path: string) => ({ hostPath: { path } }),
  /** Cannot be mounted. */
  missing: () => ({ local: { path: '/nonexistent' } }),
};

/**
 * No volume is used twice, so this must cover the PVCs of all tests in one run, with their retries.
 * A test that gets no volume waits until it times out.
 */
const volumesOfClass = 50;

/** The StorageClasses and enough volumes for the tests, each a folder of its own. */
export async function makeVolumes(directory: string): Promise<object[]> {
  const objects: object[] = [];
  for (const [name, source] of Object.entries(classes)) {
    objects.push({
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: {
        name,
        annotations: { 'storageclass.kubernetes.io/is-default-class': String(name === 'standard') },
      },
      provisioner: 'volumes.test.xerv.io',
    });
    for (let index = 1; index <= volumesOfClass; index += 1) {
      const path = join(directory, 'volumes', `${name}-${index}`);
      await mkdir(path, { recursive: true });
      objects.push({
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        metadata: { name: `${name}-${index}` },
        spec: {
          storageClassName: name,
          capacity: { storage: '100Gi' },
          accessModes: ['ReadWriteOnce', 'ReadWriteMany'],
          ...source(path),
          // Every node is on this machine.
          nodeAffinity: {
            required: {
              nodeSelectorTerms: [
                { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] },
              ],
            },
          },
        },
      });
    }
  }
  return objects;
}
