import { ownCommand } from '../cli/own-command.ts';
import { allWorkloadsOf, type ManifestObject } from '../cluster/objects/manifest.ts';
import type { ReleaseHistory } from '../cluster/types.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { concludeFailed, type Outcome } from '../release/outcome.ts';
import { hasManualImage, templateKey } from '../release/rollout/pod-template.ts';
import type { Snapshot } from '../release/rollout/snapshot.ts';
import { helmNameOf } from '../release/target.ts';
import { describeUnread } from './find-conflict.ts';
import {
  type Attempt,
  type CreatedRevision,
  helmMayHaveChangedRelease,
  ownsRollout,
} from './steps/step.ts';

/**
 * Returns the revision that the change has created, or else the reviewed revision.
 * It is undefined if helm may have created a revision whose number is unknown.
 */
export function ownRevision({ change, progress }: Attempt): CreatedRevision | undefined {
  return (
    progress.createdRevision ?? (helmMayHaveChangedRelease(progress) ? undefined : change.live)
  );
}

/** The objects that helm has applied. With the revision's number or `lookup`, they may differ from the reviewed ones. */
export function deployedObjects({ change, progress }: Attempt): readonly ManifestObject[] {
  // A plain rollback renders nothing, and its plan may add replicas that the record lacks.
  const isRendered = change.action !== 'rollback' || change.changed;
  return ((isRendered && progress.createdRevision?.manifest) || change.manifest).objects;
}

/** Returns a sentence that says what has replaced the change's revision, if anything has. */
export async function findReplacement(attempt: Attempt): Promise<string | undefined> {
  const changeRevision = ownRevision(attempt);
  if (!changeRevision) return undefined;
  const { namespace, release: name } = attempt.change.target;
  const release = { namespace, name, expected: changeRevision.revision };
  const read = await attempt.deps.releases.history(release, attempt.signal);
  return read.ok ? describeReplacement(name, changeRevision, read.value) : undefined;
}

function describeReplacement(
  name: string,
  changeRevision: CreatedRevision,
  history: ReleaseHistory | undefined,
): string | undefined {
  const newest = history?.newest;
  if (!newest || newest.status.startsWith('uninstall'))
    return `Someone uninstalled release ${name} meanwhile.`;
  if (newest.revision > changeRevision.revision)
    return `Revision ${newest.revision} of another command replaced revision ${changeRevision.revision}.`;
  const isSame =
    newest.revision === changeRevision.revision &&
    newest.updated === (changeRevision.updated ?? newest.updated);
  return isSame ? undefined : `Someone uninstalled release ${name} and installed it again.`;
}

/**
 * Says why a rollback might undo more than this change. Returns undefined if it would not.
 * @param destination the revision to roll back to, or 0 for an uninstall
 */
export async function findUndoRisk(
  attempt: Attempt,
  destination: number,
): Promise<string | undefined> {
  const { deps, change, progress } = attempt;
  const changeRevision = ownRevision(attempt);
  const conflict = 'someone else may have changed the release meanwhile';
  if (progress.foundConflict) return conflict;

  const read = await deps.releases.history(helmNameOf(change.target));
  if (!read.ok) return describeUnread(read.failure);
  if (!changeRevision || describeReplacement(change.target.release, changeRevision, read.value))
    return conflict;

  // A rollout that was unfinished at the review may have succeeded since.
  const reviewed = change.live?.revision ?? 0;
  const ran = read.value?.ranRevisions ?? [];
  return ran.some((revision) => revision > destination && revision <= reviewed)
    ? conflict
    : undefined;
}

/** The shortest time between two reads of helm's records. */
const recordPauseMilliseconds = 2000;

/**
 * Returns a function that checks each snapshot of a watch. If someone else has replaced this change's
 * revision or pod template, that function says so in a sentence.
 */
export function guardRevision(
  attempt: Attempt,
): (snapshot: Snapshot) => Promise<string | undefined> {
  const { deps, change } = attempt;
  const planned = allWorkloadsOf(deployedObjects(attempt));
  const templates = new Map<string, string>();
  let readAt = deps.now();
  return async ({ workloads }) => {
    const edited = workloads.find(({ name, live }) => {
      const object = planned.find((workload) => workload.name === name)?.object;
      if (!live || !object) return false;
      const template = templateKey(live);
      return (
        templates.getOrInsert(name, template) !== template ||
        (change.action !== 'restart' && hasManualImage(live, object))
      );
    });
    if (!edited && deps.now() - readAt < recordPauseMilliseconds) return undefined;
    readAt = deps.now();
    return (
      (await findReplacement(attempt)) ??
      (edited && `Someone changed the pod template of ${edited.kind} ${edited.name} meanwhile.`)
    );
  };
}

/** Says that a failed change stays. A failed rollback gets no such sentence, which would mislead. */
export const noRollback = ({ action }: Pick<Attempt['change'], 'action'>): string =>
  action === 'rollback' ? '' : ' Nothing was rolled back.';

/** Ends a change that someone else has replaced. It offers no rollback, which would undo their change. */
export function concludeReplaced(
  attempt: Attempt,
  replacement: string,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { change, progress } = attempt;
  progress.foundConflict = true;
  return concludeFailed(ownsRollout(attempt), {
    message: `The ${change.action} did not finish. ${replacement}`,
    state: `The cluster may no longer have this change.${noRollback(change)}`,
    next: [`See the state: ${ownCommand(change.target, 'status')}`],
  });
}
