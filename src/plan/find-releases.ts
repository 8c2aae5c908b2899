import { inParallel } from '../base/in-parallel.ts';
import { type ListedRelease, type Listing, listReleases } from '../cluster/helm/list-releases.ts';
import { readReleaseDriver } from '../cluster/helm/storage/releases.ts';
import type { CommandContext } from '../command-context.ts';
import { readError } from '../release/pods/read-errors.ts';
import { type KeptData, listKeptData } from '../release/volumes/kept-data.ts';
import type { Session } from './session.ts';

const parallelNamespaces = 4;

export interface FoundReleases {
  readonly releases: readonly ListedRelease[];
  readonly keptData: readonly KeptData[];
  /** Notices that say what the lists may lack, and why. */
  readonly notices: readonly string[];
}

/**
 * Lists the releases and the kept data that the user may see, in one namespace or in all.
 * @throws DeployError if the releases cannot be listed
 */
export async function findReleases(
  context: CommandContext,
  session: Session,
  namespace: string | undefined,
): Promise<FoundReleases> {
  const { listings, scopes, unseen } = await readListings(context, session, namespace);
  const kept = await inParallel(scopes, parallelNamespaces, (scope) =>
    listKeptData(session, scope, context.signal),
  );
  context.signal.throwIfAborted();
  const unread = kept.flatMap((read) => (read.ok ? [] : [read.failure]));
  return {
    releases: listings
      .flatMap((listing) => listing.releases)
      .sort((a, b) => a.namespace.localeCompare(b.namespace) || a.name.localeCompare(b.name)),
    keptData: kept.flatMap((read) => (read.ok ? read.value : [])),
    notices: [
      ...unseen,
      ...describeUnreadRecords(listings),
      ...unread.slice(0, 1).map(({ kind, message }) => {
        const why = kind === 'forbidden' ? 'you have no permission to list PVCs' : message;
        return `Kept data may be missing: ${why}.`;
      }),
    ],
  };
}

/** Lists the releases. Without cluster-wide permission, it asks in each known namespace. */
async function readListings(
  { env, signal }: CommandContext,
  session: Session,
  namespace: string | undefined,
): Promise<{
  listings: readonly Listing[];
  scopes: readonly (string | undefined)[];
  unseen: readonly string[];
}> {
  const reader = { ...session, driver: readReleaseDriver(env), signal };
  const whole = await listReleases(reader, namespace);
  if (whole.ok) return { listings: [whole.value], scopes: [namespace], unseen: [] };
  const doing = `list the releases in ${namespace ? `namespace ${namespace}` : 'all namespaces'}`;
  if (namespace || whole.failure.kind !== 'forbidden')
    throw readError(session, doing, whole.failure);

  const namespaces = await session.api.listMetadata('/api/v1/namespaces', signal);
  const names = namespaces.ok
    ? namespaces.value.map(({ name }) => name)
    : [session.target, session.contextNamespace].flatMap((known) => known?.namespace ?? []);
  const reads = await inParallel(names, parallelNamespaces, (name) => listReleases(reader, name));
  for (const read of reads)
    if (!read.ok && read.failure.kind !== 'forbidden')
      throw readError(session, doing, read.failure);

  const seen = names.filter((_, index) => reads[index]?.ok);
  if (seen.length === 0)
    throw readError(session, doing, whole.failure, {
      next: 'Name a namespace that you may read with -n NAMESPACE.',
    });
  return {
    listings: reads.flatMap((read) => (read.ok ? [read.value] : [])),
    scopes: seen,
    unseen: [
      `You have no permission to ${doing}. This list covers only ${seen.join(', ')}.${namespaces.ok ? '' : ' Name another namespace with -n.'}`,
    ],
  };
}

function describeUnreadRecords(listings: readonly Listing[]): readonly string[] {
  const reasons = listings
    .flatMap(({ unreadRecords }) => unreadRecords)
    .map(({ kind, message }) =>
      kind === 'forbidden' ? "you have no permission to read helm's records" : message,
    );
  return [...new Set(reasons)].map(
    (why) => `Revisions and releases without pods may be missing: ${why}.`,
  );
}
