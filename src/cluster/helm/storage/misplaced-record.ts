import { workloadsOf } from '../../objects/manifest.ts';
import { type Owner, ownerOf } from '../../objects/object-owner.ts';
import type { StoredRelease } from '../../types.ts';

/**
 * The namespace where helm would change the release, if the record lies in another one. A backup tool that
 * restores into another namespace copies helm's records as they are.
 */
export function copiedFrom(release: StoredRelease): string | undefined {
  const { copiedFrom, chartName, namespace, manifest } = release;
  if (copiedFrom !== undefined || chartName !== 'xerv') return copiedFrom;
  // Someone may have corrected the record, but not its manifest, by which helm finds the objects.
  return workloadsOf(manifest.objects)
    .map(({ object }) => object.metadata.namespace)
    .find((named) => named !== undefined && named !== namespace);
}

/** A release whose record Flux keeps beside its HelmRelease, as it does by default. */
export interface FluxRecord {
  /** The namespace in which XERV runs. */
  readonly runsIn: string;
  readonly owner: Owner;
}

/**
 * Recognizes a record that Flux keeps for a release in another namespace. A restored copy of a record
 * of Flux looks the same, but has workloads beside it.
 */
export function asFluxRecord(release: StoredRelease): FluxRecord | undefined {
  const runsIn = copiedFrom(release);
  if (runsIn === undefined) return undefined;
  const owner = ownerOf(
    ...workloadsOf(release.manifest.objects).map(({ object }) => object.metadata),
  );
  return owner?.kind === 'HelmRelease' ? { runsIn, owner } : undefined;
}
