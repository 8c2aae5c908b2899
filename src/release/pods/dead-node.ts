// Most users may not read Nodes, so the pods must tell that a node has died. The Node then has the last word.

import { describeTime, unique } from '../../base/text.ts';
import { paths } from '../../cluster/api/paths.ts';
import { conditionOf, type Node, node, type Pod } from '../../cluster/objects/objects.ts';
import type { ApiResult, ReadApi } from '../../cluster/types.ts';
import { hasEnded } from './leftovers.ts';

/** Sets each pod's `nodeState`. It reads only the Nodes of pods that show a trace of an outage. */
export async function classifyNodes(
  api: ReadApi,
  pods: readonly Pod[],
  signal?: AbortSignal,
): Promise<Pod[]> {
  const suspects = pods.filter((pod) => !hasEnded(pod) && (isMarked(pod) || isEvicted(pod)));
  const names = unique(suspects.flatMap(({ spec }) => spec.nodeName ?? []));
  const reads = new Map(
    names.map((name) => [name, api.get(`${paths.nodes}/${name}`, node, signal)]),
  );
  return Promise.all(
    pods.map(async (pod) => {
      const read = suspects.includes(pod) && (await reads.get(pod.spec.nodeName ?? ''));
      const state = read && judgeNode(pod, read);
      return state ? { ...pod, nodeState: state } : pod;
    }),
  );
}

/**
 * The node controller turns Ready to False, and changes nothing else (`MarkPodsNotReady`). A kubelet
 * always gives a reason, also for a readiness gate. A pod that was not ready before gets no such mark.
 */
function isMarked({ status }: Pod): boolean {
  const unready = conditionOf(status, 'Ready', 'False');
  return Boolean(unready && !unready.reason && conditionOf(status, 'ContainersReady', 'True'));
}

const isEvicted = ({ status }: Pod): boolean =>
  conditionOf(status, 'DisruptionTarget')?.reason === 'DeletionByTaintManager';

function judgeNode(pod: Pod, read: ApiResult<Node>): Pod['nodeState'] {
  if (!read.ok && read.failure.kind === 'not-found') return 'deleted';
  // A kubelet that returns can leave the mark on a pod (Kubernetes issues 80968 and 120256).
  if (read.ok && conditionOf(read.value.status, 'Ready', 'True'))
    return isMarked(pod) && !pod.metadata.deletionTimestamp ? 'returned' : undefined;
  if (!isMarked(pod)) return 'doubtful';
  return read.ok ? 'dead' : 'presumed-dead';
}

export const isOnDeadNode = (pod: Pod): boolean =>
  pod.nodeState === 'dead' || pod.nodeState === 'presumed-dead';

/** Says in a pod's row why it is not ready, and why it gives no answer. */
export const deadNodeReason = 'its node does not answer';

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

/** Whether a pod is stopping within its grace period, so that a rollout waits for it. */
export const isStopping = (pod: Pod, now: number): boolean =>
  Boolean(pod.metadata.deletionTimestamp) && !isOverdue(pod, now) && !isOnDeadNode(pod);

/** Whether a pod stays listed until its node returns or is removed. */
export const cannotStop = (pod: Pod, now: number): boolean =>
  isOnDeadNode(pod) || (pod.nodeState === 'doubtful' && isOverdue(pod, now));
