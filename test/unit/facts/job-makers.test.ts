import { expect, test } from 'vitest';
import { toObjects } from '../../../src/cluster/objects/manifest.ts';
import { findMaker } from '../../../src/facts/own-objects.ts';

const db = { name: 'db' };
const running = (container: object) => ({ containers: [{ name: 'migrate', ...container }] });
const mounting = (source: object) => ({
  ...running({ volumeMounts: [{ name: 'db', mountPath: '/etc/db' }] }),
  volumes: [{ name: 'db', ...source }],
});
const reading = running({ envFrom: [{ secretRef: db }] });

test.for([
  ['Secret', reading, false],
  ['Secret', running({ env: [{ valueFrom: { secretKeyRef: db } }] }), false],
  ['Secret', mounting({ secret: { secretName: 'db' } }), false],
  ['Secret', { imagePullSecrets: [db] }, false],
  ['ConfigMap', running({ envFrom: [{ configMapRef: db }] }), false],
  ['ConfigMap', mounting({ projected: { sources: [{ configMap: db }] } }), false],
  ['Secret', running({ envFrom: [{ secretRef: { ...db, optional: true } }] }), true],
  ['ConfigMap', mounting({ configMap: { ...db, optional: true } }), true],
  ['Secret', { ...reading, initContainers: [{ args: ['create secret generic db'] }] }, true],
] as const)('%s db may come from a Job with the pod %j: %s', ([kind, spec, expected]) => {
  const hookObjects = toObjects({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'migrate' },
    spec: { template: { spec } },
  });
  const input = { objects: [], hookObjects, target: { namespace: 'xerv' } };
  expect(findMaker(input, { kind, ...db }) !== undefined).toBe(expected);
});
