import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { backendOf, type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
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
import { namespaceEnding, readReleaseClaims } from '../volumes/claims.ts';
import { versionIn } from '../xerv-version.ts';
import { describeAutoscalerFault } from './autoscaler-faults.ts';
import { callersOf, readSurroundings } from './callers.ts';
import { judgeHealth } from './health.ts';
import { readAddresses } from './read-addresses.ts';
import { describeRecentEnds } from './recent-ends.ts';
import { type ReleaseStatus, reported } from './release-status.ts';
import { describeRollout, podsOf, runningSpecs, stoppedServerProblems } from './status-pods.ts';
import { describeRunning } from './status-running.ts';

/**
 * Judges a release by its live objects alone: it has no helm record, or the user may not read Secrets,
 * such as with the role `view`.
 * @returns a status whose summary is only about the pods
 */
async function readWithoutRecord(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  workloads: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<ReleaseStatus> {
  const { api, access } = deps;
  const { target } = empty;
  const { namespace } = target;
  const [read, current] = await Promise.all([
    readSnapshot(api, namespace, releaseShape(workloads), signal),
    readRunning(
      api,
      target,
      { workloads: { ok: true, value: workloads }, history: undefined },
      signal,
    ),
  ]);

  const objects = current.running;
  const known = { ...empty, version: versionIn(objects), backend: backendOf(objects) };
  if (!read.ok) {
    const doing = `read the pods of release ${target.release}`;
    const problems = [describeApiFailure(read.failure, { doing, access })];
    return { ...known, summary: 'The state of its pods is unknown.', problems };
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
  const problems = stoppedServerProblems(snapshot, target);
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
  return {
    ...known,
    ...running,
    health: problems.length > 0 ? 'failing' : judged.health,
    summary: `${describeRollout(rollout, judged)}.`,
    xerv,
    outdated,
    [reported]: [...running[reported], ...missingInputs(inputs)],
    notices: [
      ...describeRecentEnds(snapshot, target, now),
      ...scalingFaults,
      ...outdated,
      ...running.notices,
    ],
    problems,
  };
}

/** The status of a release that has no helm record: who manages it, and how its pods are. */
export async function readUnrecordedRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: TargetState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  const { target } = empty;
  const [seen, claims] = await Promise.all([
    readWithoutRecord(deps, empty, state.unrecorded?.workloads ?? [], signal),
    readReleaseClaims(deps.api, target, undefined, signal),
  ]);
  const ledger = claims.ok ? claims.value : [];
  const ends = state.namespace === 'terminating';
  return {
    ...seen,
    health: ends ? 'failing' : seen.health,
    summary: `${describeUnrecorded(state, target)} ${seen.summary}`,
    ledger,
    notices: [...(ends ? [namespaceEnding(target, ledger)] : []), ...seen.notices],
  };
}

/** Shows the pods of a release whose record cannot be read. Its health stays unknown. */
export async function readUnreadableRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  { workloads, unread }: TargetState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  if (!workloads.ok || workloadsOf(workloads.value).length === 0) {
    const others = isRecordForbidden({ unread })
      ? await findOtherReleases(deps, empty.target, signal)
      : [];
    const lines = [
      'XERV is installed elsewhere on this cluster.',
      ...commandsFor(others, empty.target, 'status'),
    ];
    return others.length > 0 ? { ...empty, notices: [lines.join('\n')] } : empty;
  }
  const seen = await readWithoutRecord(deps, empty, workloads.value, signal);
  return {
    ...seen,
    health: 'unknown',
    summary: `${empty.summary} ${seen.summary}`,
    problems: [...empty.problems, ...seen.problems],
    next: [],
  };
}
