import { labelQuery, paths } from '../../cluster/api/paths.ts';
import type { ManifestWorkload } from '../../cluster/objects/manifest.ts';
import { type Pod, pod } from '../../cluster/objects/objects.ts';
import { hasXervApi } from '../../cluster/objects/pick-xerv.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { isLeftover } from './leftovers.ts';

/**
 * The pods of a workload, by name. It includes those that a removed StatefulSet has left to its
 * successor.
 * @returns undefined if they cannot be read
 */
export async function readWorkloadPods(
  api: ReadApi,
  namespace: string,
  { kind, name, object }: ManifestWorkload,
  signal?: AbortSignal,
): Promise<{ readonly running: Pod[]; readonly leftovers: Pod[] } | undefined> {
  const query = labelQuery(object.spec.selector?.matchLabels ?? {});
  const pods = await api.list(`${paths.pods(namespace)}${query}`, pod, signal);
  if (!pods.ok) return undefined;
  const isOwn = (one: Pod) =>
    kind === 'StatefulSet'
      ? one.metadata.name === `${name}-${ordinalOfPod(one)}`
      : one.metadata.ownerReferences.some(
          (owner) => owner.name === `${name}-${one.metadata.labels['pod-template-hash']}`,
        );
  const own = pods.value.filter((one) => isOwn(one) && !one.metadata.deletionTimestamp);
  return { running: own.filter((one) => !isLeftover(one)), leftovers: own.filter(isLeftover) };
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
