import type { ClaimState, ReleaseEvent } from '../release/events.ts';
import type { PodState } from '../release/rollout/pod-state.ts';
import type { Palette } from './palette.ts';
import { formatPods } from './pod-rows.ts';

type Rollout = Extract<ReleaseEvent, { type: 'rollout' }>;

/**
 * Turns the states of a rollout into lines to append: only the pods and PVCs that have changed.
 * The returned function remembers what it has seen. It takes the seconds since the change began,
 * and on a terminal the room for a line.
 *
 * ```
 *   · data-xerv-0  Pending   50Gi  fast-ssd
 *   ● xerv-0       starting  node-a  container starting
 *   ✓ xerv-0       ready     node-a  7s
 * ```
 * @param showsOnlyResults whether only the pods that are ready or failing get a line
 */
export function createRolloutFormatter(
  palette: Palette,
  showsOnlyResults: boolean,
): (rollout: Rollout, seconds: number, columns?: number) => string[] {
  const seenClaims = new Map<string, ClaimState>();
  const seenPods = new Map<string, PodState>();
  return ({ claims, pods }, seconds, columns) => {
    const width = Math.max(...[...claims, ...pods].map(({ name }) => name.length), 0);
    const changed = pods
      .filter(({ state }) => !showsOnlyResults || state === 'ready' || state === 'failing')
      .filter((pod) => hasPodChanged(pod, seenPods.get(pod.name), seconds));
    const lines = [
      ...claims
        .filter((claim) => !showsOnlyResults && hasClaimChanged(claim, seenClaims.get(claim.name)))
        .map((claim) => formatClaim(claim, palette, width)),
      ...formatPods(changed, palette, { columns, nameWidth: width }),
    ];
    for (const claim of claims) seenClaims.set(claim.name, claim);
    for (const pod of pods) seenPods.set(pod.name, pod);
    return lines;
  };
}

function hasClaimChanged(claim: ClaimState, before: ClaimState | undefined): boolean {
  if (!before) return claim.phase !== 'Bound';
  return claim.phase !== before.phase || claim.size !== before.size;
}

function hasPodChanged(pod: PodState, before: PodState | undefined, seconds: number): boolean {
  const isReady = pod.state === 'ready';
  // Kubernetes rounds the time of creation down, so a pod can seem a second older.
  if (!before) return !isReady || (!pod.isOutdated && pod.ageSeconds <= seconds + 1);
  // A StatefulSet gives a new pod the name of the old one.
  if (pod.ageSeconds < before.ageSeconds) return true;
  if (pod.state !== before.state || pod.restarts !== before.restarts) return true;
  return !isReady && (pod.reason !== before.reason || pod.node !== before.node);
}

function formatClaim(claim: ClaimState, { signs }: Palette, width: number): string {
  const { name, phase, size, storageClass } = claim;
  return `   ${signs.waiting} ${name.padEnd(width)}  ${phase.padEnd(11)}  ${size}  ${storageClass}`;
}
