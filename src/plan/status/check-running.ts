// `status` and the home screen ask three questions about a running release: could its next pod start, can
// callers reach its API, and has someone changed it by hand? The checks judge live objects, so helm renders nothing.

import { withTimeLimit } from '../../base/time-limit.ts';
import { catalogue } from '../../checks/catalogue.ts';
import { byCause } from '../../checks/causes.ts';
import { meshPortsCheck } from '../../checks/network/network-policy-mesh.ts';
import { manualChangesCheck } from '../../checks/release/manual-changes.ts';
import { unread } from '../../checks/results.ts';
import { runChecks } from '../../checks/run.ts';
import type { Finding } from '../../checks/types.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import {
  isPartOfRelease,
  isWorkload,
  localObjects,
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

/** What the checks say of a running release. `addWarningsToStatus` adds it to the status. */
export interface RunningChecks {
  /** The revision that they judged; undefined without helm's record. */
  readonly record: StoredRelease | undefined;
  /** The results for the next pod; undefined during a rollout, whose own pods show what happens. */
  readonly nextPod: readonly Finding[] | undefined;
  /** The results of the checks that may find a closed path to the API, or to the mesh. */
  readonly paths: readonly Finding[];
  readonly manualChanges: readonly ManualChange[];
  /** The checks that could not tell. */
  readonly unknown: readonly Pick<Finding, 'check' | 'message'>[];
  readonly isOutOfTime: boolean;
}

/** Runs the checks for up to five seconds. Returns undefined if no XERV runs there. Writes nothing. */
export async function checkRunning(
  session: Pick<Session, 'api' | 'helmVersion' | 'now'>,
  { target, state }: LocatedRelease,
  signal: AbortSignal,
): Promise<RunningChecks | undefined> {
  const record = isInstalled(state.history) ? state.history.newest : undefined;
  const objects = record?.manifest.objects ?? (state.workloads.ok ? state.workloads.value : []);
  if (workloadsOf(objects).length === 0 || record?.status === 'uninstalling') return undefined;

  // The checks get their own cache, so that their time limit ends none of the status's requests.
  const limit = withTimeLimit(limitSeconds, signal);
  const api = shareReads(endingWith(limit, session.api));
  const connection: Connection = { api, target, signal: limit };
  const [nextPod, paths, manual] = await Promise.all([
    simulateRestart(connection, record, objects, session.now),
    record ? checkAccessPaths(connection, record) : [],
    // A GitOps tool corrects manual changes itself.
    record && !state.owner?.gitTool
      ? compareWithRecord(connection, record, state.namespace, session.helmVersion)
      : { manualChanges: [], unknown: [] },
  ]);

  const results = [...(nextPod ?? []), ...paths];
  const unknown = [...results.filter(({ status }) => status === 'unknown'), ...manual.unknown];
  return {
    record,
    nextPod: nextPod && byCause(nextPod),
    paths,
    manualChanges: manual.manualChanges,
    unknown,
    isOutOfTime: limit.aborted && unknown.length > 0,
  };
}

/** Where the checks read, and until when. */
interface Connection {
  readonly api: ReadApi;
  readonly target: LocatedRelease['target'];
  readonly signal: AbortSignal;
}

/**
 * Finds out whether the pods would come back if they restarted now. Returns undefined during a rollout.
 * @param objects those of helm's record, or else the live workloads
 */
async function simulateRestart(
  { api, target, signal }: Connection,
  record: StoredRelease | undefined,
  objects: readonly ManifestObject[],
  now: () => number,
): Promise<readonly Finding[] | undefined> {
  // The snapshot has the state of the pods, but only the whole workloads have their complete templates.
  const [snapshot, whole] = await Promise.all([
    readSnapshot(api, target.namespace, releaseShape(objects), signal),
    readAsTheyRun(api, target.namespace, localObjects(objects).filter(isWorkload), signal),
  ]);
  const isRolling = snapshot.ok && !rolloutState(withoutPause(snapshot.value), now()).done;
  if (isRolling || isPending(record?.status ?? '')) return undefined;

  const workloads = snapshot.ok
    ? snapshot.value.workloads.filter(({ replicas }) => replicas > 0)
    : [];
  const unreadWhy = snapshot.ok ? whole.unreadWhy : snapshot.failure.message;
  const { input, cluster } = openLiveWorkloads(
    api,
    { target, record, workloads, live: { objects: whole.objects, unreadWhy }, secrets: [] },
    signal,
  );
  return checkNextPods(input, cluster);
}

