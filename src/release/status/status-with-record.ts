import { bundledChartVersion } from '../../base/bundled-chart.ts';
import { isNewer } from '../../base/versions.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { describeName, idOf, objectName } from '../../cluster/objects/identity.ts';
import { backendOf } from '../../cluster/objects/manifest.ts';
import { describeOwner } from '../../cluster/objects/owner.ts';
import type { ApiFailure, Release } from '../../cluster/types.ts';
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
import { findOutdated } from '../start-inputs/outdated.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import { sizeNotices } from '../volumes/claim-sizes.ts';
import { namespaceEnding, readReleaseClaims } from '../volumes/claims.ts';
import { versionIn } from '../xerv-version.ts';
import { judgeHealth } from './health.ts';
import { judgeRelease, type RecordedState } from './judge-release.ts';
import { findOtherWorkload } from './other-workload.ts';
import { describeRecentEnds } from './recent-ends.ts';
import {
  faults,
  otherWorkload,
  podSummary,
  type ReleaseStatus,
  reported,
} from './release-status.ts';
import { findScaledDown } from './scaled-down.ts';
import { podsOf, readLeftWorkloads, runningSpecs } from './status-pods.ts';
import { describeRunning } from './status-running.ts';
import { autoscalerOf } from './status-setup.ts';

/** Reads the status of a release that helm has a record of. */
export async function readRecordedRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: RecordedState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  const { target } = empty;
  const { newest } = state.history;
  const objects = newest.manifest.objects;
  const [read, states, allClaims, current, outside] = await Promise.all([
    readSnapshot(deps.api, target.namespace, releaseShape(objects), signal),
    readObjectStates(deps.api, target, objects, signal),
    readReleaseClaims(deps.api, target, objects, signal),
    readRunning(deps.api, target, state, signal),
    readOutsideAutoscalers(deps.api, target, objects, signal),
  ]);
  const leftRoutes = findLeftRoutes(current, objects);
  const routes = leftRoutes.map(({ object }) => object);

  const known = describeRecord(empty, state, allClaims.ok ? allClaims.value : []);
  if (!read.ok) return describeUnreadPods(deps, known, state, read.failure);

  const now = deps.now();
  const [snapshot, xerv, revisions, addresses, outdated, waiting, own, left] = await Promise.all([
    looksWrong(read.value, now)
      ? addDetails(deps.api, target.namespace, read.value, signal)
      : read.value,
    askXerv(deps, target.namespace, podsOf(read.value), signal),
    readRevisions(deps, state.history, signal, read.value),
    readAddresses(deps.api, target.namespace, [...objects, ...routes], signal),
    findOutdated(deps.api, target, newest, signal, read.value.workloads),
    describeWaitingPipelines(deps.api, target, signal),
    readOwnPipeline(deps.api, target.namespace, pipelineSourceOf(objects), signal),
    readLeftWorkloads(deps, target, current, signal),
  ]);
  const stale = [...outdated.notices, ...(await describeEditedFile(target, own))];

  // Once a revision has run, a pod that comes back or is added has nothing left to prove.
  const hasRun = stateOf(revisions, newest.revision) === 'ran';
  const progress = hasRun ? withoutPause(snapshot) : snapshot;
  const rollout = rolloutState(progress, now);
  const scaling = await judgeScaling(deps, target, state, { snapshot, rollout, now }, signal);
  const other = await findOtherWorkload(deps.api, target.namespace, current, snapshot, signal);

  const hasFault = looksWrong(snapshot, now);
  const ran = hasFault
    ? await readRevision(deps, newest, lastWorkingRevision(revisions), signal)
    : newest;
  const failing = { values: newest.values as Tree, ran };
  const possibleCauses = findPossibleCauses(snapshot, { target, now, failing });
  const podHealth = judgeHealth(newest, progress, possibleCauses, now);
  const seen = { podHealth, snapshot, rollout, current, states, revisions, ledger: known.ledger };
  const judged = judgeRelease(target, state, { ...seen, scaledDown: scaling.faults, other });

  const callers = callersOf(
    [...liveObjectsOf(states), ...routes],
    [...runningSpecs(snapshot), ...left.specs],
    await readSurroundings(deps.api, [...objects, ...routes], current, signal),
  );
  const running = describeRunning(target, {
    objects: [...objects, ...routes],
    snapshot,
    rollout,
    addresses,
    callers,
    hasPipelines: hasPipelines(xerv),
    possibleCauses,
    meshProvider: meshProviderOf(newest),
  });

  return {
    ...known,
    ...running,
    autoscaler: autoscalerOf(objects, outside),
    workloads: [...running.workloads, ...left.workloads],
    pods: [...running.pods, ...left.pods],
    health: judged.health,
    summary: judged.summary,
    [podSummary]: judged.podSummary,
    rollout: judged.latest.rollout,
    outdated: stale,
    ...describeMissing(states, target.namespace, [
      ...running[reported],
      ...outdated.missing,
      ...judged.fields,
    ]),
    [faults]: judged.faults,
    [otherWorkload]: other,
    xerv,
    problems: judged.problems,
    notices: [
      ...known.notices,
      ...judged.notices,
      ...recoveryNotices(revisions, target, now),
      ...judged.latest.notices,
      ...describeRecentEnds(snapshot, target, now),
      ...left.notices,
      ...leftRoutes.map(describeLeftRoute),
      ...scaling.notices,
      ...waiting,
      ...stale,
      ...outdated.movingTags,
      ...sizeNotices(target, objects, rollout.claims),
      ...running.notices,
    ],
  };
}

