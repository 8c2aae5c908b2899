import { letsVolumesGrow } from '../../cluster/objects/resizing.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { claims } from '../../facts/reads/claims.ts';
import { limitRanges } from '../../facts/reads/limit-ranges.ts';
import { quotas } from '../../facts/reads/quotas.ts';
import { storageClasses } from '../../facts/reads/storage-classes.ts';
import { currentWorkload } from '../../facts/reads/workload.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { parseQuantity } from '../../values/quantity.ts';
import { shortagesOf, withoutScopes } from '../shared/quotas.ts';
import { type NewClaim, newClaims } from './claims.ts';

/** The PVCs that the release creates for XERV's pods, whether or not they exist. */
function dataClaims({ objects }: Pick<CheckInput, 'objects'>): readonly NewClaim[] {
  const [main] = scheduledWorkloads(objects);
  const mounted = Array.from({ length: main?.replicas ?? 0 }, (_, ordinal) =>
    main?.pvcNames(ordinal),
  ).flat();
  return newClaims(objects, []).filter(({ name }) => mounted.includes(name));
}

/**
 * The live claim template or PVC of /data; undefined if there is none. XV-903 refuses another
 * class, another access mode and a smaller size, so no fix may ask for them.
 */
export async function liveVolume(
  input: Pick<CheckInput, 'objects' | 'values'>,
  cluster: ClusterReader,
) {
  if (input.values.dispatch.backend === 'raft')
    return (await cluster.hint(currentWorkload))?.claimTemplates.at(0);
  const [wanted] = dataClaims(input);
  return (await cluster.hint(claims))?.find(({ name }) => name === wanted?.name);
}

/** In bytes. */
export interface SizeRange {
  readonly min: number;
  readonly max: number;
}

/** The sizes that a fix may give the volumes of /data: those that no check refuses. */
export async function possibleSizes(input: CheckInput, cluster: ClusterReader): Promise<SizeRange> {
  const [live, found = [], classes, ranges = [], limits = []] = await Promise.all([
    liveVolume(input, cluster),
    cluster.hint(claims),
    cluster.hint(storageClasses),
    cluster.hint(limitRanges),
    cluster.hint(quotas),
  ]);

  const wanted = dataClaims(input);
  const existing = found.filter(({ name }) => wanted.some((one) => one.name === name));
  const stuck = existing.filter(
    ({ storageClass }) =>
      classes && !classes.some((one) => one.name === storageClass && letsVolumesGrow(one)),
  );
  const bounds = ranges
    .flatMap((range) => range.limits)
    .filter(({ type }) => type === 'PersistentVolumeClaim');

  const ofClass = wanted[0]?.storageClass || classes?.find(({ isDefault }) => isDefault)?.name;
  const counted = ['requests.storage', `${ofClass}.storageclass.storage.k8s.io/requests.storage`];
  const room = shortagesOf(
    withoutScopes(limits),
    (resource) => (wanted.length > 0 && counted.includes(resource) ? Infinity : undefined),
    () => existing.reduce((sum, { size }) => sum + parseQuantity(size), 0),
  );

  return {
    min: Math.max(
      parseQuantity(live?.size ?? '0'),
      ...bounds.map(({ min }) => parseQuantity(min.storage ?? '0')),
    ),
    max: Math.min(
      ...stuck.map(({ size }) => parseQuantity(size)),
      ...bounds.map(({ max }) => parseQuantity(max.storage ?? '8Ei')),
      ...room.map(({ left }) => left / wanted.length),
    ),
  };
}

export const isWithin = ({ min, max }: SizeRange, size: number): boolean =>
  min <= size && size <= max;
