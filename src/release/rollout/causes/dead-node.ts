// What Kubernetes does about a pod on a dead node depends on its workload, and so does the advice.

import { describeLimit } from '../../../base/text.ts';
import { adviseRemovingNode, unreachableTaint } from '../../../checks/shared/dead-nodes.ts';
import { advise, ownCommand } from '../../../cli/own-command.ts';
import type { Pod } from '../../../cluster/objects/objects.ts';
import { tolerates } from '../../../facts/scheduling/nodes.ts';
import type { Diagnosis } from '../../events.ts';
import { describeDeadNode, isOnDeadNode } from '../../pods/dead-node.ts';
import { ordinalOfPod } from '../../pods/running-pods.ts';
import { claimsOfPod } from '../pod-state.ts';
import { isLeftBehind, isPodReady, type Snapshot, type WorkloadSnapshot } from '../snapshot.ts';
import { adviseDeletingPod, type CauseContext, type PossibleCause } from './possible-cause.ts';

/** Adds the nodes that are or were dead to the other causes. Their pods report nothing new, so no other cause may name those. */
export function withNodeOutages(
  others: readonly PossibleCause[],
  context: CauseContext,
): PossibleCause[] {
  const { workloads } = context.snapshot;
  const past = workloads.flatMap((workload) => findPastOutages(workload, context));
  const explained = [
    ...workloads.flatMap(deadPodsOf).map(({ metadata }) => `Pod ${metadata.name}`),
    ...past.map(({ diagnosis }) => diagnosis.object),
  ];
  return [
    ...workloads.flatMap((workload) => findDeadNodes(workload, context)),
    ...past,
    ...others.filter(({ diagnosis }) => !explained.includes(diagnosis.object)),
  ];
}

export const deadPodsOf = ({ pods }: WorkloadSnapshot): Pod[] => pods.filter(isOnDeadNode);

/** Finds the pods that hold up a workload because their node does not answer. */
function findDeadNodes(workload: WorkloadSnapshot, context: CauseContext): PossibleCause[] {
  const dead = deadPodsOf(workload).filter((pod) => !isLeftBehind(workload, pod));
  return dead.map((pod) => {
    const { outlook, advice = [], helps = 'nothing', ...wait } = foretell(workload, pod, context);
    return outageOf(workload, pod, wait, {
      message: describeDeadNode(pod, context.now),
      next: [
        outlook,
        ...advice,
        adviseRemovingNode(pod.spec.nodeName ?? ''),
        ...adviseOnReturn(workload, pod, context),
      ].join('\n'),
      manualFix: outlook,
      ...(!isRemovedMember(workload, pod) && { deadNode: helps }),
    });
  });
}

/** Finds the pods that do not serve yet, although their node has returned or was deleted. */
function findPastOutages(workload: WorkloadSnapshot, context: CauseContext): PossibleCause[] {
  return workload.pods.flatMap((pod) => {
    const { name, deletionTimestamp } = pod.metadata;
    const isDeleted = pod.nodeState === 'deleted';
    if (deletionTimestamp || !(isDeleted || pod.nodeState === 'returned')) return [];

    const next = isDeleted
      ? 'Kubernetes replaces the pod in about a minute.'
      : adviseReplacing('If it stays so for a minute, replace the pod', workload, pod, context);
    const end = isDeleted ? 'was deleted' : 'has returned, but the pod is not ready';
    const wait = { settles: 'never' } as const;
    return outageOf(workload, pod, wait, {
      message: `Node ${pod.spec.nodeName} of pod ${name} ${end}`,
      next,
      manualFix: next,
      deadNode: isDeleted || workload.server ? 'nothing' : 'restart',
    });
  });
}

type Wait = Pick<PossibleCause, 'settles' | 'isTrouble'>;

/** The key stays the same when the node returns, because it is still the same outage. */
function outageOf(
  workload: WorkloadSnapshot,
  { metadata, spec }: Pod,
  wait: Wait,
  words: Pick<Diagnosis, 'message' | 'next' | 'manualFix' | 'deadNode'>,
): PossibleCause {
  const object = `Pod ${metadata.name}`;
  return {
    key: `${metadata.uid}/node`,
    group: `node ${spec.nodeName} ${workload.name}`,
    ...wait,
    diagnosis: { cause: 'not-ready', object, evidence: [], isClusterFault: true, ...words },
  };
}

/** Such a pod holds up a change, but the release does not lack it. */
const isRemovedMember = ({ kind, replicas }: WorkloadSnapshot, pod: Pod): boolean =>
  kind === 'StatefulSet' && ordinalOfPod(pod) >= replicas;

interface Outlook extends Wait {
  /** What Kubernetes does next. */
  readonly outlook: string;
  readonly advice?: readonly string[];
  readonly helps?: Diagnosis['deadNode'];
}

function foretell(
  workload: WorkloadSnapshot,
  pod: Pod,
  { snapshot, target }: CauseContext,
): Outlook {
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
    workload.server || workload.isExtra || !isRestartHarmless(workload, snapshot)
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

/** A restart replaces the healthy replicas, too, and any pod of the release may stand in its way. */
const isRestartHarmless = ({ pods }: WorkloadSnapshot, { workloads }: Snapshot): boolean =>
  !pods.some(isPodReady) &&
  workloads.every((one) => deadPodsOf(one).every((pod) => findObstacles(one, pod).length === 0));

/** The mark can outlast the outage. */
function adviseOnReturn(workload: WorkloadSnapshot, pod: Pod, context: CauseContext): string[] {
  if (pod.nodeState !== 'presumed-dead' || pod.metadata.deletionTimestamp) return [];
  const text = 'Could not read the Node. If it has returned, replace the pod';
  return [adviseReplacing(text, workload, pod, context)];
}

/** Unlike a deletion, a restart saves the pod's pipelines. */
function adviseReplacing(
  text: string,
  workload: WorkloadSnapshot,
  pod: Pod,
  context: CauseContext,
): string {
  if (workload.server) return adviseDeletingPod(text, pod, context);
  const skip = isOnDeadNode(pod) && recreates(workload) ? ['--skip-check', 'XV-304=returned'] : [];
  return `${text}: ${ownCommand(context.target, 'restart', ...skip)}`;
}

const recreates = ({ live }: WorkloadSnapshot): boolean => live?.spec.strategy?.type === 'Recreate';

/** Admission gives every pod 300 s, unless it has a toleration of its own. Undefined means never. */
function secondsUntilEviction({ spec }: Pod): number | undefined {
  const toleration = spec.tolerations?.find((one) => tolerates(one, unreachableTaint));
  return toleration ? (toleration.tolerationSeconds ?? undefined) : 300;
}

function findObstacles(workload: WorkloadSnapshot, pod: Pod): string[] {
  const volume =
    'The successor needs a node that can use its volume, which may stay attached for 6 more minutes.';
  const recreate =
    'Do not upgrade or restart meanwhile: no new pod would start until this one has stopped.';
  return [
    ...(claimsOfPod(pod).length > 0 ? [volume] : []),
    ...(recreates(workload) ? [recreate] : []),
  ];
}

/** A note for each pod on a dead node that its Deployment does without. */
export const describeLeftBehind = ({ workloads }: Snapshot, now: number): string[] =>
  workloads.flatMap((workload) =>
    deadPodsOf(workload)
      .filter((pod) => isLeftBehind(workload, pod))
      .map(
        (pod) =>
          `${describeDeadNode(pod, now)}.\nThe Deployment replaces that pod, but it stays listed until the node returns or is removed.`,
      ),
  );
