import { paths } from '../../cluster/api/paths.ts';
import {
  type PersistentVolume,
  type PersistentVolumeClaim,
  persistentVolume,
  type StorageClass,
} from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { type Command, cmd } from '../../shell/command.ts';
import { isSmaller } from '../../values/quantity.ts';
import { unanswered, warn } from '../results.ts';
import type { CheckResult, Remedy } from '../types.ts';

/** A PVC that needs a PersistentVolume which someone has made. */
export interface StaticClaim {
  readonly name: string;
  /** Empty for no class. */
  readonly storageClass: string;
  readonly size: string;
}

/** A PVC without a free volume, and the volumes of its class that deleted PVCs left as Released. */
export interface ReleasedVolumes {
  readonly claim: string;
  readonly volumes: readonly string[];
  /** Whether a PVC of this very name left them. Others may hold a neighbour's data. */
  readonly isOwn: boolean;
}

/** Whether nothing creates volumes of this class. The empty name asks for no class. */
export const isStatic = (name: string | null | undefined, classes: readonly StorageClass[]) =>
  name === '' ||
  classes.some(
    ({ metadata, provisioner }) =>
      metadata.name === name && provisioner === 'kubernetes.io/no-provisioner',
  );

export const requestedSize = ({ spec }: PersistentVolumeClaim): string =>
  String(spec.resources.requests.storage ?? '0');

/** Finds the PVCs that get no volume while volumes that their namespace used stay Released. */
export function findReleased(
  claims: readonly StaticClaim[],
  volumes: readonly PersistentVolume[],
  namespace: string,
): ReleasedVolumes[] {
  const taken = new Set<PersistentVolume>();
  const judged = claims.map(({ name, storageClass, size }) => {
    const ofClass = volumes.filter(({ spec }) => (spec.storageClassName ?? '') === storageClass);
    const isNamed = ({ spec: { claimRef } }: PersistentVolume) =>
      claimRef?.namespace === namespace && claimRef.name === name;
    const released = ofClass.filter(
      ({ spec, status }) =>
        status.phase === 'Released' &&
        spec.persistentVolumeReclaimPolicy === 'Retain' &&
        spec.claimRef?.namespace === namespace &&
        // The phase lags behind when someone frees the volume.
        spec.claimRef.uid,
    );
    const usable = ofClass.filter(
      (one) =>
        !released.includes(one) &&
        (isNamed(one) || !one.spec.claimRef) &&
        !isSmaller(String(one.spec.capacity.storage ?? '0'), size),
    );
    return { name, released, own: released.filter(isNamed), usable };
  });
  // Free volumes go to PVCs without a Released one first, so that the advice is enough for all.
  return judged
    .sort((one, other) => one.own.length - other.own.length)
    .flatMap(({ name, released, own, usable }) => {
      const free = usable.find((one) => !taken.has(one));
      if (free) taken.add(free);
      if (free || released.length === 0) return [];
      const isOwn = own.length > 0;
      const names = (isOwn ? own : released).map(({ metadata }) => metadata.name);
      return [{ claim: name, volumes: names, isOwn }];
    });
}

/** Only a warning: someone may still add or free a volume, and the PVC then binds. */
export async function releasedProblems(
  api: ReadApi,
  claims: readonly StaticClaim[],
  namespace: string,
): Promise<CheckResult[]> {
  if (claims.length === 0) return [];
  const volumes = await api.list(paths.volumes, persistentVolume);
  if (!volumes.ok) return unanswered('the PersistentVolumes', [volumes]);
  const found = findReleased(claims, volumes.value, namespace);
  const [first, ...others] = found.map(
    (one) => `PVC ${one.claim} gets no volume: ${describeReleased(one)}.`,
  );
  return first ? [warn(first, { evidence: others, remedies: releasedRemedies(found) })] : [];
}

/** A clause, without the full stop. */
export function describeReleased({ volumes, isOwn }: ReleasedVolumes): string {
  const is = volumes.length === 1 ? 'is' : 'are';
  return `PersistentVolume ${volumes.join(', ')} ${is} Released, with the data of ${isOwn ? 'an earlier install' : 'another PVC'}, and no other volume is free`;
}

export function releasedRemedies(found: readonly ReleasedVolumes[]): Remedy[] {
  const own = found.flatMap(({ volumes, isOwn }) => (isOwn ? volumes : []));
  if (own.length === 0)
    return [
      {
        text: 'Create another PersistentVolume of this class. Or, if nobody needs that data, erase it on the storage and remove the claimRef of the Released volume.',
      },
    ];
  return [
    {
      text: 'Free the volume for the new PVC. XERV then finds its old data, unless you erase that on the storage first:',
      command: freeVolumes(own),
    },
    { text: 'Or create another PersistentVolume of this class.' },
  ];
}

// The patches are YAML, because shells disagree about the quotes of JSON.

/** Without the uid, a volume stays reserved for a PVC of the same name: no neighbour gets its data. */
export const freeVolumes = (names: readonly string[]): Command =>
  cmd`kubectl patch pv ${names} -p ${'spec: {claimRef: {uid: null}}'}`;

/** Only for volumes that a provisioner has made: it then deletes them. */
export const eraseVolumes = (names: readonly string[]): Command =>
  cmd`kubectl patch pv ${names} -p ${'spec: {persistentVolumeReclaimPolicy: Delete}'}`;
