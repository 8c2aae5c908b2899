import { write } from '../simulation/write.mjs';
import { pathOf } from './apply.mjs';

/** @typedef {import('../api.mjs').Client} Client */

/** Someone may scale a workload without touching its ScaledObject. In milliseconds. */
const POLLING_INTERVAL = 5000;

const conditions = [
  { type: 'Ready', status: 'True', reason: 'ScaledObjectReady' },
  { type: 'Active', status: 'False', reason: 'ScalerNotActive' },
];

/**
 * Marks each ScaledObject as ready, and keeps its workload between the minimum and the maximum.
 * No trigger ever fires.
 * @param {Client} client
 */
export function playKeda(client) {
  /** @type {Map<string, any>} */
  const scaledObjects = new Map();
  client.watch('/apis/keda.sh/v1alpha1/scaledobjects', (type, object) => {
    if (type === 'DELETED') scaledObjects.delete(object.metadata.uid);
    else {
      scaledObjects.set(object.metadata.uid, object);
      reconcile(client, object);
    }
  });
  setInterval(() => {
    for (const object of scaledObjects.values()) reconcile(client, object);
  }, POLLING_INTERVAL);
}

/**
 * @param {Client} client
 * @param {any} object a ScaledObject
 */
async function reconcile(client, object) {
  const { scaleTargetRef, minReplicaCount = 0, maxReplicaCount = 100 } = object.spec;
  const { apiVersion = 'apps/v1', kind = 'Deployment', name } = scaleTargetRef;
  const metadata = { name, namespace: object.metadata.namespace };
  const scale = `${pathOf({ apiVersion, kind, metadata })}/scale`;
  const { status, body } = await client.get(scale);
  if (status !== 200) return;
  const { replicas: current = 0 } = body.spec;
  const replicas = Math.min(Math.max(current, minReplicaCount), maxReplicaCount);
  if (replicas !== current)
    await write(client, 'PATCH', `${scale}?fieldManager=keda`, { spec: { replicas } });
  if (!object.status)
    await client.send('PATCH', `${pathOf(object)}/status?fieldManager=keda`, {
      body: { status: { conditions } },
      contentType: 'application/merge-patch+json',
    });
}
