import type { SteppedPlan } from '../apply/steps/step.ts';
import { isHelm } from '../apply/steps/step-kind.ts';
import { servers } from '../base/backends.ts';
import { DeployError, type Problem } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { refuseProblems } from '../base/refuse.ts';
import { isNewer } from '../base/versions.ts';
import { limitsNote } from '../base/xerv-features.ts';
import { keptVolumesOf } from '../checks/release/kept-volumes.ts';
import { releaseRecordCheck } from '../checks/release/release-record.ts';
import {
  compareTakenSettings,
  type TakenSetting,
  takeOverCheck,
} from '../checks/release/take-over.ts';
import type { Finding } from '../checks/types.ts';
import { advise, ownCommand } from '../cli/own-command.ts';
import { blocksRollback } from '../cluster/objects/immutable-fields.ts';
import { Manifest, type ManifestObject } from '../cluster/objects/manifest.ts';
import type { CommandContext } from '../command-context.ts';
import type { ChangedRow, SectionSummary } from '../questions/describe.ts';
import { changesPods, type Preview } from '../release/preview.ts';
import { describeFailure } from '../release/record/describe-state.ts';
import { toDescription } from '../release/record/description.ts';
import { describeOtherInstalls } from '../release/record/find-other-releases.ts';
import { noRecordProblem } from '../release/record/unrecorded.ts';
import {
  currentRevision,
  lastWorkingRevision,
  type Revisions,
  ranBefore,
  readRevisions,
  stateOf,
} from '../release/record/working-revisions.ts';
import { expectedSeconds } from '../release/rollout/expected-seconds.ts';
import { findOutdated } from '../release/start-inputs/outdated.ts';
import type { InstallPlan } from '../release/types.ts';
import { notesBetween, versionOf } from '../release/upgrade-notes.ts';
import { claimsToProtect } from '../release/volumes/claims.ts';
import { type Difference, describeTransition, diffTrees } from '../values/diff.ts';
import type { ExtractedSecrets } from '../values/secrets.ts';
import { type CheckReport, checkDraft } from './check-draft.ts';
import { compareWithLive } from './compare/compare.ts';
import type { LiveObject } from './compare/objects.ts';
import { readFormerObjects } from './compare/read-live.ts';
import type { Draft, DraftInput } from './draft.ts';
import { recordSkips } from './finding-problems.ts';
import { typedValuesFor } from './input/chart.ts';
import { readDescription, reviewDescription } from './input/description.ts';
import { type Skips, skipArguments, skipFindings } from './input/skips.ts';
import type { ValuesInput } from './input/values-input.ts';
import { ownedProblems } from './owned-release.ts';
import {
  keepNewApiKey,
  type OnFailure,
  onFailedInstall,
  onFailedUpgrade,
} from './rollback/on-failure.ts';
import type { Session } from './session.ts';
import { describeChange } from './summary/change.ts';
import { findEarlierWarnings } from './summary/earlier-warnings.ts';
import { describeInstall } from './summary/install.ts';
import { describeTotals } from './totals.ts';
import { makeKeepingDraft } from './values/manual-changes.ts';
import { findNoEffect } from './values/no-effect.ts';
import { otherValues } from './values/other-values.ts';
import { findCompleteFiles } from './values-file/edit-files.ts';
import { comparedReleaseOf, describeUndone } from './values-file/edits.ts';
import { compareUserFiles, type FilesInput } from './values-file/files-note.ts';
import type { FileMerge } from './values-file/merged-files.ts';
import { planValuesFile } from './values-file/values-file.ts';
import { wantsNoFile } from './values-file/values-path.ts';

/** The values to plan, and the options of the plan. */
export interface PlanInput extends Omit<DraftInput, 'withoutRecord' | 'liveState'> {
  readonly input: ValuesInput;
  readonly saved?: FilesInput['saved'];
  readonly skips: Skips;
  /** `upgrade` fails if nothing is installed. Without an action, the live release decides. */
  readonly action: InstallPlan['action'] | undefined;
  /** Whether the change also writes a values file. */
  readonly writesValuesFile: boolean;
  /** Whether to look for values that change no object. This takes up to eight more renderings. */
  readonly findsNoEffect: boolean;
}

/**
 * A change with everything that is known before the consent. The user reviews exactly this plan.
 * A failed check forbids the change: see `findingProblems`.
 */
