import type { ClaimState, ReleaseEvent } from '../release/events.ts';
import {
  countRestarts,
  describeReason,
  isOutdated,
  type PodState,
} from '../release/rollout/pod-state.ts';
import type { Sign } from './line.ts';
import type { Palette } from './palette.ts';

type Rollout = Extract<ReleaseEvent, { type: 'rollout' }>;

/**
 * Turns the states of a rollout into lines to append: only the pods and PVCs that have changed.
 * The returned function remembers what it has seen, and takes the seconds since the change began.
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
): (rollout: Rollout, seconds: number) => string[] {
  const seenClaims = new Map<string, ClaimState>();
  const seenPods = new Map<string, PodState>();
  return ({ claims, pods }, seconds) => {
    const width = Math.max(...[...claims, ...pods].map(({ name }) => name.length), 0);
    const lines = [
      ...claims
        .filter((claim) => !showsOnlyResults && hasClaimChanged(claim, seenClaims.get(claim.name)))
        .map((claim) => formatClaim(claim, palette, width)),
      ...pods
        .filter(({ state }) => !showsOnlyResults || state === 'ready' || state === 'failing')
        .filter((pod) => hasPodChanged(pod, seenPods.get(pod.name), seconds))
        .map((pod) => formatPod(pod, palette, width)),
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
  if (!before) return !isReady || (!pod[isOutdated] && pod.ageSeconds <= seconds + 1);
  // A StatefulSet gives a new pod the name of the old one.
  if (pod.ageSeconds < before.ageSeconds) return true;
  if (pod.state !== before.state || pod.restarts !== before.restarts) return true;
  return !isReady && (pod.reason !== before.reason || pod.node !== before.node);
}

function formatClaim(claim: ClaimState, { signs }: Palette, width: number): string {
  const { name, phase, size, storageClass } = claim;
  return `   ${signs.waiting} ${name.padEnd(width)}  ${phase.padEnd(11)}  ${size}  ${storageClass}`;
}

export const podSigns: Readonly<Record<PodState['state'], Sign>> = {
  ready: 'done',
  starting: 'running',
  pending: 'waiting',
  failing: 'failed',
  terminating: 'waiting',
};

/** One pod as a line. */
export function formatPod(pod: PodState, palette: Palette, width: number): string {
  const { sign, paint } = podSign(pod.state, palette);
  const details = [
    pod.node,
    describeReason(pod),
    pod.restarts > 0 ? countRestarts(pod.restarts) : undefined,
    pod.state === 'ready' ? formatAge(pod.ageSeconds) : undefined,
  ].filter((part) => part !== undefined && part !== '');
  return `   ${paint(sign)} ${pod.name.padEnd(width)}  ${pod.state.padEnd(11)}  ${details.join('  ')}`;
}

function podSign(state: PodState['state'], { signs, good, bad, faint }: Palette) {
  switch (state) {
    case 'ready':
      return { sign: signs.done, paint: good };
    case 'failing':
      return { sign: signs.failed, paint: bad };
    case 'starting':
      return { sign: signs.running, paint: (text: string) => text };
    case 'pending':
    case 'terminating':
      return { sign: signs.waiting, paint: faint };
  }
}

export function formatAge(seconds: number): string {
  if (seconds < 120) return `${seconds}s`;
  if (seconds < 2 * 3600) return `${Math.floor(seconds / 60)}m`;
  return seconds < 48 * 3600
    ? `${Math.floor(seconds / 3600)}h`
    : `${Math.floor(seconds / 86_400)}d`;
}
