import { revisionsToKeep } from '../../cluster/helm/history-limit.ts';
import type { HelmFailure, ReleaseHistory } from '../../cluster/types.ts';
import { isLostRace } from '../../cluster/writes.ts';
import type { InstallPlan, RollbackPlan } from '../../release/types.ts';
import { areEqual, type Tree } from '../../values/tree.ts';
import { helmJson } from '../../values/yaml.ts';
import { dropStaleNote } from './note-change.ts';
import type { CreatedRevision, StepContext, StepEnd } from './step.ts';
import { markValuesAsRunning } from './write-values.ts';

type HelmPlan = InstallPlan | RollbackPlan;
type HelmInput = Pick<InstallPlan, 'chart' | 'values' | 'description'>;

/** Runs helm, which applies the objects but does not wait for pods. */
export async function runHelm(change: StepContext): Promise<StepEnd | undefined> {
  change.progress.startedHelm = true;
  await dropStaleNote(change);
  const end = await applyWithHelm(change);
  if (!end) await markValuesAsRunning(change);
  return end;
}

/** Runs helm and records the revision that it creates. A step before {@link runHelm} may call it, too. */
export async function applyWithHelm(change: StepContext): Promise<StepEnd | undefined> {
  const { deps, plan, progress } = change;
  if (plan.action === 'restart') return undefined;
  const { releases } = deps;
  const release = { namespace: plan.target.namespace, name: plan.target.release };
  const readHistory = (expected: number | undefined) =>
    releases.history({ ...release, expected }).then((read) => (read.ok ? read.value : undefined));
  // A first install into a namespace that it has just created has no records to read.
  const hasNoRecords = progress.createdNamespace && !plan.live;
  let [historyBefore, restoreMarks] = hasNoRecords
    ? []
    : await Promise.all([readHistory(plan.live?.revision), releases.rememberMarks(release)]);
  // Mark the revision now: only its pods may prove that it ran, and helm is about to replace them.
  if (plan.ranBefore !== undefined && !historyBefore?.ranRevisions.includes(plan.ranBefore)) {
    await releases.mark({ ...release, revision: plan.ranBefore }, 'ran');
    restoreMarks = await releases.rememberMarks(release);
  }

  const result = await callHelm(change, plan, historyBefore);

  const newestBefore = (historyBefore?.newest ?? plan.live)?.revision ?? 0;
  const [history] = await Promise.all([readHistory(newestBefore + 1), restoreMarks?.()]);
  const baseRevision = (progress.createdRevision ?? plan.live)?.revision ?? newestBefore;
  const run = { plan, history, newestBefore, baseRevision };
  if (!result.ok) {
    await recordFailure(change, run, result.failure);
    return { kind: 'helm-failed', failure: result.failure };
  }
  await recordSuccess(change, run, result.value);
  return undefined;
}

function callHelm(
  { deps: { helm }, signal }: StepContext,
  plan: HelmPlan,
  history: ReleaseHistory | undefined,
) {
  const { release, namespace } = plan.target;
  // Even if nobody saw the current revision run, `--rollback-on-failure` may return to it.
  const rollbackGoal = plan.ranBefore ?? plan.live?.revision;
  const keptRevisions = rollbackGoal === undefined ? 0 : revisionsToKeep(history, rollbackGoal);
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
  if (plan.action !== 'rollback') return upgrade(plan);
  if (plan.changed) return upgrade(plan.changed);
  return helm.rollback({ ...common, revision: plan.revision });
}

/** A run of helm that has ended. */
interface HelmRun {
  readonly plan: HelmPlan;
  /** helm's records after the run. */
  readonly history: ReleaseHistory | undefined;
  /** The number of the newest revision just before the run. */
  readonly newestBefore: number;
  /** The revision that this change builds on: the reviewed one, or the one of its earlier run. */
  readonly baseRevision: number;
}

/** helm prints no number for a failed revision, so its records must show whether this run made it. */
async function recordFailure(
  change: StepContext,
  run: HelmRun,
  failure: HelmFailure,
): Promise<void> {
  const { plan, history, newestBefore } = run;
  const newest = history?.newest;
  if (!newest || newest.revision <= newestBefore || isLostRace(failure)) return;
  if (plan.action === 'rollback') return noteFiles(change, plan, newest.revision);
  const isOurs = newest.status === 'failed' && areEqual(newest.values as Tree, plan.values);
  if (isOurs) await recordRevision(change, run, newest);
}

async function recordSuccess(change: StepContext, run: HelmRun, output: string): Promise<void> {
  const { history, newestBefore } = run;
  const printed = /^REVISION: (\d+)$/m.exec(output)?.[1];
  // `helm rollback` prints no number. Any failed revisions in between are this run's own attempts.
  const stored = history?.revisions.findLast(
    ({ revision, status }) => revision > newestBefore && status !== 'failed',
  );
  const revision = Number(printed ?? stored?.revision ?? newestBefore + 1);
  const created = history?.newest.revision === revision ? history.newest : { revision };
  await recordRevision(change, run, created);
}

async function recordRevision(
  change: StepContext,
  { plan, history, baseRevision }: HelmRun,
  created: CreatedRevision,
): Promise<void> {
  change.progress.createdRevision = created;
  const hasForeignRevision = history?.revisions.some(
    ({ revision, status }) =>
      revision > baseRevision && revision < created.revision && status !== 'failed',
  );
  if (hasForeignRevision) change.progress.foundConflict = true;
  await noteFiles(change, plan, created.revision);
}

/**
 * Notes the user's files on a new revision, because helm does not copy the old note. A failed
 * revision needs the note, too: the next change starts from it.
 */
async function noteFiles({ deps }: StepContext, plan: HelmPlan, revision: number): Promise<void> {
  if (!plan.filesNote) return;
  const { namespace, release: name } = plan.target;
  await deps.releases.noteFiles({ namespace, name, revision }, plan.filesNote);
}