/** Finds out whether callers can still reach the API through its Service, Ingress or HTTPRoute. */
async function checkAccessPaths(
  { api, target, signal }: Connection,
  record: StoredRelease,
): Promise<readonly Finding[]> {
  const recorded = record.manifest.objects.filter(isPartOfRelease);
  const live = await readAsTheyRun(api, target.namespace, recorded, signal);
  const objects = withoutOtherRoutes(live.objects);
  const values = withLiveRoutes(record.values, objects);

  const checks = [...catalogue.filter(({ mayClose }) => mayClose), meshPortsCheck];
  const input = liveInputOf(target, record, objects, values);
  return runChecks(checks, input, openClusterReader({ api, subject: readScopeOf(input), signal }));
}

/** The route of another workload in `extraObjects` is not a path to XERV. */
function withoutOtherRoutes(objects: readonly ManifestObject[]): ManifestObject[] {
  const own = xervRoutes(objects);
  const isRoute = (object: ManifestObject) => routeKinds.some(({ kind }) => kind === object.kind);
  return objects.filter((object) => !isRoute(object) || own.includes(object));
}

/** For each kind of route: its section of the values, and the field that each value sets. */
const routeKinds = [
  {
    kind: 'Ingress',
    section: 'ingress',
    fields: { className: 'spec.ingressClassName', annotations: 'metadata.annotations' },
  },
  {
    kind: 'HTTPRoute',
    section: 'httpRoute',
    fields: { parentRefs: 'spec.parentRefs', hostnames: 'spec.hostnames' },
  },
] as const;

/** The checks read values, but someone may have edited or deleted a route. So the values follow the live routes. */
function withLiveRoutes(values: Tree, objects: readonly ManifestObject[]): Tree {
  let live = values;
  for (const { kind, section, fields } of routeKinds) {
    if (getNode(values, [section, 'enabled']) !== true) continue;
    const route = xervRoutes(objects).find((object) => object.kind === kind);
    if (!route) live = setNode(live, [section, 'enabled'], false);
    for (const [value, field] of Object.entries(fields))
      live = setNode(live, [section, value], getNode(route, field.split('.')) ?? null);
  }
  return live;
}

/** Finds the manual changes: the fields that an upgrade to the recorded objects would overwrite. */
async function compareWithRecord(
  { api, target, signal }: Connection,
  record: StoredRelease,
  namespaceState: LocatedRelease['state']['namespace'],
  helmVersion: Session['helmVersion'],
): Promise<Pick<RunningChecks, 'manualChanges' | 'unknown'>> {
  const { namespace, release } = target;
  const recorded = record.manifest.objects.filter(isPartOfRelease);
  const serverSide = usesServerSideApply(helmVersion, record);
  const isDeployed = record.status === 'deployed';

  const dryRuns = dryRunObjects(
    api,
    {
      namespace,
      release,
      state: namespaceState,
      recorded,
      objects: recorded,
      serverSide,
      leavesOutPods: true,
    },
    signal,
  );
  const comparison = { namespace, recorded, wanted: recorded, serverSide, dryRuns, isDeployed };

  // The reader reports a failure in the same words as it does for a check.
  const cluster = openClusterReader(
    { api, subject: readScopeOf({ target, objects: [], effective: {} }), signal },
    { manualChanges: () => findManualChanges(api, comparison, signal) },
  );
  try {
    return { manualChanges: await cluster.read(manualChanges), unknown: [] };
  } catch (error) {
    return { manualChanges: [], unknown: [{ check: manualChangesCheck.id, ...unread(error) }] };
  }
}
