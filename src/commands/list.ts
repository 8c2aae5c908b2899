import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { inParallel } from '../base/in-parallel.ts';
import { type ListedRelease, type Listing, listReleases } from '../cluster/helm/list-releases.ts';
import { readReleaseDriver } from '../cluster/helm/storage/releases.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import { formatTable } from '../plain/table.ts';
import { openSession, type Session } from '../plan/session.ts';
import { readError } from '../release/pods/read-errors.ts';

const parallelNamespaces = 4;

/** `list`: the XERV releases that the user may see. */
export async function list(context: CommandContext): Promise<ExitCode> {
  const { flags, print, showOnStderr } = context;
  const session = await openSession(context, context.invocation.problems);
  try {
    const namespace = flags.isOn('all-namespaces') ? undefined : flags.text('namespace');
    const { listings, unseen } = await readListings(context, session, namespace);
    context.signal.throwIfAborted();
    const only = flags.text('release');
    const releases = listings
      .flatMap((one) => one.releases)
      .filter(({ name }) => only === undefined || name === only)
      .sort((a, b) => a.namespace.localeCompare(b.namespace) || a.name.localeCompare(b.name));
    const notices = [...unseen, ...describeUnreadRecords(listings)];
    if (wantsJson(context)) {
      print(`${JSON.stringify({ context: session.target.context, releases, notices })}\n`);
      return exitCodes.done;
    }
    if (releases.length > 0) print(formatTable(heading, releases.map(toCells), context.palette));
    else {
      const scope = `${only ? ` named ${only}` : ''}${namespace ? ` in namespace ${namespace}` : ''}`;
      showOnStderr(`Found no XERV release${scope} on ${session.target.context}.\n`);
    }
    for (const notice of notices) showOnStderr(`${notice}\n`);
    return exitCodes.done;
  } finally {
    await session.close();
  }
}

/** Without rights in the whole cluster, it tries each namespace that it knows of. */
async function readListings(
  { env, signal }: CommandContext,
  session: Session,
  namespace: string | undefined,
): Promise<{ listings: readonly Listing[]; unseen: readonly string[] }> {
  const reader = { ...session, driver: readReleaseDriver(env), signal };
  const whole = await listReleases(reader, namespace);
  if (whole.ok) return { listings: [whole.value], unseen: [] };
  const doing = `list the releases in ${namespace ? `namespace ${namespace}` : 'all namespaces'}`;
  if (namespace || whole.failure.kind !== 'forbidden')
    throw readError(session, doing, whole.failure);
  const all = await session.api.listMetadata('/api/v1/namespaces', signal);
  const names = all.ok
    ? all.value.map(({ name }) => name)
    : [session.target, session.contextNamespace].flatMap((one) => one?.namespace ?? []);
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
    unseen: [
      `You have no permission to ${doing}. This list covers only ${seen.join(', ')}.${all.ok ? '' : ' Name another namespace with -n.'}`,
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

const heading = ['NAMESPACE', 'NAME', 'BACKEND', 'READY', 'REVISION', 'STATE', 'IMAGE'];

function toCells(release: ListedRelease): readonly string[] {
  const { namespace, name, backend, ready, wanted, revision, state, image } = release;
  return [namespace, name, backend, `${ready}/${wanted}`, revision, state, image].map((cell) =>
    String(cell ?? '-'),
  );
}