function describeUnreadPods(
  { access, now }: ReleaseReader,
  known: ReleaseStatus,
  { history, namespace }: RecordedState,
  failure: ApiFailure,
): ReleaseStatus {
  const { target, ledger } = known;
  const doing = `read the pods of release ${target.release}`;
  return {
    ...known,
    summary: describeState(history, target),
    notices: [
      ...(namespace === 'terminating' ? [namespaceEnding(target, ledger)] : []),
      ...known.notices,
      ...recoveryNotices(history, target, now()),
    ],
    problems: [describeApiFailure(failure, { doing, access })],
  };
}

/** Says the worst that is wrong with the number of pods. The lesser findings would only repeat it. */
async function judgeScaling(
  { api }: ReleaseReader,
  target: Target,
  { history: { newest }, owner }: RecordedState,
  { snapshot, rollout, now }: { snapshot: Snapshot; rollout: RolloutState; now: number },
  signal: AbortSignal | undefined,
) {
  const scaledDown = await findScaledDown(api, target, { snapshot, record: newest, owner }, signal);
  if (scaledDown.length > 0) return { faults: scaledDown, notices: [] };

  const { objects } = newest.manifest;
  const shortfall = await findShortfall(api, target, objects, { ...rollout, now }, signal);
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

/** The part of the status that is known even if the pods cannot be read. */
function describeRecord(
  empty: ReleaseStatus,
  state: RecordedState,
  ledger: ReleaseStatus['ledger'],
): ReleaseStatus {
  const { target } = empty;
  const { newest } = state.history;
  const objects = newest.manifest.objects;
  const { revision, status, chartName, chartVersion, appVersion, updated } = newest;
  return {
    ...empty,
    release: { revision, status, chartName, chartVersion, appVersion, updated },
    version: versionIn(objects),
    backend: backendOf(objects),
    mesh: meshOf(newest),
    autoscaler: autoscalerOf(objects),
    ledger,
    notices: [
      ...(state.owner ? [Object.values(describeOwner(state.owner, target)).join('\n')] : []),
      ...describeNewerChart(newest),
      ...describeUnreadableRecord(objects),
    ],
  };
}

function describeNewerChart({ chartName, chartVersion }: Release): string[] {
  if (chartName !== 'xerv' || !isNewer(chartVersion, bundledChartVersion)) return [];
  return [
    `The release has chart ${chartVersion}, which is newer than chart ${bundledChartVersion} of this program. Use the newest version: npx create-xerv-deploy@latest`,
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
