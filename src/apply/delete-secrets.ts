import { optional } from '../cluster/api/api-result.ts';
import { paths } from '../cluster/api/paths.ts';
import { defaultLimit } from '../cluster/helm/history-limit.ts';
import { anyObject } from '../cluster/objects/objects.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { notice } from '../release/outcome.ts';
import { isInstalled } from '../release/record/release-state.ts';
import type { ReleaseName } from '../release/target.ts';
import type { Change, ReleaseReader, ReleaseWriter } from '../release/types.ts';
import { reservationsOf } from './reserve-secrets.ts';
import { type Attempt, type StepResult, unfinished } from './steps/step.ts';

/** What became of a Secret. It is `left` if a request failed. */
type Fate = 'removed' | 'used' | 'reserved' | 'left';
export type SecretFates = Readonly<Record<Fate, readonly string[]>>;

interface DeleteOptions {
  /** The reservations that do not protect a Secret, such as the caller's own. */
  readonly ignoredReservations: readonly string[];
  /** The oldest revision that protects the Secrets that it uses. */
  readonly firstRevision?: number;
}

/** Deletes each named Secret that no stored revision uses and no other command has reserved. */
export async function deleteUnusedSecrets(
  { api, releases }: ReleaseWriter,
  target: ReleaseName,
  names: readonly string[],
  { ignoredReservations, firstRevision = 1 }: DeleteOptions,
): Promise<SecretFates> {
  const pathOf = (name: string) => `${paths.secrets(target.namespace)}/${name}`;
  // Read the Secrets before the revisions: a command ends its reservation after helm has stored one.
  const reads = await Promise.all(names.map((name) => optional(api.get(pathOf(name), anyObject))));
  const stored = reads.some((read) => read.ok && read.value)
    ? await readManifests(releases, target, firstRevision)
    : undefined;

  const fates = await Promise.all(
    reads.map(async (read): Promise<Fate> => {
      if (!read.ok) return 'left';
      if (!read.value) return 'removed';
      if (!stored) return 'left';
      const { metadata } = read.value;
      if (stored.manifests.some((manifest) => manifest.includes(metadata.name))) return 'used';
      const reservations = reservationsOf(metadata, stored.newest);
      if (reservations.some((key) => !ignoredReservations.includes(key))) return 'reserved';

      // The resourceVersion makes the server refuse if a command has reserved the Secret since the read.
      const { name, resourceVersion = '' } = metadata;
      const deleted = await api.delete(pathOf(name), { resourceVersion });
      if (deleted.ok || deleted.failure.kind === 'not-found') return 'removed';
      return deleted.failure.kind === 'conflict' ? 'reserved' : 'left';
    }),
  );

  const namesWith = (fate: Fate) => names.filter((_, index) => fates[index] === fate);
  return {
    removed: namesWith('removed'),
    used: namesWith('used'),
    reserved: namesWith('reserved'),
    left: namesWith('left'),
  };
}

/** @returns undefined if a revision cannot be read */
async function readManifests(
  releases: ReleaseReader['releases'],
  { namespace, release: name }: ReleaseName,
  firstRevision: number,
): Promise<{ readonly manifests: readonly string[]; readonly newest?: number } | undefined> {
  const history = await releases.history({ namespace, name });
  if (!history.ok) return undefined;
  if (!isInstalled(history.value)) return { manifests: [] };
  const reads = await Promise.all(
    history.value.revisions
      .filter(({ revision }) => revision >= firstRevision)
      .map(({ revision }) => releases.revision({ namespace, name, revision })),
  );
  const manifests = reads.flatMap((read) =>
    read.ok && read.value ? read.value.manifest.text : [],
  );
  if (manifests.length < reads.length) return undefined;
  return { manifests, newest: history.value.newest.revision };
}

/** A change makes two revisions if it changes the running pods before it adds more. */
const maxNewRevisions = 2;

/**
 * Returns our Secrets that may be unused after a change: its manifest does not name them, and neither
 * does a revision that helm is sure to keep.
 */
export async function findSupersededSecrets(
  releases: ReleaseReader['releases'],
  { target, manifest, live }: Pick<Change, 'target' | 'manifest' | 'live'>,
  ourSecrets: readonly string[],
  historyLimit = defaultLimit,
): Promise<string[]> {
  const former = ourSecrets.filter((name) => !manifest.text.includes(name));
  if (!live || former.length === 0) return [];
  const firstKept = live.revision + maxNewRevisions - historyLimit + 1;
  const { manifests = [] } = (await readManifests(releases, target, firstKept)) ?? {};
  return former.filter((name) => !manifests.some((text) => text.includes(name)));
}

/** After a successful change, deletes each reviewed Secret that is now unused. */
export async function* removeSupersededSecrets(
  { deps, change: { target }, reservation }: Attempt,
  names: readonly string[],
): AsyncGenerator<ReleaseEvent, StepResult> {
  const { removed, used, reserved, left } = await deleteUnusedSecrets(deps, target, names, {
    ignoredReservations: [reservation],
  });
  for (const name of removed) yield { type: 'removed', object: `Secret ${name}` };
  for (const name of used) yield notice(`A stored revision uses Secret ${name}, so it stays.`);
  for (const name of reserved)
    yield notice(`Another command has reserved Secret ${name}, so it stays.`);
  if (left.length > 0) yield notice(`Former Secrets could not be removed: ${left.join(', ')}`);
  return removed.length === names.length ? undefined : unfinished;
}
