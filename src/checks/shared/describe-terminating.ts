import type { Problem } from '../../base/errors.ts';
import { deletedClaimGuide } from '../../base/repository.ts';
import { joinWithAnd } from '../../base/text.ts';
import { type CommandTarget, onCluster } from '../../shell/cluster-commands.ts';
import type { Remedy } from '../types.ts';
import { retainVolumes } from './released-volumes.ts';

/** A PVC that someone has deleted. Kubernetes keeps it only as long as a pod mounts it. */
export interface TerminatingClaim {
  readonly name: string;
  readonly size: string;
  /** The name of its PersistentVolume. */
  readonly volume: string;
  /** Undefined if the volume cannot be read. */
  readonly reclaimPolicy: string | undefined;
  /** Empty if the pods cannot be read. */
  readonly mountedBy: readonly string[];
}

/** Whether the data outlives the PVC. An unreadable policy counts as Delete. */
export const isRetained = ({ reclaimPolicy }: TerminatingClaim): boolean =>
  reclaimPolicy === 'Retain';

/** Such as `PVC xerv-data is being deleted`. */
export function nameTerminating(claims: readonly TerminatingClaim[]): string {
  const names = joinWithAnd(claims.map(({ name }) => name));
  return claims.length === 1 ? `PVC ${names} is being deleted` : `PVCs ${names} are being deleted`;
}

/** Says what happens to the data when the pods stop. */
export function describeRisk(claims: readonly TerminatingClaim[]): string {
  const subject = claims.length === 1 ? 'its pod stops' : 'their pods stop';
  return claims.every(isRetained)
    ? `Once ${subject}, the data is retained, but XERV will not find it again by itself.`
    : `Once ${subject}, the data is lost.`;
}

/** Names the pods and the volume of a PVC. */
export function describeTerminating(claim: TerminatingClaim): string {
  const { name, volume, reclaimPolicy, mountedBy } = claim;
  const pods = mountedBy.length > 0 ? `mounted by ${mountedBy.join(', ')}; ` : '';
  const policy = reclaimPolicy
    ? `has the reclaim policy ${reclaimPolicy}`
    : 'cannot be read, so its reclaim policy counts as Delete';
  return `${name}: ${pods}volume ${volume} ${policy}`;
}

/** Advises how to save the data, and how to get XERV back onto it. */
export function rescueRemedies(claims: readonly TerminatingClaim[]): Remedy[] {
  const volumes = claims.filter((claim) => !isRetained(claim)).map(({ volume }) => volume);
  const moveBack = `move XERV to a new PVC on the same volume. ${deletedClaimGuide}`;
  if (volumes.length === 0) return [{ text: `To keep using the data, ${moveBack}` }];
  return [
    {
      text: 'Save the data now, with the reclaim policy Retain. This may need a cluster admin:',
      command: retainVolumes(volumes),
    },
    { text: `Then ${moveBack}` },
  ];
}

/** Reports the PVCs outside of a check, as `status` does. */
export function terminatingProblems(
  claims: readonly TerminatingClaim[],
  target: CommandTarget,
): Problem[] {
  if (claims.length === 0) return [];
  const advice = rescueRemedies(claims).map(({ text, command }) =>
    command ? `${text} ${onCluster(target, command)}` : text,
  );
  return [
    {
      message: `${nameTerminating(claims)}. ${describeRisk(claims)}`,
      why: claims.map(describeTerminating).join('\n'),
      next: advice.join('\n'),
    },
  ];
}

/** Works like {@link terminatingProblems}, where the PVCs fail nothing. */
export function terminatingNotices(
  claims: readonly TerminatingClaim[],
  target: CommandTarget,
): string[] {
  return terminatingProblems(claims, target).map(({ message, next }) => `${message}\n${next}`);
}
