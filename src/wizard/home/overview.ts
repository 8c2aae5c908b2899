import { labelQuery, paths } from '../../cluster/api/paths.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import { findSwap, kubeconfigChecksum } from '../../cluster/kubeconfig/changes.ts';
import { workloadsOf } from '../../cluster/objects/manifest.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import type { Unrecorded } from '../../cluster/objects/owner.ts';
import { releaseLabel } from '../../cluster/objects/xerv-workloads.ts';
import type { ApiFailure, ReleaseHistory, Swap } from '../../cluster/types.ts';
import { withLeftRoutes } from '../../facts/access/left-routes.ts';
import { compareFiles, type FileComparison } from '../../plan/compare-files/comparison.ts';
import type { RunningChecks } from '../../plan/status/check-running.ts';
import type { FormerAuth } from '../../plan/values/default-api-key.ts';
import { readReleaseAuth } from '../../plan/values/release-auth.ts';
import {
  listAddresses,
  listOutside,
  type OutsideAddress,
} from '../../release/addresses/next-steps.ts';
import { readAddresses } from '../../release/addresses/read-addresses.ts';
import {
  type OwnPipeline,
  pipelineSourceOf,
  readOwnPipeline,
} from '../../release/pipelines/own.ts';
import { refreshMilliseconds } from '../../release/pods/find-pods.ts';
import { type LocatedRelease, locatedAt } from '../../release/record/context-namespace.ts';
import { wasStopped } from '../../release/record/describe-state.ts';
import { readRunning } from '../../release/record/read-running.ts';
import { skippedRevisions } from '../../release/record/skipped-revisions.ts';
import { cutState, readTargetState } from '../../release/record/target-state.ts';
import { unfinishedChange } from '../../release/record/unfinished-change.ts';
import type { ReleaseStatus } from '../../release/status/release-status.ts';
import { readStatusOf } from '../../release/status/status.ts';
import { describeOtherData } from '../first-install/kept-data.ts';
import type { ConnectedCluster, WizardState } from '../state.ts';
import { contextFor } from '../target/context-for.ts';
import { type Denied, findDenied } from './denied.ts';

/** What the home screen knows of the release. */
export interface ReleaseOverview {
  readonly status: ReleaseStatus;
  readonly found: LocatedRelease;
  /** What the checks have said. `addAnswerToOverview` adds it. */
  readonly checkAnswer?: CheckAnswer | undefined;
  readonly history: ReleaseHistory | undefined;
  readonly auth?: FormerAuth;
  /** Set if the release has objects but no helm record. */
  readonly unrecorded: Unrecorded | undefined;
  /** Set if the user may not read helm's record. */
  readonly denied?: Denied | undefined;
  readonly swap?: Swap | undefined;
  /** The address of the API inside the cluster. */
  readonly inside: string | undefined;
  readonly outside: readonly OutsideAddress[];
  readonly pipeline: OwnPipeline | undefined;
  /** Whether a change of the members or volumes is only half done. It may still be running. */
  readonly isUnfinished: boolean;
  /** How the files in this folder differ from the release. */
  readonly comparison?: FileComparison | undefined;
  /** The notice that uninstalled releases have left data. */
  readonly keptData: string | undefined;
}

/** The answer of the checks. Its `checks` are undefined if there was nothing to check. */
export interface CheckAnswer {
  readonly checks: RunningChecks | undefined;
  /** Whether the release has changed since, so that the checks should run again. */
  readonly isOutdated?: boolean;
}

/** Whether Ctrl+C has stopped the last change, so that there is no cause to look for. */
export const isStopped = ({ history, status }: ReleaseOverview): boolean =>
  history !== undefined && wasStopped(history.newest) && !status.managedBy;

const isFailedLogin = (failure: ApiFailure | undefined): boolean =>
  failure?.kind === 'unauthorized' && (failure.status === 401 || !failure.swap);

/** Whether the login plugin has failed, or the cluster has refused the login even on a repeat. */
export const needsLogin = ({ found }: ReleaseOverview): boolean => isFailedLogin(found.state.cut);

export type ConnectedState = WizardState & { readonly cluster: ConnectedCluster };

/** Without a change of the pods, everything is read again after this time. */
const maxAgeMilliseconds = 10_000;
/** A new login through a plugin leaves the kubeconfig as it is, so only another try can find it. */
const pluginPauseMilliseconds = 30_000;

