// Old pods can hold up a rollout, because their replacements wait until they are gone.
import type { Pod } from '../../../cluster/objects/objects.ts';
import { kubectlCommand } from '../../../shell/cluster-commands.ts';
import { describePod, secondsSince } from '../pod-state.ts';
import { blockingPods, type WorkloadSnapshot } from '../snapshot.ts';
import type { CauseContext, PossibleCause } from './possible-cause.ts';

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
      // A pod that does not fail may still become ready, so it never ends the rollout.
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

/** A pod counts as stuck this long after its `deletionTimestamp`, which is the end of its grace period. */
const overdueSeconds = 10;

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
