import { labelQuery, paths } from '../../cluster/api/paths.ts';
import type { ManifestWorkload } from '../../cluster/objects/manifest.ts';
import { type Pod, pod } from '../../cluster/objects/objects.ts';
import { hasXervApi } from '../../cluster/objects/pick-xerv.ts';
import type { ApiResult, ReadApi } from '../../cluster/types.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { classifyNodes } from './dead-node.ts';
import { isLeftover } from './leftovers.ts';

/** The pods that the selectors of some workloads match, each of them once. */
interface SelectedPods {
  /** Those of the workloads, including the pods that a removed StatefulSet has left to its successor. */
  readonly own: Pod[];
  /** Those that only have their labels. */
  readonly foreign: Pod[];
}

/** Goes by names, because a pod may outlast its workload and its ReplicaSet. */
export const isPodOf = (one: Pod, { kind, name }: ManifestWorkload): boolean =>
  kind === 'StatefulSet'
    ? one.metadata.name === `${name}-${ordinalOfPod(one)}`
    : one.metadata.ownerReferences.some(
        (owner) => owner.name === `${name}-${one.metadata.labels['pod-template-hash']}`,
      );

export const uniquePods = (pods: readonly Pod[]): Pod[] => [
  ...new Map(pods.map((one) => [one.metadata.name, one])).values(),
];

/** Finds the pods of workloads, each with its `nodeState`. It needs only the right to list pods. */
export async function listPodsOf(
  api: ReadApi,
  namespace: string,
  workloads: readonly ManifestWorkload[],
  signal?: AbortSignal,
): Promise<ApiResult<SelectedPods>> {
  const reads = await Promise.all(
    workloads.map(({ object }) => {
      const query = labelQuery(object.spec.selector?.matchLabels ?? {});
      return api.list(`${paths.pods(namespace)}${query}`, pod, signal);
    }),
  );
  const failure = reads.find((read) => !read.ok);
  if (failure) return failure;

  const listed = uniquePods(reads.flatMap((read) => (read.ok ? read.value : [])));
  const all = await classifyNodes(api, listed, signal);
  const own = all.filter((one) => workloads.some((workload) => isPodOf(one, workload)));
  return { ok: true, value: { own, foreign: all.filter((one) => !own.includes(one)) } };
}

/**
 * The pods of a workload. Only `deleted` has those that are being deleted.
 * @returns undefined if they cannot be read
 */
export async function readWorkloadPods(
  api: ReadApi,
  namespace: string,
  workload: ManifestWorkload,
  signal?: AbortSignal,
): Promise<Readonly<Record<'running' | 'leftovers' | 'deleted', Pod[]>> | undefined> {
  const pods = await listPodsOf(api, namespace, [workload], signal);
  if (!pods.ok) return undefined;
  const own = pods.value.own.filter(({ metadata }) => !metadata.deletionTimestamp);
  return {
    running: own.filter((one) => !isLeftover(one)),
    leftovers: own.filter(isLeftover),
    deleted: pods.value.own.filter((one) => !own.includes(one)),
  };
}

export const readRunningPods = async (
  ...input: Parameters<typeof readWorkloadPods>
): Promise<Pod[] | undefined> => (await readWorkloadPods(...input))?.running;

/** XERV's pods, and those of the user's workloads that serve the API, too. */
export const apiPodsOf = (
  workloads: readonly (Pick<ManifestWorkload, 'isExtra'> & {
    readonly pods: readonly Pod[] | undefined;
  })[],
): Pod[] =>
  workloads.flatMap(({ pods = [], isExtra }) =>
    pods.filter((one) => (isExtra ? hasXervApi(one) : !bundledServerOf(one))),
  );

/** The number at the end of the name of a StatefulSet's pod. */
export const ordinalOfPod = ({ metadata }: Pod): number => Number(metadata.name.split('-').at(-1));
