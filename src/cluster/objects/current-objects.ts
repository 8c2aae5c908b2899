import { objectsNotIn } from './identity.ts';
import { isKeptByHelm, type ManifestObject } from './manifest.ts';

/** The objects of a release before a change. */
export interface CurrentObjects {
  /** The release's namespace, which holds the objects that name none. */
  readonly releaseNamespace: string;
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
  /** Whether only a missing permission has kept those kinds from being listed. */
  readonly isListingDenied?: boolean | undefined;
}

/** Finds the objects that a manifest lacks, and that helm does not remove. The review of the data covers PVCs. */
export function stayingBehind(
  { running, recorded, releaseNamespace }: CurrentObjects,
  wanted: readonly ManifestObject[],
): ManifestObject[] {
  const removable = recorded.filter(({ metadata }) => !isKeptByHelm(metadata.annotations));
  return objectsNotIn(running, [...wanted, ...removable], releaseNamespace).filter(
    ({ kind }) => kind !== 'PersistentVolumeClaim',
  );
}
