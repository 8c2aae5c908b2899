import { setTimeout as sleep } from 'node:timers/promises';
import { PROVISIONER } from '../storage-classes.mjs';
import { createRecorder, write } from './write.mjs';

/** @typedef {import('../api.mjs').Client} Client */

const ZONE = 'topology.kubernetes.io/zone';
const RESIZE_PENDING = 'FileSystemResizePending';

// The errors and the conditions agree with the recordings in test/fixtures/growth.
const WAITS_FOR_POD = {
  [RESIZE_PENDING]:
    'Waiting for user to (re-)start a pod to finish file system resize of volume on node.',
};
const LIMIT = 64 * 2 ** 30;
/** The driver's answers to the resizer, by the claim's behaviour. @type {Record<string, string>} */
const DISK_ERRORS = {
  'grow-to-64Gi': 'InvalidArgument desc = the volume is larger than the maximum of 64Gi',
  'grow-never': 'Internal desc = Could not resize volume: VolumeModificationRateExceeded',
  'grow-offline':
    'FailedPrecondition desc = the disk can be resized only while it is not attached to a node',
};
/** Its answers to the kubelet. @type {Record<string, string>} */
const FILE_SYSTEM_ERRORS = {
  'grow-on-restart': 'FailedPrecondition desc = the file system cannot grow while it is in use',
  damaged:
    'Internal desc = resize of the device failed: resize2fs: Permission denied to resize filesystem',
};

/**
 * Gives a claim its volume, or more room.
 * @param {Client} client
 * @param {any} claim
 */
