import { bundledChartVersion } from '../../base/bundled-chart.ts';
import { isNewer } from '../../base/versions.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { findNamespaceHolders } from '../../cluster/objects/ending-namespace.ts';
import { backendOf } from '../../cluster/objects/manifest.ts';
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
  readRevision,
  readRevisions,
  stateOf,
} from '../record/working-revisions.ts';
import { findPossibleCauses } from '../rollout/diagnose.ts';
import { addDetails, looksWrong, readSnapshot, releaseShape } from '../rollout/read-snapshot.ts';
import { rolloutState } from '../rollout/rollout-state.ts';
import { findOutdated } from '../start-inputs/outdated.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import { sizeNotices } from '../volumes/claim-sizes.ts';
import { namespaceEnding, readReleaseClaims } from '../volumes/claims.ts';
import { versionIn } from '../xerv-version.ts';
import { findShortfall } from './autoscaler-minimum.ts';
import { callersOf, liveObjectsOf, readSurroundings } from './callers.ts';
import { handOverNotice } from './hand-over-notice.ts';
import { judgeHealth, withoutPause } from './health.ts';
import { objectProblems, readObjectStates } from './object-states.ts';
import { readAddresses } from './read-addresses.ts';
import { describeRecentEnds } from './recent-ends.ts';
import type { ReleaseStatus } from './release-status.ts';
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

async function readRecordedRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: TargetState & { readonly history: ReleaseHistory },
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
  const { revision, status, chartName, chartVersion, appVersion, updated } = newest;
  const known = {
    ...empty,
    release: { revision, status, chartName, chartVersion, appVersion, updated },
    version: versionIn(objects),
    backend: backendOf(objects),
    mesh: meshOf(newest),
    autoscaler: autoscalerOf(objects),
    ledger: allClaims.ok ? allClaims.value : [],
    notices: [
      ...(state.namespace === 'terminating'
        ? [namespaceEnding(target, allClaims.ok ? allClaims.value : [])]
        : []),
      ...(state.owner ? [Object.values(describeOwner(state.owner, target)).join('\n')] : []),
      ...describeNewerChart(newest),
    ],
  };
  if (!read.ok) {
    const doing = `read the pods of release ${target.release}`;
    const problem = describeApiFailure(read.failure, { doing, access: deps.access });
    const notices = [...known.notices, ...recoveryNotices(state.history, target, deps.now())];
    return {
      ...known,
      notices,
      summary: describeState(state.history, target),
      problems: [problem],
    };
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
  const hasRun = stateOf(revisions, revision) === 'ran';
  const progress = hasRun ? withoutPause(snapshot) : snapshot;
  const rollout = rolloutState(progress, now);
  const short = await findShortfall(deps.api, target, objects, { ...rollout, now }, signal);
  const hasFault = looksWrong(snapshot, now);
  const ran = hasFault
    ? await readRevision(deps, newest, lastWorkingRevision(revisions), signal)
    : newest;
  const failing = { values: newest.values as Tree, ran };
  const possibleCauses = findPossibleCauses(snapshot, { target, now, failing });
  const ends = state.namespace === 'terminating';
  const wrong = [...objectProblems(states, target), ...stoppedServerProblems(snapshot, target)];
  const unfinished = unfinishedProblems(
    newest,
    target,
    (name) => snapshot.workloads.find((one) => one.name === name)?.live,
  );
  const judged = judgeHealth(newest, progress, possibleCauses, now);
  const latest = judgeRevision(revisions, judged.health, target);
  const seen = ends || latest.isFailing || wrong.length > 0 ? 'failing' : judged.health;
  const health = seen === 'healthy' && unfinished.length > 0 ? 'progressing' : seen;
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
    summary: `${latest.summary} ${describeRollout(rollout, judged)}.`,
    rollout: latest.rollout,
    outdated: stale,
    xerv,
    problems: [...wrong, ...unfinished],
    notices: [
      ...known.notices,
      ...recoveryNotices(revisions, target, now),
      ...latest.notices,
      ...describeRecentEnds(snapshot, target, now),
      ...left.notices,
      ...leftRoutes.map(describeLeftRoute),
      ...(short && short.state !== 'scaling' ? [short.message] : []),
      ...waiting,
      ...stale,
      ...outdated.movingTags,
      ...sizeNotices(target, objects, rollout.claims),
      ...running.notices,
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
