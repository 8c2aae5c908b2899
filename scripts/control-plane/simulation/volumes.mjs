import { PROVISIONER } from '../storage-classes.mjs';
import { createRecorder, write } from './write.mjs';

/** @typedef {import('../api.mjs').Client} Client */

const ZONE = 'topology.kubernetes.io/zone';
const RESIZE_PENDING = 'FileSystemResizePending';

/**
 * Gives a claim its volume, or more room.
 * @param {Client} client
 * @param {any} claim
 */
export async function handleClaim(client, claim) {
  const { annotations = {} } = claim.metadata;
  if (annotations['volume.kubernetes.io/storage-provisioner'] !== PROVISIONER) return;
  const { phase, capacity, conditions } = claim.status;
  if (!claim.spec.volumeName) return provision(client, claim);
  const isPending = conditions?.some((/** @type {any} */ { type }) => type === RESIZE_PENDING);
  if (phase !== 'Bound' || isPending || capacity.storage === sizeOf(claim)) return;
  await write(client, 'PATCH', `/api/v1/persistentvolumes/${claim.spec.volumeName}`, {
    spec: { capacity: { storage: sizeOf(claim) } },
  });
  if (annotations['test.xerv.io/behaviour'] !== 'grow-on-restart') return finish(client, claim);
  const message =
    'Waiting for user to (re-)start a pod to finish file system resize of volume on node.';
  await write(client, 'PATCH', `${pathOf(claim)}/status`, {
    status: { conditions: [{ type: RESIZE_PENDING, status: 'True', message }] },
  });
}

/**
 * Kubernetes asks for a volume by the annotation that names us; where the class waits for the
 * first pod, that names the pod's node, too. The volume then belongs to the zone of that node, as
 * the disks of cloud providers do.
 * @param {Client} client
 * @param {any} claim
 */
async function provision(client, claim) {
  const { name, namespace, uid, annotations } = claim.metadata;
  const { storageClassName, accessModes, volumeMode } = claim.spec;
  const node = annotations['volume.kubernetes.io/selected-node'];
  const [storageClass, zone] = await Promise.all([
    client.get(`/apis/storage.k8s.io/v1/storageclasses/${storageClassName}`),
    node && client.get(`/api/v1/nodes/${node}`).then(({ body }) => body.metadata.labels?.[ZONE]),
  ]);
  const volume = `pvc-${uid}`;
  await write(client, 'POST', '/api/v1/persistentvolumes', {
    metadata: { name: volume, annotations: { 'pv.kubernetes.io/provisioned-by': PROVISIONER } },
    spec: {
      storageClassName,
      accessModes,
      volumeMode,
      capacity: { storage: sizeOf(claim) },
      persistentVolumeReclaimPolicy: storageClass.body.reclaimPolicy,
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', name, namespace, uid },
      csi: { driver: PROVISIONER, volumeHandle: volume },
      ...(zone && {
        nodeAffinity: {
          required: {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: ZONE, operator: 'In', values: [zone] }] },
            ],
          },
        },
      }),
    },
  });
  const record = createRecorder(client, { ...claim, kind: 'PersistentVolumeClaim' }, PROVISIONER);
  await record('Normal', 'ProvisioningSucceeded', `Successfully provisioned volume ${volume}`);
}

/**
 * Removes a volume whose claim has gone, unless its class retains them.
 * @param {Client} client
 * @param {any} volume
 */
export async function handleVolume(client, { metadata, spec, status }) {
  const isOurs = metadata.annotations?.['pv.kubernetes.io/provisioned-by'] === PROVISIONER;
  const isLeft = status.phase === 'Released' && spec.persistentVolumeReclaimPolicy === 'Delete';
  if (isOurs && isLeft && !metadata.deletionTimestamp)
    await write(client, 'DELETE', `/api/v1/persistentvolumes/${metadata.name}`, {});
}

/**
 * Claims that wait for a pod to start have one now.
 * @param {Client} client
 * @param {any} pod
 */
export async function finishGrowth(client, { metadata, spec }) {
  for (const { persistentVolumeClaim } of spec.volumes ?? []) {
    if (!persistentVolumeClaim) continue;
    const path = `/api/v1/namespaces/${metadata.namespace}/persistentvolumeclaims/${persistentVolumeClaim.claimName}`;
    const { body: claim } = await client.get(path);
    if (claim.status?.conditions?.some((/** @type {any} */ { type }) => type === RESIZE_PENDING))
      await finish(client, claim);
  }
}

/** @param {Client} client @param {any} claim */
function finish(client, claim) {
  return write(client, 'PATCH', `${pathOf(claim)}/status`, {
    status: {
      capacity: { storage: sizeOf(claim) },
      conditions: [{ type: RESIZE_PENDING, $patch: 'delete' }],
    },
  });
}

/** @param {any} claim */
function pathOf({ metadata }) {
  return `/api/v1/namespaces/${metadata.namespace}/persistentvolumeclaims/${metadata.name}`;
}

/** @param {any} claim */
function sizeOf({ spec }) {
  return spec.resources.requests.storage;
}
