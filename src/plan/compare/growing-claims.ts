// Which volumes a change waits for, and what its review says of the others.

import type { AwaitedClaim } from '../../apply/steps/await-volumes.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { needsRequest } from '../../cluster/objects/resizing.ts';
import type { PlannedObject } from '../../release/preview.ts';
import { claimsOfPod } from '../../release/rollout/pod-state.ts';
import { dataSizes, templateClaims, wantedSizes } from '../../release/volumes/claim-sizes.ts';
import type { ReleaseClaim } from '../../release/volumes/claims.ts';
import { fullNotices, type VolumeUse } from '../../release/volumes/fullness.ts';
import { growthNotices } from '../../release/volumes/growth.ts';
import { isSmaller } from '../../values/quantity.ts';
import type { CompareInput } from './read-cluster.ts';

type Change = CompareInput['change'];

interface Work {
  /** Whether the change does more than record the size of a volume. */
  readonly hasOtherWork: boolean;
  /** Whether it continues a change that has stopped halfway. */
  readonly resumes: boolean;
}

/**
 * A change waits for the sizes that it sets. It waits for an earlier growth only if it has no other work,
 * because it then repeats the change that asked for that size.
 */
export function findAwaitedClaims(
  { manifest, live }: Change,
  claims: readonly ReleaseClaim[],
  { hasOtherWork, resumes }: Work,
): AwaitedClaim[] {
  const ofMembers = new Map(templateClaims(manifest.objects));
  const sizes = new Map([...dataSizes(manifest.objects), ...ofMembers]);
  const recorded = wantedSizes(live?.manifest.objects ?? []);

  return claims.flatMap((claim) => {
    const { name, size, openGrowth: growth } = claim;
    const wanted = sizes.get(name);
    if (wanted === undefined || claim.fixedSize || !isSmaller(size, wanted)) return [];
    const request = growth?.request ?? size;
    const isDamaged = growth?.state === 'damaged';
    // Someone else may have asked for the size. If that growth has failed, the change only records it.
    const hasFailed = ofMembers.has(name) || resumes ? isDamaged : growth?.error !== undefined;
    const former = hasFailed ? request : (recorded.get(name) ?? wanted);
    const setsSize =
      needsRequest(request, growth, wanted) ||
      isSmaller(former, wanted) ||
      isSmaller(wanted, former);
    // Without a restart, waiting again for the single PVC only makes sense to report its error.
    const finishes = !hasOtherWork && (ofMembers.has(name) || growth?.error !== undefined);
    const mayRestart = ofMembers.has(name) && !isDamaged;
    const canGrowFirst = claim.mountedBy.length > 0 && !isDamaged;
    // A disk that has grown offline gets its file system when this change starts a pod.
    const mounts = growth?.state === 'needs-restart' && claim.mountedBy.length === 0;
    return setsSize || finishes || mounts ? [{ name, wanted, mayRestart, canGrowFirst }] : [];
  });
}

/** Whether an object changes in more than the size of a PVC or a claim template. */
export function changesMoreThanSize({ action, changes }: PlannedObject): boolean {
  if (action === 'unchanged' || action === 'kept') return false;
  return changes.length === 0 || changes.some(({ path }) => !path.endsWith('.requests.storage'));
}

interface VolumeEffects {
  readonly smallClaims: readonly AwaitedClaim[];
  readonly stoppingPods: readonly Pod[];
  readonly volumeUse: readonly VolumeUse[];
}

/** Warns of the volumes that the change leaves too small, or nearly full. */
export function warnOfVolumes(
  { target, manifest }: Change,
  claims: readonly ReleaseClaim[],
  { smallClaims, stoppingPods, volumeUse }: VolumeEffects,
): string[] {
  const context = { target, objects: manifest.objects };
  const staysAsItIs = ({ name }: ReleaseClaim) => !smallClaims.some((one) => one.name === name);
  const unmounted = stoppingPods.flatMap(claimsOfPod);
  const needsWarning = (claim: ReleaseClaim) => {
    const state = claim.openGrowth?.state;
    const stops = unmounted.includes(claim.name);
    // XV-312 says more about a damaged volume whose pod stops.
    if (state === 'damaged') return !stops;
    return staysAsItIs(claim) && !(state === 'needs-restart' && stops);
  };
  return [
    ...growthNotices(context, claims.filter(needsWarning)),
    ...fullNotices(
      context,
      volumeUse.filter(({ claim }) => staysAsItIs(claim)),
    ),
  ];
}
