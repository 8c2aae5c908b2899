import { bundledChartVersion } from '../../base/bundled-chart.ts';
import type { Problem } from '../../base/errors.ts';
import { servers } from '../../base/servers.ts';
import { isNewer } from '../../base/versions.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { findNamespaceHolders } from '../../cluster/objects/ending-namespace.ts';
import { backendOf } from '../../cluster/objects/manifest.ts';
import type { Owner } from '../../cluster/objects/object-owner.ts';
import { describeOwner, findOwner } from '../../cluster/objects/owner.ts';
import type { Release, ReleaseHistory } from '../../cluster/types.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import type { ClaimState, Diagnosis, PodState } from '../events.ts';
import { describeEditedFile, pipelineSourceOf, readOwnPipeline } from '../pipelines/own.ts';
import { describeWaitingPipelines } from '../pipelines/stash.ts';
import { askXerv, hasPipelines, type XervAnswer } from '../pods/ask-xerv.ts';
import { describeLeftovers } from '../pods/leftovers.ts';
import { locateRelease } from '../record/context-namespace.ts';
import { describeState, recoveryCommands } from '../record/describe-state.ts';
import { findOtherReleases } from '../record/find-other-releases.ts';
import { isInstalled, nothingInstalled, releaseStateProblems } from '../record/release-state.ts';
import type { TargetState } from '../record/target-state.ts';
import { unfinishedProblems } from '../record/unfinished-change.ts';
import { readRevisions } from '../record/working-revisions.ts';
import { findPossibleCauses, toDiagnoses } from '../rollout/diagnose.ts';
import { addDetails, looksWrong, readSnapshot, releaseShape } from '../rollout/read-snapshot.ts';
import { countPods, type RolloutState, rolloutState } from '../rollout/rollout-state.ts';
import {
  isPodReady,
  type Snapshot,
  type WorkloadSnapshot,
  xervWorkloads,
} from '../rollout/snapshot.ts';
import { findOutdated } from '../start-inputs/outdated.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import { sizeNotices } from '../volumes/claim-sizes.ts';
import { namespaceEnding, type ReleaseClaim, readReleaseClaims } from '../volumes/claims.ts';
import { runningVersion, versionIn } from '../xerv-version.ts';
import { findShortfall } from './autoscaler-minimum.ts';
import { callersOf } from './callers.ts';
import { type Health, judgeHealth, type ReleaseHealth } from './health.ts';
import { describeAddresses, firstCommands, row } from './next-steps.ts';
import { objectProblems, readObjectStates } from './object-states.ts';
import { readAddresses } from './read-addresses.ts';
import { judgeRevision, type RevisionStatus } from './status-revision.ts';
import { autoscalerOf, imagesOf, meshOf } from './status-setup.ts';
import { readWithoutRecord } from './status-without-record.ts';

/** Number of ready and updated pods of a workload. */
export interface WorkloadStatus {
  readonly kind: string;
  readonly name: string;
  readonly ready: number;
  readonly wanted: number;
  readonly updated: number;
}

/** Everything that `status` shows. */
export interface ReleaseStatus {
  readonly target: Target;
  /** `unknown`: a part could not be read, see `problems`. */
  readonly health: Health;
  /** One sentence. */
  readonly summary: string;
  readonly release: ReleaseSummary | undefined;
  /** The state of the newest revision; absent if its pods cannot be read. */
  readonly rollout?: RevisionStatus;
  /** The version of XERV that runs. `release.appVersion` is only the chart's default. */
  readonly version?: string | undefined;
  readonly backend: string | undefined;
  /** The workload's image, then those of pods that differ. */
  readonly images?: readonly string[];
  readonly mesh?: string;
  readonly autoscaler?: string;
  /** What protects the API, such as `need the API key`. */
  readonly callers?: string | undefined;
  readonly workloads: readonly WorkloadStatus[];
  readonly pods: readonly PodState[];
  /** What XERV in each pod says about itself. */
  readonly xerv: readonly XervAnswer[];
  readonly claims: readonly ClaimState[];
  /** PVCs of the release, including unused ones. */
  readonly ledger: readonly ReleaseClaim[];
  readonly diagnoses: readonly Diagnosis[];
  /** What the user should know besides the health. */
  readonly notices: readonly string[];
  /** Those notices that say what changed after the pods read it. */
  readonly outdated?: readonly string[];
  /** What is wrong or could not be read. */
  readonly problems: readonly Problem[];
  /** Where XERV is, and what to try first; empty unless it runs. */
  readonly next: readonly string[];
}

