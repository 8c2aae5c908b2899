import { labelQuery } from '../../cluster/api/paths.ts';
import type { FoundRelease } from '../../cluster/helm/list-releases.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { ReleaseName } from '../target.ts';
import { type SearchReader, searchReleases } from './search-releases.ts';

/** A release in another namespace, or with another name. */
export type OtherRelease = Pick<FoundRelease, 'name' | 'namespace'> &
  Partial<Pick<FoundRelease, 'chartVersion' | 'managedBy'>>;

/** Finds the other releases that `list` shows, to point the user to them. After an error it returns none. */
export async function findOtherReleases(
  deps: SearchReader,
  target: ReleaseName,
  signal?: AbortSignal,
): Promise<FoundRelease[]> {
  const search = await searchReleases(deps, target, undefined, signal);
  return (search.ok ? search.value.releases : []).filter(
    ({ name, namespace }) => name !== target.release || namespace !== target.namespace,
  );
}

/**
 * Says where else XERV runs, so that nobody installs it twice by mistake. Reads labels only, since helm's
 * records of a whole cluster can be large.
 */
export async function describeOtherInstalls(
  api: ReadApi,
  target: ReleaseName,
  signal?: AbortSignal,
): Promise<string[]> {
  const query = labelQuery({ 'app.kubernetes.io/name': 'xerv' });
  const lists = await Promise.all(
    ['deployments', 'statefulsets'].map((kind) =>
      api.listMetadata(`/apis/apps/v1/${kind}${query}`, signal),
    ),
  );
  const found = lists.flatMap((list) => (list.ok ? list.value : []));
  const all = found.flatMap(({ namespace, labels }) => {
    const release = labels?.['app.kubernetes.io/instance'];
    if (!release || (release === target.release && namespace === target.namespace)) return [];
    return [`namespace ${namespace} (release ${release})`];
  });
  // A canary is a second Deployment of the same release.
  const places = [...new Set(all)].sort();
  const more = places.length > 3 ? ` and ${places.length - 3} more` : '';
  if (places.length === 0) return [];
  return [`XERV already runs in ${places.slice(0, 3).join(', ')}${more}. This adds another one.`];
}
