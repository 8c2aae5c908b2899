import { bundledChartVersion } from '../../base/bundled-chart.ts';
import { isNewer } from '../../base/versions.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { stayingBehind } from '../../cluster/objects/current-objects.ts';
import { describeName, idOf, objectName } from '../../cluster/objects/identity.ts';
import { backendOf } from '../../cluster/objects/manifest.ts';
import { describeOwner } from '../../cluster/objects/owner.ts';
import type { ApiFailure, Release, StoredRelease } from '../../cluster/types.ts';
import { describeLeftRoute, findLeftRoutes } from '../../facts/access/left-routes.ts';
import { describeUnreadableRecord } from '../../facts/unreadable.ts';
import type { Tree } from '../../values/tree.ts';
import { callersOf, liveObjectsOf, readSurroundings } from '../addresses/callers.ts';
import { readAddresses } from '../addresses/read-addresses.ts';
import { describeAutoscalerFault } from '../autoscalers/autoscaler-faults.ts';
import { findShortfall } from '../autoscalers/autoscaler-minimum.ts';
import { readOutsideAutoscalers } from '../autoscalers/outside-autoscalers.ts';
import { describeEditedFile, pipelineSourceOf, readOwnPipeline } from '../pipelines/own.ts';
import { describeWaitingPipelines } from '../pipelines/stash.ts';
import { askXerv, hasPipelines } from '../pods/ask-xerv.ts';
import { describeState, recoveryCommands } from '../record/describe-state.ts';
import { type ObjectState, readObjectStates } from '../record/object-states.ts';
import { readRunning } from '../record/read-running.ts';
import { releaseStateProblems } from '../record/release-state.ts';
import { meshOf, meshProviderOf } from '../record/selected-mesh.ts';
import type { TargetState } from '../record/target-state.ts';
import {
  lastWorkingRevision,
  type Revisions,
  readRevision,
  readRevisions,
  stateOf,
} from '../record/working-revisions.ts';
import { findPossibleCauses } from '../rollout/diagnose.ts';
import { withoutPause } from '../rollout/pauses.ts';
import { addDetails, looksWrong, readSnapshot, releaseShape } from '../rollout/read-snapshot.ts';
import type { RolloutState } from '../rollout/rollout-state.ts';
import { rolloutState } from '../rollout/rollout-state.ts';
import type { Snapshot } from '../rollout/snapshot.ts';
import { compareInputs } from '../start-inputs/compare.ts';
import { describeInput, findOutdated, missingInputs } from '../start-inputs/outdated.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import { sizeNotices } from '../volumes/claim-sizes.ts';
import { namespaceEnding, readReleaseClaims } from '../volumes/claims.ts';
import { versionIn } from '../xerv-version.ts';
import { findDataFaults } from './data-faults.ts';
import { sortFaults } from './fault.ts';
import { judgeHealth } from './health.ts';
import { judgeRelease } from './judge-release.ts';
import { findOtherWorkload } from './other-workload.ts';
import { describeRecentEnds } from './recent-ends.ts';
import {
  faults,
  isInDoubt,
  otherWorkload,
  podSummary,
  type ReleaseStatus,
  reported,
} from './release-status.ts';
import { findScaledDown } from './scaled-down.ts';
import { podsOf, readLeftWorkloads, runningSpecs } from './status-pods.ts';
import { describeRunning } from './status-running.ts';
import { autoscalerOf } from './status-setup.ts';

/**
 * Reads the status of a release that is installed. Without helm's record, the live objects stand in
 * for it, and the summary is only about the pods.
 */
