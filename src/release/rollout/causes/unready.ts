import { advise, ownCommand } from '../../../cli/own-command.ts';
import type { Pod } from '../../../cluster/objects/objects.ts';
import { kubectlCommand } from '../../../shell/cluster-commands.ts';
import { nameContainer } from '../name-container.ts';
import { containerField } from '../pod-fields.ts';
import { awaitedInitContainer, containersOf, describePod, secondsSince } from '../pod-state.ts';
import { blockingPods, type WorkloadSnapshot } from '../snapshot.ts';
import {
  type CauseContext,
  containerFlag,
  type Explanation,
  eventsOfContainer,
  evidenceWithLog,
  logOf,
  type PossibleCause,
  quoteEvent,
} from './possible-cause.ts';

/** Describes a pod that is not ready for no clear reason. Such a cause alone does not end a rollout. */
export function unreadyCause(pod: Pod, context: CauseContext): PossibleCause {
  const { snapshot } = context;
  const { name, uid } = pod.metadata;
  const unready = containersOf(pod).filter(({ ready, state }) => !ready && state.running);
  const probed = unready.find((status) => probeEvents(pod, status.name, context).length > 0);
  const container = (probed ?? awaitedInitContainer(pod))?.name;
  const probes = container ? probeEvents(pod, container, context) : [];
  const { why, next, ...suspect } = explainWait(pod, container, probes.at(-1)?.message, context);
  const logs = containersOf(pod)
    .filter((status) => (container ?? status.name) === status.name)
    .flatMap((status) => logOf(snapshot, pod, status.name));
  return {
    key: `${uid}/unready`,
    group: `unready ${container} ${why}`,
    settles: 'never',
    suspect: { pod, container, ...suspect },
    diagnosis: {
      cause: 'not-ready',
      object: `Pod ${name}`,
      message: `${container ? nameContainer(pod, container, snapshot) : name} ${why}`,
      ...evidenceWithLog(probes.slice(-2).map(quoteEvent), logs),
      next,
    },
  };
}

const probeEvents = (pod: Pod, container: string, { snapshot }: CauseContext) =>
  eventsOfContainer(snapshot, pod, container, /^Unhealthy$/);

/** @param said the kubelet's newest message about a probe, such as "Readiness probe failed: …" */
function explainWait(
  pod: Pod,
  container: string | undefined,
  said: string | null | undefined,
  { snapshot, target }: CauseContext,
): Explanation {
  if (!container)
    return {
      why: `is not ready: ${describePod(pod, true, 0, snapshot.claims).reason}`,
      fields: [],
      next: '',
    };
  const next = advise('See its log', ownCommand(target, 'logs', ...containerFlag(container)));
  const probe = /^(\w+) probe/.exec(said ?? '')?.[1]?.toLowerCase();
  if (!probe)
    return {
      why: 'is still running, and the pod waits for it',
      fields: [containerField(pod, container, snapshot)],
      next,
    };
  return {
    why: `is not ready: its ${probe} probe fails`,
    fields: [containerField(pod, container, snapshot, `${probe}Probe`)],
    isSymptom: true,
    next,
  };
}

/**
 * Finds broken old pods that block an update forever: the controller waits for them to become ready
 * (https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#forced-rollback). Kubernetes
 * 1.35.0 to 1.35.3 also waits with Parallel, so we judge by whether the controller acts.
 */
export function findBlockedUpdates(
  workload: WorkloadSnapshot,
  context: CauseContext,
): PossibleCause[] {
  return blockingPods(workload).map((pod) => {
    const { name, uid } = pod.metadata;
    const { state, reason, restarts } = describePod(pod, true, 0);
    const fails = state === 'failing' || restarts > 0;
    return {
      key: `${uid}/blocked`,
      group: 'blocked',
      // Any other pod may still become ready.
      settles: fails ? 'blocked' : 'never',
      diagnosis: {
        cause: 'not-ready',
        object: `Pod ${name}`,
        message: `${name} still runs the earlier revision and ${fails ? 'fails' : 'is not ready'}; the StatefulSet does not replace it`,
        evidence: [reason],
        next: `Delete the pod; it comes back in the new revision and keeps its PVC: ${kubectlCommand(context.target, 'delete', 'pod', name)}`,
      },
    };
  });
}

/** Finds pods that still run after their grace period. Their replacements may have to wait. */
export function findStuckPods(pods: readonly Pod[], context: CauseContext): PossibleCause[] {
  return pods
    .filter((pod) => secondsSince(pod.metadata.deletionTimestamp, context.now) > overdueSeconds)
    .map(({ metadata, spec }) => ({
      key: `${metadata.uid}/stuck`,
      group: 'stuck',
      settles: 'blocked',
      diagnosis: {
        cause: 'not-ready',
        object: `Pod ${metadata.name}`,
        message: `${metadata.name} was told to stop but is still running`,
        evidence: [
          `its grace period ended at ${metadata.deletionTimestamp}`,
          ...(spec.nodeName ? [`on node ${spec.nodeName}`] : []),
          ...metadata.finalizers.map((finalizer) => `held by finalizer ${finalizer}`),
        ],
        next: `Check whether its node is healthy: ${kubectlCommand(context.target, 'describe', 'pod', metadata.name)}`,
      },
    }));
}

const overdueSeconds = 10;
