import { adviseUncordon, describeCordoned } from '../../../checks/shared/cordons.ts';
import {
  adviseOnDeadPlace,
  describeLostVolume,
  type LostVolume,
  lostVolumeRemedies,
} from '../../../checks/shared/lost-volumes.ts';
import { conditionOf, type Event, type Pod } from '../../../cluster/objects/objects.ts';
import { kubectlCommand, onCluster } from '../../../shell/cluster-commands.ts';
import type { Path } from '../../../values/tree.ts';
import { lacksVolumeNode } from '../../volumes/read-lost-volumes.ts';
import { templateOf } from '../pod-fields.ts';
import { claimsOfPod } from '../pod-state.ts';
import { wereCordoned } from '../read-cordons.ts';
import { hadTaints } from '../read-nodes.ts';
import { isCurrentPod, readyXervPods, type WorkloadSnapshot } from '../snapshot.ts';
import { sectionOfClaim } from './claim-values.ts';
import { deadPodsOf } from './dead-node.ts';
import {
  type CauseContext,
  eventsOf,
  oneLine,
  type PossibleCause,
  quoteEvent,
} from './possible-cause.ts';
import { adviseOnTaints, areWorkersUnfit } from './taints.ts';

/** Events of autoscalers that are adding a node (cluster-autoscaler, Karpenter). */
export const scaleUpReasons = /^(?:TriggeredScaleUp|Nominated)$/;

const showsScaleUp = ({ reason }: Event): boolean =>
  reason === 'FailedScaleUp' || scaleUpReasons.test(reason ?? '');

/** Karpenter refuses with the scheduler's reason, `FailedScheduling`, but in words of its own. */
const isFromAutoscaler = ({ reason, message }: Event): boolean =>
  /^(?:TriggeredScaleUp|Nominated|NotTriggerScaleUp|FailedScaleUp)$/.test(reason ?? '') ||
  (reason === 'FailedScheduling' && /^Failed to schedule pod/.test(message ?? ''));

/** The scheduler's words in a cluster that has no nodes yet, or none any more. */
const noNodes = /no nodes available to schedule pods/;

/** Its words for a PVC that waits for its pod, in a class without a provisioner. */
const noFreeVolume = /didn't find available persistent volumes to bind/;

/** Its words for nodes whose storage driver reports too little capacity for a new volume. */
const lacksStorage = /enough free storage/;

/** Its words for the obstacles that one more node of the same kind removes. */
const lacksRoom = /Insufficient (?:cpu|memory)|pods? anti-affinity/;

/** A new node may remove other obstacles, too. But they may be mistakes, so no outage waits for it. */
function mayFitNewNode(said: string, { wasUp, snapshot }: CauseContext): boolean {
  const isDown = wasUp && readyXervPods(snapshot).length === 0;
  const others = [/Too many pods|topology spread|max volume count/, lacksLabels, hadTaints];
  return [lacksRoom, ...(isDown ? [] : others)].some((words) => words.test(said));
}

/** Whether labels, taints or cordons rule out every node, so that no pod can make room by stopping. */
function suitsNoNode(said: string): boolean {
  const reasons = said.replace(/ preemption:.*/s, '').split(/, (?=\d+ )/);
  return reasons.every((reason) =>
    [lacksLabels, hadTaints, wereCordoned].some((words) => words.test(reason)),
  );
}

/** Whether a pod waits for the first node of the cluster. */
export const awaitsFirstNode = ({ hasNoNodes = false }: PossibleCause): boolean => hasNoNodes;

const awaitsClaim = (said: string, pod: Pod, { snapshot }: CauseContext): boolean =>
  (/persistentvolumeclaim/i.test(said) && !/insufficient|affinity|taint/i.test(said)) ||
  (snapshot.releasedVolumes ?? []).some(({ claim }) => claimsOfPod(pod).includes(claim));

