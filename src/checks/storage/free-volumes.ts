import type { PersistentVolume, PersistentVolumeClaim } from '../../cluster/objects/objects.ts';
import { isSmaller } from '../../values/quantity.ts';

/** A PVC that the release will need. */
export interface WantedClaim {
  readonly name: string;
  /** undefined: the cluster's default class; empty: no class, but a manually created volume. */
  readonly storageClass: string | undefined;
  readonly size: string;
  readonly spec: Pick<PersistentVolumeClaim['spec'], 'accessModes' | 'volumeMode'>;
}

/**
 * Returns the PVCs for which no free volume is left. Kubernetes binds the others, whether or not a
 * StorageClass has the name of their class.
 */
export function withoutFreeVolume(
  claims: readonly WantedClaim[],
  volumes: readonly PersistentVolume[],
  namespace: string,
): WantedClaim[] {
  const free = new Set(
    volumes.filter(({ metadata, spec }) => !metadata.deletionTimestamp && !spec.claimRef?.uid),
  );
  return claims.filter((claim) => {
    const fitting = [...free].filter((volume) => fits(volume, claim));
    const volume =
      fitting.find(
        ({ spec: { claimRef } }) =>
          claimRef?.namespace === namespace && claimRef.name === claim.name,
      ) ?? fitting.find(({ spec }) => !spec.claimRef);
    if (volume) free.delete(volume);
    return !volume;
  });
}

function fits({ spec }: PersistentVolume, claim: WantedClaim): boolean {
  return (
    (spec.storageClassName ?? '') === (claim.storageClass ?? '') &&
    (spec.volumeMode ?? 'Filesystem') === (claim.spec.volumeMode ?? 'Filesystem') &&
    claim.spec.accessModes.every((mode) => spec.accessModes.includes(mode)) &&
    !isSmaller(String(spec.capacity.storage ?? '0'), claim.size)
  );
}