export async function readInstalledRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: TargetState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  const { target } = empty;
  const { history } = state;
  const newest = history?.newest;
  const { known, read, objects, states, current } = await readObjects(deps, empty, state, signal);
  if (!read.ok) return describeUnreadPods(deps, known, state, read.failure);

  const leftRoutes = findLeftRoutes(current, objects);
  const routes = leftRoutes.map(({ object }) => object);

  const now = deps.now();
  const [snapshot, xerv, revisions, addresses, outdated, waiting, left] = await Promise.all([
    looksWrong(read.value, now)
      ? addDetails(deps.api, target.namespace, read.value, signal)
      : read.value,
    askXerv(deps, target.namespace, podsOf(read.value), signal),
    history && readRevisions(deps, history, signal, read.value),
    readAddresses(deps.api, target.namespace, [...objects, ...routes], signal),
    readOutdated(deps, target, newest, read.value, signal),
    newest ? describeWaitingPipelines(deps.api, target, signal) : [],
    readLeftWorkloads(deps, target, stayingBehind(current, objects), signal),
  ]);

  // Once a revision has run, a pod that comes back or is added has nothing left to prove.
  const hasRun = revisions && stateOf(revisions, revisions.newest.revision) === 'ran';
  const progress = hasRun ? withoutPause(snapshot) : snapshot;
  const rollout = rolloutState(progress, now);
  const scaling = await judgeScaling(deps, target, state, { snapshot, rollout, now }, signal);
  const other = await findOtherWorkload(deps.api, target.namespace, current, snapshot, signal);

  const hasFault = looksWrong(snapshot, now);
  const ran =
    newest && revisions && hasFault
      ? await readRevision(deps, newest, lastWorkingRevision(revisions), signal)
      : newest;
  const failure = newest && { failing: { values: newest.values as Tree, ran } };
  const possibleCauses = findPossibleCauses(snapshot, { target, now, ...failure });
  const podHealth = judgeHealth(
    newest ?? { status: 'deployed', updated: '' },
    progress,
    possibleCauses,
    now,
  );
  const seen = { podHealth, snapshot, rollout, current, states, revisions, ledger: known.ledger };
  const judged = judgeRelease(target, state, { ...seen, scaledDown: scaling.faults, other });

  const surroundings = await readSurroundings(deps.api, [...objects, ...routes], current, signal);
  const callers = callersOf(
    newest ? [...liveObjectsOf(states), ...routes] : objects,
    [...runningSpecs(snapshot), ...left.specs],
    { ...surroundings, lacksRecord: !newest },
  );
  const running = describeRunning(target, {
    objects: [...objects, ...routes],
    snapshot,
    rollout,
    addresses,
    callers,
    // The command that adds a pipeline needs the record.
    hasPipelines: !newest || hasPipelines(xerv),
    possibleCauses,
    meshProvider: newest && meshProviderOf(newest),
  });

  return {
    ...known,
    ...running,
    workloads: [...running.workloads, ...left.workloads],
    pods: [...running.pods, ...left.pods],
    health: judged.health,
    summary: judged.summary,
    [podSummary]: judged.podSummary,
    ...(judged.latest && { rollout: judged.latest.rollout }),
    outdated: outdated.notices,
    ...describeMissing(states, target.namespace, [
      ...running[reported],
      ...outdated.missing,
      ...judged.fields,
    ]),
    [faults]: judged.faults,
    [isInDoubt]: !newest && judged.health === 'healthy' && judged.notices.length > 0,
    [otherWorkload]: other,
    xerv,
    problems: judged.problems,
    notices: [
      ...known.notices,
      ...judged.notices,
      ...(revisions ? recoveryNotices(revisions, target, now) : []),
      ...(judged.latest?.notices ?? []),
      ...describeRecentEnds(snapshot, target, now),
      ...left.notices,
      ...leftRoutes.map(describeLeftRoute),
      ...scaling.notices,
      ...waiting,
      ...outdated.notices,
      ...outdated.movingTags,
      ...(newest ? sizeNotices(target, objects, rollout.claims) : []),
      ...running.notices,
    ],
  };
}

/** Reads the release's objects and pods. `known` is the part of the status that needs no pods. */
async function readObjects(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: TargetState,
  signal: AbortSignal | undefined,
) {
  const { target } = empty;
  const { history, workloads } = state;
  const newest = history?.newest;
  const recorded = newest?.manifest.objects;
  const shape = releaseShape(recorded ?? (workloads.ok ? workloads.value : []));
  const [read, states, allClaims, current, outside] = await Promise.all([
    readSnapshot(deps.api, target.namespace, shape, signal),
    readObjectStates(deps.api, target, recorded ?? [], signal),
    readReleaseClaims(deps.api, target, recorded, signal),
    readRunning(deps.api, target, state, signal),
    readOutsideAutoscalers(deps.api, target, recorded ?? [], signal),
  ]);

  const objects = recorded ?? current.running;
  const known: ReleaseStatus = {
    ...empty,
    version: versionIn(objects),
    backend: backendOf(objects),
    ledger: allClaims.ok ? allClaims.value : [],
    ...(newest && describeRecord(target, newest, state)),
    ...(recorded && { autoscaler: autoscalerOf(recorded, outside) }),
  };
  return { known, read, objects, states, current };
}

