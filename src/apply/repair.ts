import { randomBytes } from 'node:crypto';
import type { Problem } from '../base/errors.ts';
import { readKind } from '../cluster/api/read-kind.ts';
import { type KindReference, kindKey } from '../cluster/api/resources.ts';
import { shareReads } from '../cluster/api/share-reads.ts';
import { describeApiFailure } from '../cluster/failures/failure-problem.ts';
import type { ManifestObject } from '../cluster/objects/manifest.ts';
import type {
  ApiFailure,
  ApiResult,
  ReadApi,
  RecordChange,
  ReleaseHistory,
} from '../cluster/types.ts';
import { type Action, type ReleaseEvent, verbOf } from '../release/events.ts';
import { notice, step } from '../release/outcome.ts';
import {
  describeMoved,
  type MovedObject,
  withServedVersions,
} from '../release/record/moved-kinds.ts';
import { isInstalled, isPending } from '../release/record/release-state.ts';
import { repairCommand } from '../release/record/repair-command.ts';
import { withoutObjects } from '../release/record/stored-manifest.ts';
import { helmNameOf, type Target } from '../release/target.ts';
import type { ReleaseWriter } from '../release/types.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';
import { poll } from './poll.ts';

/** Damage in helm's record of a release, which makes helm refuse a change. */
export interface Damage {
  /** A lock that a killed helm or an interrupted uninstall left behind. */
  readonly isLocked: boolean;
  /** Recorded objects whose kind the cluster no longer serves. */
  readonly unserved: readonly ManifestObject[];
  /** Recorded objects whose kind the cluster serves only in another version. */
  readonly moved: readonly MovedObject[];
}

