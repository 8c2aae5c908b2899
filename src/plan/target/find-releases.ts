import pMap from 'p-map';
import type { FoundRelease } from '../../cluster/helm/list-releases.ts';
import { readError } from '../../release/pods/read-errors.ts';
import {
  parallelNamespaces,
  type Search,
  searchReleases,
} from '../../release/record/search-releases.ts';
import { type KeptData, listKeptData } from '../../release/volumes/kept-data.ts';
import type { Session } from '../session.ts';

export interface FoundReleases {
  readonly releases: readonly FoundRelease[];
  readonly keptData: readonly KeptData[];
  /** Notices that say what the lists may lack, and why. */
  readonly notices: readonly string[];
}

/**
 * Lists the releases and the kept data that the user may see, in one namespace or in all.
 * @throws DeployError if the releases cannot be listed
 */
export async function findReleases(
  session: Session,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<FoundReleases> {
  const search = await searchReleases(session, session.target, namespace, signal);
  if (!search.ok) {
    const doing = `list the releases in ${namespace ? `namespace ${namespace}` : 'all namespaces'}`;
    const mayNameOne = !namespace && search.failure.kind === 'forbidden';
    const advice = { next: 'Name a namespace that you may read with -n NAMESPACE.' };
    throw readError(session, doing, search.failure, mayNameOne ? advice : {});
  }

  const scopes: readonly (string | undefined)[] = search.value.limit?.searched ?? [namespace];
  const kept = await pMap(scopes, (scope) => listKeptData(session, scope, signal), {
    concurrency: parallelNamespaces,
  });
  signal.throwIfAborted();
  const unread = kept.flatMap((read) => (read.ok ? [] : [read.failure]));
  return {
    releases: search.value.releases,
    keptData: kept.flatMap((read) => (read.ok ? read.value : [])),
    notices: [
      ...describeLimit(search.value),
      ...describeUnreadRecords(search.value),
      ...unread.slice(0, 1).map(({ kind, message }) => {
        const why = kind === 'forbidden' ? 'you have no permission to list PVCs' : message;
        return `Kept data may be missing: ${why}.`;
      }),
    ],
  };
}

function describeLimit({ limit }: Search): readonly string[] {
  if (!limit) return [];
  const advice = limit.hasTriedAll ? '' : ' Name another namespace with -n.';
  return [
    `You have no permission to list the releases in all namespaces. This list covers only ${limit.searched.join(', ')}.${advice}`,
  ];
}

function describeUnreadRecords({ unreadRecords }: Search): readonly string[] {
  const reasons = unreadRecords.map(({ kind, message }) =>
    kind === 'forbidden' ? "you have no permission to read helm's records" : message,
  );
  return [...new Set(reasons)].map(
    (why) => `Revisions and releases without pods may be missing: ${why}.`,
  );
}
