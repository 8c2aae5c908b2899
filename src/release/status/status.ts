import { ownCommand } from '../../cli/own-command.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { findNamespaceHolders } from '../../cluster/objects/ending-namespace.ts';
import { gitOpsToolOf, isHelmEntry } from '../../cluster/objects/helm-fields.ts';
import { allWorkloadsOf, workloadsOf } from '../../cluster/objects/manifest.ts';
import { withoutLookedUp } from '../../values/looked-up.ts';
import { adviceFor } from '../record/advice-under-tool.ts';
import { type LocatedRelease, locateRelease } from '../record/context-namespace.ts';
import { findOtherReleases } from '../record/find-other-releases.ts';
import { commandsFor, isInstalled, nothingInstalled } from '../record/release-state.ts';
import { isRecordForbidden, reusableVolumes, type TargetState } from '../record/target-state.ts';
import { adviseChange, describeUnrecorded } from '../record/unrecorded.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import { namespaceEnding, type ReleaseClaim } from '../volumes/claims.ts';
import type { ReleaseStatus } from './release-status.ts';
import { readInstalledRelease } from './status-installed.ts';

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

/** Says how to install on kept volumes. That depends on the user's files, which only the caller can read. */
type AdviseOnKept = (volumes: readonly ReleaseClaim[]) => Promise<string>;

export async function readStatusOf(
  deps: ReleaseReader,
  found: LocatedRelease,
  signal?: AbortSignal,
  adviseOnKept?: AdviseOnKept,
): Promise<ReleaseStatus> {
  const { target, state, notice } = found;
  const read = await readByKind(deps, found, signal, adviseOnKept);
  // The probe needs the real addresses.
  const status = { ...withoutLookedUp(read), outside: read.outside };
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
  adviseOnKept: AdviseOnKept | undefined,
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
    ? readInstalledRelease(deps, empty, state, signal)
    : readAbsentRelease(deps, empty, state, signal, adviseOnKept);
}

async function readAbsentRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: TargetState,
  signal: AbortSignal | undefined,
  adviseOnKept: AdviseOnKept | undefined,
): Promise<ReleaseStatus> {
  const { target } = empty;
  const { namespace, workloads, keptData } = state;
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

  const left = keptData?.ok ? keptData.value : [];
  const kept = reusableVolumes(state);
  const reinstall = kept.length > 0 ? await adviseOnKept?.(kept) : undefined;
  const problem = nothingInstalled(target, 'status', elsewhere, reinstall);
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

/** The status of a release that has no helm record: who manages it, and how its pods are. */
async function readUnrecordedRelease(
  deps: ReleaseReader,
  empty: ReleaseStatus,
  state: TargetState,
  signal: AbortSignal | undefined,
): Promise<ReleaseStatus> {
  // A history that an uninstall has kept says nothing about what runs now.
  const read = await readInstalledRelease(deps, empty, { ...state, history: undefined }, signal);
  const seen = { ...read, problems: [...read.problems, ...empty.problems] };
  const origin = describeUnrecorded(state, empty.target);
  const [fault] = seen.faults ?? [];
  return fault
    ? { ...seen, summary: fault.problem.message, notices: [...seen.notices, origin] }
    : { ...seen, summary: `${origin} ${seen.summary}` };
}

/** Shows the pods of a release whose record cannot be read. Its health stays unknown. */
async function readUnreadableRelease(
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

/** Asks for a hand-over while Flux or Argo CD shares the workloads with helm. */
function handOverNotice({ kind, owner, workloads }: TargetState, target: Target): string[] {
  if (kind === 'copy' || !gitOpsToolOf(owner) || !workloads.ok) return [];
  const entries = allWorkloadsOf(workloads.value).flatMap(
    ({ object }) => object.metadata.managedFields,
  );
  if (!entries.some(isHelmEntry)) return [];
  const step = owner?.mayHaveGone ? `If ${owner.name} still syncs XERV, make` : 'Make';
  return [
    `helm still owns fields of XERV, so what you remove in Git stays in the cluster.\n${step} helm let go: ${ownCommand(target, 'hand-over')}`,
  ];
}