/** Finds what has changed or gone since the pods read it. */
async function readOutdated(
  { api }: ReleaseReader,
  target: Target,
  newest: Release | undefined,
  { workloads }: Snapshot,
  signal: AbortSignal | undefined,
) {
  if (newest) {
    const [outdated, own] = await Promise.all([
      findOutdated(api, target, newest, signal, workloads),
      readOwnPipeline(api, target.namespace, pipelineSourceOf(newest.manifest.objects), signal),
    ]);
    const edited = await describeEditedFile(target, own);
    return { ...outdated, notices: [...outdated.notices, ...edited] };
  }

  const pods = workloads.flatMap((workload) => workload.pods);
  const inputs = await compareInputs(api, target.namespace, pods, undefined, signal);
  // A viewer can never read Secrets, so a note about that would always be there.
  const readable = inputs.filter(({ state }) => state !== 'unreadable');
  const notices = [...new Set(readable.flatMap(describeInput))];
  return { notices, missing: missingInputs(inputs), movingTags: [] };
}

function describeUnreadPods(
  { access, now }: ReleaseReader,
  known: ReleaseStatus,
  { history, namespace }: TargetState,
  failure: ApiFailure,
): ReleaseStatus {
  const { target, ledger } = known;
  const doing = `read the pods of release ${target.release}`;
  const unread = describeApiFailure(failure, { doing, access });
  if (!history) {
    const found = sortFaults(findDataFaults(target, { namespace }, ledger));
    return {
      ...known,
      ...(found.faults.length > 0 && { health: 'failing' }),
      summary: 'The state of its pods is unknown.',
      notices: found.notices,
      problems: [...found.faults.map(({ problem }) => problem), unread],
      [faults]: found.faults,
    };
  }

  return {
    ...known,
    summary: describeState(history, target),
    notices: [
      ...(namespace === 'terminating' ? [namespaceEnding(target, ledger)] : []),
      ...known.notices,
      ...recoveryNotices(history, target, now()),
    ],
    problems: [unread],
  };
}

/** Says the worst that is wrong with the number of pods. The lesser findings would only repeat it. */
async function judgeScaling(
  { api }: ReleaseReader,
  target: Target,
  { history, owner }: TargetState,
  { snapshot, rollout, now }: { snapshot: Snapshot; rollout: RolloutState; now: number },
  signal: AbortSignal | undefined,
) {
  const newest = history?.newest;
  const scaledDown = await findScaledDown(api, target, { snapshot, record: newest, owner }, signal);
  if (scaledDown.length > 0) return { faults: scaledDown, notices: [] };

  const objects = newest?.manifest.objects;
  const shortfall =
    objects && (await findShortfall(api, target, objects, { ...rollout, now }, signal));
  const notices =
    shortfall && shortfall.state !== 'scaling'
      ? [shortfall.message]
      : await describeAutoscalerFault(api, target, snapshot, now, signal);
  return { faults: [], notices };
}

/** @param covered what other parts of the status have reported */
function describeMissing(
  states: readonly ObjectState[],
  namespace: string,
  covered: readonly string[],
) {
  const all = states.map(({ object }) => idOf(object, namespace));
  const names = states
    .filter(({ state }) => state === 'missing')
    .map(({ object }) => objectName(idOf(object, namespace), namespace, all));
  return {
    ...(names.length > 0 && { missing: names.map(({ object }) => object) }),
    ...(names.some((name) => name.namespace || name.group) && { missingObjects: names }),
    [reported]: [...covered, ...names.map(describeName)],
  };
}

/** The part of the status that only helm's record tells. */
function describeRecord(target: Target, newest: StoredRelease, state: TargetState) {
  const objects = newest.manifest.objects;
  const { revision, status, chartName, chartVersion, appVersion, updated } = newest;
  return {
    release: { revision, status, chartName, chartVersion, appVersion, updated },
    mesh: meshOf(newest),
    notices: [
      ...(state.owner ? [Object.values(describeOwner(state.owner, target)).join('\n')] : []),
      ...describeNewerChart(newest),
      ...describeUnreadableRecord(objects),
    ],
  };
}

function describeNewerChart({ chartName, chartVersion, chartNote }: StoredRelease): string[] {
  // A fork has its own version numbers.
  if (chartNote || chartName !== 'xerv' || !isNewer(chartVersion, bundledChartVersion)) return [];
  return [
    `The release has chart ${chartVersion}, which is newer than chart ${bundledChartVersion} of this program. Use the newest version of this program.`,
  ];
}

/** What to do about a change that failed or is still running. */
function recoveryNotices(history: Revisions, target: Target, now: number): string[] {
  const { chartName } = history.newest;
  const input = { target, action: 'upgrade', chartName, history, now } as const;
  const problems = releaseStateProblems(input);
  if (problems.length === 0) return recoveryCommands(history, target);
  return problems.map(({ message, next = '' }) => `${message}\n${next}`);
}
