import { timeAwake } from '../../base/heartbeat.ts';
import { paths } from '../../cluster/api/paths.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import { containersOf } from '../../release/rollout/pod-state.ts';
import {
  blockingPods,
  brokenOldPods,
  isObserved,
  isPodReady,
} from '../../release/rollout/snapshot.ts';
import { isBetweenCrashes } from '../../release/rollout/staying-up.ts';
import type { WatchOptions } from '../../release/rollout/watch.ts';
import { awaitReadyPods } from '../follow-rollout.ts';
import { evict } from './restart-pods.ts';
import { type Attempt, type Step, type StepResult, unfinished } from './step.ts';

const isReadyBetweenCrashes = (pod: Pod, now: number): boolean =>
  isPodReady(pod) && containersOf(pod).some((status) => isBetweenCrashes(status, now));

/** Returns the outdated members that do not stay ready. A StatefulSet may wait for them forever. */
export const brokenMembers = (outdated: readonly Pod[]): Pod[] =>
  outdated.filter(
    (pod) =>
      'controller-revision-hash' in pod.metadata.labels &&
      (!isPodReady(pod) || isReadyBetweenCrashes(pod, Date.now())),
  );

/**
 * Returns the step that deletes broken members, if there are any. A StatefulSet waits for them forever
 * with OrderedReady, and on Kubernetes 1.35.0 to 1.35.3 also with Parallel.
 * @param stops the pods that may stop. It includes those of the unblocked rollout if no other step lists them.
 */
export function replaceBrokenPods(broken: readonly Pod[], stops = broken): Step[] {
  if (broken.length === 0) return [];
  const namesOf = (pods: readonly Pod[]) => pods.map(({ metadata }) => metadata.name);
  const names = namesOf(broken).join(', ');
  return [
    {
      kind: 'delete-broken-pods',
      name: `delete the unready ${names}, if the StatefulSet waits for ${broken.length === 1 ? 'it' : 'them'}`,
      why: 'a StatefulSet may wait forever for a broken pod; the new pod gets the same volume',
      // A notice names each pod that it has deleted.
      doneText: '',
      writes: true,
      stops: namesOf(stops),
      run: (attempt) => unblock(attempt, broken),
    },
  ];
}

async function* unblock(
  attempt: Attempt,
  broken: readonly Pod[],
): AsyncGenerator<ReleaseEvent, StepResult> {
  const left: Pod[] = [];
  const act = deleteWhenBlocking(attempt, broken, left);
  const end = yield* awaitReadyPods(attempt, { isLast: false, act });
  return end ?? (left.length > 0 ? unfinished : undefined);
}

/** If the StatefulSet replaces no pod for this long, it is assumed to wait for the broken pod. */
const idleMilliseconds = 2000;

/**
 * Deletes a broken pod only while its StatefulSet makes no progress, because the new revision may be
 * broken, too, and the old pod may still recover.
 * @param left gets the pods that could not be deleted
 * @returns what the watch does with each snapshot, until no reviewed pod is in the way
 */
function deleteWhenBlocking(
  attempt: Attempt,
  reviewed: readonly Pod[],
  left: Pod[],
): WatchOptions['act'] {
  const isReviewed = (pod: Pod) =>
    reviewed.some(({ metadata }) => metadata.uid === pod.metadata.uid);
  let idleSince: number | undefined;
  return async function* ({ workloads }) {
    const blocking = workloads.flatMap(blockingPods).filter(isReviewed);
    const time = timeAwake(attempt.deps);
    idleSince = blocking.length > 0 ? (idleSince ?? time) : undefined;
    if (idleSince !== undefined && time - idleSince >= idleMilliseconds) {
      for (const pod of blocking) if (!(yield* deletePod(attempt, pod))) left.push(pod);
      return true;
    }
    const isKnown = workloads.every(({ live }) => live && isObserved(live));
    // A pod that is ready between two crashes never becomes available, so it is still in the way.
    const suspects = workloads.flatMap((workload) => [
      ...brokenOldPods(workload),
      ...workload.pods.filter((pod) => isReadyBetweenCrashes(pod, attempt.deps.now())),
    ]);
    return isKnown && !suspects.some(isReviewed);
  };
}

/**
 * A failed deletion only warns, because the next watch names a pod that still blocks.
 * @returns whether the pod is deleted
 */
async function* deletePod(
  attempt: Attempt,
  { metadata }: Pod,
): AsyncGenerator<ReleaseEvent, boolean> {
  const { name, uid = '' } = metadata;
  const path = `${paths.pods(attempt.change.target.namespace)}/${name}`;
  const deleted = await attempt.deps.api.delete(path, { uid });
  if (!deleted.ok && ['not-found', 'conflict'].includes(deleted.failure.kind)) return true;
  // Evicting comes second: a disruption budget may protect even a pod that serves nobody.
  if (deleted.ok || (await evict(attempt, metadata)).ok) {
    yield notice(`Deleted the broken pod ${name}, because the StatefulSet waited for it.`);
    return true;
  }
  yield notice(`Could not delete pod ${name}: ${deleted.failure.message}`, 'warning');
  return false;
}
