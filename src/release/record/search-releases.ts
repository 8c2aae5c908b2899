import pMap from 'p-map';
import { type Listing, listReleases } from '../../cluster/helm/list-releases.ts';
import type { ApiResult } from '../../cluster/types.ts';
import type { ReleaseName } from '../target.ts';
import type { ReleaseReader } from '../types.ts';

export const parallelNamespaces = 4;

export type SearchReader = Pick<ReleaseReader, 'api' | 'releases' | 'contextNamespace'>;

export interface Search extends Listing {
  /** Set if the user may not search the whole cluster. */
  readonly limit?: {
    readonly searched: readonly string[];
    /** Whether the user may list the namespaces, so that the search has tried all of them. */
    readonly hasTriedAll: boolean;
  };
}

/**
 * Finds the XERV releases that the user may see, in one namespace or in all. Every command and the
 * wizard search with this. Without cluster-wide permission, it asks in each known namespace.
 */
export async function searchReleases(
  { api, releases, contextNamespace }: SearchReader,
  target: ReleaseName,
  namespace: string | undefined,
  signal?: AbortSignal,
): Promise<ApiResult<Search>> {
  const reader = { api, releases, signal };
  const whole = await listReleases(reader, namespace);
  if (whole.ok) return { ok: true, value: join([whole.value]) };
  if (namespace || whole.failure.kind !== 'forbidden') return whole;

  const namespaces = await api.listMetadata('/api/v1/namespaces', signal);
  const names = namespaces.ok
    ? namespaces.value.map(({ name }) => name)
    : [target, contextNamespace].flatMap((known) => known?.namespace ?? []);
  const reads = await pMap(names, (name) => listReleases(reader, name), {
    concurrency: parallelNamespaces,
  });
  for (const read of reads) if (!read.ok && read.failure.kind !== 'forbidden') return read;

  const searched = names.filter((_, index) => reads[index]?.ok);
  if (searched.length === 0) return whole;
  const found = join(reads.flatMap((read) => (read.ok ? [read.value] : [])));
  return { ok: true, value: { ...found, limit: { searched, hasTriedAll: namespaces.ok } } };
}

function join(listings: readonly Listing[]): Listing {
  return {
    releases: listings
      .flatMap(({ releases }) => releases)
      .sort((a, b) => a.namespace.localeCompare(b.namespace) || a.name.localeCompare(b.name)),
    unreadRecords: listings.flatMap(({ unreadRecords }) => unreadRecords),
  };
}
