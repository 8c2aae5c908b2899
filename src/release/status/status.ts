import { bundledChartVersion } from '../../base/bundled-chart.ts';
import { isNewer } from '../../base/versions.ts';
import {
  type TerminatingClaim,
  terminatingNotices,
  terminatingProblems,
} from '../../checks/shared/terminating-claims.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { findNamespaceHolders } from '../../cluster/objects/ending-namespace.ts';
import { backendOf, keyOf } from '../../cluster/objects/manifest.ts';
import { describeOwner } from '../../cluster/objects/owner.ts';
import type { Release, ReleaseHistory } from '../../cluster/types.ts';
import { describeLeftRoute, findLeftRoutes } from '../../facts/access/left-routes.ts';
import type { Tree } from '../../values/tree.ts';
import { describeEditedFile, pipelineSourceOf, readOwnPipeline } from '../pipelines/own.ts';
import { describeWaitingPipelines } from '../pipelines/stash.ts';
import { askXerv, hasPipelines } from '../pods/ask-xerv.ts';
import { adviceFor } from '../record/advice-under-tool.ts';
import { type LocatedRelease, locateRelease } from '../record/context-namespace.ts';
import { describeState, recoveryCommands } from '../record/describe-state.ts';
import { findOtherReleases } from '../record/find-other-releases.ts';
import { readRunning } from '../record/read-running.ts';
import { isInstalled, nothingInstalled, releaseStateProblems } from '../record/release-state.ts';
import type { TargetState } from '../record/target-state.ts';
import { unfinishedProblems } from '../record/unfinished-change.ts';
import { adviseChange } from '../record/unrecorded.ts';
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
import { rolloutState } from '../rollout/rollout-state.ts';
import type { Snapshot } from '../rollout/snapshot.ts';
import { findOutdated } from '../start-inputs/outdated.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import { sizeNotices } from '../volumes/claim-sizes.ts';
import { namespaceEnding, readReleaseClaims } from '../volumes/claims.ts';
import { findTerminating } from '../volumes/terminating.ts';
import { versionIn } from '../xerv-version.ts';
import { describeAutoscalerFault } from './autoscaler-faults.ts';
import { findShortfall } from './autoscaler-minimum.ts';
import { callersOf, liveObjectsOf, readSurroundings } from './callers.ts';
import { handOverNotice } from './hand-over-notice.ts';
import { type Health, judgeHealth } from './health.ts';
import {
  isOneOfClaims,
  type ObjectState,
  objectProblems,
  readObjectStates,
} from './object-states.ts';
import { readAddresses } from './read-addresses.ts';
import { describeRecentEnds } from './recent-ends.ts';
import { type ReleaseStatus, reported } from './release-status.ts';
import {
  describeRollout,
  podsOf,
  readLeftWorkloads,
  runningSpecs,
  stoppedServerProblems,
} from './status-pods.ts';
import { judgeRevision } from './status-revision.ts';
import { describeRunning } from './status-running.ts';
import { autoscalerOf, meshOf } from './status-setup.ts';
import { readUnreadableRelease, readUnrecordedRelease } from './status-without-record.ts';

/**
 * Reads the state of a release: helm's record, workloads, pods, PVCs, and the causes of problems.
 */
export async function readStatus(
  deps: ReleaseReader,
  target: Target,
  signal?: AbortSignal,
): Promise<ReleaseStatus> {
  return readStatusOf(deps, await locateRelease(deps, target, signal), signal);
}

export async function readStatusOf(
  deps: ReleaseReader,
  found: LocatedRelease,
  signal?: AbortSignal,
): Promise<ReleaseStatus> {
  const { target, state, notice } = found;
  const status = await readByKind(deps, found, signal);
  const fitAdvice = adviceFor(found);
  return {
    ...status,
    managedBy: state.unrecorded?.managedBy ?? state.owner?.name,
    diagnoses: status.diagnoses.map((one) => ({ ...one, next: fitAdvice(one.next) })),
    // The problems of the state are about helm's record itself, and say what helps there.
    problems: status.problems.map((one) =>
      one.next === undefined || state.problems.includes(one)
        ? one
        : { ...one, next: fitAdvice(one.next) },
    ),
    notices: [
      ...(notice ? [notice] : []),
      ...status.notices.map(fitAdvice),
      ...(state.unrecorded ? [adviseChange(state, target)] : []),
      ...handOverNotice(state, target),
    ],
    next: status.next.map(fitAdvice),
  };
}

