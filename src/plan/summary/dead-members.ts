import { clock } from '../../base/clock.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { describeDeadNode, isOnDeadNode } from '../../release/pods/dead-node.ts';

/** Warns of a StatefulSet's pods on dead nodes, because they keep any change from finishing. */
export function warnOfDeadMembers(pods: readonly Pod[], changesAnything = true): string[] {
  const effect = ' This change cannot finish until that node returns or is removed.';
  return pods
    .filter((pod) => isOnDeadNode(pod) && 'controller-revision-hash' in pod.metadata.labels)
    .map((pod) => `${describeDeadNode(pod, clock.now())}.${changesAnything ? effect : ''}`);
}
