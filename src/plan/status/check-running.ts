// `status` and the home screen ask the checks about a release as it runs. Nothing is rendered.
import { withTimeLimit } from '../../base/time-limit.ts';
import { catalogue } from '../../checks/catalogue.ts';
import { byCause } from '../../checks/causes.ts';
import { manualChangesCheck } from '../../checks/release/manual-changes.ts';
import { unread } from '../../checks/results.ts';
import { runChecks } from '../../checks/run.ts';
import type { Finding } from '../../checks/types.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import {
  isPartOfRelease,
  isWorkload,
  type ManifestObject,
  workloadsOf,
} from '../../cluster/objects/manifest.ts';
import { xervRoutes } from '../../cluster/objects/xerv-objects.ts';
import type { ReadApi, StoredRelease } from '../../cluster/types.ts';
import { readScopeOf } from '../../facts/read-scope.ts';
import { type ManualChange, manualChanges } from '../../facts/reads/change.ts';
import { endingWith, openClusterReader } from '../../facts/reads.ts';
import type { LocatedRelease } from '../../release/record/context-namespace.ts';
import { isInstalled, isPending } from '../../release/record/release-state.ts';
import { withoutPause } from '../../release/rollout/pauses.ts';
import { readSnapshot, releaseShape } from '../../release/rollout/read-snapshot.ts';
import { rolloutState } from '../../release/rollout/rollout-state.ts';
import { getNode, setNode, type Tree } from '../../values/tree.ts';
import { usesServerSideApply } from '../check-draft.ts';
import { findManualChanges } from '../compare/find-manual-changes.ts';
import { dryRunObjects } from '../dry-run/dry-run.ts';
import { liveInputOf, openLiveWorkloads, readAsTheyRun } from '../findings/live-input.ts';
import { checkNextPods } from '../findings/next-pod.ts';
import type { Session } from '../session.ts';

/** Whoever runs `status` at night must not wait for a silent webhook. */
const limitSeconds = 5;

/** What the checks say of a running release. `withChecks` adds it to the status. */
export interface RunningChecks {
  /** The revision that they judged; undefined without helm's record. */
  readonly record: StoredRelease | undefined;
  /** The results for the next pod; undefined during a rollout, whose own pods show what happens. */
  readonly nextPod: readonly Finding[] | undefined;
  /** The results of the checks that may find a closed path to the API. */
  readonly paths: readonly Finding[];
  readonly manualChanges: readonly ManualChange[];
  /** The checks that could not tell. */
  readonly unknown: readonly Pick<Finding, 'check' | 'message'>[];
  readonly isOutOfTime: boolean;
}

type Access = Pick<Session, 'api' | 'helmVersion' | 'now'>;

/** Runs the checks for up to five seconds. Returns undefined if no XERV runs there. Writes nothing. */
export async function checkRunning(
  session: Access,
  found: LocatedRelease,
  signal: AbortSignal,
): Promise<RunningChecks | undefined> {
  const { history, workloads } = found.state;
  const record = isInstalled(history) ? history.newest : undefined;
  const objects = record?.manifest.objects ?? (workloads.ok ? workloads.value : []);
  if (workloadsOf(objects).length === 0 || record?.status === 'uninstalling') return undefined;

  // The checks get their own cache, so that their time limit ends none of the status's requests.
  const limit = withTimeLimit(limitSeconds, signal);
  const api = shareReads(endingWith(limit, session.api));
  const subject = { ...found, ...session, api, record, objects, signal: limit };
  const [nextPod, paths, manual] = await Promise.all([
    checkNextPod(subject),
    checkPaths(subject),
    readManualChanges(subject),
  ]);

  const results = [...(nextPod ?? []), ...paths];
  const unknown = [...results.filter(({ status }) => status === 'unknown'), ...manual.unknown];
  const isOutOfTime = limit.aborted && unknown.length > 0;
  return { record, nextPod: nextPod && byCause(nextPod), paths, ...manual, unknown, isOutOfTime };
}

