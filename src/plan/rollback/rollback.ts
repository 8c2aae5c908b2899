import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import { keptVolumesOf } from '../../checks/release/kept-volumes.ts';
import type { StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { restoredRevision } from '../../release/record/description.ts';
import {
  hasYetToRun,
  lastWorkingRevision,
  type Revisions,
  stateOf,
} from '../../release/record/working-revisions.ts';
import { expectedSeconds } from '../../release/rollout/expected-seconds.ts';
import type { RollbackChange } from '../../release/types.ts';
import { withoutLookedUp } from '../../values/looked-up.ts';
import { areEqual } from '../../values/tree.ts';
import type { CheckReport } from '../check-draft.ts';
import { type Comparison, compareWithLive } from '../compare/compare.ts';
import { findStillDeleting } from '../compare/still-deleting.ts';
import { readJobsSeconds } from '../input/target-flags.ts';
import type { Plan } from '../plan.ts';
import type { Session } from '../session.ts';
import { ownedProblems } from '../target/owned-release.ts';
import { checkRollback, completeFindings } from './rollback-checks.ts';
import { draftRollback, type RollbackDraft } from './rollback-draft.ts';
import { planRollbackFiles, type RollbackFiles } from './rollback-files.ts';
import type { RollbackRequest } from './rollback-request.ts';
import { writeRollbackReview } from './rollback-review.ts';
import { lookAtRevisions, type RollbackState } from './rollback-state.ts';

/**
 * Plans a rollback, for the command and the wizard. Writes nothing.
 * @throws DeployError: 3 if there is no such revision, 2 if the values file belongs to another release
 */
export async function makeRollbackPlan(
  context: CommandContext,
  session: Session,
  request: RollbackRequest,
): Promise<Plan> {
  const release = await lookAtRevisions(context, session, request);
  const restored = await draftRollback(context, session, release, request);
  const report = await checkRollback(context, restored);
  const files = await planRollbackFiles(context, restored.draft, release.live, request);
  const checked = { session, request, release, restored, report, files };

  const rollback = toRollbackChange(context, checked);
  const compared = await compare(checked, rollback, context.signal);
  const findings = completeFindings(release, restored, report, compared, request.skips);

  const planned = { ...restored, ...files, history: release.history, rollback, compared, findings };
  const review = await writeRollbackReview(context, planned);
  const { steps, preview } = compared;
  const change = {
    ...rollback,
    steps,
    holders: compared.holders,
    atRisk: preview.forgotten,
    notes: { ...rollback.notes, keptVolumes: keptVolumesOf(findings) },
  };
  const again = {
    ...request,
    revision: change.revision,
    liveState: undefined,
    writesValuesFile: false,
  };
  const planAgain = (current: Session) => makeRollbackPlan(context, current, again);
  return { session, change, findings, ...withoutLookedUp({ preview, review }), planAgain };
}

/** What is known before the comparison with the live objects. */
interface CheckedRollback {
  readonly session: Session;
  readonly request: RollbackRequest;
  readonly release: RollbackState;
  readonly restored: RollbackDraft;
  readonly report: CheckReport;
  readonly files: RollbackFiles;
}

/** Collects what `apply/` needs to know, except for the steps. */
function toRollbackChange(
  context: CommandContext,
  { session, request, release, restored, report, files }: CheckedRollback,
): RollbackChange {
  const { history, live, stored, current } = release;
  const { draft, goal, kept, hooks, lacksReplicas } = restored;
  const { written, filesNote, leftBehind, withoutFiles } = files;
  const timeoutSeconds = session.timeoutSeconds ?? expectedSeconds(goal.manifest.objects, true);

  return {
    action: 'rollback',
    revision: goal.revision,
    chartName: goal.chartName,
    chartVersion: goal.chartVersion,
    values: draft.values,
    followsUnfinished: live !== history.newest,
    description: request.description,
    ...(kept && {
      changed: {
        chart: kept.chart,
        values: draft.values,
        description: `Rollback to ${goal.revision}${kept.hasManualChanges ? ', with manual changes' : ''}`,
      },
    }),
    target: session.target,
    createNamespace: false,
    secrets: draft.secrets,
    live,
    ...current,
    workingRevision: lastWorkingRevision(history),
    manifest: goal.manifest,
    lacksReplicas,
    forceConflicts: report.dryRuns.some(({ isContested }) => isContested),
    hooks,
    timeoutSeconds,
    jobsSeconds: request.failed ? undefined : readJobsSeconds(context.flags, timeoutSeconds),
    valuesFile: written.file,
    filesNote,
    chartNote: stored.chartNote,
    notes: { editFiles: written.editFiles, leftBehind, withoutFiles },
  };
}

/** Compares the revision with the live objects, and chooses the steps. */
async function compare(
  { session, request, release, restored, report }: CheckedRollback,
  rollback: RollbackChange,
  signal: AbortSignal,
): Promise<Comparison> {
  const { api, history, isCurrent } = release;
  const { draft, goal } = restored;
  const { dryRuns, serverSide } = report;

  const compared = await compareWithLive(
    { ...session, api },
    {
      change: rollback,
      dryRuns,
      serverSide,
      isRetry: hasYetToRun(history),
      // The user asked for this revision, so restore it even if nothing differs, but only once.
      changesValues: !isCurrent && !isRestored(history, goal),
    },
    signal,
  );
  signal.throwIfAborted();
  throwIfProblems(exitCodes.notReady, ownedProblems(draft, compared.steps));
  // An automatic rollback may end an outage, and nobody is there to try it again.
  if (!request.failed)
    throwIfProblems(exitCodes.notReady, findStillDeleting(rollback, compared.liveObjects));
  return compared;
}

/** Whether the newest revision is a rollback to this one, and worked or only waits for the user to replace the pods. */
function isRestored(history: Revisions, { revision, values }: StoredRelease): boolean {
  const { newest } = history;
  return (
    restoredRevision(newest) === revision &&
    newest.status === 'deployed' &&
    (stateOf(history, newest.revision) === 'ran' || history.isHeld === true) &&
    areEqual(newest.values, values)
  );
}