/** Finds pods that fit on no node. Pods that wait for a PVC are handled with the PVC. */
export function findSchedulingCauses(
  workload: WorkloadSnapshot,
  pod: Pod,
  context: CauseContext,
): PossibleCause[] {
  const scheduled = conditionOf(pod.status, 'PodScheduled');
  if (scheduled?.status !== 'False' || scheduled.reason !== 'Unschedulable') return [];
  const said = scheduled.message ?? '';
  if (awaitsClaim(said, pod, context)) return [];

  const answers = eventsOf(context.snapshot, pod.metadata).filter(isFromAutoscaler);
  const isScalingUp = scaleUpReasons.test(answers.at(-1)?.reason ?? '');
  // After a failed scale-up, the autoscaler may try another zone or node group.
  const hasTried = answers.some(showsScaleUp);
  const gracePeriod = hasTried ? 'newNode' : 'unschedulable';

  const { name, uid } = pod.metadata;
  const lost = context.snapshot.lostVolumes?.find(({ claim }) => claimsOfPod(pod).includes(claim));
  const {
    why,
    next,
    fields = [],
    decidingValues,
    cordonAdvice,
    awaitsDeadNode,
  }: Obstacle = lost
    ? explainLostVolume(lost, workload, pod, context)
    : withCordons(findObstacle(said, pod, context), said, pod, context);
  const isForGood = lost !== undefined || noFreeVolume.test(said);
  const lacksVolume = lacksVolumeNode(pod) || noFreeVolume.test(said);

  return [
    {
      key: `${uid}/${gracePeriod}`,
      group: `unschedulable ${said.replace(/\d+/g, '#')}${cordonAdvice ?? ''}`,
      settles: isScalingUp ? 'never' : gracePeriod,
      isTrouble: awaitsDeadNode ?? !isForGood,
      decidingValues: cordonAdvice ? undefined : decidingValues,
      queuesIn: lost || suitsNoNode(said) ? undefined : workload,
      ...(fields.length > 0 && {
        suspect: {
          pod,
          fields: fields.flatMap((field) => expand(field, pod, context)),
          isBlameless: cordonAdvice !== undefined || hasDeadTwin(workload),
        },
      }),
      hasNoNodes: noNodes.test(said),
      mayGetNode: hasTried
        ? !isScalingUp
        : mayFitNewNode(said, context) && !lacksVolume && answers.length === 0,
      diagnosis: {
        cause: 'unschedulable',
        object: `Pod ${name}`,
        message: isScalingUp
          ? `${name} is waiting for a node that the autoscaler is adding`
          : `${name} fits on no node${why ? `: ${why}` : ''}`,
        evidence: [oneLine(said), ...answers.map(quoteEvent)],
        next,
        ...(cordonAdvice && { uncordon: cordonAdvice }),
        ...(awaitsDeadNode && { manualFix: next, isClusterFault: true, deadNode: 'nothing' }),
      },
    },
  ];
}

/** Whether the same pod did fit until its node died, so that no value is at fault. */
const hasDeadTwin = (workload: WorkloadSnapshot): boolean =>
  deadPodsOf(workload).some((pod) => isCurrentPod(workload, pod));

function explainLostVolume(
  lost: LostVolume,
  { kind }: WorkloadSnapshot,
  { metadata }: Pod,
  { target }: CauseContext,
): Obstacle {
  const why = describeLostVolume(lost);
  if (lost.deadNodes) return { why, next: adviseOnDeadPlace(lost), awaitsDeadNode: true };
  const member = kind === 'StatefulSet' ? metadata.name : undefined;
  const lines = lostVolumeRemedies(lost, target.namespace, member).flatMap(({ text, command }) =>
    command ? [text, onCluster(target, command)] : [text],
  );
  return { why, next: lines.join('\n') };
}

/** Without the right to read Nodes, only the pod that last had the volume shows the dead node. */
function explainVolumeConflict(pod: Pod, { target, snapshot }: CauseContext): Obstacle {
  const claims = claimsOfPod(pod);
  const volumes = snapshot.claims
    .filter(({ metadata }) => claims.includes(metadata.name))
    .flatMap(({ spec }) => spec.volumeName ?? []);
  const where = `This shows where it can be used: ${kubectlCommand({ ...target, namespace: '' }, 'describe', 'pv', ...volumes)}`;
  const dead = snapshot.workloads
    .flatMap(deadPodsOf)
    .find((one) => claimsOfPod(one).some((name) => claims.includes(name)));
  return dead
    ? {
        why: `its volume was on node ${dead.spec.nodeName}, which does not answer`,
        next: `Bring that node back, or add one that can use the volume. ${where}`,
        awaitsDeadNode: true,
      }
    : {
        why: 'no node that can use its volume has room for it',
        next: `Make room on a node that can use the volume, or add one there. ${where}`,
      };
}

/** Names the size of each volume that the pod still needs. */
function explainLackOfStorage(pod: Pod, context: CauseContext): Obstacle {
  const pending = context.snapshot.claims.filter(
    ({ metadata, status }) =>
      status.phase === 'Pending' && claimsOfPod(pod).includes(metadata.name),
  );
  const sizes = pending.flatMap(({ spec }) => spec.resources.requests.storage ?? []).join(' and ');
  const section = pending.map((claim) => sectionOfClaim(claim, context)).find(Boolean);
  return {
    why: `none has enough free storage for its ${pending.length > 1 ? 'volumes' : 'volume'}${sizes && ` of ${sizes}`}`,
    next: `Add storage to a node, add a node, or ${section ? `lower ${section}.size` : 'request a smaller volume'}.`,
    decidingValues: section && [[section, 'size']],
  };
}

interface Obstacle extends Pick<PossibleCause, 'decidingValues'> {
  readonly why?: string;
  readonly next: string;
  /** The fields of the pod's specification that ask for what no node has. */
  readonly fields?: readonly string[];
  /** Set if cordoned nodes would have room for the pod. */
  readonly cordonAdvice?: string;
  /** Set if the pod's volume ties it to a node that does not answer. */
  readonly awaitsDeadNode?: true;
}

