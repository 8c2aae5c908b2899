// What a status says about the pods, with or without helm's record.

import { servers } from '../../base/backends.ts';
import type { Problem } from '../../base/errors.ts';
import { counted } from '../../base/text.ts';
import { type CurrentObjects, stayingBehind } from '../../cluster/objects/current-objects.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { describeLeftovers } from '../pods/leftovers.ts';
import { describePod } from '../rollout/pod-state.ts';
import { readSnapshot, releaseShape } from '../rollout/read-snapshot.ts';
import { countPods, type RolloutState } from '../rollout/rollout-state.ts';
import { type Snapshot, type WorkloadSnapshot, xervWorkloads } from '../rollout/snapshot.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import type { ReleaseHealth } from './health.ts';

/** Number of ready and updated pods of a workload. */
export interface WorkloadStatus {
  readonly kind: string;
  readonly name: string;
  readonly ready: number;
  readonly wanted: number;
  readonly updated: number;
}

/** A bundled server that someone scaled to zero has no pod that could look wrong. */
export function stoppedServerProblems(snapshot: Snapshot, target: Target): Problem[] {
  if (podsOf(snapshot).length === 0) return [];
  return snapshot.workloads.flatMap(({ server, name, replicas }) =>
    server && replicas === 0
      ? {
          message: `${servers[server].product} is not running: Deployment ${name} is scaled to zero.`,
          next: `Start it: ${kubectlCommand(target, 'scale', `deployment/${name}`, '--replicas=1')}`,
        }
      : [],
  );
}

/** Such as "0 of 1 pods are ready; waiting for xerv-0 to be ready, for 12 minutes now". */
export function describeRollout(rollout: RolloutState, { waitedSeconds }: ReleaseHealth): string {
  const { waitingFor } = rollout;
  const pods = countPods(rollout);
  if (waitingFor.length === 0) return pods;
  const time = waitedSeconds && `, for ${Math.floor(waitedSeconds / 60)} minutes now`;
  return `${pods}; waiting for ${waitingFor.join('; ')}${time ?? ''}`;
}

export const leftoverNotices = ({ workloads }: Snapshot, target: Target) =>
  describeLeftovers(
    workloads.flatMap(({ leftovers = [] }) => leftovers),
    target,
  );

export const podsOf = (snapshot: Snapshot) => xervWorkloads(snapshot).flatMap(({ pods }) => pods);

export function toWorkloadStatus({ kind, name, live, replicas }: WorkloadSnapshot): WorkloadStatus {
  return {
    kind,
    name,
    ready: live?.status?.readyReplicas ?? 0,
    wanted: replicas,
    updated: live?.status?.updatedReplicas ?? 0,
  };
}

export const runningSpecs = (snapshot: Snapshot) =>
  podsOf(snapshot).flatMap(({ spec, status }) => (status.phase === 'Running' ? spec : []));

/** Reads the workloads that an unfinished change or a take-over has left. They do not count for the health. */
export async function readLeftWorkloads(
  { api, now }: ReleaseReader,
  { namespace }: Target,
  current: CurrentObjects,
  signal: AbortSignal | undefined,
) {
  const shape = releaseShape(stayingBehind(current, current.recorded));
  const read = await readSnapshot(api, namespace, shape, signal);
  const workloads = read.ok ? read.value.workloads.filter(({ pods }) => pods.length > 0) : [];
  return {
    workloads: workloads.map(toWorkloadStatus),
    pods: workloads.flatMap(({ pods }) => pods.map((pod) => describePod(pod, false, now()))),
    specs: read.ok ? runningSpecs(read.value) : [],
    notices: workloads.map(
      ({ kind, name, pods }) =>
        `${kind} ${name} still has ${counted(pods.length, 'pod')}, but is not part of this revision.`,
    ),
  };
}
