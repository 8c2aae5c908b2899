import { counted } from '../../base/text.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { isPodReady } from '../rollout/snapshot.ts';
import type { Target } from '../target.ts';

/**
 * Warns of pods whose readiness gate GKE has opened after ten minutes without a passed health check.
 * GKE never updates an open gate, so the load balancer may have reached the pods since.
 */
export function describeTimedOutGates(xervPods: readonly Pod[], target: Target): string[] {
  // GKE also opens the gate of a pod that keeps crashing, which does not make it ready.
  const names = xervPods
    .filter(isPodReady)
    .filter(({ status }) =>
      status.conditions.some((one) => one.reason === 'LoadBalancerNegTimeout'),
    )
    .map(({ metadata }) => metadata.name);
  const [first, second] = names;
  if (!first) return [];

  const pods = second ? counted(names.length, 'pod') : `pod ${first}`;
  const lines = [
    `GKE marked ${pods} ready without a passed health check of the load balancer.`,
    'GKE’s wait timed out, so requests through the load balancer may fail. Check the backends’ health in Google Cloud.',
    'A pod keeps this warning until it is replaced, even if the health check passes later.',
    `See the pod’s conditions: ${kubectlCommand(target, 'describe', 'pod', first)}`,
  ];
  return [lines.join('\n')];
}
