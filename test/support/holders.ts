// Objects for `extraObjects` that take a volume with them when they are deleted.

import type { Stored } from './memory/api.ts';

export const claim = (name: string, metadata: object = {}, spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name, ...metadata },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...spec },
});

export const namespaceNamed = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name },
});

/** The metadata of an object that these live objects own. */
export const ownedBy = (...owners: readonly Stored[]) => ({
  ownerReferences: owners.map(({ apiVersion, kind, metadata: { name, uid } }) => ({
    apiVersion,
    kind,
    name,
    uid,
  })),
});

export const database = (group = 'example.com', name = 'db') => ({
  apiVersion: `${group}/v1`,
  kind: 'Database',
  metadata: { name, labels: { 'app.kubernetes.io/managed-by': 'Helm' } },
});

export const databaseKind = (group = 'example.com') => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `databases.${group}` },
  spec: {
    group,
    scope: 'Namespaced',
    names: { kind: 'Database', plural: 'databases' },
    versions: [
      { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } },
    ],
  },
});

const labels = { app: 'worker' };

/** Its PVC is `work-worker-0`. */
export const workerSet = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'worker' },
  spec: {
    serviceName: 'worker',
    selector: { matchLabels: labels },
    persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
    template: { metadata: { labels }, spec: { containers: [{ name: 'work', image: 'work:1' }] } },
    volumeClaimTemplates: [claim('work')],
  },
};
