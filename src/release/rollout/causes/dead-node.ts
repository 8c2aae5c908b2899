// What Kubernetes does about a pod on a dead node depends on its workload, and so does the advice.

import { describeLimit } from '../../../base/text.ts';
import { adviseRemovingNode, unreachableTaint } from '../../../checks/shared/dead-nodes.ts';
import { advise, ownCommand } from '../../../cli/own-command.ts';
import type { Pod } from '../../../cluster/objects/objects.ts';
import { tolerates } from '../../../facts/scheduling/nodes.ts';
import { deadNode, isClusterFault, manualFix } from '../../events.ts';
import { describeDeadNode, isOnDeadNode } from '../../pods/dead-node.ts';
import { claimsOfPod } from '../pod-state.ts';
import { isLeftBehind, type Snapshot, type WorkloadSnapshot } from '../snapshot.ts';
import type { CauseContext, PossibleCause } from './possible-cause.ts';

/** Finds the pods that a workload lacks because their node does not answer. */
export function findDeadNodes(workload: WorkloadSnapshot, context: CauseContext): PossibleCause[] {
  const lacking = workload.pods.filter((pod) => isOnDeadNode(pod) && !isLeftBehind(workload, pod));
  return lacking.map((pod) => {
    const { name, uid } = pod.metadata;
    const { outlook, advice, ...wait } = foretell(workload, pod, context);
    return {
      key: `${uid}/node`,
      group: `node ${pod.spec.nodeName} ${workload.name}`,
      ...wait,
      diagnosis: {
        cause: 'not-ready',
        object: `Pod ${name}`,
        message: describeDeadNode(pod, context.now),
        evidence: [],
        next: [outlook, ...advice].join('\n'),
        [manualFix]: outlook,
        [isClusterFault]: true,
        [deadNode]: true,
      },
    };
  });
}

interface Outlook extends Pick<PossibleCause, 'settles' | 'isTrouble'> {
  /** What Kubernetes does next. */
  readonly outlook: string;
  readonly advice: readonly string[];
}

function foretell(workload: WorkloadSnapshot, pod: Pod, context: CauseContext): Outlook {
  const wayOut = adviseRemovingNode(pod.spec.nodeName ?? '');
  const never = 'Kubernetes replaces the pod only once the node returns or is removed.';
  // A reboot passes within the wait for a trouble.
  if (workload.kind === 'StatefulSet')
    return { settles: 'blocked', isTrouble: true, outlook: never, advice: [wayOut] };
  // Recreate has stopped all pods. That outage gets the short wait, because a rollback ends it.
  if (pod.metadata.deletionTimestamp)
    return { settles: 'blocked', outlook: never, advice: [wayOut] };

  const seconds = secondsUntilEviction(pod);
  const advice = adviseBeforeEviction(workload, pod, context);
  if (seconds === undefined)
    return {
      settles: 'blocked',
      isTrouble: true,
      outlook: `The pod tolerates a dead node, so ${never}`,
      advice: [...advice, wayOut],
    };
  return {
    // The usual five minutes would end just as the successor comes.
    settles: 'never',
    isTrouble: true,
    outlook: `Kubernetes replaces the pod after ${describeLimit(seconds)} without an answer, unless most nodes are down.`,
    advice: [...advice, wayOut],
  };
}

/** Admission gives every pod 300 s, unless it has a toleration of its own. Undefined means never. */
function secondsUntilEviction({ spec }: Pod): number | undefined {
  const toleration = spec.tolerations?.find((one) => tolerates(one, unreachableTaint));
  return toleration ? (toleration.tolerationSeconds ?? undefined) : 300;
}

function adviseBeforeEviction(
  { live, server, isExtra }: WorkloadSnapshot,
  pod: Pod,
  { target }: CauseContext,
): string[] {
  const obstacles = [
    ...(claimsOfPod(pod).length > 0
      ? ['Its volume may then stay attached to that node for 6 more minutes, or longer.']
      : []),
    ...(live?.spec.strategy?.type === 'Recreate'
      ? ['Do not upgrade or restart meanwhile: no new pod would start until this one has stopped.']
      : []),
  ];
  if (obstacles.length > 0 || server || isExtra) return obstacles;
  return [advise('To replace it now', ownCommand(target, 'restart'))];
}

/** A note for each pod on a dead node that its Deployment does without. */
export const describeLeftBehind = ({ workloads }: Snapshot, now: number): string[] =>
  workloads.flatMap((workload) =>
    workload.pods
      .filter((pod) => isOnDeadNode(pod) && isLeftBehind(workload, pod))
      .map(
        (pod) =>
          `${describeDeadNode(pod, now)}.\nThe Deployment replaces that pod, but it stays listed until the node returns or is removed.`,
      ),
  );
