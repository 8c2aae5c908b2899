import { findReleased, isStatic, requestedSize } from '../../checks/shared/released-volumes.ts';
import { paths } from '../../cluster/api/paths.ts';
import { persistentVolume, storageClass } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { Snapshot } from '../rollout/snapshot.ts';

/** Reads what may explain pending PVCs. Skips what it cannot read. */
export async function readWaitingClaims(
  api: ReadApi,
  namespace: string,
  { claims }: Snapshot,
  signal?: AbortSignal,
): Promise<Pick<Snapshot, 'storageClasses' | 'staticClaims' | 'releasedVolumes'>> {
  const waiting = claims.filter(({ status }) => status.phase === 'Pending');
  if (waiting.length === 0) return {};
  const classes = await api.list(paths.storageClasses, storageClass, signal);
  if (!classes.ok) return {};
  const wanted = waiting
    .filter(({ spec }) => !spec.volumeName && isStatic(spec.storageClassName, classes.value))
    .map((claim) => ({
      name: claim.metadata.name,
      storageClass: claim.spec.storageClassName ?? '',
      size: requestedSize(claim),
    }));
  const volumes =
    wanted.length > 0 ? await api.list(paths.volumes, persistentVolume, signal) : undefined;
  return {
    storageClasses: classes.value.map(({ metadata }) => metadata.name),
    staticClaims: wanted.map(({ name }) => name),
    releasedVolumes: volumes?.ok ? findReleased(wanted, volumes.value, namespace) : [],
  };
}
