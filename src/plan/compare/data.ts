import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { PlannedData } from '../../release/preview.ts';
import {
  type ClaimSize,
  chartClaims,
  templateClaims,
  wantedSizes,
} from '../../release/volumes/claim-sizes.ts';
import type { ReleaseClaim } from '../../release/volumes/claims.ts';
import { isSmaller } from '../../values/quantity.ts';

type KnownClaim = Pick<ReleaseClaim, 'name' | 'size' | 'owner' | 'volume'>;

export interface DataInput {
  readonly wanted: readonly ManifestObject[];
  readonly former: readonly ManifestObject[];
  /** Existing PVCs of the release; undefined if they cannot be read. */
  readonly claims: readonly KnownClaim[] | undefined;
  readonly claimsToKeep: readonly string[];
  /** Whether new Raft members start before their StatefulSet gets the new size. */
  readonly addsMembersFirst?: boolean;
}

/**
 * Plans what happens to each PVC, and lists deleted PVCs first. A StatefulSet's retention policy may
 * delete PVCs together with the StatefulSet or with a removed replica.
 */
export function planData(input: DataInput): PlannedData[] {
  const { wanted, former, claims, claimsToKeep, addsMembersFirst } = input;
  const used = wantedSizes(wanted);
  const usedBefore = wantedSizes(former);
  const [formerSet, wantedSet] = [former, wanted].map((objects) =>
    workloadsOf(objects).find(({ kind }) => kind === 'StatefulSet'),
  );
  // If the StatefulSet stays, its new policy applies before its replicas are removed.
  const policy =
    formerSet?.name === wantedSet?.name
      ? wantedSet?.object.spec.persistentVolumeClaimRetentionPolicy?.whenScaled
      : formerSet?.object.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted;
  const known = claims ?? claimsOfRelease(former);
  const existing = known.map((entry): PlannedData => {
    const { name: claim, size, owner } = entry;
    const planned = (fate: PlannedData['fate'], message: string) => ({
      claim,
      size,
      fate,
      message,
    });
    const wantedSize = used.get(claim);
    if (wantedSize !== undefined)
      return planned('used', describeUse(entry, wantedSize, usedBefore.has(claim)));
    if (owner === 'user') return planned('untouched', 'not part of the release');
    if (claimsToKeep.includes(claim)) return planned('kept', 'no longer used; kept with its data');
    if (owner === 'stateful-set' && policy === 'Delete')
      return planned(
        'deleted',
        `deleted by the StatefulSet's retention policy; its volume: ${volumeOf(entry)}`,
      );
    return planned('kept', 'no longer used; stays with its data');
  });
  const existingNames = new Set(known.map(({ name }) => name));
  const [, formerSize] = (addsMembersFirst && templateClaims(former)[0]) || [];
  const created = [...used].flatMap(([claim, wantedSize]): PlannedData[] => {
    // A volume that starts too small grows later, but one that starts too large cannot shrink.
    const size = formerSize && isSmaller(wantedSize, formerSize) ? formerSize : wantedSize;
    return existingNames.has(claim)
      ? []
      : [{ claim, size, fate: 'created', message: 'new and empty' }];
  });
  const order: readonly PlannedData['fate'][] = ['deleted', 'kept', 'used', 'untouched', 'created'];
  return [...existing, ...created].sort((a, b) => order.indexOf(a.fate) - order.indexOf(b.fate));
}

/** A PVC from an earlier install still has its data: a raft member continues from there. */
function describeUse({ size }: KnownClaim, wanted: string, wasUsed: boolean): string {
  const use = wasUsed ? 'stays in use, with its data' : 'is used again, with its old data';
  if (isSmaller(wanted, size)) return `${use}; keeps its ${size}, as volumes cannot shrink`;
  if (!isSmaller(size, wanted)) return use;
  return `${use}; grows to ${wanted}, and cannot shrink again`;
}

/** Returns the PVCs that a manifest implies. They stand in for live PVCs that cannot be read. */
function claimsOfRelease(manifest: readonly ManifestObject[]): KnownClaim[] {
  const claims = (sizes: readonly ClaimSize[], owner: ReleaseClaim['owner']) =>
    sizes.map(([name, size]) => ({
      name,
      size,
      owner,
      volume: { kind: 'unknown', name } as const,
    }));
  return [
    ...claims(chartClaims(manifest), 'chart'),
    ...claims(templateClaims(manifest), 'stateful-set'),
  ];
}

function volumeOf({ volume }: KnownClaim): string {
  if (volume.kind === 'none') return 'none';
  if (volume.kind === 'unknown') return 'cannot be read';
  return volume.reclaimPolicy === 'Delete' ? 'deleted, the data is lost' : 'retained';
}
