import { workloadsOf } from '../../cluster/objects/manifest.ts';
import { findOtherReleases } from '../record/find-other-releases.ts';
import { commandsFor } from '../record/release-state.ts';
import { isRecordForbidden, type TargetState } from '../record/target-state.ts';
import { describeUnrecorded } from '../record/unrecorded.ts';
import type { ReleaseReader } from '../types.ts';
import { faults, type ReleaseStatus } from './release-status.ts';
import { readInstalledRelease } from './status-installed.ts';

/** The status of a release that has no helm record: who manages it, and how its pods are. */
export async function readUnrecordedRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: TargetState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  // A history that an uninstall has kept says nothing about what runs now.
  const read = await readInstalledRelease(deps, empty, { ...state, history: undefined }, signal);
  const seen = { ...read, problems: [...read.problems, ...empty.problems] };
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
  const seen = await readInstalledRelease(deps, empty, state, signal);
  return {
    ...seen,
    health: 'unknown',
    summary: `${empty.summary} ${seen.summary}`,
    problems: [...empty.problems, ...seen.problems],
    next: [],
  };
}