export type Plan = SteppedPlan & {
  readonly session: Session;
  readonly preview: Preview;
  /** The rows that open the review: the choices of an install, or the revision of a rollback. */
  readonly choices: readonly Pick<SectionSummary, 'label' | 'text'>[];
  /** The settings that change, such as `Version`, `Replicas` and `Volumes`; empty for a first install. */
  readonly summary?: readonly ChangedRow[];
  /** What an install makes of a XERV that runs without a record. */
  readonly takenSettings?: readonly TakenSetting[];
  /** The effects that a rollback does not undo. `notices` has them, too. */
  readonly risks?: readonly string[];
  /** Values besides the choices that the user set or that change, such as `podLabels.team: "a"`. */
  readonly otherValues?: readonly string[];
  /** The requests of all pods and volumes, and the free room on the nodes. Only an install has them. */
  readonly totals?: readonly string[];
  /** A note on what XERV cannot do yet. Only a first install has it. */
  readonly limits?: string;
  /** Notes on inputs, such as Secrets, that changed after the pods started. `notices` has them, too. */
  readonly outdated?: readonly string[];
  /** The results of the checks. Failures that the user skipped are marked. */
  readonly findings: readonly Finding[];
  /** The findings that the live release has, too. The review only counts them. */
  readonly earlierWarnings?: readonly Finding[];
  /** Differences from the live values, without secrets. */
  readonly changes?: readonly Difference[];
  /** Set if values files are merged into the live values. `notices` has its warning, too. */
  readonly merge?: FileMerge | undefined;
  /** Other warnings before the consent. */
  readonly notices: readonly string[];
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
  const { target } = session;
  // The other checks would judge an install, which is not what the user asked for.
  if (input.action === 'upgrade' && draft.state.unrecorded)
    throw new DeployError(exitCodes.unfit, {
      ...noRecordProblem(draft.state, target),
      where: releaseRecordCheck.id,
    });
  const { report, otherInstalls, written, complete, files, undone, former, changes } =
    await inspectDraft(context, draft, input);
  const findings = skipFindings(report.findings, input.skips);
  const typedDescription = readDescription(context.flags);
  const description = [typedDescription, recordSkips(findings)].filter(Boolean).join('; ');
  const plan = {
    ...toInstallPlan(draft, report, findings, former, written?.file),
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
        former,
      },
      signal,
    ),
    input.findsNoEffect ? findNoEffect(context, draft, plan.manifest.objects) : [],
    live && draft.state.history && readRevisions(session, draft.state.history, signal),
  ]);
  signal.throwIfAborted();
  const { steps, preview } = compared;
  refuseProblems(exitCodes.unfit, ownedProblems(draft, steps));
  const keepsPods = live && !preview.objects.some(changesPods) && compared.restarts.length === 0;
  const outdated = keepsPods ? await findOutdated(api, target, live, signal) : undefined;
  const workingRevision = revisions && lastWorkingRevision(revisions);
  const makesRevision = steps.some(isHelm);
  const change = await describeChange(draft, plan, preview, signal);
  const described = reviewDescription(typedDescription, makesRevision);
  const { forgotten, merge } = files;
  const risks = [...(forgotten ? [forgotten.message] : []), ...change.risks, ...compared.notices];
  const { choices, ...installNotes } = await describeFirstInstall(draft, plan, preview, report);
  return {
    session,
    draft,
    ...plan,
    steps,
    editFiles: written?.editFiles ?? complete,
    editArguments: skipArguments(input.skips),
    nextEdit: written?.nextEdit,
    filesNote: files.filesNote,
    leftBehind: files.leftBehind,
    merge,
    ranBefore: workingRevision,
    ...(context.flags.isOn('rollback-on-failure') && {
      onFailure: chooseOnFailure(draft, plan, preview, revisions, makesRevision),
    }),
    atRisk: preview.forgotten,
    editedPipeline: compared.pipelines.edited,
    preview: {
      ...preview,
      ...(forgotten && { forgottenFiles: forgotten }),
      ...(merge?.warning && { onlyInRelease: merge.onlyInRelease }),
      upgradeNotes: notesOf(draft, plan.manifest),
      ...wayBackOf(draft, plan.manifest.objects, workingRevision, makesRevision),
    },
    liveObjects: compared.live,
    choices: [...choices, ...described.rows],
    ...change,
    risks,
    otherValues: otherValues(draft, live && describeTransition),
    ...(outdated?.isOutdated && { outdated: outdated.notices }),
    ...installNotes,
    findings,
    keptVolumes: keptVolumesOf(findings),
    earlierWarnings: await findEarlierWarnings(context, draft, plan.manifest, {
      findings,
      preview,
    }),
    noEffect,
    changes,
    undone,
    notices: [
      ...risks,
      ...undone,
      ...(merge?.warning ? [merge.warning] : []),
      ...files.leftBehind,
      ...otherInstalls,
      ...compared.pipelines.notices,
      ...(outdated ? [...outdated.notices, ...outdated.movingTags] : []),
      ...describeOlderChart(draft),
      ...(revisions ? describeBase(revisions, target, input.startsFromLive, makesRevision) : []),
      ...draft.overrides.notices,
      ...input.input.warnings.map(({ message }) => message),
      ...describeTaken(draft.taken),
      ...(written?.notices ?? []),
      ...described.notices,
    ],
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
  const running = base && comparedReleaseOf(session.releases, base, signal);
  const [report, otherInstalls, written, undoneByHeader, files, former] = await Promise.all([
    checkDraft(context, draft, input.action ?? (live ? 'upgrade' : 'install')),
    draft.state.kind !== 'nothing' || isTargetTyped(context)
      ? []
      : describeOtherInstalls(api, target, signal),
    input.writesValuesFile && !wantsNoFile(context)
      ? planValuesFile(context, target, input.input, values, fileProblems, {
          live: running,
          complete,
          editArguments: skipArguments(input.skips),
        })
      : undefined,
    describeUndone(context, target, input.input, running, values),
    compareUserFiles(context, draft, input),
    readFormerObjects(draft, signal),
  ]);
  refuseProblems(exitCodes.usage, [...report.problems, ...fileProblems]);
  const undone = [...undoneByHeader, ...files.undone];
  const changes = diffTrees(running?.values ?? {}, values);
  return { report, otherInstalls, written, complete, files, undone, former, changes };
}