interface Subject extends LocatedRelease, Omit<Access, 'api'> {
  readonly api: ReadApi;
  readonly record: StoredRelease | undefined;
  /** The objects of helm's record, or else the live workloads. */
  readonly objects: readonly ManifestObject[];
  readonly signal: AbortSignal;
}

async function checkNextPod(subject: Subject): Promise<readonly Finding[] | undefined> {
  const { api, target, record, objects, now, signal } = subject;
  const { namespace } = target;
  const [read, live] = await Promise.all([
    readSnapshot(api, namespace, releaseShape(objects), signal),
    readAsTheyRun(api, namespace, objects.filter(isWorkload), signal),
  ]);
  const isRolling = read.ok && !rolloutState(withoutPause(read.value), now()).done;
  if (isRolling || isPending(record?.status ?? '')) return undefined;

  const workloads = read.ok ? read.value.workloads.filter(({ replicas }) => replicas > 0) : [];
  const unreadWhy = read.ok ? live.unreadWhy : read.failure.message;
  const judged = { target, record, workloads, secrets: [], live: { ...live, unreadWhy } };
  const { input, cluster } = openLiveWorkloads(api, judged, signal);
  return checkNextPods(input, cluster);
}

async function checkPaths({ api, target, record, signal }: Subject): Promise<readonly Finding[]> {
  if (!record) return [];
  const recorded = record.manifest.objects.filter(isPartOfRelease);
  const { objects } = await readAsTheyRun(api, target.namespace, recorded, signal);
  const input = liveInputOf(
    target,
    record,
    objects,
    withLiveRoutes(record.values as Tree, objects),
  );
  const cluster = openClusterReader({ api, subject: readScopeOf(input), signal });
  return runChecks(
    catalogue.filter(({ mayClose }) => mayClose),
    input,
    cluster,
  );
}

/** The values that the checks read for a route, and the fields in which someone may have changed them. */
const routeFields = [
  ['Ingress', 'ingress', { className: 'ingressClassName' }],
  ['HTTPRoute', 'httpRoute', { parentRefs: 'parentRefs', hostnames: 'hostnames' }],
] as const;

function withLiveRoutes(values: Tree, objects: readonly ManifestObject[]): Tree {
  let live = values;
  for (const [kind, section, fields] of routeFields) {
    if (getNode(values, [section, 'enabled']) !== true) continue;
    const route = xervRoutes(objects).find((object) => object.kind === kind);
    if (!route) live = setNode(live, [section, 'enabled'], false);
    for (const [value, field] of Object.entries(fields))
      live = setNode(live, [section, value], getNode(route, ['spec', field]) ?? null);
  }
  return live;
}

/** Asks what an upgrade to the same objects would overwrite. A GitOps tool corrects such changes itself. */
async function readManualChanges({
  api,
  target,
  state,
  record,
  helmVersion,
  signal,
}: Subject): Promise<Pick<RunningChecks, 'manualChanges' | 'unknown'>> {
  const none = { manualChanges: [], unknown: [] };
  if (!record || state.owner?.gitTool) return none;

  const { namespace, release } = target;
  const recorded = record.manifest.objects.filter(isPartOfRelease);
  const serverSide = usesServerSideApply(helmVersion, record);
  const compared = { namespace, recorded, serverSide };
  const sent = { ...compared, release, objects: recorded, state: state.namespace };
  const dryRuns = dryRunObjects(api, { ...sent, leavesOutPods: true }, signal);
  const isDeployed = record.status === 'deployed';
  const find = () =>
    findManualChanges(api, { ...compared, wanted: recorded, dryRuns, isDeployed }, signal);
  const cluster = openClusterReader(
    { api, subject: readScopeOf({ target, objects: [], effective: {} }), signal },
    { manualChanges: find },
  );
  return cluster.read(manualChanges).then(
    (changes) => ({ ...none, manualChanges: changes }),
    (error) => ({ ...none, unknown: [{ check: manualChangesCheck.id, ...unread(error) }] }),
  );
}
