import type { Problem } from '../../base/errors.ts';
import { useContextNamespace } from '../../checks/cluster/namespace.ts';
import { paths } from '../../cluster/api/paths.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { namespaceObject } from '../../cluster/objects/objects.ts';
import type { ApiFailure, ReleaseHistory, StoredRelease } from '../../cluster/types.ts';
import type { NamespaceState } from '../../facts/check-input.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import type { ReleaseReader } from '../types.ts';
import { copiedFrom, copiedProblem } from './copied-record.ts';

/** The current state of the namespace and the release. */
export interface TargetState {
  readonly namespace: NamespaceState;
  /** helm's record of the release; undefined if there is none. */
  readonly history: ReleaseHistory | undefined;
  /** A record that was copied from another namespace. It is no `history`, since helm must not use it. */
  readonly copy?: StoredRelease;
  /** Why the cluster or helm's record could not be read or used; then nothing else is known. */
  readonly problems: readonly Problem[];
  /**
   * Set if the cluster is unreachable, so that every request would fail. Without it, only helm's
   * record could not be read.
   */
  readonly cut?: ApiFailure;
}

/** Reads namespace and release in parallel. Every command starts with this. */
export async function readTargetState(
  deps: Pick<ReleaseReader, 'api' | 'releases' | 'access' | 'contextNamespace'>,
  target: CommandTarget,
  signal?: AbortSignal,
): Promise<TargetState> {
  const { api, releases, access } = deps;
  const [namespace, history] = await Promise.all([
    api.get(paths.namespace(target.namespace), namespaceObject, signal),
    releases.history({ namespace: target.namespace, name: target.release }, signal),
  ]);
  const failures = [namespace, history].flatMap((result) => (result.ok ? [] : [result.failure]));
  const cut = failures.find(isConnectionFailure);
  if (cut) {
    const problem = describeApiFailure(cut, { doing: 'ask the cluster', access, target });
    return { namespace: 'unknown', history: undefined, problems: [problem], cut };
  }
  const findPhase = () => {
    if (!namespace.ok) return namespace.failure.kind === 'not-found' ? 'absent' : 'unknown';
    return namespace.value.status.phase === 'Terminating' ? 'terminating' : 'present';
  };
  const phase = findPhase();
  const nothing = { namespace: phase, history: undefined } as const;
  if (!history.ok) {
    const doing = `read helm's record for release ${target.release} in namespace ${target.namespace}`;
    const problem = {
      ...describeApiFailure(history.failure, { doing, access, target }),
      ...(history.failure.kind === 'forbidden' ? useContextNamespace(deps) : {}),
    };
    return { ...nothing, problems: [problem] };
  }
  const newest = history.value?.newest;
  const origin = newest && copiedFrom(newest);
  if (!newest || origin === undefined) return { ...nothing, history: history.value, problems: [] };
  return { ...nothing, copy: newest, problems: [copiedProblem(target, origin)] };
}

/** Whether every later request would fail, too. */
function isConnectionFailure({ kind }: ApiFailure): boolean {
  return ['unreachable', 'timeout', 'unauthorized', 'cancelled'].includes(kind);
}
