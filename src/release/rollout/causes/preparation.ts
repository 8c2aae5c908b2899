import type { Event, Pod } from '../../../cluster/objects/objects.ts';
import { getNode } from '../../../values/tree.ts';
import type { Assignment } from '../../events.ts';
import { fieldsQuotedIn, templateOf, workloadOf } from '../pod-fields.ts';
import { claimsOfPod } from '../pod-state.ts';
import { isCurrentPod, type Snapshot, wantedReplicas } from '../snapshot.ts';
import { withFix } from './container-values.ts';
import { explainMissingObject, lastClause, tooLittleMemory } from './never-started.ts';
import {
  type CauseContext,
  type Explanation,
  eventsOf,
  type PossibleCause,
  quoteEvent,
} from './possible-cause.ts';

/** The kubelet's reasons why a pod has no volumes or no sandbox yet. It keeps trying. */
const failed = /^Failed(?:AttachVolume|MapVolume|Mount|CreatePodSandBox)$/;
/** The kubelet reports these once the pod has both. */
const prepared = /^(?:Pulling|Pulled|Created|Started)$/;
/** The volume is still in use on another node. Kubernetes 1.37 has introduced the second form. */
const stillAttached = /Multi-Attach|Waiting for detach/;
/** The storage is slow, or its driver is starting. */
const slowStorage = /timed out|deadline exceeded|list of registered CSI drivers/i;

const mayPass = (said: string): boolean => stillAttached.test(said) || slowStorage.test(said);

const isAboutSandbox = (event: Event | undefined): boolean =>
  event?.reason === 'FailedCreatePodSandBox';

/** What still keeps the kubelet from starting the pod's containers, newest last. */
export function findPreparationFailures(pod: Pod, snapshot: Pick<Snapshot, 'events'>): Event[] {
  const events = eventsOf(snapshot, pod.metadata);
  const done = events.findLastIndex(({ reason }) => prepared.test(reason ?? ''));
  const failures = events.slice(done + 1).filter(({ reason }) => failed.test(reason ?? ''));
  // The kubelet creates the sandbox only after it has mounted all volumes.
  return isAboutSandbox(failures.at(-1)) ? failures.filter(isAboutSandbox) : failures;
}

/** Finds pods whose volumes cannot be mounted or whose sandbox cannot be created. */
export function findPreparationCauses(pod: Pod, context: CauseContext): PossibleCause[] {
  const failures = findPreparationFailures(pod, context.snapshot);
  if (failures.length === 0) return [];

  const { name, uid } = pod.metadata;
  const said = failures.map(({ message }) => (message ?? '').trim());
  const ofMissing = explainMissingObject(said.join('\n'), context);
  const lacksSandbox = !ofMissing && isAboutSandbox(failures.at(-1));
  const { why, fields, isFinal, missing, ...advice } = lacksSandbox
    ? explainSandbox(said.at(-1) ?? '', pod, context)
    : { ...explainVolume(said, pod, context), ...ofMissing };

  const failure = {
    cause: lacksSandbox ? 'no-sandbox' : 'unmounted-volume',
    settles: said.every(mayPass) ? 'never' : 'preparation',
  } as const;
  const { cause, settles } = missing ? ({ cause: 'config', settles: 'config' } as const) : failure;

  return [
    {
      key: `${uid}/preparation`,
      group: missing ? `preparation ${why}` : cause,
      settles: isFinal ? 'now' : settles,
      isTrouble: !isFinal && !missing,
      suspect: { pod, fields },
      missing,
      diagnosis: {
        cause,
        object: `Pod ${name}`,
        message: `${name} cannot start: ${why}`,
        evidence: failures.slice(-2).map(quoteEvent),
        ...advice,
      },
    },
  ];
}

function explainSandbox(said: string, pod: Pod, context: CauseContext): Explanation {
  if (tooLittleMemory.test(said))
    return {
      why: 'its memory limit is too low',
      fields: templateOf(pod, context.snapshot).spec.containers.map((_, index) => [
        ...['spec', 'containers', index],
        ...['resources', 'limits', 'memory'],
      ]),
      next: 'Raise the limit.',
    };
  return {
    why: `its sandbox cannot be created on ${pod.spec.nodeName}`,
    fields: [
      ...(/sysctl|\/proc\/sys\//.test(said) ? [['spec', 'securityContext', 'sysctls']] : []),
      ...(/no runtime for|runtime ?handler/i.test(said) ? [['spec', 'runtimeClassName']] : []),
    ],
    next: '',
  };
}

function explainVolume(said: readonly string[], pod: Pod, context: CauseContext): Explanation {
  const fields = fieldsQuotedIn(said.join('\n'), pod, context.snapshot, [['spec', 'volumes']]);
  const attached = said.findLast((message) => stillAttached.test(message));
  return {
    fields,
    ...((attached && explainHeldVolume(attached, pod, context)) || {
      why: `its volume cannot be mounted${lastClause(said.at(-1) ?? '')}`,
      next: '',
    }),
  };
}

/** Explains a volume that other pods of the same workload use on another node. Undefined if none does. */
function explainHeldVolume(
  said: string,
  pod: Pod,
  context: CauseContext,
): Omit<Explanation, 'fields'> | undefined {
  const { snapshot, failing } = context;
  const workload = workloadOf(pod, snapshot);
  const claim = snapshot.claims.find(({ spec }) => said.includes(`"${spec.volumeName}"`));
  const holders = (workload?.pods ?? []).filter(
    (other) =>
      other !== pod &&
      (said.split(/[\s,]+/).includes(other.metadata.name) ||
        (other.spec.nodeName !== pod.spec.nodeName &&
          other.status.phase === 'Running' &&
          claimsOfPod(other).includes(claim?.metadata.name ?? ''))),
  );
  const [holder] = holders;
  if (!workload || !holder) return undefined;

  const isLeaving = ({ metadata }: Pod) =>
    metadata.deletionTimestamp ||
    workload.replicaSets.some(
      (set) =>
        wantedReplicas(set) === 0 &&
        metadata.ownerReferences.some(({ uid }) => uid === set.metadata.uid),
    );
  if (holders.some(isLeaving)) return undefined;

  // The controller stops an old pod only once a new one is ready.
  const isFinal = holders.some((other) => !isCurrentPod(workload, other));
  const why = `${holder.metadata.name} holds its volume on another node${isFinal ? ', and stops only when a new pod is ready' : ''}`;
  if (workload.replicas > 1)
    return {
      why,
      isFinal,
      next: 'Several replicas can share only a volume with the access mode ReadWriteMany.',
    };

  // The API server refuses Recreate beside the settings of a rolling update.
  const rolling = ['updateStrategy', 'rollingUpdate'];
  const assignments: Assignment[] = [[['updateStrategy', 'type'], 'Recreate']];
  if (getNode(failing?.values, rolling)) assignments.push([rolling, null]);
  const step = 'Stop the old pod first, which takes XERV down during each upgrade';
  return { why, isFinal, ...withFix(context, step, assignments) };
}
