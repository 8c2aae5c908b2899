import { isKeptByHelm, keyOf, type ManifestObject } from './manifest.ts';

/** The objects of a release before a change. */
export interface CurrentObjects {
  /**
   * What runs. Data, disruption and exposure are judged by it. Workloads, Services and routes come from
   * the cluster. The record supplies the other kinds, and stands in for a missing or unreadable object.
   */
  readonly running: readonly ManifestObject[];
  /** What helm has recorded, and so merges or removes. It is empty without a record. */
  readonly recorded: readonly ManifestObject[];
  /** The namespace's Services and routes that are not the release's. */
  readonly foreign?: readonly ManifestObject[] | undefined;
  /** The kinds that could not be listed, so that more may run. */
  readonly unlisted?: readonly string[] | undefined;
}

/** Finds the objects that a manifest lacks, and that helm does not remove. The review of the data covers PVCs. */
export function stayingBehind(
  { running, recorded }: CurrentObjects,
  wanted: readonly ManifestObject[],
): ManifestObject[] {
  const removable = recorded.filter(({ metadata }) => !isKeptByHelm(metadata.annotations));
  const managed = new Set([...wanted, ...removable].map(keyOf));
  return running.filter(
    (object) => object.kind !== 'PersistentVolumeClaim' && !managed.has(keyOf(object)),
  );
}
