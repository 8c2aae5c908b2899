import type { SteppedPlan } from '../apply/steps/step.ts';
import { changesCluster, isHelm } from '../apply/steps/step-kind.ts';
import { DeployError, type Problem } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { keptVolumesOf } from '../checks/release/kept-volumes.ts';
import { releaseRecordCheck } from '../checks/release/release-record.ts';
import { takeOverCheck } from '../checks/release/take-over.ts';
import type { Finding } from '../checks/types.ts';
import { Manifest } from '../cluster/objects/manifest.ts';
import type { CommandContext } from '../command-context.ts';
import type { Preview } from '../release/preview.ts';
import { toDescription } from '../release/record/description.ts';
import { describeOtherInstalls } from '../release/record/find-other-releases.ts';
import { noRecordProblem } from '../release/record/unrecorded.ts';
import {
  currentRevision,
  hasYetToRun,
  lastWorkingRevision,
  type Revisions,
  readRevisions,
} from '../release/record/working-revisions.ts';
import { expectedSeconds } from '../release/rollout/expected-seconds.ts';
import type { InstallPlan } from '../release/types.ts';
import { claimsToProtect } from '../release/volumes/claims.ts';
import { type Difference, diffTrees } from '../values/diff.ts';
import type { Layers } from '../values/layers.ts';
import { type CheckReport, checkDraft } from './check-draft.ts';
import { compareWithLive } from './compare/compare.ts';
import type { LiveObject } from './compare/objects.ts';
import type { Draft, DraftRequest } from './draft.ts';
import { recordSkips } from './finding-problems.ts';
import { readDescription } from './input/description.ts';
import { type Skips, skipArguments, skipFindings } from './input/skips.ts';
import type { ValuesInput } from './input/values-input.ts';
import { ownedProblems } from './owned-release.ts';
import {
  type OnFailure,
  onFailedInstall,
  onFailedUpgrade,
  withoutRevision,
} from './rollback/on-failure.ts';
import type { Session } from './session.ts';
import { type Review, writeReview } from './summary/review.ts';
import { makeKeepingDraft } from './values/manual-changes.ts';
import { findNoEffect } from './values/no-effect.ts';
import { findCompleteFiles } from './values-file/edit-files.ts';
import { comparedReleaseOf, describeUndone } from './values-file/edits.ts';
import { compareUserFiles, type FilesInput } from './values-file/files-note.ts';
import type { FileMerge } from './values-file/merged-files.ts';
import { planValuesFile } from './values-file/values-file.ts';
import { wantsNoFile } from './values-file/values-path.ts';

/** The values to plan, and the options of the plan. */
export interface PlanInput extends Omit<DraftRequest, 'withoutRecord' | 'liveState'> {
  readonly input: ValuesInput;
  /** The layers with what the user typed, for the warnings of choices without effect. */
  readonly layers?: Layers;
  readonly saved?: FilesInput['saved'];
  readonly skips: Skips;
  /** `upgrade` fails if nothing is installed. Without an action, the live release decides. */
  readonly action: InstallPlan['action'] | undefined;
  /** Whether the change also writes a values file. */
  readonly writesValuesFile: boolean;
  /** Whether a first install replaces a values file that was saved for another choice. */
  readonly replacesSavedFile?: boolean;
  /** Whether the old values file stays as a copy if the change removes values from it. */
  readonly keepsRemovedValues?: boolean;
  /** Whether the user tries a failed change again, so that pods must repeat a failed pull at once. */
  readonly isRetry?: boolean;
  /** Whether to look for values that change no object. This takes up to eight more renderings. */
  readonly findsNoEffect: boolean;
}

/**
 * A change with everything that is known before the consent. The user reviews exactly this plan.
 * A failed check forbids the change: see `findingProblems`.
 */