export async function readOverview(
  state: ConnectedState,
  signal: AbortSignal,
): Promise<ReleaseOverview> {
  const { session } = state.cluster;
  const { target } = session;
  const api = shareReads(session.api);
  const found = locatedAt(target, await readTargetState(session, target, signal));
  if (!signal.aborted) session.loginOutput.endTry(isFailedLogin(found.state.cut));
  const status = await readStatusOf(
    { ...session, api, contextNamespace: undefined },
    found,
    signal,
  );

  // After a failed read, the menu stays as it was.
  const { kind, workloads, problems } = found.state;
  const isUnread =
    kind === 'nothing' ? !workloads.ok : kind !== 'unrecorded' && problems.length > 0;
  const { history, unrecorded } = isUnread ? state.cluster : found.state;

  const [current, { auth }] = await Promise.all([
    readRunning(api, target, { workloads, history }, signal),
    isUnread ? state.cluster : readReleaseAuth({ ...session, api }, found.state, signal),
  ]);
  const objects =
    unrecorded || !history ? current.running : withLeftRoutes(current, current.recorded);
  const [addresses, pipeline, comparison, denied] = await Promise.all([
    readAddresses(api, target.namespace, objects, signal),
    readOwnPipeline(api, target.namespace, pipelineSourceOf(objects), signal),
    compareFiles(contextFor(state.context, state.choices), { ...session, api }, history),
    findDenied(state, found, signal),
  ]);

  const [main] = workloadsOf(workloads.ok ? workloads.value : []);
  const unfinished = history ? unfinishedChange(main?.object, history.newest.revision) : {};
  return {
    status,
    found,
    history,
    auth,
    unrecorded,
    denied,
    swap: found.state.cut?.swap ?? (await findSwap(session.access)),
    inside: listAddresses(objects, target, { addresses })[0],
    outside: listOutside(objects, target, { addresses }),
    pipeline,
    isUnfinished: Object.keys(unfinished).length > 0,
    comparison,
    keptData: describeOtherData(state),
  };
}

/** Sends no request, because each refused one may make a login plugin open a browser. */
async function withRefusal(
  { cluster: { session } }: ConnectedState,
  last: ReleaseOverview,
  refusal: ApiFailure,
): Promise<ReleaseOverview> {
  const found = { target: session.target, state: cutState(session, session.target, refusal) };
  return { ...last, found, status: await readStatusOf(session, found), swap: refusal.swap };
}

/** One request shows whether any pod has changed, and whether the login still works. */
async function readPodVersions(
  { cluster: { session } }: ConnectedState,
  signal: AbortSignal,
): Promise<{ readonly versions?: string; readonly refusal?: ApiFailure }> {
  const { api, target } = session;
  const path = paths.pods(target.namespace) + labelQuery({ [releaseLabel]: target.release });
  const pods = await api.list(path, anyObject, signal);
  if (!signal.aborted) session.loginOutput.endTry(!pods.ok && isFailedLogin(pods.failure));
  if (pods.ok)
    return { versions: pods.value.map(({ metadata }) => metadata.resourceVersion).join() };
  return isFailedLogin(pods.failure) ? { refusal: pods.failure } : { versions: '' };
}

/** Reads the overview again. After a refused login, it first tries a single request. */
export async function refreshOverview(
  state: ConnectedState,
  last: ReleaseOverview,
  signal: AbortSignal,
): Promise<ReleaseOverview> {
  const { refusal } = needsLogin(last) ? await readPodVersions(state, signal) : {};
  return refusal ? withRefusal(state, last, refusal) : readOverview(state, signal);
}

/**
 * Reports the overview until the signal aborts. An overview takes many requests, so it is read only
 * when the list of pods has changed or the last overview is old. After a refused login, it sends no
 * request until the kubeconfig changes. A failed login plugin gets one request after each pause.
 */
export async function watchOverview(
  state: ConnectedState,
  opening: ReleaseOverview,
  report: (overview: ReleaseOverview) => void,
  signal: AbortSignal,
): Promise<void> {
  const { access, sleep, now } = state.cluster.session;
  let overview = opening;
  let triedKubeconfig = kubeconfigChecksum(access);
  let seenVersions: string | undefined;
  let readAt = now();
  for (;;) {
    await sleep(refreshMilliseconds, signal);
    if (signal.aborted) return;
    const kubeconfig = kubeconfigChecksum(access);
    const isSameKubeconfig = kubeconfig === triedKubeconfig;
    const isPluginDue =
      overview.found.state.cut?.status !== 401 && now() - readAt >= pluginPauseMilliseconds;
    if (needsLogin(overview) && isSameKubeconfig && !isPluginDue) continue;
    triedKubeconfig = kubeconfig;

    const { versions, refusal } = await readPodVersions(state, signal);
    const isCurrent = versions === seenVersions && now() - readAt < maxAgeMilliseconds;
    if (isCurrent && isSameKubeconfig && !refusal) continue;
    seenVersions = versions;

    overview = await (refusal
      ? withRefusal(state, overview, refusal)
      : readOverview(state, signal));
    if (signal.aborted) return;
    report(overview);
    readAt = now();
  }
}

/** The revisions that the advised rollback skips, although they may have run. */
export function skippedByAdvice({ history, status: { rollout } }: ReleaseOverview): number[] {
  if (!history || !rollout) return [];
  return skippedRevisions({ ...history, serving: rollout.serving }, rollout.ranBefore);
}

/** A healthy release may have diagnoses, too: those of pods that are still starting. */
export const hasBrokenPods = ({ status }: ReleaseOverview): boolean =>
  status.health !== 'healthy' && status.diagnoses.length > 0;
