import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import { labelQuery, paths } from '../../cluster/api/paths.ts';
import { allWorkloadsOf, type ManifestWorkload } from '../../cluster/objects/manifest.ts';
import { type Pod, pod } from '../../cluster/objects/objects.ts';
import { hasXervApi } from '../../cluster/objects/pick-xerv.ts';
import { releaseLabel, xervContainerOf } from '../../cluster/objects/xerv-workloads.ts';
import type { ApiResult } from '../../cluster/types.ts';
import { locateRelease } from '../record/context-namespace.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import { notFoundError, readError } from './read-errors.ts';

/** The pods of a release, including those of a bundled server. */
export interface ReleasePods extends Pick<ReleaseReader, 'api' | 'access' | 'sleep'> {
  readonly target: Target;
  readonly pods: readonly Pod[];
  readonly refresh: () => Promise<ApiResult<Pod[]>>;
}

/** How often `logs --follow` and `port-forward` look for replaced pods. */
export const refreshMilliseconds = 2000;

/** Whether a pod has a container of XERV's name, but runs something else, such as the user's worker. */
function isLookalike({ metadata, spec }: Pod, workloads: readonly ManifestWorkload[]): boolean {
  const [owner] = metadata.ownerReferences;
  if (!owner || !xervContainerOf(spec)) return false;
  // A ReplicaSet has its Deployment's name, followed by a hash.
  const name = owner.kind === 'ReplicaSet' ? owner.name.replace(/-[^-]+$/, '') : owner.name;
  const workload = workloads.find((one) => one.name === name);
  // A tool such as Argo Rollouts runs XERV's pods under an owner of its own.
  return workload ? Boolean(workload.isExtra) : !hasXervApi({ spec });
}

/**
 * Finds the pods by their live workloads, because viewers may not read helm's record.
 * @throws DeployError if the release has no workload, or its pods cannot be read
 */
export async function findPods(
  session: ReleaseReader & { readonly target: Target },
  notify: (notice: string) => void,
  signal: AbortSignal,
): Promise<ReleasePods> {
  const { api, access, sleep } = session;
  const { target, state, notice } = await locateRelease(session, session.target, signal);
  if (notice) notify(notice);
  if (state.kind === 'flux-record') throwIfProblems(exitCodes.notReady, state.problems);
  const doing = `read the pods of release ${target.release}`;
  if (!state.workloads.ok) throw readError({ access, target }, doing, state.workloads.failure);
  const workloads = allWorkloadsOf(state.workloads.value);
  const selectors = workloads.map(({ object }) =>
    Object.entries(object.spec.selector?.matchLabels ?? {}),
  );
  if (selectors.length === 0) throw notFoundError(target, 'XERV pods');

  const isOwn = (one: Pod) =>
    selectors.some((selector) =>
      selector.every(([key, value]) => one.metadata.labels[key] === value),
    ) && !isLookalike(one, workloads);
  const path = paths.pods(target.namespace) + labelQuery({ [releaseLabel]: target.release });
  const refresh = async (): Promise<ApiResult<Pod[]>> => {
    const all = await api.list(path, pod, signal);
    return all.ok ? { ok: true, value: all.value.filter(isOwn) } : all;
  };
  const pods = await refresh();
  if (!pods.ok) throw readError({ access, target }, doing, pods.failure);
  return { api, access, sleep, target, pods: pods.value, refresh };
}