/** Returns the parts of the review that only a first install has. */
async function describeFirstInstall(
  draft: Draft,
  plan: InstallPlan,
  preview: Preview,
  { cluster }: CheckReport,
): Promise<Pick<Plan, 'choices' | 'totals' | 'limits' | 'takenSettings'>> {
  const { live, chart, effective } = draft;
  if (live) return { choices: [] };
  return {
    choices: await describeInstall(draft, plan, preview, cluster),
    ...(plan.unrecorded && {
      takenSettings: compareTakenSettings(plan.unrecorded, plan.manifest.objects),
    }),
    totals: await describeTotals(plan.manifest.objects, cluster),
    ...(chart.bundled && { limits: limitsNote(typedValuesFor(chart, effective)) }),
  };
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
  if (!makesRevision && plan.secrets.some(({ isReplaced }) => isReplaced)) return keepNewApiKey;
  return onFailedUpgrade(currentRevision(revisions), draft.kept);
}

/** Returns the command that rolls back to the last working revision, unless that one stays live or is out of reach. */
function wayBackOf(
  { session, live }: Draft,
  objects: readonly ManifestObject[],
  workingRevision: number | undefined,
  makesRevision: boolean,
): Pick<Preview, 'wayBack'> {
  if (workingRevision === undefined) return {};
  if (
    workingRevision === live?.revision &&
    (!makesRevision || blocksRollback(live.manifest.objects, objects))
  )
    return {};
  return { wayBack: ownCommand(session.target, 'rollback', String(workingRevision)) };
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
  { session, chart, values, secrets, live, copy, state }: Draft,
  { manifest = new Manifest(''), dryRuns }: CheckReport,
  findings: readonly Finding[],
  former: readonly ManifestObject[],
  valuesFile: InstallPlan['valuesFile'],
): InstallPlan {
  const { objects } = manifest;
  return {
    action: live ? 'upgrade' : 'install',
    target: session.target,
    chart,
    values,
    createNamespace: state.namespace === 'absent',
    secrets,
    live,
    copy,
    manifest,
    claimsToKeep: claimsToProtect(former, objects),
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

/** Returns the notes on what a newer chart or server changes for the live release. */
function notesOf({ live, chartName, chartVersion, values }: Draft, { objects }: Manifest) {
  if (!live || chartName !== live.chartName) return [];
  return notesBetween(versionOf(live), { chartVersion, values, objects });
}

/** Warns of a downgrade to a chart that the user named. XV-904 covers the bundled chart. */
function describeOlderChart({ chart, chartVersion, live }: Draft): string[] {
  if (chart.bundled || !live || !isNewer(live.chartVersion, chartVersion)) return [];
  return [
    `This takes the release back from chart ${live.chartVersion} to ${chartVersion}. An older XERV may not read the data of a newer one.`,
  ];
}

/** Warns if the live revision failed or is unfinished, because its values may be the cause. */
function describeBase(
  revisions: Revisions,
  target: Session['target'],
  startsFromLive: boolean,
  makesRevision: boolean,
): string[] {
  const { newest: live, isUnfinished } = revisions;
  if (stateOf(revisions, live.revision) !== 'failed') {
    if (!isUnfinished || !makesRevision) return [];
    const keeps = startsFromLive ? ' and starts from its values' : '';
    return [
      `The rollout of revision ${live.revision} is not finished. This change replaces it${keeps}.`,
    ];
  }
  if (!startsFromLive) return [describeFailure(revisions)];
  const workingRevision = ranBefore(revisions);
  const start = `Revision ${live.revision} failed. This starts from its values`;
  if (workingRevision === undefined) return [`${start}.`];
  const rollback = ownCommand(target, 'rollback', String(workingRevision));
  return [
    advise(
      `${start}, not those of revision ${workingRevision}, which ran before. To start from that one, roll back`,
      rollback,
    ),
  ];
}

function describeTaken(taken: ExtractedSecrets['taken']): string[] {
  return taken.map(({ backend, origin }) =>
    origin.kind === 'live'
      ? `The live values hold the ${servers[backend].product} URL with its password. It moves to a Secret now, but helm's older revisions still hold it: change the password when the upgrade is done.`
      : `The ${servers[backend].product} URL has a password: it goes into a Secret, not into the values.`,
  );
}
