import { withoutFullStop } from '../../base/text.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { rollouts, templatePodOf } from '../../facts/reads/change.ts';
import type { ClusterReader, ValueOf } from '../../facts/reads.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { parseQuantity } from '../../values/quantity.ts';
import type { DryRunResult } from '../cluster/refusals.ts';
import { type Remedy, standaloneText, type ValueChange } from '../types.ts';

export type Rollouts = ValueOf<typeof rollouts>;

/** What an upgrade does to each workload; empty for an install, or if it was not determined. */
export async function rolloutsOf(
  { live, replacesPods }: Pick<CheckInput, 'live' | 'replacesPods'>,
  cluster: ClusterReader,
): Promise<Rollouts> {
  const found = (live && (await cluster.hint(rollouts))) ?? {};
  if (!replacesPods) return found;
  return Object.fromEntries(
    Object.entries(found).map(([workload, { replicas }]) => [
      workload,
      { replicas, restarts: true },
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
    pods = running,
    restarts = true,
  } = changes[`${workload.kind}/${workload.name}`] ?? {};
  // The extra pods of an unfinished update count towards the surge, and are in the quota already.
  const started = Math.max(0, pods - running);
  return restarts ? Math.max(0, Math.min(running, workload.surge(steady)) - started) : 0;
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
  { text, changes = [], [standaloneText]: alone }: Remedy,
  main: ScheduledWorkload | undefined,
) {
  const extend = (words: string) =>
    `${withoutFullStop(words)}, and stop a pod before its replacement starts.${downtimeOf(main)}`;
  return {
    text: extend(text),
    ...(alone && { [standaloneText]: extend(alone) }),
    changes: [...changes, ...stopFirstChanges],
  };
}

/**
 * Finds refusals that do not matter. The dry run adds a pod to the running ones, but the controller
 * may create none, or stop an old one first.
 */
export function irrelevantRefusal(
  objects: CheckInput['objects'],
  changes: Rollouts,
): (result: DryRunResult) => boolean {
  const running = scheduledWorkloads(objects).filter(
    ({ kind, name, replicas }) => replicas <= (changes[`${kind}/${name}`]?.replicas ?? 0),
  );
  return ({ object, message }) =>
    running.some(
      (workload) =>
        object === templatePodOf(workload.name) &&
        (changes[`${workload.kind}/${workload.name}`]?.restarts === false ||
          (!workload.startsFirst(workload.replicas) && fitsAlone(message))),
    );
}

/**
 * Whether the quota has room for the pod once the old one is gone.
 * @param message such as `exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1`
 */
function fitsAlone(message: string): boolean {
  const read = (word: string) => {
    const list = new RegExp(`${word}: ([^ ]+=[^ ]+?)(?:, |$)`).exec(message)?.[1] ?? '';
    const pairs = list.split(',').map((pair) => pair.split('=', 2) as [string, string?]);
    return new Map(pairs.map(([key, amount = '']) => [key, parseQuantity(amount)]));
  };
  const requested = read('requested');
  const limited = read('limited');
  return (
    requested.size > 0 &&
    [...requested].every(([key, amount]) => amount <= (limited.get(key) ?? Number.NaN))
  );
}
