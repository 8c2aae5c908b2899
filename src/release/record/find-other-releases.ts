import { labelQuery } from '../../cluster/api/paths.ts';
import { asFluxRecord } from '../../cluster/helm/storage/misplaced-record.ts';
import type { ReadApi, Release } from '../../cluster/types.ts';
import type { ReleaseName } from '../target.ts';
import type { ReleaseReader } from '../types.ts';

/** A release in another namespace, or with another name. */
export interface OtherRelease extends Pick<Release, 'name' | 'namespace' | 'chartVersion'> {
  /** The tool that keeps its record in another namespace. */
  readonly managedBy?: string;
}

/**
 * Finds other XERV releases, to point the user to them. Without permission to list all namespaces,
 * it searches only those of the target and the context; on other errors it returns none.
 */
export async function findOtherReleases(
  { releases, contextNamespace: own }: Pick<ReleaseReader, 'releases' | 'contextNamespace'>,
  target: ReleaseName,
  signal?: AbortSignal,
): Promise<OtherRelease[]> {
  const everywhere = await releases.list({ chartName: 'xerv' }, signal);
  const namespaces = [target.namespace, ...(own ? [own.namespace] : [])];
  const found = everywhere.ok
    ? [everywhere]
    : await Promise.all(
        namespaces.map((namespace) => releases.list({ chartName: 'xerv', namespace }, signal)),
      );
  const listed = found.flatMap((one) => (one.ok ? one.value : []));
  return listed
    .filter(({ status }) => status !== 'uninstalled')
    .map((release): OtherRelease => {
      const ofFlux = asFluxRecord(release);
      const { name, namespace, chartVersion } = release;
      if (!ofFlux) return { name, namespace, chartVersion };
      return { name, namespace: ofFlux.runsIn, chartVersion, managedBy: ofFlux.owner.name };
    })
    .filter(({ name, namespace }) => name !== target.release || namespace !== target.namespace);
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
