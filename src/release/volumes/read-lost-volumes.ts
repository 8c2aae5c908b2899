import { isUnreachable } from '../../checks/shared/dead-nodes.ts';
import { type LostVolume, placesOf } from '../../checks/shared/lost-volumes.ts';
import { byLabels, paths } from '../../cluster/api/paths.ts';
import {
  conditionOf,
  node,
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

      const where = placesOf(volumeTopologies(volume.value));
      const terms = termsOf(volume.value);
      if (terms.length === 0 || where.places.length === 0) return [];

      const pages = await Promise.all(
        terms.map((matchExpressions) => {
          const query = byLabels(selectorText({ matchLabels: {}, matchExpressions }));
          return api.page(`${paths.nodes}${query}`, node, { limit: maxDeadNodes }, signal);
        }),
      );
      if (pages.some((page) => !page.ok || page.value.next)) return [];
      const nodes = pages.flatMap((page) => (page.ok ? page.value.items : []));
      if (!nodes.every(({ spec }) => isUnreachable(spec.taints))) return [];
      const deadNodes = [...new Set(nodes.map(({ metadata }) => metadata.name))];
      return [{ claim: name, ...where, ...(deadNodes.length > 0 && { deadNodes }) }];
    }),
  );
  return read.flat();
}
