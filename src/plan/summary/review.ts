import { isFinalHelm } from '../../apply/steps/step-kind.ts';
import { servers } from '../../base/backends.ts';
import { isInRange, isNewer } from '../../base/versions.ts';
import { limitsNote } from '../../base/xerv-features.ts';
import { compareTakenSettings, type TakenSetting } from '../../checks/release/take-over.ts';
import type { Finding } from '../../checks/types.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { blocksRollback } from '../../cluster/objects/immutable-fields.ts';
import type { Manifest, ManifestObject } from '../../cluster/objects/manifest.ts';
import type { CommandContext } from '../../command-context.ts';
import type { ChangedRow, ReviewRow } from '../../questions/describe.ts';
import { changesPods, type Preview } from '../../release/preview.ts';
import { describeFailure } from '../../release/record/describe-state.ts';
import {
  lastWorkingRevision,
  type Revisions,
  ranBefore,
  stateOf,
} from '../../release/record/working-revisions.ts';
import { findOutdated } from '../../release/start-inputs/outdated.ts';
import type { InstallChange } from '../../release/types.ts';
import { notesBetween, versionOf } from '../../release/upgrade-notes.ts';
import { versionIn } from '../../release/xerv-version.ts';
import { type Difference, describeTransition } from '../../values/diff.ts';
import type { ExtractedSecrets } from '../../values/secrets.ts';
import { getNode } from '../../values/tree.ts';
import type { CheckReport } from '../check-draft.ts';
import type { compareWithLive } from '../compare/compare.ts';
import type { Draft } from '../draft.ts';
import { typedValuesFor } from '../input/chart.ts';
import { readDescription, reviewDescription } from '../input/description.ts';
import type { PlanRequest } from '../input/request.ts';
import type { Notice } from '../notice.ts';
import type { Session } from '../session.ts';
import { describeTotals } from '../totals.ts';
import { describeIgnoredChoices } from '../values/ignored-choices.ts';
import { otherValues } from '../values/other-values.ts';
import { hasSavedFile } from '../values-file/kept-values.ts';
import type { FileMerge } from '../values-file/merged-files.ts';
import type { PlannedFiles } from '../values-file/plan-files.ts';
import { describeChange } from './change.ts';
import { findEarlierWarnings } from './earlier-warnings.ts';
import { describeInstall } from './install.ts';

/** What the review says of a change. */
export interface Review {
  /** The rows that open the review: the choices of an install, or the revision of a rollback. */
  readonly choices: readonly ReviewRow[];
  /** The settings that change, such as `Version`, `Replicas` and `Volumes`; empty for a first install. */
  readonly summary?: readonly ChangedRow[];
  /** The differences from the live values, without secrets. */
  readonly valueChanges?: readonly Difference[];
  /** Set if values files are merged into the live values. `notices` has its warning, too. */
  readonly merge?: FileMerge | undefined;
  /** The newer changes that old values files revert. `notices` has them, too. */
  readonly undone?: readonly string[];
  /** What an install makes of a XERV that runs without a record. */
  readonly takenSettings?: readonly TakenSetting[];
  /** The effects that a rollback does not undo. `notices` has them, too. */
  readonly risks?: readonly string[];
  /** What to know before a rollback of this change. */
  readonly undoNotes?: readonly string[] | undefined;
  /** Values besides the choices that the user set or that change, such as `podLabels.team: "a"`. */
  readonly otherValues?: readonly string[];
  /** The requests of all pods and volumes, and the free room on the nodes. Only an install has them. */
  readonly totals?: readonly string[];
  /** A note on what XERV cannot do yet. Only a first install has it. */
  readonly limits?: string;
  /** Notes on inputs, such as Secrets, that changed after the pods started. `notices` has them, too. */
  readonly outdated?: readonly string[];
  /** The findings that the live release has, too. The review only counts them. */
  readonly earlierWarnings?: readonly Finding[];
  /** The warning of a call that drops the live values unasked. It opens the review. */
  readonly resetWarning?: string | undefined;
  /** The other warnings, and the notes. */
  readonly notices: readonly Notice[];
}

/** What `makePlan` has found and decided. */
interface Planned {
  readonly request: PlanRequest;
  readonly draft: Draft;
  readonly report: CheckReport;
  readonly findings: readonly Finding[];
  readonly files: PlannedFiles;
  readonly withoutSteps: InstallChange;
  readonly compared: Awaited<ReturnType<typeof compareWithLive>>;
  readonly revisions: Revisions | undefined;
}

/** Adds to the preview what the values files and helm's history say. */
export function completePreview({
  draft,
  files,
  withoutSteps,
  compared,
  revisions,
}: Planned): Preview {
  const { forgotten: forgottenFiles, merge } = files;
  const workingRevision = revisions && lastWorkingRevision(revisions);
  return {
    ...compared.preview,
    ...(forgottenFiles && { forgottenFiles }),
    ...(merge?.warning && { onlyInRelease: merge.onlyInRelease }),
    upgradeNotes: notesOf(draft, withoutSteps.manifest),
    ...wayBackOf(
      draft,
      withoutSteps.manifest.objects,
      workingRevision,
      compared.steps.some(isFinalHelm),
    ),
  };
}

