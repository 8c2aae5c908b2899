import * as fc from 'fast-check';

const rolling = (maxSurge: number | string, maxUnavailable: number | string) => ({
  type: 'RollingUpdate',
  rollingUpdate: { maxSurge, maxUnavailable },
});

/** Values of `updateStrategy`. */
export const strategies = {
  default: {},
  'start first': rolling(1, 0),
  'stop first': rolling(0, 1),
  halves: rolling('50%', '50%'),
  Recreate: { type: 'Recreate' },
} as const;

/** A change of a release, and the conditions under which it rolls out. */
export interface Rollout {
  /** A plain `rollback` leaves a healthy revision. */
  readonly change:
    | 'upgrade'
    | 'corrected upgrade'
    | 'rollback'
    | 'rollback to refused pods'
    | 'rollback of a crash'
    | 'automatic rollback';
  readonly replicas: number;
  readonly strategy: keyof typeof strategies;
  /** What limits the number of pods. */
  readonly limit: 'pod quota' | 'CPU quota' | 'node CPU' | 'anti-affinity';
  /** How many pods fit beside the replicas. */
  readonly spare: number;
  readonly startSeconds: number;
  readonly stopSeconds: number;
}

/** A value that appears twice is drawn twice as often. */
const rollouts: fc.Arbitrary<Rollout> = fc.record({
  change: fc.oneof(
    fc.constantFrom('upgrade', 'corrected upgrade'),
    fc.constantFrom(
      'rollback',
      'rollback',
      'rollback to refused pods',
      'rollback of a crash',
      'automatic rollback',
    ),
  ),
  replicas: fc.constantFrom(1, 2, 3, 4, 5, 6, 10),
  strategy: fc.constantFrom(
    'default',
    'default',
    'start first',
    'stop first',
    'halves',
    'Recreate',
  ),
  limit: fc.constantFrom('pod quota', 'CPU quota', 'node CPU', 'anti-affinity'),
  spare: fc.constantFrom(0, 1, 1, 2),
  startSeconds: fc.constantFrom(0, 3, 12, 25),
  // The simulation kills no pod, so these stay within the chart's 30 seconds of grace.
  stopSeconds: fc.constantFrom(0, 5, 20, 25),
});

export async function draw(seed: number): Promise<Rollout> {
  const [rollout] = await fc.sample(fc.noBias(rollouts), { seed, numRuns: 1 });
  if (!rollout) throw new Error(`The seed ${seed} gave no rollout.`);
  return rollout;
}

export function describeRollout(rollout: Rollout): string {
  const { change, replicas, strategy, limit, spare, startSeconds, stopSeconds } = rollout;
  const room = `${replicas} of ${replicas + spare} pods by ${limit}`;
  return `${change}, ${room}, strategy ${strategy}, start ${startSeconds} s, stop ${stopSeconds} s`;
}
