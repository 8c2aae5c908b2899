import { stringify } from 'yaml';
import { Manifest } from '../../../src/cluster/objects/manifest.ts';
import { SecretMaterial } from '../../../src/values/secret-material.ts';
import type { PlannedSecret } from '../../../src/values/secrets.ts';
import type { Stored } from './api.ts';

// These objects are just large enough for the steps, so that their tests need no helm.

const labels = { 'app.kubernetes.io/name': 'xerv', 'app.kubernetes.io/instance': 'xerv' };

export const manifestOf = (objects: readonly Stored[]) =>
  new Manifest(
    objects.map((object) => `---\n${stringify(object, { aliasDuplicateObjects: false })}`).join(''),
  );

export const podTemplate = (image = 'xerv:1', backend = 'raft') => ({
  metadata: { labels },
  spec: {
    containers: [{ name: 'xerv', image, env: [{ name: 'XERV_DISPATCH_BACKEND', value: backend }] }],
  },
});

export const deployment = (spec: Stored = {}): Stored => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'xerv', labels },
  spec: { selector: { matchLabels: labels }, template: podTemplate('xerv:1', 'redis'), ...spec },
});

export const claim = (name: string, storage = '1Gi'): Stored => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name },
  spec: { resources: { requests: { storage } } },
});

export const raftSet = ({ size, ...spec }: Stored = {}): Stored => ({
  ...deployment({
    replicas: 3,
    template: podTemplate(),
    volumeClaimTemplates: [claim('data', size)],
    ...spec,
  }),
  kind: 'StatefulSet',
});

export const autoscaler = {
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  metadata: { name: 'xerv' },
  spec: { scaleTargetRef: { name: 'xerv' } },
};
export const scaledObject = {
  apiVersion: 'keda.sh/v1alpha1',
  kind: 'ScaledObject',
  metadata: { name: 'xerv' },
  spec: { scaleTargetRef: { name: 'xerv' } },
};

export const plannedSecret = (name: string, exists = false): PlannedSecret => ({
  name,
  exists,
  pending: { backend: 'api-key', name, key: 'key', material: new SecretMaterial('new-key') },
});