function readByKind(
  deps: ReleaseReader,
  found: LocatedRelease,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  const { target, state } = found;
  const empty: ReleaseStatus = {
    target,
    health: 'unknown',
    summary: state.problems[0]?.message ?? '',
    release: undefined,
    backend: undefined,
    workloads: [],
    pods: [],
    xerv: [],
    claims: [],
    ledger: [],
    diagnoses: [],
    notices: [],
    problems: state.problems,
    next: [],
  };
  if (state.unrecorded) return readUnrecordedRelease(deps, empty, state, signal);
  if (state.problems.length > 0) return readUnreadableRelease(deps, empty, state, signal);
  return isInstalled(state.history)
    ? readRecordedRelease(deps, empty, { ...state, history: state.history }, signal)
    : readAbsentRelease(deps, empty, state, signal);
}

type RecordedState = TargetState & { readonly history: ReleaseHistory };

/** Reads the status of a release that helm has a record of. */
async function readRecordedRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: RecordedState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  const { target } = empty;
  const { newest } = state.history;
  const objects = newest.manifest.objects;
  const [read, states, allClaims, current] = await Promise.all([
    readSnapshot(deps.api, target.namespace, releaseShape(objects), signal),
    readObjectStates(deps.api, target, objects, signal),
    readReleaseClaims(deps.api, target, objects, signal),
    readRunning(deps.api, target, state, signal),
  ]);
  const leftRoutes = findLeftRoutes(current, objects);
  const routes = leftRoutes.map(({ object }) => object);

  const known = describeRecord(empty, state, allClaims.ok ? allClaims.value : []);
  if (!read.ok) {
    const doing = `read the pods of release ${target.release}`;
    const problem = describeApiFailure(read.failure, { doing, access: deps.access });
    const notices = [...known.notices, ...recoveryNotices(state.history, target, deps.now())];
    const summary = describeState(state.history, target);
    return { ...known, notices, summary, problems: [problem] };
  }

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
  const shortfall = await findShortfall(deps.api, target, objects, { ...rollout, now }, signal);
  const scalingFaults =
    shortfall && shortfall.state !== 'scaling'
      ? [shortfall.message]
      : await describeAutoscalerFault(deps.api, target, snapshot, now, signal);

  const hasFault = looksWrong(snapshot, now);
  const ran = hasFault
    ? await readRevision(deps, newest, lastWorkingRevision(revisions), signal)
    : newest;
  const failing = { values: newest.values as Tree, ran };
  const possibleCauses = findPossibleCauses(snapshot, { target, now, failing });
  const podHealth = judgeHealth(newest, progress, possibleCauses, now);
  const { health, latest, problems, notices } = judgeRelease(target, state, {
    podHealth: podHealth.health,
    snapshot,
    states,
    revisions,
    terminating: findTerminating(known.ledger),
  });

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
  });

  return {
    ...known,
    ...running,
    workloads: [...running.workloads, ...left.workloads],
    pods: [...running.pods, ...left.pods],
    health,
    summary: `${latest.summary} ${describeRollout(rollout, podHealth)}.`,
    rollout: latest.rollout,
    outdated: stale,
    ...describeMissing(states, [...running[reported], ...outdated.missing]),
    xerv,
    problems,
    notices: [
      ...known.notices,
      ...notices,
      ...recoveryNotices(revisions, target, now),
      ...latest.notices,
      ...describeRecentEnds(snapshot, target, now),
      ...left.notices,
      ...leftRoutes.map(describeLeftRoute),
      ...scalingFaults,
      ...waiting,
      ...stale,
      ...outdated.movingTags,
      ...sizeNotices(target, objects, rollout.claims),
      ...running.notices,
    ],
  };
}

