import type { TerminatingClaim } from '../../checks/shared/describe-terminating.ts';
import type { ReleaseClaim } from './claims.ts';

export const isTerminating = ({ phase }: Pick<ReleaseClaim, 'phase'>): boolean =>
  phase === 'Terminating';

/** Finds the PVCs that are being deleted. A PVC without a volume has no data to lose. */
export function findTerminating(claims: readonly ReleaseClaim[]): TerminatingClaim[] {
  return claims.flatMap(({ name, size, phase, volume, mountedBy }) => {
    if (!isTerminating({ phase }) || volume.kind === 'none') return [];
    const reclaimPolicy = volume.kind === 'known' ? volume.reclaimPolicy : undefined;
    return [{ name, size, volume: volume.name, reclaimPolicy, mountedBy }];
  });
}
