import { ownCommand } from '../cli/own-command.ts';
import { allWorkloadsOf } from '../cluster/objects/manifest.ts';
import type { ReleaseHistory } from '../cluster/types.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { concludeFailed, type Outcome } from '../release/outcome.ts';
import { hasManualImage, templateKey } from '../release/rollout/pod-template.ts';
import type { Snapshot } from '../release/rollout/snapshot.ts';
import { type CreatedRevision, helmMayHaveChangedRelease, type StepContext } from './steps/step.ts';

/** The revision that a change is judged by: the one that it created, or else the existing one. */
export function ownRevision({ plan, progress }: StepContext): CreatedRevision | undefined {
  return progress.createdRevision ?? (helmMayHaveChangedRelease(progress) ? undefined : plan.live);
}

/** @returns what has replaced the change's revision in helm's records, as a sentence */
export async function findReplacement(change: StepContext): Promise<string | undefined> {
  const own = ownRevision(change);
  if (!own) return undefined;
  const { namespace, release: name } = change.plan.target;
  const release = { namespace, name, expected: own.revision };
  const read = await change.deps.releases.history(release, change.signal);
  return read.ok ? describeReplacement(name, own, read.value) : undefined;
}

function describeReplacement(
  name: string,
  own: CreatedRevision,
  history: ReleaseHistory | undefined,
): string | undefined {
  const newest = history?.newest;
  if (!newest || newest.status.startsWith('uninstall'))
    return `Someone uninstalled release ${name} meanwhile.`;
  if (newest.revision > own.revision)
    return `Revision ${newest.revision} of another command replaced revision ${own.revision}.`;
  const isSame =
    newest.revision === own.revision && newest.updated === (own.updated ?? newest.updated);
  return isSame ? undefined : `Someone uninstalled release ${name} and installed it again.`;
}

/**
 * Whether a return to a revision would undo only this change. False if that is unknown.
 * @param goal 0 for a removal
 */
export async function isOnlyChange(change: StepContext, goal: number): Promise<boolean> {
  const { deps, plan, progress } = change;
  const own = ownRevision(change);
  if (!own || progress.foundConflict) return false;
  const read = await deps.releases.history({
    namespace: plan.target.namespace,
    name: plan.target.release,
  });
  if (!read.ok || describeReplacement(plan.target.release, own, read.value)) return false;
  // A rollout that was unfinished at the review may have succeeded since.
  const reviewed = plan.live?.revision ?? 0;
  return !read.value?.ranRevisions.some((revision) => revision > goal && revision <= reviewed);
}

/** Shortest interval between two reads of helm's records, in milliseconds. */
const recordPause = 2000;

/** Makes the function that says, for each snapshot of a watch, why its pods are no longer this change's. */
export function guardRevision(
  change: StepContext,
): (snapshot: Snapshot) => Promise<string | undefined> {
  const { deps, plan } = change;
  const wanted = allWorkloadsOf(plan.manifest.objects);
  const templates = new Map<string, string>();
  let readAt = deps.now();
  return async ({ workloads }) => {
    const edited = workloads.find(({ name, live }) => {
      const object = wanted.find((one) => one.name === name)?.object;
      if (!live || !object) return false;
      if (!templates.has(name)) templates.set(name, templateKey(live));
      return (
        templates.get(name) !== templateKey(live) ||
        (plan.action !== 'restart' && hasManualImage(live, object))
      );
    });
    if (!edited && deps.now() - readAt < recordPause) return undefined;
    readAt = deps.now();
    return (
      (await findReplacement(change)) ??
      (edited && `Someone changed the pod template of ${edited.kind} ${edited.name} meanwhile.`)
    );
  };
}

/** Says that a failed change stays. After a failed rollback, these words would be wrong. */
export const noRollback = ({ action }: Pick<StepContext['plan'], 'action'>): string =>
  action === 'rollback' ? '' : ' Nothing was rolled back.';

/** Offers no rollback: that would undo the other change. */
export function concludeReplaced(
  change: StepContext,
  how: string,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { deps, plan, progress } = change;
  progress.foundConflict = true;
  return concludeFailed(deps.writes.any(), {
    message: `The ${plan.action} did not finish. ${how}`,
    state: `The cluster may no longer have this change.${noRollback(plan)}`,
    next: [`See the state: ${ownCommand(plan.target, 'status')}`],
  });
}
