import { randomBytes } from 'node:crypto';
import type { Problem } from '../base/errors.ts';
import { type KindReference, kindKey } from '../cluster/api/resources.ts';
import { describeApiFailure } from '../cluster/failures/failure-problem.ts';
import type { ManifestObject } from '../cluster/objects/manifest.ts';
import type { ReadApi, ReleaseHistory } from '../cluster/types.ts';
import type { Action, ReleaseEvent } from '../release/events.ts';
import { notice, step } from '../release/outcome.ts';
import { isInstalled, isPending } from '../release/record/release-state.ts';
import { repairCommand } from '../release/record/repair-command.ts';
import { withoutObjects } from '../release/record/stored-manifest.ts';
import { readKind } from '../release/status/read-kind.ts';
import type { Target } from '../release/target.ts';
import type { ReleaseWriter } from '../release/types.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';

/** Damage in helm's record of a release, which makes helm refuse a change. */
export interface Damage {
  /** A lock that a killed helm or an interrupted uninstall left behind. */
  readonly isLocked: boolean;
  /** Recorded objects whose kind the cluster no longer serves. */
  readonly unserved: readonly ManifestObject[];
}

/** Finds objects whose kind the cluster does not serve. A kind that cannot be read counts as served. */
async function findUnserved(
  api: ReadApi,
  objects: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<ManifestObject[]> {
  const kinds = new Map<string, KindReference>(objects.map((object) => [kindKey(object), object]));
  const states = await Promise.all(
    [...kinds].map(
      async ([key, kind]) => [key, (await readKind(api, kind, signal)).state] as const,
    ),
  );
  const gone = new Set(states.flatMap(([key, state]) => (state === 'not-served' ? [key] : [])));
  return objects.filter((object) => gone.has(kindKey(object)));
}

/** Finds the damage in helm's record that this program can repair, if there is any. */
export async function findDamage(
  api: ReadApi,
  history: ReleaseHistory | undefined,
  action: Action,
  signal?: AbortSignal,
): Promise<Damage | undefined> {
  if (!isInstalled(history)) return undefined;
  const { status, manifest } = history.newest;
  const isLocked = action !== 'uninstall' && (isPending(status) || status === 'uninstalling');
  const unserved = await findUnserved(api, manifest.objects, signal);
  return isLocked || unserved.length > 0 ? { isLocked, unserved } : undefined;
}

const nameOf = ({ kind, metadata }: ManifestObject) => `${kind} ${metadata.name}`;

/** Explains that helm cannot continue because a CRD was deleted, if one was. */
export function unservedProblems(
  { unserved }: Pick<Damage, 'unserved'>,
  target: CommandTarget,
  action: Action,
): Problem[] {
  if (unserved.length === 0) return [];
  return [
    {
      message: `Release ${target.release} has ${unserved.map(nameOf).join(', ')}, a kind that this cluster no longer serves.`,
      why: 'Its CustomResourceDefinition was deleted after the install. helm can neither change nor remove a release whose record it does not understand.',
      next: [
        'Install that CustomResourceDefinition again, or remove the object from helm’s record:',
        repairCommand(target, action, unserved),
      ].join('\n'),
    },
  ];
}

/** How long a helm process that is still running elsewhere gets to finish. */
const watchMilliseconds = 60_000;

/** Describes the repair in one sentence. */
export function describeRepair({ isLocked, unserved }: Damage): string {
  return [
    ...(isLocked ? ['releases the lock that an interrupted change left in helm’s record'] : []),
    ...(unserved.length > 0
      ? [`takes ${unserved.map(nameOf).join(', ')} out of helm’s record`]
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
  const { revision: newest, status } = history.newest;
  if (damage.isLocked && isPending(status)) {
    yield notice(
      `Release ${name} is ${status}: checking for a minute whether helm is still running.`,
    );
    if (await isHelmRunning(deps, target, history, signal)) return undefined;
  }
  if (signal.aborted) return undefined;

  // helm reads two records: it compares with the deployed revision, and removes objects of the newest.
  const revisions = new Set([newest, history.deployedRevision ?? newest]);
  const kinds = new Set(damage.unserved.map(kindKey));
  const manifest = withoutObjects((object) => kinds.has(kindKey(object)));
  for (const revision of revisions) {
    const isLocked = damage.isLocked && revision === newest;
    if (!isLocked && kinds.size === 0) continue;

    const backup = `${name}-record-v${revision}-${randomBytes(3).toString('hex')}`;
    const changed = await deps.releases.change(
      { name, namespace, revision },
      { ...(kinds.size > 0 && { manifest }), ...(isLocked && { status: 'failed' }) },
      { backup },
    );
    if (!changed.ok)
      return describeApiFailure(changed.failure, {
        doing: `repair helm’s record of release ${name}`,
        access: deps.access,
      });
    yield step(
      `helm’s record of revision ${revision} repaired; the old one is in Secret ${backup}`,
      'done',
    );
  }
  return undefined;
}

/** Whether another helm process changes the record within a minute. */
async function isHelmRunning(
  { releases, now, sleep }: ReleaseWriter,
  { namespace, release: name }: Target,
  { newest }: ReleaseHistory,
  signal: AbortSignal,
): Promise<boolean> {
  const deadline = now() + watchMilliseconds;
  while (now() < deadline && !signal.aborted) {
    await sleep(2_000, signal);
    const read = await releases.history({ namespace, name }, signal);
    if (!read.ok) continue;
    const latest = read.value?.newest;
    if (latest?.revision !== newest.revision || latest.status !== newest.status) return true;
  }
  return false;
}
