// What Kubernetes does about a pod on a dead node depends on its workload, and so does the advice.

import { describeLimit } from '../../../base/text.ts';
import { adviseRemovingNode, unreachableTaint } from '../../../checks/shared/dead-nodes.ts';
import { advise, ownCommand } from '../../../cli/own-command.ts';
import type { Pod } from '../../../cluster/objects/objects.ts';
import { tolerates } from '../../../facts/scheduling/nodes.ts';
import { type Diagnosis, deadNode, isClusterFault, manualFix } from '../../events.ts';
import { describeDeadNode, isOnDeadNode } from '../../pods/dead-node.ts';
import { ordinalOfPod } from '../../pods/running-pods.ts';
import { claimsOfPod } from '../pod-state.ts';
import { isLeftBehind, type Snapshot, type WorkloadSnapshot } from '../snapshot.ts';
import type { CauseContext, PossibleCause } from './possible-cause.ts';

/** Finds the pods that hold up a workload because their node does not answer. */
export function findDeadNodes(workload: WorkloadSnapshot, context: CauseContext): PossibleCause[] {
  const dead = workload.pods.filter((pod) => isOnDeadNode(pod) && !isLeftBehind(workload, pod));
  return dead.map((pod) => {
    const { name, uid } = pod.metadata;
    const { outlook, advice = [], helps = 'nothing', ...wait } = foretell(workload, pod, context);
    return {
      key: `${uid}/node`,
      group: `node ${pod.spec.nodeName} ${workload.name}`,
      ...wait,
      diagnosis: {
        cause: 'not-ready',
        object: `Pod ${name}`,
        message: describeDeadNode(pod, context.now),
        evidence: [],
        next: [outlook, ...advice, adviseRemovingNode(pod.spec.nodeName ?? '')].join('\n'),
        [manualFix]: outlook,
        [isClusterFault]: true,
        ...(!isRemovedMember(workload, pod) && { [deadNode]: helps }),
      },
    };
  });
}

/** Such a pod holds up a change, but the release does not lack it. */
const isRemovedMember = ({ kind, replicas }: WorkloadSnapshot, pod: Pod): boolean =>
  kind === 'StatefulSet' && ordinalOfPod(pod) >= replicas;

interface Outlook extends Pick<PossibleCause, 'settles' | 'isTrouble'> {
  /** What Kubernetes does next. */
  readonly outlook: string;
  readonly advice?: readonly string[];
  readonly helps?: Diagnosis[typeof deadNode];
}

function foretell(workload: WorkloadSnapshot, pod: Pod, { target }: CauseContext): Outlook {
  const never = 'Kubernetes replaces the pod only once the node returns or is removed.';
  if (isRemovedMember(workload, pod)) {
    const outlook =
      'The pod is no longer needed, but goes only once the node returns or is removed.';
    return { settles: 'blocked', isTrouble: true, outlook };
  }
  // A reboot passes within the wait for a trouble.
  if (workload.kind === 'StatefulSet')
    return { settles: 'blocked', isTrouble: true, outlook: never };
  // Recreate has stopped all pods. That outage gets the short wait, because a rollback ends it.
  if (pod.metadata.deletionTimestamp)
    return { settles: 'blocked', outlook: never, helps: 'rollback' };

  const obstacles = findObstacles(workload, pod);
  const meanwhile: Pick<Outlook, 'advice' | 'helps'> =
    obstacles.length > 0 || workload.server || workload.isExtra
      ? { advice: obstacles }
      : { advice: [advise('To replace it now', ownCommand(target, 'restart'))], helps: 'restart' };
  const seconds = secondsUntilEviction(pod);
  if (seconds === undefined) {
    const outlook = `The pod tolerates a dead node, so ${never}`;
    return { settles: 'blocked', isTrouble: true, outlook, ...meanwhile };
  }
  const outlook = `Kubernetes replaces the pod after ${describeLimit(seconds)} without an answer, unless most nodes are down.`;
  // The usual five minutes would end just as the successor comes.
  return { settles: 'never', isTrouble: true, outlook, ...meanwhile };
}

/** Admission gives every pod 300 s, unless it has a toleration of its own. Undefined means never. */
function secondsUntilEviction({ spec }: Pod): number | undefined {
  const toleration = spec.tolerations?.find((one) => tolerates(one, unreachableTaint));
  return toleration ? (toleration.tolerationSeconds ?? undefined) : 300;
}

function findObstacles({ live }: WorkloadSnapshot, pod: Pod): string[] {
  const volume =
    'The successor needs a node that can use its volume, which may stay attached for 6 more minutes.';
  const recreate =
    'Do not upgrade or restart meanwhile: no new pod would start until this one has stopped.';
  return [
    ...(claimsOfPod(pod).length > 0 ? [volume] : []),
    ...(live?.spec.strategy?.type === 'Recreate' ? [recreate] : []),
  ];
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

/** Warns a review that a StatefulSet cannot complete any rollout. */
export const warnOfDeadMembers = (pods: readonly Pod[], now: number): string[] =>
  pods
    .filter((pod) => isOnDeadNode(pod) && 'controller-revision-hash' in pod.metadata.labels)
    .map(
      (pod) =>
        `${describeDeadNode(pod, now)}. This change cannot finish until that node returns or is removed.`,
    );
