// Most users may not read Nodes, so the pods must tell that a node has died.

import { describeTime } from '../../base/text.ts';
import { conditionOf, type Pod } from '../../cluster/objects/objects.ts';
import { hasEnded } from './leftovers.ts';

/** Says in a pod's row why it is not ready, and why it gives no answer. */
export const deadNodeReason = 'its node does not answer';

/**
 * Whether a pod's node has stopped answering. Its containers may still run.
 *
 * The node controller then turns Ready to False, and changes nothing else (`MarkPodsNotReady`). A kubelet
 * always gives a reason, also for a readiness gate. A pod that was not ready before gets no such mark.
 */
export function isOnDeadNode(pod: Pod): boolean {
  const unready = conditionOf(pod.status, 'Ready', 'False');
  const wasReady = conditionOf(pod.status, 'ContainersReady', 'True');
  return Boolean(unready && !unready.reason && wasReady) && !hasEnded(pod);
}

/** A sentence without its full stop. `now` is milliseconds since the epoch. */
export function describeDeadNode({ metadata, spec, status }: Pod, now: number): string {
  const since = conditionOf(status, 'Ready')?.lastTransitionTime;
  const when = since ? ` ${describeTime(since, now)}` : '';
  return `Node ${spec.nodeName} of pod ${metadata.name} stopped answering${when}`;
}

/** A pod counts as stuck this long after its `deletionTimestamp`, which is the end of its grace period. */
const overdueMilliseconds = 10_000;

export const isOverdue = ({ metadata }: Pod, now: number): boolean =>
  now - Date.parse(metadata.deletionTimestamp ?? '') > overdueMilliseconds;

/**
 * Whether a taint has evicted a pod that then did not stop. That is the only trace of a dead node on a
 * pod that was not ready. The eviction alone proves nothing, because any NoExecute taint causes it.
 */
export const outlastsEviction = (pod: Pod, now: number): boolean =>
  conditionOf(pod.status, 'DisruptionTarget')?.reason === 'DeletionByTaintManager' &&
  isOverdue(pod, now) &&
  !hasEnded(pod);

/** Whether a pod stays listed until its node returns or is removed. */
export const cannotStop = (pod: Pod, now: number): boolean =>
  isOnDeadNode(pod) || outlastsEviction(pod, now);
