import { withoutFullStop } from '../../base/text.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { rollouts } from '../../facts/reads/change.ts';
import type { ClusterReader, ValueOf } from '../../facts/reads.ts';
import type { PodSpec } from '../../facts/scheduling/pods.ts';
import type { ScheduledWorkload } from '../../facts/scheduling/workloads.ts';
import type { Remedy, ValueChange } from '../types.ts';

export type Rollouts = ValueOf<typeof rollouts>;

/** What an upgrade does to each workload; empty for an install, or if it was not determined. */
export async function rolloutsOf(
  { live, replacesPods }: Pick<CheckInput, 'live' | 'replacesPods'>,
  cluster: ClusterReader,
): Promise<Rollouts> {
  const found = (live && (await cluster.hint(rollouts))) ?? {};
  if (!replacesPods) return found;
  return Object.fromEntries(
    Object.entries(found).map(([workload, { replicas, blocked }]) => [
      workload,
      { replicas, restarts: true, blocked },
    ]),
  );
}

/**
 * Whether the update starts a new pod before it stops an old one. If it is unknown whether pods
 * restart, assume that they do.
 * @param always whether they restart in any case
 */
export function needsOneMore(
  { kind, name, replicas, startsFirst }: ScheduledWorkload,
  changes: Rollouts,
  always = false,
): boolean {
  const { replicas: running = 0, restarts = true } = changes[`${kind}/${name}`] ?? {};
  // More pods may join only when the running ones have changed.
  return (always || restarts) && startsFirst(Math.min(replicas, running || replicas));
}

/** How many pods the workload has outside of an update. An autoscaler keeps the live number. */
export function steadyReplicas(
  { kind, name, replicas, maxReplicas }: ScheduledWorkload,
  changes: Rollouts,
): number {
  return Math.min(maxReplicas, Math.max(replicas, changes[`${kind}/${name}`]?.replicas ?? 0));
}

/** How many pods the update adds to the steady ones. Each of them runs beside an old pod. */
export function surgePods(workload: ScheduledWorkload, changes: Rollouts): number {
  const steady = steadyReplicas(workload, changes);
  const {
    replicas: running = steady,
    pods,
    restarts = true,
  } = changes[`${workload.kind}/${workload.name}`] ?? {};
  // The extra pods that stay of an unfinished update count towards the surge, and are in the quota already.
  const started = Math.max(0, (pods?.others.length ?? 0) - running);
  return restarts ? Math.max(0, Math.min(running, workload.surge(steady)) - started) : 0;
}

/** The pods that a failed update has added to the replicas, and that the next one removes first. */
export function clearedExtraPods({ replicas, pods }: Rollouts[string]): PodSpec[] {
  return pods?.cleared.slice(Math.max(0, replicas - pods.others.length)) ?? [];
}

export const stopFirstChanges: readonly ValueChange[] = [
  {
    path: ['updateStrategy'],
    value: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
  },
];

/** The fix for an update without room for extra pods. */
export const stopFirst = (main: ScheduledWorkload | undefined): Remedy => ({
  text: `Let each pod stop before its replacement starts.${downtimeOf(main)}`,
  changes: stopFirstChanges,
});

const downtimeOf = (main: ScheduledWorkload | undefined): string =>
  main?.replicas === 1 ? ' With one pod, XERV is down meanwhile.' : '';

/**
 * Extends a fix that leaves no room for an extra pod while the running ones are replaced.
 * @param main XERV's workload after the fix
 */
export function withStopFirst(
  { text, changes = [], standaloneText: alone }: Remedy,
  main: ScheduledWorkload | undefined,
) {
  const extend = (words: string) =>
    `${withoutFullStop(words)}, and stop a pod before its replacement starts.${downtimeOf(main)}`;
  return {
    text: extend(text),
    ...(alone && { standaloneText: extend(alone) }),
    changes: [...changes, ...stopFirstChanges],
  };
}