/** A cordon comes before any other obstacle, unless the cordoned nodes could not take the pod. */
function withCordons(
  other: Obstacle,
  said: string,
  { metadata }: Pod,
  { snapshot, target }: CauseContext,
): Obstacle {
  const [, count] = wereCordoned.exec(said) ?? [];
  const names = snapshot.cordons?.get(metadata.name);
  if (!count || names?.length === 0) return other;

  if (names) {
    const { text, command } = adviseUncordon(names);
    const cordonAdvice = `${text} ${onCluster(target, command)}`;
    return { ...other, why: describeCordoned(names, target), next: cordonAdvice, cordonAdvice };
  }

  // Only the scheduler's words are known, so the other obstacle may be the real one.
  const [nodes, them] = count === '1' ? ['1 node is', 'it'] : [`${count} nodes are`, 'them'];
  const ask = `Ask a cluster admin to uncordon ${them} once the maintenance is over.`;
  return other.why
    ? {
        ...other,
        why: `${nodes} cordoned, and elsewhere ${other.why}`,
        next: `${ask}\n${other.next}`,
      }
    : { why: `${nodes} cordoned`, next: ask };
}

/** Requests are a field of each container. */
function expand(field: string, pod: Pod, { snapshot }: CauseContext): Path[] {
  if (field !== 'requests') return [['spec', ...field.split('.')]];
  const { containers } = templateOf(pod, snapshot).spec;
  return containers.map((_, index) => ['spec', 'containers', index, 'resources', 'requests']);
}

/**
 * The scheduler's words for nodes that passed the tests of taints and labels. They count before
 * taints, because most clusters have tainted nodes that were never meant for the pod.
 */
const lateObstacles: readonly (Obstacle & { readonly words: RegExp })[] = [
  {
    words: /max volume count/,
    why: 'the nodes have as many volumes attached as they may',
    next: 'Add nodes, or free a node of other pods’ volumes.',
  },
  {
    words: /didn't match pod anti-affinity/,
    why: 'there are fewer free nodes than replicas that must run apart',
    next: 'Add nodes, lower replicaCount, or make the anti-affinity preferred instead of required.',
    fields: ['affinity.podAntiAffinity'],
  },
  {
    words: /Insufficient (?:cpu|memory)/,
    why: 'none has enough free CPU or memory',
    next: 'Add nodes or lower resources.requests.',
    fields: ['requests'],
  },
  {
    words: /Insufficient /,
    why: 'none has enough of a resource that it requests',
    next: 'Add nodes or lower resources.requests.',
    fields: ['requests'],
  },
  { words: /Too many pods/, why: 'the nodes run as many pods as they may', next: 'Add nodes.' },
  {
    words: /didn't satisfy existing pods anti-affinity/,
    why: 'the anti-affinity of other pods keeps it away',
    next: 'Add nodes, or relax the anti-affinity of those pods.',
  },
  {
    words: /didn't match pod affinity/,
    why: 'no free node is near the pods that its affinity requires',
    next: 'Start those pods, or make the affinity preferred instead of required.',
    fields: ['affinity.podAffinity'],
  },
  {
    words: /didn't match pod topology spread/,
    why: 'no free node meets its topologySpreadConstraints',
    next: 'Add nodes with the label that topologyKey names, or set whenUnsatisfiable to ScheduleAnyway.',
    fields: ['topologySpreadConstraints'],
  },
];

/** The second form is for an affinity that names its nodes. */
const lacksLabels = /node affinity|node selector|didn't satisfy plugin\(s\) \[NodeAffinity\]/;

const missingLabels: Obstacle = {
  why: 'none has the labels that it requires',
  next: 'Set nodeSelector and affinity to labels that nodes have.',
  fields: ['nodeSelector', 'affinity.nodeAffinity'],
};

function findObstacle(said: string, pod: Pod, context: CauseContext): Obstacle {
  const { target } = context;
  if (noNodes.test(said))
    return {
      why: 'the cluster has no nodes',
      next: 'Add a node, or see why your cluster’s autoscaler adds none.',
    };

  if (lacksVolumeNode(pod)) return explainVolumeConflict(pod, context);
  if (noFreeVolume.test(said))
    return {
      why: 'no free PersistentVolume fits its PVC',
      next: `Create a PersistentVolume of its class, or free one that is Released. See them all: ${kubectlCommand({ ...target, namespace: '' }, 'get', 'pv')}`,
    };

  if (lacksStorage.test(said)) return explainLackOfStorage(pod, context);
  const late = lateObstacles.find(({ words }) => words.test(said));
  if (late) return late;
  if (hadTaints.test(said)) {
    const next = adviseOnTaints(said, pod, context);
    if (!next) return missingLabels;
    // One tainted node, such as a control plane, must not hide that the others lack the pod's labels.
    const labels = lacksLabels.test(said) ? [['nodeSelector'], ['affinity', 'nodeAffinity']] : [];
    const decidingValues = areWorkersUnfit(said, pod, context)
      ? labels
      : [['tolerations'], ...labels];
    return { why: 'free nodes have taints that it does not tolerate', next, decidingValues };
  }
  if (lacksLabels.test(said)) return missingLabels;

  return {
    next: `See what the scheduler reports: ${kubectlCommand(target, 'describe', 'pod', pod.metadata.name)}`,
  };
}
