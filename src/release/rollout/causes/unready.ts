import type { Pod } from '../../../cluster/objects/objects.ts';
import { kubectlCommand } from '../../../shell/cluster-commands.ts';
import { containersOf, describePod, secondsSince } from '../pod-state.ts';
import { blockingPods, isPodReady, logKey, type WorkloadSnapshot } from '../snapshot.ts';
import {
  type CauseContext,
  eventsOf,
  logMark,
  type PossibleCause,
  quoteEvent,
} from './possible-cause.ts';

/** Describes a pod that is not ready for no clear reason. Such a cause alone does not end a rollout. */
export function findUnreadyCauses(pod: Pod, context: CauseContext): PossibleCause[] {
  if (isPodReady(pod) || pod.metadata.deletionTimestamp) return [];
  const { name, uid } = pod.metadata;
  const probes = eventsOf(context.snapshot, pod.metadata, /^Unhealthy$/);
  const logs = containersOf(pod).flatMap((status) =>
    (context.snapshot.logs.get(logKey(name, status.name)) ?? []).map((line) => logMark + line),
  );
  // Such as "Readiness probe failed: …".
  const [, probe] = /^(\w+) probe/.exec(probes.at(-1)?.message ?? '') ?? [];
  const state = probe
    ? `its ${probe.toLowerCase()} probe fails`
    : describePod(pod, true, 0, context.snapshot.claims).reason;
  return [
    {
      key: `${uid}/unready`,
      group: `unready ${state}`,
      settles: 'never',
      diagnosis: {
        cause: 'not-ready',
        object: `Pod ${name}`,
        message: `${name} is not ready: ${state}`,
        evidence: [...probes.slice(-2).map(quoteEvent), ...logs].map(context.redact),
        next: `See why: ${kubectlCommand(context.target, 'describe', 'pod', name)}`,
      },
    },
  ];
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
        evidence: [reason].map(context.redact),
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
