import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { backendOf, type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { callersOf, readSurroundings } from '../addresses/callers.ts';
import { readAddresses } from '../addresses/read-addresses.ts';
import { describeAutoscalerFault } from '../autoscalers/autoscaler-faults.ts';
import { askXerv } from '../pods/ask-xerv.ts';
import { findOtherReleases } from '../record/find-other-releases.ts';
import { readRunning } from '../record/read-running.ts';
import { commandsFor } from '../record/release-state.ts';
import { isRecordForbidden, type TargetState } from '../record/target-state.ts';
import { describeUnrecorded } from '../record/unrecorded.ts';
import { findPossibleCauses } from '../rollout/diagnose.ts';
import { addDetails, looksWrong, readSnapshot, releaseShape } from '../rollout/read-snapshot.ts';
import { rolloutState } from '../rollout/rollout-state.ts';
import { compareInputs } from '../start-inputs/compare.ts';
import { describeInput, missingInputs } from '../start-inputs/outdated.ts';
import type { ReleaseReader } from '../types.ts';
import { readReleaseClaims } from '../volumes/claims.ts';
import { versionIn } from '../xerv-version.ts';
import { findDataFaults } from './data-faults.ts';
import { type Fault, sortFaults } from './fault.ts';
import { judgeHealth } from './health.ts';
import { excuseFaults, findOtherWorkload } from './other-workload.ts';
import { describeRecentEnds } from './recent-ends.ts';
import { faults, type ReleaseStatus, reported } from './release-status.ts';
import { findScaledDown, findStoppedServers } from './scaled-down.ts';
import { findEmptyService } from './service-selector.ts';
import { describeHiddenFailure, describeRollout, podsOf, runningSpecs } from './status-pods.ts';
import { describeRunning } from './status-running.ts';

/**
 * Judges a release by its live objects alone: it has no helm record, or the user may not read Secrets,
 * such as with the role `view`.
 * @returns a status whose summary is only about the pods
 */
async function readWithoutRecord(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: TargetState,
  workloads: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<ReleaseStatus> {
  const { api, access } = deps;
  const { target } = empty;
  const { namespace } = target;
  const [read, claims, current] = await Promise.all([
    readSnapshot(api, namespace, releaseShape(workloads), signal),
    readReleaseClaims(api, target, undefined, signal),
    readRunning(
      api,
      target,
      { workloads: { ok: true, value: workloads }, history: undefined },
      signal,
    ),
  ]);

  const objects = current.running;
  const ledger = claims.ok ? claims.value : [];
  const dataFaults = findDataFaults(target, state, ledger);
  const known = { ...empty, ledger, version: versionIn(objects), backend: backendOf(objects) };
  if (!read.ok) {
    const doing = `read the pods of release ${target.release}`;
    const problems = [describeApiFailure(read.failure, { doing, access })];
    const unread = { ...known, summary: 'The state of its pods is unknown.', problems };
    return withFaults(unread, dataFaults);
  }

  const now = deps.now();
  const allPods = read.value.workloads.flatMap(({ pods }) => pods);
  const [snapshot, xerv, addresses, inputs, surroundings, scalingFaults] = await Promise.all([
    looksWrong(read.value, now) ? addDetails(api, namespace, read.value, signal) : read.value,
    askXerv(deps, namespace, podsOf(read.value), signal),
    readAddresses(api, namespace, objects, signal),
    compareInputs(api, namespace, allPods, undefined, signal),
    readSurroundings(api, objects, current, signal),
    describeAutoscalerFault(api, target, read.value, now, signal),
  ]);

  const rollout = rolloutState(snapshot, now);
  const possibleCauses = findPossibleCauses(snapshot, { target, now });
  const judged = judgeHealth({ status: 'deployed', updated: '' }, snapshot, possibleCauses, now);
  const scaledDown = await findScaledDown(api, target, { snapshot, owner: state.owner }, signal);
  const other = await findOtherWorkload(api, namespace, current, snapshot, signal);
  const callers = callersOf(objects, runningSpecs(snapshot), {
    ...surroundings,
    lacksRecord: true,
  });
  // A viewer can never read Secrets, so a note about that would always be there.
  const readable = inputs.filter(({ state }) => state !== 'unreadable');
  const outdated = [...new Set(readable.flatMap(describeInput))];

  // `hasPipelines` leaves out the command that adds a pipeline, which needs the record.
  const running = describeRunning(target, {
    objects,
    snapshot,
    rollout,
    addresses,
    callers,
    hasPipelines: true,
    possibleCauses,
  });
  const status = {
    ...known,
    ...running,
    health: judged.health,
    summary: describeHiddenFailure(rollout, judged) ?? `${describeRollout(rollout, judged)}.`,
    xerv,
    outdated,
    [reported]: [...running[reported], ...missingInputs(inputs)],
    notices: [
      ...describeRecentEnds(snapshot, target, now),
      ...scalingFaults,
      ...outdated,
      ...running.notices,
    ],
  };
  const allFaults = [
    ...dataFaults,
    ...scaledDown,
    ...findStoppedServers(snapshot, target),
    ...findEmptyService(target, current, snapshot, rollout),
  ];
  return withFaults(status, excuseFaults(allFaults, other));
}

function withFaults(status: ReleaseStatus, all: readonly Fault[]): ReleaseStatus {
  const sorted = sortFaults(all);
  const problems = sorted.faults.map(({ problem }) => problem);
  return {
    ...status,
    ...(problems[0] && { health: 'failing' }),
    problems: [...problems, ...status.problems],
    notices: [...sorted.notices, ...status.notices],
    [reported]: [...(status[reported] ?? []), ...sorted.fields],
    [faults]: sorted.faults,
  };
}

/** The status of a release that has no helm record: who manages it, and how its pods are. */
export async function readUnrecordedRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: TargetState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  const seen = await readWithoutRecord(
    deps,
    empty,
    state,
    state.unrecorded?.workloads ?? [],
    signal,
  );
  const origin = describeUnrecorded(state, empty.target);
  const [fault] = seen[faults] ?? [];
  return fault
    ? { ...seen, summary: fault.problem.message, notices: [...seen.notices, origin] }
    : { ...seen, summary: `${origin} ${seen.summary}` };
}

/** Shows the pods of a release whose record cannot be read. Its health stays unknown. */
export async function readUnreadableRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: TargetState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  const { workloads } = state;
  if (!workloads.ok || workloadsOf(workloads.value).length === 0) {
    const others = isRecordForbidden(state)
      ? await findOtherReleases(deps, empty.target, signal)
      : [];
    const lines = [
      'XERV is installed elsewhere on this cluster.',
      ...commandsFor(others, empty.target, 'status'),
    ];
    return others.length > 0 ? { ...empty, notices: [lines.join('\n')] } : empty;
  }
  const withoutProblem = { ...empty, problems: [] };
  const seen = await readWithoutRecord(deps, withoutProblem, state, workloads.value, signal);
  return {
    ...seen,
    health: 'unknown',
    summary: `${empty.summary} ${seen.summary}`,
    problems: [...empty.problems, ...seen.problems],
    next: [],
  };
}