export type Plan = SteppedPlan &
  Review & {
    readonly session: Session;
    /** The results of the checks. Failures that the user skipped are marked. */
    readonly findings: readonly Finding[];
    /** Differences from the live values, without secrets. */
    readonly changes?: readonly Difference[];
    /** Set if values files are merged into the live values. `notices` has its warning, too. */
    readonly merge?: FileMerge | undefined;
    /** The reaction to a failure. Only `--rollback-on-failure` sets it. */
    readonly onFailure?: OnFailure;
  };

/** The plan of an install or upgrade, which can also be saved. */
export interface DraftPlan extends Extract<Plan, InstallPlan> {
  readonly draft: Draft;
  readonly changes: readonly Difference[];
  /** The live objects that the plan was compared with, by `Kind/name`. */
  readonly liveObjects: ReadonlyMap<string, LiveObject>;
  /** Changed values that affect no object; empty unless `findsNoEffect`. */
  readonly noEffect: readonly string[];
  /** The newer changes that old values files revert. `notices` has them, too. */
  readonly undone: readonly string[];
}

/**
 * Makes the plan for `plan`, `install`, `upgrade` and the wizard's review: renders for this cluster, runs
 * the checks, and compares the result with the live objects. Writes nothing and leaves the session open.
 * Failed checks are in `findings`, not thrown.
 * @throws DeployError with every problem: 2 if the values or a file are wrong, 3 if the cluster does not
 *   answer
 */
export async function makePlan(
  context: CommandContext,
  session: Session,
  input: PlanInput,
): Promise<DraftPlan> {
  const { signal } = context;
  const draft = await makeKeepingDraft(context, session, input);
  const { api, live } = draft;
  const { target } = draft.session;
  // The other checks would judge an install, which is not what the user asked for.
  if (input.action === 'upgrade' && draft.state.unrecorded)
    throw new DeployError(exitCodes.notReady, {
      ...noRecordProblem(draft.state, target),
      where: releaseRecordCheck.id,
    });
  const inspected = await inspectDraft(context, draft, input);
  const { report, written, complete, files, undone, changes } = inspected;
  const findings = skipFindings(report.findings, input.skips);
  const typedDescription = readDescription(context.flags);
  const description = [typedDescription, recordSkips(findings)].filter(Boolean).join('; ');
  const plan = {
    ...toInstallPlan(draft, report, findings, written?.file),
    ...(description && { description: toDescription(description) }),
  };
  const [compared, noEffect, revisions] = await Promise.all([
    compareWithLive(
      { ...session, api },
      {
        plan,
        dryRuns: report.dryRuns,
        serverSide: report.serverSide,
        changesValues: changes.length > 0,
        isRetry: input.isRetry || hasYetToRun(draft.state.history),
      },
      signal,
    ),
    input.findsNoEffect ? findNoEffect(context, draft, plan.manifest.objects) : [],
    live && draft.state.history && readRevisions(session, draft.state.history, signal),
  ]);
  signal.throwIfAborted();
  const { steps, preview } = compared;
  throwIfProblems(exitCodes.notReady, ownedProblems(draft, steps));
  const review = await writeReview(context, {
    ...inspected,
    draft,
    input,
    plan,
    compared,
    findings,
    revisions,
  });
  return {
    session,
    draft,
    ...plan,
    ...review,
    steps,
    editFiles: written?.editFiles ?? complete,
    editArguments: skipArguments(input.skips),
    nextEdit: written?.nextEdit,
    filesNote: files.filesNote,
    leftBehind: files.leftBehind,
    merge: files.merge,
    ranBefore: revisions && lastWorkingRevision(revisions),
    ...(context.flags.isOn('rollback-on-failure') && {
      onFailure: chooseOnFailure(draft, plan, preview, revisions, steps.some(isHelm)),
    }),
    onlyStoresValues:
      changes.length > 0 &&
      live?.status === 'deployed' &&
      preview.objects.every(({ action }) => action === 'unchanged') &&
      !steps.some(changesCluster),
    atRisk: preview.forgotten,
    editedPipeline: compared.pipelines.edited,
    liveObjects: compared.live,
    findings,
    keptVolumes: keptVolumesOf(findings),
    noEffect,
    changes,
    undone,
  };
}

