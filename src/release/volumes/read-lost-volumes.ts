import { findLostVolume, type LostVolume, placesOf } from '../../checks/shared/lost-volumes.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { byLabels, paths } from '../../cluster/api/paths.ts';
import {
  conditionOf,
  type Node,
  node,
  type PersistentVolume,
  type Pod,
  persistentVolume,
  persistentVolumeClaim,
} from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { termsOf, volumeTopologies } from '../../facts/reads/claims.ts';
import { selectorText } from '../../facts/reads/selectors.ts';
import { claimsOfPod } from '../rollout/pod-state.ts';
import type { Snapshot } from '../rollout/snapshot.ts';

/** The scheduler's words for a volume that the free nodes cannot use; Kubernetes 1.34 changed them. */
const volumeConflict = /volume node affinity conflict|match PersistentVolume's node affinity/;

/** Whether a pod waits for a node that can use its volume. */
export const lacksVolumeNode = ({ status }: Pod): boolean =>
  volumeConflict.test(conditionOf(status, 'PodScheduled')?.message ?? '');

/** A watch repeats this read, so it is limited. */
const maxDeadNodes = 20;

/** Finds the volumes of pending pods whose node or zone is gone, or dead. Skips what it cannot read. */
export async function readLostVolumes(
  api: ReadApi,
  namespace: string,
  { workloads }: Snapshot,
  signal?: AbortSignal,
): Promise<LostVolume[]> {
  const mounted = workloads.flatMap(({ pods }) =>
    pods.filter(lacksVolumeNode).flatMap(claimsOfPod),
  );

  const read = await Promise.all(
    [...new Set(mounted)].map(async (name): Promise<LostVolume[]> => {
      // Not from the snapshot: a restored PVC may lack the labels.
      const claim = await api.get(
        `${paths.claims(namespace)}/${name}`,
        persistentVolumeClaim,
        signal,
      );
      if (!claim.ok || !claim.value.spec.volumeName) return [];
      const volume = await api.get(
        paths.volume(claim.value.spec.volumeName),
        persistentVolume,
        signal,
      );
      if (!volume.ok) return [];

      const nodes = await readNodesOf(api, volume.value, signal);
      const known = nodes?.map(({ metadata, spec }) => ({ ...metadata, taints: spec.taints }));
      return known ? findLostVolume(name, volumeTopologies(volume.value), known) : [];
    }),
  );
  return read.flat();
}

/**
 * Reads the nodes that a volume asks for, by their labels and by their names.
 * @returns undefined if the volume is tied to no place, or if some of them are unknown
 */
async function readNodesOf(
  api: ReadApi,
  volume: PersistentVolume,
  signal: AbortSignal | undefined,
): Promise<Node[] | undefined> {
  const { boundTo, places } = placesOf(volumeTopologies(volume));
  const terms = termsOf(volume);
  if (terms.length === 0 || places.length === 0) return undefined;

  const nodes: Node[] = [];
  for (const matchExpressions of terms) {
    const query = byLabels(selectorText({ matchLabels: {}, matchExpressions }));
    const page = await api.page(`${paths.nodes}${query}`, node, { limit: maxDeadNodes }, signal);
    if (!page.ok || page.value.next) return undefined;
    nodes.push(...page.value.items);
  }
  for (const name of boundTo === 'node' ? places : []) {
    const named = await optional(api.get(`${paths.nodes}/${name}`, node, signal));
    if (!named.ok) return undefined;
    if (named.value) nodes.push(named.value);
  }
  return nodes;
}
