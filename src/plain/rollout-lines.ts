import type { PodState, ReleaseEvent } from '../release/events.ts';
import { countRestarts, describeReason } from '../release/rollout/pod-state.ts';
import type { Sign } from './line.ts';
import type { Palette } from './palette.ts';

type Rollout = Extract<ReleaseEvent, { type: 'rollout' }>;

/**
 * The changes between two states of a rollout as lines to append: only pods and PVCs that the reader has
 * not seen in this state.
 *
 * ```
 *   · data-xerv-0  Bound     50Gi  fast-ssd
 *   ● xerv-0       starting  node-a  container starting
 *   ✓ xerv-0       ready     node-a  7s
 * ```
 */
export function formatRollout(
  now: Rollout,
  before: Rollout | undefined,
  palette: Palette,
): string[] {
  // Neither a pod's age nor the width of a column is news.
  const statesOf = (rollout: Rollout) => {
    const pods = rollout.pods.map((pod) => ({ ...pod, ageSeconds: 0 }));
    return describeAll({ ...rollout, pods }, palette, 0);
  };
  const known = new Set(before && statesOf(before));
  const isNew = statesOf(now).map((state) => !known.has(state));
  const width = Math.max(...[...now.claims, ...now.pods].map(({ name }) => name.length), 0);
  return describeAll(now, palette, width).filter((_, index) => isNew[index]);
}

function describeAll(rollout: Rollout, palette: Palette, width: number): string[] {
  return [
    ...rollout.claims.map(
      ({ name, phase, size, storageClass }) =>
        `   ${palette.signs.waiting} ${name.padEnd(width)}  ${phase.padEnd(11)}  ${size}  ${storageClass}`,
    ),
    ...rollout.pods.map((pod) => formatPod(pod, palette, width)),
  ];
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