export type ReleaseSummary = Pick<
  Release,
  'revision' | 'status' | 'chartName' | 'chartVersion' | 'appVersion' | 'updated'
>;

/**
 * Reads the state of a release: helm's record, workloads, pods, PVCs, and the causes of problems.
 */
export async function readStatus(
  deps: ReleaseReader,
  target: Target,
  signal?: AbortSignal,
): Promise<ReleaseStatus> {
  const found = await locateRelease(deps, target, signal);
  const status = await readStatusOf(deps, found.target, found.state, signal);
  return found.notice ? { ...status, notices: [found.notice, ...status.notices] } : status;
}

async function readStatusOf(
  deps: ReleaseReader,
  target: Target,
  state: TargetState,
  signal?: AbortSignal,
): Promise<ReleaseStatus> {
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
  if (state.problems.length > 0) return readUnrecordedRelease(deps, empty, state, signal);
  if (!isInstalled(state.history)) return readAbsentRelease(deps, empty, state, signal);
  const { newest } = state.history;
  const objects = newest.manifest.objects;
  const [read, states, allClaims, owner] = await Promise.all([
    readSnapshot(deps.api, target.namespace, releaseShape(objects), signal),
    readObjectStates(deps.api, target, objects, signal),
    readReleaseClaims(deps.api, target, objects, signal),
    findOwner(deps.api, target, newest.manifest.objects, signal),
  ]);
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
      ...ownerNotice(owner, target),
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
  const [snapshot, xerv, revisions, addresses, outdated, waiting, own] = await Promise.all([
    looksWrong(read.value, now)
      ? addDetails(deps.api, target.namespace, read.value, signal)
      : read.value,
    askXerv(deps, target.namespace, podsOf(read.value), signal),
    readRevisions(deps, state.history, signal, read.value),
    readAddresses(deps.api, target.namespace, objects, signal),
    findOutdated(deps.api, target, newest, signal, read.value.workloads),
    describeWaitingPipelines(deps.api, target, signal),
    readOwnPipeline(deps.api, target.namespace, pipelineSourceOf(objects), signal),
  ]);
  const stale = [...outdated.notices, ...(await describeEditedFile(target, own))];
  const rollout = rolloutState(snapshot, now);
  const short = await findShortfall(deps.api, target, objects, { ...rollout, now }, signal);
  const possibleCauses = findPossibleCauses(snapshot, { target, now });
  const ends = state.namespace === 'terminating';
  const wrong = [...objectProblems(states, target), ...stoppedServerProblems(snapshot, target)];
  const unfinished = unfinishedProblems(
    newest,
    target,
    (name) => snapshot.workloads.find((one) => one.name === name)?.live,
  );
  const judged = judgeHealth(newest, snapshot, possibleCauses, now);
  const latest = judgeRevision(revisions, judged.health, target);
  const seen = ends || latest.isFailing || wrong.length > 0 ? 'failing' : judged.health;
  const health = seen === 'healthy' && unfinished.length > 0 ? 'progressing' : seen;
  const callers = callersOf(
    states.map(({ live, object }) => live ?? object),
    podsOf(snapshot).flatMap(({ spec, status }) => (status.phase === 'Running' ? spec : [])),
  );
  return {
    ...known,
    health,
    callers: callers.protection,
    summary: `${latest.summary} ${describeRollout(rollout, judged)}.`,
    rollout: latest.rollout,
    outdated: stale,
    workloads: snapshot.workloads.map(toWorkloadStatus),
    version: runningVersion(snapshot) ?? known.version,
    images: imagesOf(snapshot),
    pods: rollout.pods,
    xerv,
    claims: rollout.claims,
    diagnoses: toDiagnoses(possibleCauses),
    problems: [...wrong, ...unfinished],
    notices: [
      ...known.notices,
      ...recoveryNotices(revisions, target, now),
      ...latest.notices,
      ...(short && short.state !== 'scaling' ? [short.message] : []),
      ...waiting,
      ...stale,
      ...outdated.movingTags,
      ...sizeNotices(target, objects, rollout.claims),
      ...(callers.warning ? [callers.warning] : []),
      ...leftoverNotices(snapshot, target),
    ],
    next: podsOf(snapshot).some(isPodReady)
      ? [
          ...describeAddresses(objects, target, { addresses }),
          ...(callers.protection ? [row('Callers', callers.protection)] : []),
          ...firstCommands(objects, target, { addresses, hasPipelines: hasPipelines(xerv) }),
        ]
      : [],
  };
}