/** @param covered what other parts of the status have reported */
function describeMissing(states: readonly ObjectState[], covered: readonly string[]) {
  const missing = states.flatMap(({ object, state }) => (state === 'missing' ? keyOf(object) : []));
  return { ...(missing.length > 0 && { missing }), [reported]: [...covered, ...missing] };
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
      ...(state.namespace === 'terminating' ? [namespaceEnding(target, ledger)] : []),
      ...(state.owner ? [Object.values(describeOwner(state.owner, target)).join('\n')] : []),
      ...describeNewerChart(newest),
    ],
  };
}

interface Observations {
  readonly podHealth: Health;
  readonly snapshot: Snapshot;
  readonly states: readonly ObjectState[];
  readonly revisions: Revisions;
  readonly terminating: readonly TerminatingClaim[];
}

/** Judges the whole release: its pods, its other objects, its namespace and its latest revision. */
function judgeRelease(
  target: Target,
  { namespace, history }: RecordedState,
  { podHealth, snapshot, states, revisions, terminating }: Observations,
) {
  const inManifest = terminating.filter((claim) =>
    states.some((state) => isOneOfClaims(state, [claim])),
  );
  const faults = [
    ...terminatingProblems(inManifest, target),
    ...objectProblems(
      states.filter((state) => !isOneOfClaims(state, inManifest)),
      target,
    ),
    ...stoppedServerProblems(snapshot, target),
  ];
  const notices = terminatingNotices(
    terminating.filter((claim) => !inManifest.includes(claim)),
    target,
  );
  const unfinishedChanges = unfinishedProblems(
    history.newest,
    target,
    (name) => snapshot.workloads.find((workload) => workload.name === name)?.live,
  );
  const latest = judgeRevision(revisions, podHealth, target);

  let health = podHealth;
  if (namespace === 'terminating' || latest.isFailing || faults.length > 0) health = 'failing';
  else if (health === 'healthy' && unfinishedChanges.length > 0) health = 'progressing';
  return { health, latest, notices, problems: [...faults, ...unfinishedChanges] };
}

function describeNewerChart({ chartName, chartVersion }: Release): string[] {
  if (chartName !== 'xerv' || !isNewer(chartVersion, bundledChartVersion)) return [];
  return [
    `The release has chart ${chartVersion}, which is newer than chart ${bundledChartVersion} of this program. Use the newest version: npx create-xerv-deploy@latest`,
  ];
}

/** What to do about a change that failed or is still running. */
function recoveryNotices(history: ReleaseHistory, target: Target, now: number): string[] {
  const { chartName } = history.newest;
  const input = { target, action: 'upgrade', chartName, history, now } as const;
  const problems = releaseStateProblems(input);
  if (problems.length === 0) return recoveryCommands(history, target);
  return problems.map(({ message, next = '' }) => `${message}\n${next}`);
}

async function readAbsentRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  { namespace, workloads, keptData }: TargetState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  const { target } = empty;
  if (!workloads.ok) {
    const doing = `list the workloads in namespace ${target.namespace}`;
    return {
      ...empty,
      summary: `Release ${target.release} has no helm record in namespace ${target.namespace}. Whether it runs without one is unknown.`,
      problems: [describeApiFailure(workloads.failure, { doing, access: deps.access })],
    };
  }

  const ends = namespace === 'terminating';
  const [elsewhere, held] = await Promise.all([
    findOtherReleases(deps, target, signal),
    ends ? findNamespaceHolders(deps.api, target, signal) : [],
  ]);

  const problem = nothingInstalled(target, 'status', elsewhere);
  const left = keptData?.ok ? keptData.value : [];
  // A PVC that never got a volume holds nothing.
  const what = left.every(({ phase }) => phase === 'Pending') ? 'PVCs without data' : 'its data';
  return {
    ...empty,
    health: 'absent',
    summary:
      left.length > 0
        ? `${problem.message} An earlier one left ${what}: ${left.map(({ name }) => name).join(', ')}.`
        : problem.message,
    ledger: left,
    notices: ends ? [namespaceEnding(target, left)] : [],
    problems: [problem, ...held],
  };
}