/** Writes the review of an install or upgrade. */
export async function writeReview(
  context: CommandContext,
  planned: Planned & {
    readonly valueChanges: readonly Difference[];
    readonly otherInstalls: readonly string[];
  },
): Promise<Review> {
  const { signal, flags } = context;
  const { request, draft, findings, files, withoutSteps, compared, revisions } = planned;
  const { api, live } = draft;
  const { target, manifest, valuesFile } = withoutSteps;
  const { preview, steps, restarts } = compared;
  const { forgotten: forgottenFiles, merge, undone } = files;
  const keepsPods = live && !preview.objects.some(changesPods) && restarts.length === 0;
  const outdated = keepsPods ? await findOutdated(api, target, live, signal) : undefined;
  const makesRevision = steps.some(isFinalHelm);
  const change = await describeChange(draft, withoutSteps, preview, signal);
  const described = reviewDescription(readDescription(flags), makesRevision);
  const passwords = describeMovedPasswords(draft.movedPasswords);
  const risks = [
    ...(forgottenFiles ? [forgottenFiles.message] : []),
    ...change.risks,
    ...compared.notices,
  ];
  const { choices, ...installNotes } = await describeFirstInstall(context, planned);
  return {
    // The review of a change lists a new Secret among its steps.
    choices: [...choices, ...(live ? [] : passwords.rows), ...described.rows],
    summary: change.summary,
    valueChanges: planned.valueChanges,
    merge,
    undone,
    risks,
    undoNotes: change.undoNotes,
    otherValues: otherValues(draft, live && describeTransition),
    ...(outdated?.isOutdated && { outdated: outdated.notices }),
    ...installNotes,
    earlierWarnings: await findEarlierWarnings(context, draft, manifest, { findings, preview }),
    notices: [
      ...(valuesFile?.replacement ? [valuesFile.replacement] : []),
      ...risks,
      ...(await warnOfKeptData(context, planned)),
      ...describeIgnoredChoices(context, { ...draft, layers: request.layers ?? [], findings }),
      ...undone,
      ...(merge?.warning ? [merge.warning] : []),
      ...files.leftBehind,
      ...planned.otherInstalls,
      ...compared.pipelines.notices,
      ...(outdated ? [...outdated.notices, ...outdated.movingTags] : []),
      ...describeOtherChart(draft, versionIn(manifest.objects)),
      ...(revisions ? describeBase(revisions, target, request.startsFromLive, makesRevision) : []),
      ...draft.overrides.notices,
      ...request.input.warnings.map(({ message }) => message),
      ...passwords.notices,
      ...files.written.notices,
      ...described.notices,
    ],
  };
}

/** Returns the parts of the review that only a first install has. */
async function describeFirstInstall(
  { env, signal }: CommandContext,
  { draft, withoutSteps, compared, report: { cluster } }: Planned,
): Promise<Pick<Review, 'choices' | 'totals' | 'limits' | 'takenSettings'>> {
  const { live, chart, effective } = draft;
  if (live) return { choices: [] };
  const { unrecorded, manifest } = withoutSteps;
  const hasImage = Boolean(env.XERV_PLAYGROUND || unrecorded);
  return {
    choices: await describeInstall(
      draft,
      withoutSteps,
      compared.preview,
      cluster,
      signal,
      hasImage,
    ),
    ...(unrecorded && { takenSettings: compareTakenSettings(unrecorded, manifest.objects) }),
    totals: await describeTotals(manifest.objects, cluster),
    ...(chart.bundled && { limits: limitsNote(typedValuesFor(chart, effective)) }),
  };
}

/** Warns of a default version on kept data: only the values that the uninstall saved say what ran there. */
async function warnOfKeptData(context: CommandContext, { draft, request, compared }: Planned) {
  const { state, values, appVersion, session } = draft;
  const used = compared.preview.data.flatMap(({ claim, fate }) => (fate === 'used' ? claim : []));
  const kept = state.keptData?.ok ? state.keptData.value : [];
  const mounts = kept.some(({ name, volume }) => used.includes(name) && volume.kind !== 'none');
  if (!mounts || ['tag', 'digest'].some((key) => getNode(values, ['image', key]))) return [];
  if (await hasSavedFile(context, session.target, request.input)) return [];
  return [
    `The version that last ran on the kept data is unknown, and XERV ${appVersion} may not read the data of a newer one. Give that version with --xerv-version, or use the values file that the uninstall saved, if it saved one.`,
  ];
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

/** Returns the notes on what a newer chart or server changes for the live release. */
function notesOf({ live, chartName, chartVersion, values }: Draft, { objects }: Manifest) {
  if (!live || chartName !== live.chartName) return [];
  return notesBetween(versionOf(live), { chartVersion, values, objects });
}

/** Warns if the values hold XERV back, or of a downgrade to a named chart. XV-904 covers the bundled chart. */
function describeOtherChart({ chart, chartVersion, appVersion, live }: Draft, version = '') {
  if (live && isNewer(chartVersion, live.chartVersion) && isInRange(version, `<${appVersion}`))
    return [
      `The values pin XERV ${version}, but chart ${chartVersion} comes with ${appVersion}. To upgrade XERV, too, add --xerv-version ${appVersion}.`,
    ];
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

/** A password that goes into a Secret needs a warning only if helm's record already holds it. */
function describeMovedPasswords(movedPasswords: ExtractedSecrets['movedPasswords']) {
  const recorded = movedPasswords.filter(({ origin }) => origin.kind === 'live');
  const given = movedPasswords.filter(({ origin }) => origin.kind !== 'live');
  return {
    rows: given.map(({ backend }) => ({
      label: 'Password',
      text: `the ${servers[backend].product} URL goes into a Secret, not into the values`,
    })),
    notices: recorded.map(
      ({ backend }) =>
        `The live values hold the ${servers[backend].product} URL with its password. It moves to a Secret now, but helm's older revisions still hold it: change the password when the upgrade is done.`,
    ),
  };
}