/** A bundled server that someone scaled to zero has no pod that could look wrong. */
function stoppedServerProblems(snapshot: Snapshot, target: Target): Problem[] {
  if (podsOf(snapshot).length === 0) return [];
  return snapshot.workloads.flatMap(({ server, name, replicas }) =>
    server && replicas === 0
      ? {
          message: `${servers[server].product} is not running: Deployment ${name} is scaled to zero.`,
          next: `Start it: ${kubectlCommand(target, 'scale', `deployment/${name}`, '--replicas=1')}`,
        }
      : [],
  );
}

function ownerNotice(owner: Owner | undefined, { release }: Target): string[] {
  return owner ? [Object.values(describeOwner(owner, release)).join('\n')] : [];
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

/** Reads what it can without helm's record, if the namespace exists. */
async function readUnrecordedRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  { namespace }: TargetState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  if (namespace !== 'present' && namespace !== 'terminating') return empty;
  const seen = await readWithoutRecord(deps, empty.target, signal);
  if (!seen) return empty;
  const { snapshot, counted, pods, claims, diagnoses } = seen;
  const { target } = empty;
  return {
    ...empty,
    xerv: await askXerv(deps, target.namespace, podsOf(snapshot), signal),
    summary: `${empty.summary} ${counted}.`,
    version: runningVersion(snapshot),
    images: imagesOf(snapshot),
    workloads: snapshot.workloads.map(toWorkloadStatus),
    pods,
    claims,
    diagnoses,
    notices: leftoverNotices(snapshot, target),
  };
}

async function readAbsentRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  { namespace }: TargetState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  const { target } = empty;
  const ends = namespace === 'terminating';
  const [allClaims, elsewhere, owner, held] = await Promise.all([
    readReleaseClaims(deps.api, target, undefined, signal),
    findOtherReleases(deps, target, signal),
    findOwner(deps.api, target, undefined, signal),
    ends ? findNamespaceHolders(deps.api, target, signal) : [],
  ]);
  const problem = nothingInstalled(target, 'status', elsewhere);
  const left = allClaims.ok ? allClaims.value : [];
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
    notices: [...(ends ? [namespaceEnding(target, left)] : []), ...ownerNotice(owner, target)],
    problems: [problem, ...held],
  };
}

/** Such as "0 of 1 pods are ready; waiting for xerv-0 to be ready, for 12 minutes now". */
function describeRollout(rollout: RolloutState, { waitedSeconds }: ReleaseHealth): string {
  const { waitingFor } = rollout;
  const pods = countPods(rollout);
  if (waitingFor.length === 0) return pods;
  const time = waitedSeconds && `, for ${Math.floor(waitedSeconds / 60)} minutes now`;
  return `${pods}; waiting for ${waitingFor.join('; ')}${time ?? ''}`;
}

const leftoverNotices = ({ workloads }: Snapshot, target: Target) =>
  describeLeftovers(
    workloads.flatMap(({ leftovers = [] }) => leftovers),
    target,
  );

const podsOf = (snapshot: Snapshot) => xervWorkloads(snapshot).flatMap(({ pods }) => pods);

function toWorkloadStatus({ kind, name, live, replicas }: WorkloadSnapshot): WorkloadStatus {
  return {
    kind,
    name,
    ready: live?.status?.readyReplicas ?? 0,
    wanted: replicas,
    updated: live?.status?.updatedReplicas ?? 0,
  };
}
