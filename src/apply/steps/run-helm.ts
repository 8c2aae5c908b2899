import { revisionsToKeep } from '../../cluster/helm/history-limit.ts';
import { isLostRace } from '../../cluster/writes.ts';
import type { InstallPlan } from '../../release/types.ts';
import { areEqual, type Tree } from '../../values/tree.ts';
import { helmJson } from '../../values/yaml.ts';
import { dropStaleNote } from './note-change.ts';
import type { StepContext, StepEnd } from './step.ts';
import { markValuesAsRunning } from './write-values.ts';

type HelmInput = Pick<InstallPlan, 'chart' | 'values' | 'description'>;

/** Runs helm, which applies the objects but does not wait for pods. */
export async function runHelm(change: StepContext): Promise<StepEnd | undefined> {
  change.progress.startedHelm = true;
  await dropStaleNote(change);
  const end = await applyWithHelm(change);
  if (!end) await markValuesAsRunning(change);
  return end;
}

/** Runs helm for a step before {@link runHelm}. */
export async function applyWithHelm({
  deps: { helm, releases },
  plan,
  signal,
  progress,
}: StepContext): Promise<StepEnd | undefined> {
  if (plan.action === 'restart') return undefined;
  const { release, namespace } = plan.target;
  const name = { namespace, name: release };
  const readHistory = (expected: number | undefined) =>
    releases.history({ ...name, expected }).then((read) => (read.ok ? read.value : undefined));
  let [before, markAgain] = await Promise.all([
    readHistory(plan.live?.revision),
    releases.rememberMarks(name),
  ]);
  // Mark the revision now: only its pods may prove that it ran, and helm is about to replace them.
  if (plan.ranBefore !== undefined && !before?.ranRevisions.includes(plan.ranBefore)) {
    await releases.mark({ ...name, revision: plan.ranBefore }, 'ran');
    markAgain = await releases.rememberMarks(name);
  }
  // Even if nobody saw the current revision run, `--rollback-on-failure` may return to it.
  const wayBack = plan.ranBefore ?? plan.live?.revision;
  const keptRevisions = wayBack === undefined ? 0 : revisionsToKeep(before, wayBack);
  const common = { release, namespace, forceConflicts: plan.forceConflicts, keptRevisions, signal };
  const upgrade = ({ chart, values, description }: HelmInput) =>
    helm.upgradeInstall({
      ...common,
      chart: {
        reference: chart.reference,
        ...(chart.version === undefined ? {} : { version: chart.version }),
      },
      values: helmJson(values),
      ...(description === undefined ? {} : { description }),
    });
  const result = await (plan.action !== 'rollback'
    ? upgrade(plan)
    : plan.changed
      ? upgrade(plan.changed)
      : helm.rollback({ ...common, revision: plan.revision }));
  const last = (before?.newest ?? plan.live)?.revision ?? 0;
  const [after] = await Promise.all([readHistory(last + 1), markAgain()]);
  const own = (progress.createdRevision ?? plan.live)?.revision ?? last;
  const hasOthersBelow = (revision: number) =>
    after?.revisions.some(
      (one) => one.revision > own && one.revision < revision && one.status !== 'failed',
    ) ?? false;
  // The next change starts from this revision even if it fails, and helm has dropped the old note.
  const noteFiles = async (revision: number) =>
    plan.filesNote && releases.noteFiles({ ...name, revision }, plan.filesNote);
  if (!result.ok) {
    // helm prints no number for a failed revision.
    const failed = after?.newest;
    const isNew = failed !== undefined && failed.revision > last && !isLostRace(result.failure);
    const isOurs =
      isNew &&
      failed.status === 'failed' &&
      plan.action !== 'rollback' &&
      areEqual(failed.values as Tree, plan.values);
    if (isOurs) progress.createdRevision = failed;
    if (isOurs || (isNew && plan.action === 'rollback')) await noteFiles(failed.revision);
    progress.foundConflict ||= isOurs && hasOthersBelow(failed.revision);
    return { helm: result.failure };
  }
  // `helm rollback` prints no number. Failed revisions on the way are our own attempts.
  const next = after?.revisions.findLast(
    ({ revision, status }) => revision > last && status !== 'failed',
  );
  const revision = Number(
    /^REVISION: (\d+)$/m.exec(result.value)?.[1] ?? next?.revision ?? last + 1,
  );
  progress.createdRevision = after?.newest.revision === revision ? after.newest : { revision };
  progress.foundConflict ||= hasOthersBelow(revision);
  await noteFiles(revision);
  return undefined;
}
