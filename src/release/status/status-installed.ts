import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { describeName, idOf, objectName } from '../../cluster/objects/identity.ts';
import type { ApiFailure } from '../../cluster/types.ts';
import { describeLeftRoute } from '../../facts/access/left-routes.ts';
import { callersOf, liveObjectsOf, readSurroundings } from '../addresses/callers.ts';
import { hasPipelines } from '../pods/ask-xerv.ts';
import { describeState, recoveryCommands } from '../record/describe-state.ts';
import type { ObjectState } from '../record/object-states.ts';
import { releaseStateProblems } from '../record/release-state.ts';
import { meshProviderOf } from '../record/selected-mesh.ts';
import type { TargetState } from '../record/target-state.ts';
import type { Revisions } from '../record/working-revisions.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import { sizeNotices } from '../volumes/claim-sizes.ts';
import { namespaceEnding } from '../volumes/claims.ts';
import { findDataFaults } from './data-faults.ts';
import { sortFaults } from './fault.ts';
import { type Judgement, judgeInstalled } from './judge-installed.ts';
import { type Installed, readDetails, readObjects } from './read-installed.ts';
import { describeRecentEnds } from './recent-ends.ts';
import {
  faults,
  isInDoubt,
  otherWorkload,
  podSummary,
  type ReleaseStatus,
  reported,
} from './release-status.ts';
import { runningSpecs } from './status-pods.ts';
import { describeRunning } from './status-running.ts';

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
  const objects = await readObjects(deps, empty, state, signal);
  const { known, read: pods } = objects;
  if (!pods.ok) return describeUnreadPods(deps, known, state, pods.failure);

  const installed = await readDetails(deps, state, objects, pods.value, signal);
  const judged = await judgeInstalled(deps, installed, signal);
  const running = await describePodsAndAccess(deps, installed, judged, signal);
  return summarise(installed, judged, running);
}

type Running = ReturnType<typeof describeRunning>;

/** Describes what runs, and who can reach it. */
async function describePodsAndAccess(
  deps: ReleaseReader,
  { target, newest, objects, routes, states, current, snapshot, left, addresses, xerv }: Installed,
  { rollout, possibleCauses }: Judgement,
  signal: AbortSignal | undefined,
): Promise<Running> {
  const surroundings = await readSurroundings(deps.api, [...objects, ...routes], current, signal);
  const callers = callersOf(
    newest ? [...liveObjectsOf(states), ...routes] : objects,
    [...runningSpecs(snapshot), ...left.specs],
    { ...surroundings, lacksRecord: !newest },
  );

  return describeRunning(target, {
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
}

function summarise(installed: Installed, judged: Judgement, running: Running): ReleaseStatus {
  const { target, newest, known, states, left, outdated, xerv } = installed;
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
    [otherWorkload]: judged.other,
    xerv,
    problems: judged.problems,
    notices: listNotices(installed, judged, running),
  };
}

/** Lists the notices in the order in which the user reads them. */
function listNotices(installed: Installed, judged: Judgement, running: Running): string[] {
  const { target, newest, known, objects, snapshot, revisions, outdated, now } = installed;
  return [
    ...known.notices,
    ...judged.notices,
    ...(revisions ? recoveryNotices(revisions, target, now) : []),
    ...(judged.latest?.notices ?? []),
    ...describeRecentEnds(snapshot, target, now),
    ...installed.left.notices,
    ...installed.leftRoutes.map(describeLeftRoute),
    ...judged.scalingNotices,
    ...installed.waiting,
    ...outdated.notices,
    ...outdated.movingTags,
    ...(newest ? sizeNotices(target, objects, judged.rollout.claims) : []),
    ...running.notices,
  ];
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

/** What to do about a change that failed or is still running. */
function recoveryNotices(history: Revisions, target: Target, now: number): string[] {
  const { chartName } = history.newest;
  const input = { target, action: 'upgrade', chartName, history, now } as const;
  const problems = releaseStateProblems(input);
  if (problems.length === 0) return recoveryCommands(history, target);
  return problems.map(({ message, next = '' }) => `${message}\n${next}`);
}
