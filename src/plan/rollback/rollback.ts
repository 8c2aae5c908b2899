import { withReplicas } from '../../apply/steps/hand-over-replicas.ts';
import { isFinalHelm } from '../../apply/steps/step-kind.ts';
import { bundledChartVersion } from '../../base/bundled-chart.ts';
import { DeployError } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import { backupGuide } from '../../base/repository.ts';
import { isNewer } from '../../base/versions.ts';
import { catalogue } from '../../checks/catalogue.ts';
import { chartVersionCheck } from '../../checks/cluster/versions.ts';
import { keptVolumesOf } from '../../checks/release/kept-volumes.ts';
import type { Check, Finding } from '../../checks/types.ts';
import { hooksToRun } from '../../cluster/helm/hooks.ts';
import type { StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import type { ManualChoice } from '../../facts/check-input.ts';
import { describeUnreadableRecord } from '../../facts/unreadable.ts';
import { restoredRevision } from '../../release/record/description.ts';
import { readRunning } from '../../release/record/read-running.ts';
import { isInstalled, isPending } from '../../release/record/release-state.ts';
import { describeSkipped, skippedRevisions } from '../../release/record/skipped-revisions.ts';
import {
  hasYetToRun,
  lastWorkingRevision,
  type Revisions,
  readRevisions,
  stateOf,
} from '../../release/record/working-revisions.ts';
import { expectedSeconds } from '../../release/rollout/expected-seconds.ts';
import type { RollbackChange } from '../../release/types.ts';
import { type ReleaseVersion, serverVersion, versionOf } from '../../release/upgrade-notes.ts';
import { typedValues } from '../../values/chart-values.ts';
import { describeTransition, diffTrees } from '../../values/diff.ts';
import { withoutLookedUp } from '../../values/looked-up.ts';
import { coalesce } from '../../values/merge.ts';
import { isScaledExternally } from '../../values/scale.ts';
import { areEqual, type Tree } from '../../values/tree.ts';
import { checkDraft } from '../check-draft.ts';
import { type Comparison, compareWithLive } from '../compare/compare.ts';
import type { Draft } from '../draft.ts';
import { checkNextPods } from '../findings/next-pod.ts';
import { withoutValueFixes } from '../findings/without-values.ts';
import { reviewDescription } from '../input/description.ts';
import { type Skips, skipFindings } from '../input/skips.ts';
import { readJobsSeconds } from '../input/target-flags.ts';
import type { Plan } from '../plan.ts';
import type { Session } from '../session.ts';
import { withTerminatingFindings } from '../steps/terminating-claims.ts';
import { describeChange } from '../summary/change.ts';
import { findEarlierWarnings } from '../summary/earlier-warnings.ts';
import { warnOfEarlyHooks } from '../summary/early-hooks.ts';
import type { Review } from '../summary/review.ts';
import { type LiveState, readLiveState } from '../target/live-state.ts';
import { ownedProblems } from '../target/owned-release.ts';
import { notInstalledProblem } from '../target/record-problems.ts';
import { planGeneratedSecrets } from '../values/generated-secrets.ts';
import { describeKeptSize } from '../values/manual-values.ts';
import { otherValues } from '../values/other-values.ts';
import { describeCopy } from '../values-file/describe-copy.ts';
import { comparedReleaseOf } from '../values-file/edits.ts';
import { changeWithoutFiles } from '../values-file/files-note.ts';
import { restoreValuesFile } from '../values-file/restored-file.ts';
import { type PlannedValuesFile, planValuesFile } from '../values-file/values-file.ts';
import { wantsNoFile } from '../values-file/values-path.ts';
import { describeFormerPassword } from './former-password.ts';
import { type KeptRevision, keepInRevision } from './kept-revision.ts';
import { withKeptSize } from './larger-claims.ts';
import { readRollbackRevision, withLeftObjects } from './rollback-revision.ts';

/**
 * A rollback is urgent, and its revision ran before. So beside `checkNextPods`, only those checks run that
 * find what stops helm or that need consent. XV-209 runs, too, because the Raft members' volumes may have
 * become stale since. `checkServerDowngrade` replaces XV-904.
 */
const rollbackChecks: readonly Check[] = catalogue
  .filter(({ nextPod }) => !nextPod)
  .filter(
    (check) =>
      check.stopsHelm ||
      check.id === 'XV-209' ||
      (check.needsTypedName && check !== chartVersionCheck),
  );

interface RollbackRequest {
  /** What happens to manual changes that the rollback would revert. Without a choice, they stop it. */
  readonly manualChanges?: ManualChoice | undefined;
  /** The revision to roll back to. The default is the last earlier revision that ran. */
  readonly revision: number | undefined;
  readonly skips: Skips;
  readonly description?: string | undefined;
  /** Called once if the plan has to wait for a running helm, for up to a minute. */
  readonly onWait?: (message: string) => void;
  /** The result of {@link readSettled}, if the caller has just read it. */
  readonly liveState?: LiveState | undefined;
  /** False if the user's own files take the place of the values file. */
  readonly writesValuesFile?: boolean;
  /** Set for `--rollback-on-failure`: what the failed change had planned. */
  readonly failed?: Pick<Plan['change'], 'valuesFile' | 'live'> & {
    readonly kept: Tree | undefined;
  };
}

/**
 * Plans a rollback, for the command and the wizard. Writes nothing.
 * @throws DeployError: 3 if there is no such revision, 2 if the values file belongs to another release
 */
export async function makeRollbackPlan(
  context: CommandContext,
  session: Session,
  request: RollbackRequest,
): Promise<Plan> {
  const { revision, manualChanges, skips, description, onWait, liveState, failed } = request;
  const { signal } = context;
  const { target } = session;

  const { api, state, served } = liveState ?? (await readSettled(session, signal, onWait));
  const history = await readHistory(session, state, signal);
  // The steps before helm may have changed the release without making a revision.
  const isCurrent = failed !== undefined && revision === history.newest.revision;
  const stored = isCurrent
    ? history.newest
    : await readRollbackRevision(session, target, history, revision, signal);
  const live = await withLeftObjects(session, history.newest, stored, signal);

  const current = await readRunning(api, target, state, signal, live.manifest.objects);
  const draftBase = { current, session, api, state, served, live, manualChanges, skips };
  const { draft, goal, kept, lacksReplicas } = await draftRollback(
    context,
    draftBase,
    stored,
    failed?.kept,
  );
  const { objects } = goal.manifest;
  const hooks = hooksToRun(goal.hooks, kept ? 'upgrade' : 'rollback', session.hookOptions);
  const { dryRuns, serverSide, ...report } = await checkDraft(context, draft, 'rollback', {
    checks: rollbackChecks,
    revision: goal,
    dueHooks: hooks,
  });
  const results = [...(await checkNextPods(report.input, report.cluster)), ...report.findings];

  const written = await planRollbackFile(context, draft, live, request);
  // After a failed change, the user's files are as far ahead or behind as they were before it.
  const { filesNote, leftBehind } = failed
    ? { filesNote: failed.live?.filesNote, leftBehind: [] }
    : await changeWithoutFiles(context, draft);

  const timeoutSeconds = session.timeoutSeconds ?? expectedSeconds(objects, true);
  const rollback: RollbackChange = {
    action: 'rollback',
    revision: goal.revision,
    chartName: goal.chartName,
    chartVersion: goal.chartVersion,
    values: draft.values,
    followsUnfinished: live !== history.newest,
    description,
    ...(kept && {
      changed: {
        chart: kept.chart,
        values: draft.values,
        description: `Rollback to ${goal.revision}${kept.hasManualChanges ? ', with manual changes' : ''}`,
      },
    }),
    target,
    createNamespace: false,
    secrets: draft.secrets,
    live,
    ...current,
    workingRevision: lastWorkingRevision(history),
    manifest: goal.manifest,
    lacksReplicas,
    forceConflicts: dryRuns.some(({ isContested }) => isContested),
    hooks,
    timeoutSeconds,
    jobsSeconds: failed ? undefined : readJobsSeconds(context.flags, timeoutSeconds),
    valuesFile: written.file,
    filesNote,
    chartNote: stored.chartNote,
    notes: { editFiles: written.editFiles, leftBehind },
  };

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

  const findings = [
    ...skipFindings(withTerminatingFindings(results, compared.findings), skips).map(
      withoutValueFixes,
    ),
    ...(usesLiveData(history, compared) ? checkServerDowngrade(versionOf(live), { objects }) : []),
  ];
  const planned = { draft, goal, history, rollback, compared, findings, written, leftBehind };
  const review = await writeRollbackReview(context, planned);
  const { steps, preview } = compared;
  const change = {
    ...rollback,
    steps,
    holders: compared.holders,
    atRisk: preview.forgotten,
    notes: { ...rollback.notes, keptVolumes: keptVolumesOf(findings) },
  };
  return { session, change, findings, ...withoutLookedUp({ preview, review }) };
}

/**
 * Reads the revisions of the release.
 * @throws DeployError: 3 if the release is unreadable or not installed
 */
async function readHistory(
  session: Session,
  state: LiveState['state'],
  signal: AbortSignal,
): Promise<Revisions> {
  throwIfProblems(exitCodes.notReady, state.problems);
  if (!isInstalled(state.history)) {
    const problem = await notInstalledProblem(session, session.target, state, 'rollback', signal);
    throw new DeployError(exitCodes.notReady, problem);
  }
  return readRevisions(session, state.history, signal);
}

/** The part of a draft that is the same for every revision. */
type DraftBase = Pick<
  Draft,
  'session' | 'api' | 'state' | 'served' | 'live' | 'current' | 'manualChanges' | 'skips'
>;

/**
 * Drafts the `goal`: the stored revision with its replicas and the manual changes to keep.
 * @param keptValues the manual changes that a failed change had kept
 */
async function draftRollback(
  context: CommandContext,
  draftBase: DraftBase,
  stored: StoredRelease,
  keptValues: Tree | undefined,
) {
  const { api, session } = draftBase;
  const storedWithReplicas = {
    ...stored,
    manifest: manifestToRestore(stored),
  };
  const kept = await keepInRevision(
    context,
    toDraft(draftBase, storedWithReplicas),
    storedWithReplicas,
    keptValues,
  );
  const goal = kept ?? storedWithReplicas;

  const secrets = await planGeneratedSecrets(
    api,
    session.target,
    goal.values as Tree,
    context.signal,
  );
  const draft = {
    ...toDraft(draftBase, goal),
    secrets,
    ...(kept && { manualValues: kept.manualValues }),
  };
  const lacksReplicas = storedWithReplicas.manifest !== stored.manifest && !kept;
  return { draft, goal, kept, lacksReplicas };
}

/** Whether the rollback uses volumes that the newest revision may have written to. */
function usesLiveData(history: Revisions, { preview }: Comparison): boolean {
  const hasRun =
    stateOf(history, history.newest.revision) === 'ran' ||
    (history.isUnfinished === false && history.serving === undefined);
  return hasRun && preview.data.some(({ fate }) => fate === 'used');
}

/** What `makeRollbackPlan` has found and decided. */
interface PlannedRollback {
  readonly draft: Draft;
  readonly goal: StoredRelease & Partial<Pick<KeptRevision, 'renderWarning'>>;
  readonly history: Revisions;
  readonly rollback: RollbackChange;
  readonly compared: Comparison;
  readonly findings: readonly Finding[];
  readonly written: PlannedValuesFile;
  readonly leftBehind: readonly string[];
}

/** Writes what the user reads before agreeing to the rollback. */
async function writeRollbackReview(
  context: CommandContext,
  { draft, goal, history, rollback, compared, findings, written, leftBehind }: PlannedRollback,
): Promise<Review> {
  const { signal } = context;
  const { api } = draft;
  const { steps, preview } = compared;
  const { objects } = goal.manifest;
  const live = history.newest;

  const { risks, ...settings } = await describeChange(draft, rollback, preview, signal);
  const makesRevision = steps.some(isFinalHelm);
  const description = reviewDescription(rollback.description, makesRevision);

  return {
    choices: [revisionLine(goal), ...description.rows],
    ...settings,
    otherValues: otherValues(draft, describeTransition),
    earlierWarnings: await findEarlierWarnings(context, draft, { objects }, { findings, preview }),
    valueChanges: diffTrees(live.values as Tree, draft.values),
    notices: [
      ...risks,
      ...compared.notices,
      ...(makesRevision ? warnOfEarlyHooks(context.invocation, rollback) : []),
      ...(goal.renderWarning ? [goal.renderWarning] : []),
      ...describeRevision(goal, history),
      ...describeKeptSize(draft.manualValues),
      ...describeUnreadableRecord([...live.manifest.objects, ...objects]),
      ...(await describeFormerPassword(api, live, goal, signal)),
      ...compared.pipelines.notices,
      ...leftBehind,
      ...written.notices,
      ...description.notices,
    ],
  };
}

async function planRollbackFile(
  context: CommandContext,
  { session: { target, releases }, values, manualValues }: Draft,
  live: StoredRelease,
  { writesValuesFile, failed }: RollbackRequest,
): Promise<PlannedValuesFile> {
  if (writesValuesFile === false || wantsNoFile(context))
    return { file: undefined, notices: [], editFiles: [] };
  const input = { topmostFile: undefined };
  const { problems, ...usual } = await planValuesFile(context, target, input, values, {
    live: comparedReleaseOf(releases, live, context.signal),
    policy: failed ? 'update' : 'rollback',
  });
  throwIfProblems(exitCodes.usage, problems);

  const planned = failed
    ? restoreValuesFile(failed.valuesFile, usual, live.revision, (text) =>
        withKeptSize(context, text, manualValues),
      )
    : usual;
  const copy = await describeCopy(context, planned.file);
  return { ...planned, notices: [...planned.notices, ...copy] };
}

/** Whether the newest revision is a rollback to this one, and worked or only waits for the user to replace the pods. */
function isRestored(history: Revisions, { revision, values }: StoredRelease): boolean {
  const { newest } = history;
  return (
    restoredRevision(newest) === revision &&
    newest.status === 'deployed' &&
    (stateOf(history, newest.revision) === 'ran' || history.isHeld === true) &&
    areEqual(newest.values as Tree, values as Tree)
  );
}

/** How long to wait for a helm that outlived the program that started it, in milliseconds. */
const maxOrphanAge = 60_000;

/** Reads the release after a recently started helm had time to end. */
export async function readSettled(
  session: Session,
  signal: AbortSignal,
  onWait: RollbackRequest['onWait'],
): Promise<LiveState> {
  for (let isFirst = true; ; isFirst = false) {
    const live = await readLiveState(session, signal);
    const newest = live.state.history?.newest;
    const age = session.now() - Date.parse(newest?.updated ?? '');
    if (!newest || !isPending(newest.status) || !(age < maxOrphanAge)) return live;
    if (isFirst)
      onWait?.(`Release ${newest.name} is ${newest.status}: waiting for helm to finish.`);
    await session.sleep(1000, signal);
  }
}

/** Returns a revision in the form that the checks and the review read. */
function toDraft(
  draftBase: DraftBase,
  { chartVersion, appVersion, chartValues, values }: StoredRelease,
): Draft {
  return {
    ...draftBase,
    chart: { reference: 'xerv', bundled: true },
    chartName: 'xerv',
    chartVersion,
    appVersion,
    layers: [],
    values: values as Tree,
    chartDefaults: chartValues as Tree,
    effective: coalesce(chartValues as Tree, values as Tree),
    secrets: [],
    movedPasswords: [],
    overrides: { values: {}, notices: [] },
  };
}

/** A revision that left the number of pods to an external autoscaler gets none back. */
function manifestToRestore({
  chartValues,
  values,
  manifest,
}: StoredRelease): StoredRelease['manifest'] {
  const typed = typedValues(coalesce(chartValues as Tree, values as Tree));
  return isScaledExternally(typed) ? manifest : withReplicas(manifest, typed.replicaCount);
}

/** Stands in for check XV-904 in a rollback: an older server may not read the data of a newer one. */
function checkServerDowngrade(
  live: Pick<ReleaseVersion, 'objects'>,
  goal: Pick<ReleaseVersion, 'objects'>,
): Finding[] {
  const newer = serverVersion(live);
  const older = serverVersion(goal);
  if (!newer || !older || !isNewer(newer, older)) return [];
  const { id, category, title } = chartVersionCheck;
  const message = `XERV ${older} may not read the data that XERV ${newer} has written.`;
  const remedies = [{ text: `Back up the volumes first. ${backupGuide}` }];
  return [{ check: id, category, title, status: 'warn', message, remedies }];
}

function revisionLine({ revision, updated, chartVersion }: StoredRelease) {
  const date = updated.slice(0, 16).replace('T', ' ');
  return { label: 'Revision', text: `${revision}, of ${date}, with chart ${chartVersion}` };
}

function describeRevision(goal: StoredRelease, history: Revisions): string[] {
  const { newest, isUnfinished } = history;
  const state = stateOf(history, goal.revision);
  const { revision, chartVersion } = goal;
  return [
    ...(state === 'ran'
      ? []
      : [`Revision ${revision} ${state === 'failed' ? 'failed' : 'is not known to have run'}.`]),
    ...(history.undoneRevisions?.includes(revision)
      ? [`Revision ${revision} failed after its pods were ready, and was rolled back.`]
      : []),
    ...describeSkipped(skippedRevisions(history, revision)),
    ...(isUnfinished && stateOf(history, newest.revision) === 'unknown'
      ? [`The rollout of revision ${newest.revision} is not finished. This rollback replaces it.`]
      : []),
    ...(isNewer(newest.chartVersion, chartVersion)
      ? [`This takes the release back from chart ${newest.chartVersion} to ${chartVersion}.`]
      : []),
    ...(!goal.chartNote && isNewer(chartVersion, bundledChartVersion)
      ? [
          `Revision ${revision} has chart ${chartVersion}, which is newer than chart ${bundledChartVersion} of this program. Make later changes with the newest version of this program.`,
        ]
      : []),
  ];
}
