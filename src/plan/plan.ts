import type { SteppedChange } from '../apply/steps/step.ts';
import { changesSecretsVolumesOrPods, isFinalHelm } from '../apply/steps/step-kind.ts';
import { DeployError } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { releaseRecordCheck } from '../checks/release/release-record.ts';
import type { Finding } from '../checks/types.ts';
import type { ObjectId } from '../cluster/objects/identity.ts';
import type { CommandContext } from '../command-context.ts';
import type { Preview } from '../release/preview.ts';
import { describeOtherInstalls } from '../release/record/find-other-releases.ts';
import { skippedByUndo } from '../release/record/skipped-revisions.ts';
import { noRecordProblem } from '../release/record/unrecorded.ts';
import {
  hasYetToRun,
  lastWorkingRevision,
  readRevisions,
} from '../release/record/working-revisions.ts';
import type { InstallChange } from '../release/types.ts';
import { diffTrees } from '../values/diff.ts';
import { withoutLookedUp } from '../values/looked-up.ts';
import type { Tree } from '../values/tree.ts';
import { checkDraft } from './check-draft.ts';
import { renderOnCluster } from './cluster-render/cluster-render.ts';
import { chartChangesHooks } from './compare/changed-hooks.ts';
import { compareWithLive } from './compare/compare.ts';
import type { LiveObject } from './compare/objects.ts';
import type { Draft } from './draft.ts';
import type { PlanRequest } from './input/request.ts';
import { skipFindings } from './input/skips.ts';
import { isTargetTyped } from './input/target-flags.ts';
import { toInstallChange } from './install-change.ts';
import { pinChart } from './pin-chart.ts';
import { findBlockingClaim } from './rollback/larger-claims.ts';
import { chooseOnFailure, type OnFailure } from './rollback/on-failure.ts';
import type { Session } from './session.ts';
import { withTerminatingFindings } from './steps/terminating-claims.ts';
import type { Notice } from './summary/notice.ts';
import { completePreview } from './summary/preview.ts';
import { type Review, writeReview } from './summary/review.ts';
import { ownedProblems } from './target/owned-release.ts';
import { makeDraftWithManualChanges } from './values/manual-changes.ts';
import { findNoEffect } from './values/no-effect.ts';
import { planFiles } from './values-file/plan-files.ts';

/** Everything that is known of an install, upgrade, rollback or restart before the user consents to it. */
export interface Plan {
  readonly session: Session;
  /** What `apply/` does after the consent. */
  readonly change: SteppedChange;
  /** The results of the checks. A failure forbids the change, unless it is skipped: see `findingProblems`. */
  readonly findings: readonly Finding[];
  /** What happens to objects, volumes and pods. */
  readonly preview: Preview;
  /** What else the user reads before the consent. */
  readonly review: Review;
  /** The reaction to a failure. Only `--rollback-on-failure` sets it. */
  readonly onFailure?: OnFailure;
}

/** The plan of an install or upgrade, which can also be saved. */
export interface DraftPlan extends Plan {
  readonly change: Extract<SteppedChange, InstallChange>;
  readonly draft: Draft;
  /** The live objects that the plan was compared with. */
  readonly liveObjects: ReadonlyMap<ObjectId, LiveObject>;
  /** Changed values that affect no object; empty unless `findsNoEffect`. */
  readonly noEffect: readonly string[];
}

/** Adds the notices that only the caller of `makePlan` knows. */
export function withNotices<P extends Plan>(plan: P, notices: readonly Notice[]): P {
  return { ...plan, review: { ...plan.review, notices: [...plan.review.notices, ...notices] } };
}

/**
 * Makes the plan for `plan`, `install`, `upgrade` and the wizard's review. Writes nothing and leaves the
 * session open. Failed checks are in `findings`, not thrown.
 * @throws DeployError with every problem: 2 if the values or a file are wrong, 3 if the cluster does not
 *   answer
 */
