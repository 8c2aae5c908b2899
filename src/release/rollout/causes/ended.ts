import type { Pod } from '../../../cluster/objects/objects.ts';
import { endReason, hasEnded } from '../../pods/leftovers.ts';
import { containersOf, secondsSince } from '../pod-state.ts';
import { isCurrentPod, readyNewPods, type WorkloadSnapshot } from '../snapshot.ts';
import {
  adviseDeletingPod,
  type CauseContext,
  oneLine,
  type PossibleCause,
} from './possible-cause.ts';

/** Describes a StatefulSet's pod that its node has ended. Its containers only say that they were killed. */
export function endedCause(pod: Pod, context: CauseContext): PossibleCause {
  const { name, uid } = pod.metadata;
  return {
    key: `${uid}/ended`,
    group: `ended ${endReason(pod)}`,
    settles: 'never',
    diagnosis: {
      cause: 'evicted',
      object: `Pod ${name}`,
      message: `${name} was stopped by its node (${endReason(pod)})`,
      evidence: evidenceOf(pod),
      next: adviseDeletingPod(
        'If the StatefulSet does not replace it, delete it; it keeps its PVC',
        pod,
        context,
      ),
    },
  };
}

/** Older leftovers say nothing about the pods that are missing now. */
const recentSeconds = 600;
const ageOf = ({ metadata }: Pod, now: number) => secondsSince(metadata.creationTimestamp, now);

/** The kubelet's words for a pod that it evicts or refuses because a resource has run out. */
const lacksResource = /^OutOf|low on resource|exceeds|Pressure/;

/** Finds a Deployment that lacks ready pods because nodes stop the replacements, too. */
export function findRepeatedEnds(
  workload: WorkloadSnapshot,
  context: CauseContext,
): PossibleCause[] {
  const { name, replicas, leftovers = [] } = workload;
  const ready = readyNewPods(workload);
  const { now } = context;
  const recent = leftovers
    .filter((pod) => isCurrentPod(workload, pod) && ageOf(pod, now) < recentSeconds)
    .sort((one, other) => ageOf(one, now) - ageOf(other, now));
  const [newest] = recent;
  // One shutdown of a node can end all pods once.
  if (!newest || ready.length >= replicas || recent.length <= replicas) return [];

  const ranOut = lacksResource.test(`${endReason(newest)} ${newest.status.message}`);
  return [
    {
      key: `${name}/ended`,
      group: `ended ${name}`,
      settles: 'preparation',
      suspect: { pod: newest, fields: [] },
      diagnosis: {
        cause: 'evicted',
        object: `Pod ${newest.metadata.name}`,
        message: `nodes keep stopping the pods of ${name}: ${recent.length} so far (${endReason(newest)})`,
        evidence: evidenceOf(newest),
        next: ranOut
          ? 'Raise the request and limit of that resource under resources in the values, or make room on the node.'
          : '',
      },
    },
  ];
}

/** Finds a workload whose pods the nodes refuse for a sysctl, unless one node has admitted a pod. */
export function findForbiddenSysctl(
  workload: WorkloadSnapshot,
  context: CauseContext,
): PossibleCause | undefined {
  const { name, replicas, pods, leftovers = [] } = workload;
  const { now, isNewPod = () => true } = context;
  const current = [...pods, ...leftovers].filter((pod) => isCurrentPod(workload, pod));
  const refused = current
    .filter((pod) => ageOf(pod, now) < recentSeconds)
    .findLast((pod) => endReason(pod) === 'SysctlForbidden' && isNewPod(pod));
  const isAdmitted = (pod: Pod) => !hasEnded(pod) && containersOf(pod).length > 0;
  if (!refused || replicas === 0 || current.some(isAdmitted)) return undefined;
  const [, sysctl = ''] = /sysctl: "([^"]+)"/.exec(refused.status.message ?? '') ?? [];
  return {
    key: `${name}/sysctl`,
    group: `ended ${name}`,
    settles: 'now',
    suspect: { pod: refused, fields: [['spec', 'securityContext', 'sysctls']] },
    diagnosis: {
      cause: 'evicted',
      object: `Pod ${refused.metadata.name}`,
      message: `no node has admitted a new pod of ${name}: ${sysctl ? `the sysctl ${sysctl}` : 'a sysctl'} is forbidden`,
      evidence: evidenceOf(refused),
      next: 'Remove that sysctl, or ask a cluster admin to allow it on the nodes. Kubernetes keeps creating pods that fail until you correct this or roll back.',
    },
  };
}

function evidenceOf({ spec, status }: Pod): string[] {
  return [oneLine(status.message), spec.nodeName ? `on node ${spec.nodeName}` : ''].filter(Boolean);
}