/**
 * Runs the checks, and compares the draft with the live values and the user's values files.
 * @throws DeployError (2) if the chart refuses the values, or a values file is wrong
 */
async function inspectDraft(context: CommandContext, draft: Draft, input: PlanInput) {
  const { signal } = context;
  const { session, api, live, copy, values } = draft;
  const { target } = session;
  const fileProblems: Problem[] = [];
  const complete = await findCompleteFiles(context, draft, input.input);
  const base = live ?? copy;
  const current = base && comparedReleaseOf(session.releases, base, signal);
  const [report, otherInstalls, written, undoneByHeader, files] = await Promise.all([
    checkDraft(context, draft, input.action ?? (live ? 'upgrade' : 'install')),
    draft.state.kind !== 'nothing' || isTargetTyped(context)
      ? []
      : describeOtherInstalls(api, target, signal),
    input.writesValuesFile && !wantsNoFile(context)
      ? planValuesFile(context, target, input.input, values, fileProblems, {
          live: current,
          replacesSaved: input.replacesSavedFile && !current && !draft.state.unrecorded,
          keepsRemoved: input.keepsRemovedValues && !(current && input.startsFromLive),
          complete,
          editArguments: skipArguments(input.skips),
        })
      : undefined,
    describeUndone(context, target, input.input, current, values),
    compareUserFiles(context, draft, input),
  ]);
  throwIfProblems(exitCodes.usage, [...report.problems, ...fileProblems]);
  const undone = [...undoneByHeader, ...files.undone];
  const changes = diffTrees(current?.values ?? {}, values);
  return { report, otherInstalls, written, complete, files, undone, changes };
}

/** Decides what `--rollback-on-failure` does if this change fails. */
function chooseOnFailure(
  draft: Draft,
  plan: InstallPlan,
  preview: Preview,
  revisions: Revisions | undefined,
  makesRevision: boolean,
): OnFailure {
  if (!revisions) return onFailedInstall(plan, preview);
  if (!makesRevision) return withoutRevision(plan.secrets.some(({ isReplaced }) => isReplaced));
  return onFailedUpgrade(currentRevision(revisions), draft.kept);
}

/**
 * An explicit namespace or release means that a second install is intended, so do not warn. The NAME
 * of a helm-style command does not count: every such command has it, and helm would look for the
 * release in the namespace of the context.
 */
export function isTargetTyped({ invocation }: Pick<CommandContext, 'invocation'>): boolean {
  const { flags, fromEnvironment, chart } = invocation;
  const isTyped = (name: string) => flags.text(name) !== undefined && !fromEnvironment.has(name);
  return isTyped('namespace') || (!chart && isTyped('release'));
}

function toInstallPlan(
  { session, chart, layers, values, secrets, live, copy, state, current }: Draft,
  { manifest = new Manifest(''), dryRuns }: CheckReport,
  findings: readonly Finding[],
  valuesFile: InstallPlan['valuesFile'],
): InstallPlan {
  const { objects } = manifest;
  return {
    action: live ? 'upgrade' : 'install',
    target: session.target,
    chart,
    layers,
    values,
    createNamespace: state.namespace === 'absent',
    secrets,
    live,
    copy,
    manifest,
    ...current,
    claimsToKeep: claimsToProtect(current.recorded, objects),
    forceConflicts: dryRuns.some(({ isContested }) => isContested),
    unrecorded: state.unrecorded,
    takesOver:
      state.unrecorded !== undefined ||
      findings.some(({ check, status }) => check === takeOverCheck.id && status === 'warn'),
    blockedPaths: Object.fromEntries(
      findings.flatMap(({ closes, message }) => (closes ? [[closes, message]] : [])),
    ),
    timeoutSeconds: session.timeoutSeconds ?? expectedSeconds(objects, live !== undefined),
    valuesFile,
  };
}