export async function makePlan(
  context: CommandContext,
  session: Session,
  request: PlanRequest,
): Promise<DraftPlan> {
  const { signal, flags } = context;

  // Look at the target, stack the choices and merge the values.
  const chart = await pinChart(session.helm, request.chart, signal);
  const draft = await makeDraftWithManualChanges(context, session, { ...request, chart });
  const { api, live, state } = draft;
  const { target } = draft.session;
  // The checks would judge an install, which is not what the user asked for.
  if (request.requestedAction === 'upgrade' && state.unrecorded)
    throw new DeployError(exitCodes.notReady, {
      ...noRecordProblem(state, target),
      where: releaseRecordCheck.id,
    });

  // Render and check, and plan the files.
  const mayBeElsewhere = state.kind === 'nothing' && !isTargetTyped(context.invocation);
  const action = request.requestedAction ?? (live ? 'upgrade' : 'install');
  const [report, files, otherInstalls] = await Promise.all([
    checkDraft(context, draft, action),
    planFiles(context, draft, request),
    mayBeElsewhere ? describeOtherInstalls(api, target, signal) : [],
  ]);
  throwIfProblems(exitCodes.usage, [...report.problems, ...files.problems]);
  const { hooks } = report;

  // Compare with the live objects, and choose the steps.
  const toChange = (findings: readonly Finding[]) =>
    toInstallChange(context, draft, { ...report, findings }, files, hooks);
  const clusterRender = await renderOnCluster(draft, signal);
  const drafted = toChange(skipFindings(report.findings, request.skips));
  const valueChanges = diffTrees(((live ?? draft.copy)?.values ?? {}) as Tree, draft.values);
  const [compared, noEffect, revisions] = await Promise.all([
    compareWithLive(
      { ...session, api },
      {
        change: drafted,
        dryRuns: report.dryRuns,
        serverSide: report.serverSide,
        changesValues: valueChanges.length > 0,
        changesHooks: await chartChangesHooks(draft, hooks, signal, clusterRender),
        isRetry: request.isRetry || hasYetToRun(state.history),
      },
      signal,
    ),
    request.findsNoEffect ? findNoEffect(context, draft, drafted.manifest.objects, hooks) : [],
    live && state.history && readRevisions(session, state.history, signal),
  ]);
  signal.throwIfAborted();
  const { steps } = compared;
  throwIfProblems(exitCodes.notReady, ownedProblems(draft, steps));
  // Without a run of helm, no hook creates what the checks have counted on.
  const lacksHooks = report.input.hookObjects?.length && !steps.some(isFinalHelm);
  const final = lacksHooks ? await checkDraft(context, draft, action, { dueHooks: [] }) : report;
  const checked = skipFindings(final.findings, request.skips);
  const findings = withTerminatingFindings(checked, skipFindings(compared.findings, request.skips));

  // Summarise. helm's record names every skipped check, also the one that needed the steps.
  const withoutSteps = toChange(findings);
  const planned = { request, draft, report, findings, files, withoutSteps, compared, revisions };
  const workingRevision = revisions && lastWorkingRevision(revisions);
  const { objects } = withoutSteps.manifest;
  const blockingClaim = await findBlockingClaim(draft, objects, workingRevision, signal);
  const preview = completePreview(planned, blockingClaim ? undefined : workingRevision);
  const review = await writeReview(context, { ...planned, valueChanges, otherInstalls, hooks });
  const change = {
    ...withoutSteps,
    steps,
    workingRevision,
    holders: compared.holders,
    atRisk: preview.forgotten,
    notes: {
      ...withoutSteps.notes,
      blockingClaim,
      editedPipeline: compared.pipelines.edited,
      summary: review.summary ?? [],
      skippedRevisions: skippedByUndo(revisions, steps.some(isFinalHelm)),
      isImageUnstarted: review.isImageUnstarted ?? false,
      onlyStoresValues:
        valueChanges.length > 0 &&
        live?.status === 'deployed' &&
        preview.objects.every(({ action }) => action === 'unchanged') &&
        !withoutSteps.hooks?.length &&
        !steps.some(changesSecretsVolumesOrPods),
    },
  };
  return {
    session,
    change,
    findings,
    ...withoutLookedUp({ preview, review }),
    ...(flags.isOn('rollback-on-failure') && {
      onFailure: chooseOnFailure(change, compared, revisions, draft.manualValues),
    }),
    draft,
    liveObjects: compared.liveObjects,
    noEffect,
  };
}
