import { inEvictionOrder, restartWorkload, rollsByItself } from '../../apply/steps/restart-pods.ts';
import type { MemberEffect, Step } from '../../apply/steps/step.ts';
import type { Disruption } from '../../release/preview.ts';
import { type RunningWorkload, wantedReplicas } from '../../release/rollout/snapshot.ts';
import { describeRolling } from '../compare/disruption.ts';

/** Returns the step that replaces the pods of a workload as they are. */
export function restartStep(
  workload: RunningWorkload,
  precondition: NonNullable<Step['precondition']>,
): Step {
  const { kind, name, pods } = workload;
  const stopping = rollsByItself(workload) ? pods : inEvictionOrder(pods);
  return {
    kind: 'restart-pods',
    name: `restart the pods of ${kind} ${name}`,
    why: 'pods read Secrets and ConfigMaps only when they start',
    ...(rollsByItself(workload) && { doneText: `${kind} ${name} is told to restart its pods` }),
    writes: true,
    stops: stopping.map(({ metadata }) => metadata.name),
    members: effectOf(workload),
    precondition,
    run: (attempt) => {
      // New pods need the new Secrets, so a later failure must not delete them.
      attempt.progress.podsNeedCreatedSecrets = true;
      return restartWorkload(attempt, workload);
    },
  };
}

function effectOf(workload: RunningWorkload): MemberEffect | undefined {
  const { kind, live, isExtra } = workload;
  if (kind !== 'StatefulSet' || !live || isExtra) return undefined;
  return rollsByItself(workload)
    ? { kind: 'apply', replicas: wantedReplicas(live), spec: live.spec }
    : { kind: 'evict' };
}

export function describeRestart(running: RunningWorkload): Disruption {
  const workload = `${running.kind}/${running.name}`;
  if (running.live && rollsByItself(running))
    return describeRolling(workload, running.live, wantedReplicas(running.live), {
      isExtra: running.isExtra,
    });
  return {
    workload,
    restarts: running.pods.length,
    atOnce: 1,
    message: 'all pods restart, one at a time',
  };
}