export async function handleClaim(client, claim) {
  const { annotations = {} } = claim.metadata;
  if (annotations['volume.kubernetes.io/storage-provisioner'] !== PROVISIONER) return;
  const { phase, capacity } = claim.status;
  if (!claim.spec.volumeName) return provision(client, claim);
  if (phase !== 'Bound' || isPending(claim) || capacity.storage === sizeOf(claim)) return;
  const word = behaviourOf(claim);
  const isInUse = Boolean(word) && (await isMounted(client, claim));

  const isRefused = word === 'grow-to-64Gi' && bytesOf(sizeOf(claim)) > LIMIT;
  if (isRefused || word === 'grow-never' || (word === 'grow-offline' && isInUse))
    return report(client, claim, `ControllerResize${isRefused ? 'Infeasible' : 'InProgress'}`, {
      ControllerResizeError: `failed to expand pvc with rpc error: code = ${DISK_ERRORS[word]}`,
    });

  await write(client, 'PATCH', `/api/v1/persistentvolumes/${claim.spec.volumeName}`, {
    spec: { capacity: { storage: sizeOf(claim) } },
  });
  if (word !== 'grow-offline' && !FILE_SYSTEM_ERRORS[word]) return finish(client, claim);
  if (isInUse) return failOnNode(client, claim);
  // The resizer keeps its old error for as long as the size stays the same.
  const old = conditionOf(claim, 'ControllerResizeError');
  const kept = old && { [old.type]: old.message };
  return report(client, claim, 'NodeResizePending', { ...kept, ...WAITS_FOR_POD });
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
 * Grows the file systems that wait for a pod to start.
 * @param {Client} client
 * @param {any} pod
 * @returns {Promise<string | undefined>} why the pod cannot mount one of its volumes
 */
export async function mountVolumes(client, pod) {
  for (const claim of (await readClaims(client, pod)).filter(isPending)) {
    if (behaviourOf(claim) === 'damaged') {
      await failOnNode(client, claim);
      return `MountVolume.Setup failed while expanding volume for volume "${claim.spec.volumeName}" : ${nodeErrorOf(claim)}`;
    }
    await finish(client, claim);
  }
  return undefined;
}

/**
 * Tries again to grow the disks of a pod that has gone. A successor comes too soon for that, as on a real cluster.
 * @param {Client} client
 * @param {any} pod
 */
export async function retryGrowth(client, pod) {
  await sleep(2000);
  for (const claim of await readClaims(client, pod))
    if (behaviourOf(claim) === 'grow-offline') await handleClaim(client, claim);
}

/** @param {Client} client @param {any} pod @returns {Promise<any[]>} those that exist */
async function readClaims(client, pod) {
  const { namespace } = pod.metadata;
  const answers = await Promise.all(
    claimNamesOf(pod).map((name) => client.get(pathOf({ metadata: { namespace, name } }))),
  );
  return answers.filter(({ status }) => status === 200).map(({ body }) => body);
}

/** @param {any} pod @returns {string[]} */
function claimNamesOf({ spec: { volumes = [] } }) {
  return volumes.flatMap((/** @type {any} */ one) => one.persistentVolumeClaim?.claimName ?? []);
}

/** @param {Client} client @param {any} claim */
async function isMounted(client, { metadata: { namespace, name } }) {
  const { body } = await client.get(`/api/v1/namespaces/${namespace}/pods`);
  return body.items.some((/** @type {any} */ pod) => claimNamesOf(pod).includes(name));
}

/** @param {Client} client @param {any} claim */
function failOnNode(client, claim) {
  return report(client, claim, 'NodeResizeInProgress', {
    ...WAITS_FOR_POD,
    NodeResizeError: `failed to expand pvc with ${nodeErrorOf(claim)}`,
  });
}

/** @param {any} claim */
function nodeErrorOf(claim) {
  return `Expander.NodeExpand failed to expand the volume : rpc error: code = ${FILE_SYSTEM_ERRORS[behaviourOf(claim)]}`;
}

/**
 * Says how far an unfinished growth has come. The API refuses that if the claim has changed meanwhile.
 * @param {Client} client
 * @param {any} claim
 * @param {string} stage
 * @param {Record<string, string>} messages of the conditions, by type
 */
function report(client, claim, stage, messages) {
  const conditions = Object.entries({ Resizing: undefined, ...messages }).map(
    ([type, message]) => ({ type, status: 'True', message }),
  );
  return write(client, 'PATCH', `${pathOf(claim)}/status`, {
    metadata: { resourceVersion: claim.metadata.resourceVersion },
    status: {
      allocatedResources: { storage: sizeOf(claim) },
      allocatedResourceStatuses: { storage: stage },
      conditions: [...conditions, { $patch: 'replace' }],
    },
  });
}

/** @param {Client} client @param {any} claim */
function finish(client, claim) {
  const size = { storage: sizeOf(claim) };
  return write(client, 'PATCH', `${pathOf(claim)}/status`, {
    status: {
      capacity: size,
      allocatedResources: size,
      allocatedResourceStatuses: null,
      conditions: null,
    },
  });
}

/** @param {any} claim @returns {string} */
function behaviourOf({ metadata }) {
  return metadata.annotations?.['test.xerv.io/behaviour'] ?? '';
}

/** @param {any} claim @param {string} type */
function conditionOf({ status }, type) {
  return status.conditions?.find((/** @type {any} */ one) => one.type === type);
}

/** @param {any} claim */
function isPending(claim) {
  return Boolean(conditionOf(claim, RESIZE_PENDING));
}

/** @param {string} size such as `10Gi` or `1T` */
function bytesOf(size) {
  const [, prefix = '-', binary] = /([KMGTPE])(i?)$/i.exec(size) ?? [];
  const power = 'KMGTPE'.indexOf(prefix.toUpperCase()) + 1;
  return Number.parseFloat(size) * (binary ? 1024 : 1000) ** power;
}

/** @param {any} claim */
function pathOf({ metadata }) {
  return `/api/v1/namespaces/${metadata.namespace}/persistentvolumeclaims/${metadata.name}`;
}

/** @param {any} claim */
function sizeOf({ spec }) {
  return spec.resources.requests.storage;
}