/** Finds objects that the cluster does not serve as they are. A kind that cannot be read counts as served. */
async function findUnserved(
  api: ReadApi,
  objects: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<Omit<Damage, 'isLocked'>> {
  const kinds = new Map<string, KindReference>(objects.map((object) => [kindKey(object), object]));
  const states = new Map(
    await Promise.all(
      [...kinds].map(async ([key, kind]) => [key, await readKind(api, kind, signal)] as const),
    ),
  );
  return {
    unserved: objects.filter((object) => states.get(kindKey(object))?.state === 'not-served'),
    moved: objects.flatMap((object) => {
      const kind = states.get(kindKey(object));
      return kind?.state === 'moved' ? { ...object, servedAs: kind.apiVersion } : [];
    }),
  };
}

/**
 * Finds the damage in helm's record that this program can repair, if there is any.
 * @param objects what the change would apply. Those of a rollback come from the record, too.
 */
export async function findDamage(
  api: ReadApi,
  history: ReleaseHistory | undefined,
  action: Action,
  signal?: AbortSignal,
  objects: readonly ManifestObject[] = [],
): Promise<Damage | undefined> {
  if (!isInstalled(history)) return undefined;
  const { status, manifest } = history.newest;
  const isLocked = action !== 'uninstall' && (isPending(status) || status === 'uninstalling');
  const [newest, destination] = await Promise.all([
    findUnserved(api, manifest.objects, signal),
    findUnserved(api, action === 'rollback' ? objects : [], signal),
  ]);
  const { unserved } = newest;
  const moved = newest.moved.length > 0 ? newest.moved : destination.moved;
  return isLocked || unserved.length + moved.length > 0 ? { isLocked, unserved, moved } : undefined;
}

const nameOf = ({ kind, metadata }: ManifestObject) => `${kind} ${metadata.name}`;

/** Explains that helm cannot continue because a CRD or one of its versions is gone, if one is. */
export function unservedProblems(
  { unserved, moved }: Omit<Damage, 'isLocked'>,
  target: CommandTarget,
  action: Action,
): Problem[] {
  const problems: Problem[] = [];
  const command = () => repairCommand(target, action, unserved);
  if (unserved.length > 0)
    problems.push({
      message: `Release ${target.release} has ${unserved.map(nameOf).join(', ')}, a kind that this cluster no longer serves.`,
      why: 'Its CustomResourceDefinition was deleted after the install. helm can neither change nor remove a release whose record it does not understand.',
      next: `Install that CustomResourceDefinition again, or remove the object from helm’s record:\n${command()}`,
    });
  if (moved.length > 0)
    problems.push({
      message: `The cluster serves ${describeMoved(moved)}.`,
      why: `helm’s record of release ${target.release} names the old version, so helm cannot ${verbOf(action)} the release.`,
      next: `Write the served version into helm’s record. The repair deletes no object:\n${command()}`,
    });
  return problems;
}

/** How long a helm process that is still running elsewhere gets to finish. */
const watchSeconds = 60;

/** Describes the repair in one sentence. */
export function describeRepair({ isLocked, unserved, moved }: Damage): string {
  return [
    ...(isLocked ? ['releases the lock that an interrupted change left in helm’s record'] : []),
    ...(unserved.length > 0
      ? [`takes ${unserved.map(nameOf).join(', ')} out of helm’s record`]
      : []),
    ...(moved.length > 0
      ? [`writes the served API version of ${moved.map(nameOf).join(', ')} into every revision`]
      : []),
  ].join(' and ');
}

/**
 * Repairs helm's record after the user has agreed, so that the change can continue. Saves each old
 * record in a Secret.
 * @returns why the repair failed
 */
export async function* repairRecord(
  deps: ReleaseWriter,
  target: Target,
  history: ReleaseHistory,
  damage: Damage,
  signal: AbortSignal,
): AsyncGenerator<ReleaseEvent, Problem | undefined> {
  const { namespace, release: name } = target;
  const { status } = history.newest;
  if (damage.isLocked && isPending(status)) {
    yield notice(
      `Release ${name} is ${status}: checking for a minute whether helm is still running.`,
    );
    if (await isHelmRunning(deps, target, history, signal)) return undefined;
    if (signal.aborted)
      yield notice('The repair needs that whole minute, and starts over next time.');
  }
  if (signal.aborted) return undefined;

  const describeFailure = (failure: ApiFailure) =>
    describeApiFailure(failure, {
      doing: `repair helm’s record of release ${name}`,
      access: deps.access,
    });
  const changes = await planChanges(deps, target, history, damage, signal);
  if (!changes.ok) return describeFailure(changes.failure);

  for (const [revision, change] of changes.value) {
    const backup = `${name}-record-v${revision}-${randomBytes(3).toString('hex')}`;
    const changed = await deps.releases.change({ name, namespace, revision }, change, { backup });
    if (!changed.ok) return describeFailure(changed.failure);
    yield step(
      `helm’s record of revision ${revision} repaired; the old one is in Secret ${backup}`,
      'done',
    );
  }
  return undefined;
}

/** Decides on the change of each revision, in the order of writing. */
async function planChanges(
  deps: ReleaseWriter,
  target: Target,
  history: ReleaseHistory,
  { isLocked, unserved, moved }: Damage,
  signal: AbortSignal,
): Promise<ApiResult<ReadonlyMap<number, RecordChange>>> {
  const changes = new Map<number, RecordChange>();

  // A rollback may return to any revision. The newest comes last, so that the next command still
  // finds the damage if this one is interrupted.
  const lookups = shareReads(deps.api);
  for (const { revision } of moved.length > 0 ? history.revisions.toReversed() : []) {
    const read = await deps.releases.revision({ ...helmNameOf(target), revision }, signal);
    if (!read.ok) return read;
    const found = await findUnserved(lookups, read.value?.manifest.objects ?? [], signal);
    if (found.moved.length > 0)
      changes.set(revision, withServedVersions([...found.moved, ...moved]));
  }

  // helm reads two records: it compares with the deployed revision, and removes objects of the newest.
  const { revision: newest } = history.newest;
  const kinds = new Set(unserved.map(kindKey));
  const remove = withoutObjects((object) => kinds.has(kindKey(object)));
  for (const revision of kinds.size > 0 ? [newest, history.deployedRevision ?? newest] : []) {
    const change = changes.get(revision);
    const manifest = (text: string) => remove(change?.manifest?.(text) ?? text);
    changes.set(revision, { ...change, manifest });
  }

  if (isLocked) changes.set(newest, { ...changes.get(newest), status: 'failed' });
  return { ok: true, value: changes };
}

/** Whether another helm process changes the record within a minute. */
async function isHelmRunning(
  deps: ReleaseWriter,
  { namespace, release: name }: Target,
  { newest }: ReleaseHistory,
  signal: AbortSignal,
): Promise<boolean> {
  for await (const _ of poll(deps, { pauseMilliseconds: 2_000, limit: watchSeconds, signal })) {
    const read = await deps.releases.history({ namespace, name }, signal);
    if (!read.ok) continue;
    const latest = read.value?.newest;
    if (latest?.revision !== newest.revision || latest.status !== newest.status) return true;
  }
  // If the server has stayed away, nobody knows.
  return deps.patience?.isOver === true;
}
