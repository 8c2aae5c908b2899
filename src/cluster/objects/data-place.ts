import { posix } from 'node:path';
import { backendOf, type ManifestObject, type ManifestWorkload, workloadsOf } from './manifest.ts';
import { xervContainerOf } from './xerv-workloads.ts';

/** Where a folder that XERV writes to really lies. */
export interface DataPlace {
  /** The folder as XERV's container sees it. */
  readonly path: string;
  /** The PVC that holds it, if one does. For Raft, that of the first member. */
  readonly claim: string | undefined;
  /** The folder on its volume. */
  readonly folder: string;
  /** Whether it is lost with the pod. */
  readonly isScratch: boolean;
}

const raftLog = '/var/lib/xerv';

/** Follows the mounts to XERV's data folder, and then to Raft's log. The user's values can replace every part of that way. */
export function dataPlacesOf(objects: readonly ManifestObject[]): DataPlace[] {
  const [main] = workloadsOf(objects);
  const xerv = xervContainerOf(main?.object.spec.template?.spec);
  if (!main || !xerv) return [];

  const variable = xerv.env.findLast(({ name }) => name === 'XERV_DATA_DIR');
  // Only the kubelet resolves a reference, so it counts as a folder of its own on the volume.
  const isReference = variable?.valueFrom || variable?.value?.startsWith('$(');
  const dataFolder = isReference ? '/data/$(XERV_DATA_DIR)' : variable?.value || '/data';
  const paths = backendOf(objects) === 'raft' ? [dataFolder, raftLog] : [dataFolder];
  return paths.map((path) => locate(posix.resolve('/', path), main));
}

function locate(path: string, { name, object: { spec } }: ManifestWorkload): DataPlace {
  // The innermost mount hides the others, and so does the later of two equal ones.
  const mount = (xervContainerOf(spec.template?.spec)?.volumeMounts ?? [])
    .map((one) => ({ ...one, rest: posix.relative(posix.resolve('/', one.mountPath), path) }))
    .filter(({ rest }) => !rest.startsWith('..'))
    .sort((one, other) => other.rest.length - one.rest.length)
    .at(-1);
  if (!mount) return { path, claim: undefined, folder: path, isScratch: true };

  const folder = posix.resolve('/', mount.subPath || mount.subPathExpr || '', mount.rest);
  if (spec.volumeClaimTemplates?.some(({ metadata }) => metadata.name === mount.name))
    return { path, claim: `${mount.name}-${name}-0`, folder, isScratch: false };
  const volume = spec.template?.spec.volumes.find((one) => one.name === mount.name);
  const isScratch = Boolean(volume?.emptyDir || volume?.ephemeral);
  return { path, claim: volume?.persistentVolumeClaim?.claimName, folder, isScratch };
}
