import { clock } from '../../base/clock.ts';
import type { Pod, Workload } from '../../cluster/objects/objects.ts';
import type { BlockedRecreate } from '../../facts/reads/change.ts';
import { cannotStop, describeDeadNode, isOnDeadNode } from '../../release/pods/dead-node.ts';
import { isPodReady, wantedReplicas } from '../../release/rollout/snapshot.ts';

/**
 * Finds out whether a Deployment would wait for a pod on a dead node, and so start none.
 * Source: Kubernetes, pkg/controller/deployment/recreate.go, oldPodsRunning.
 * @param replaced the pods that must be gone first, including those that are being deleted
 */
export function findBlockedRecreate(
  next: Workload | undefined,
  replaced: readonly Pod[],
): BlockedRecreate | undefined {
  if (next?.spec.strategy?.type !== 'Recreate' || wantedReplicas(next) === 0) return undefined;
  const now = clock.now();
  const blocking = replaced.filter((pod) => cannotStop(pod, now));
  if (blocking.length === 0) return undefined;
  return {
    workload: next.metadata.name,
    nodes: [...new Set(blocking.flatMap(({ spec }) => spec.nodeName ?? []))],
    isPresumed: blocking.every((pod) => pod.nodeState === 'presumed-dead'),
    evidence: blocking.map((pod) =>
      isOnDeadNode(pod)
        ? describeDeadNode(pod, now)
        : `Pod ${pod.metadata.name} was evicted, and has not stopped`,
    ),
    stops: whatStops(replaced),
  };
}

function whatStops(pods: readonly Pod[]): BlockedRecreate['stops'] {
  if (pods.some(isPodReady)) return 'ready';
  return pods.some(({ metadata }) => !metadata.deletionTimestamp) ? 'unready' : 'nothing';
}
