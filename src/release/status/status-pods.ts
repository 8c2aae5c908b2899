// What a status says about the pods, with or without helm's record.

import { counted } from '../../base/text.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { describeLeftovers } from '../pods/leftovers.ts';
import { apiPodsOf } from '../pods/running-pods.ts';
import { describePod, holdsDeletedClaim, type PodState } from '../rollout/pod-state.ts';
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

/** Such as "0 of 1 pods are ready; waiting for xerv-0 to be ready, for 12 minutes now". */
export function describeRollout(rollout: RolloutState, health: ReleaseHealth): string {
  const pods = countPods(rollout);
  return rollout.done ? pods : `${pods}; ${describeWait(rollout, health)}`;
}

/** Names a failure that the number of ready pods would hide, such as that of a bundled server. */
export function describeHiddenFailure(
  rollout: RolloutState,
  health: ReleaseHealth,
): string | undefined {
  const { ready, earlierReady, wanted, done } = rollout;
  if (health.health !== 'failing' || ready + earlierReady < wanted) return undefined;
  return done
    ? 'A pod of the release is failing.'
    : `The release is stuck, ${describeWait(rollout, health)}.`;
}

function describeWait({ waitingFor }: RolloutState, { waitedSeconds }: ReleaseHealth): string {
  const time = waitedSeconds && `, for ${Math.floor(waitedSeconds / 60)} minutes now`;
  return `waiting for ${waitingFor.join('; ')}${time ?? ''}`;
}

export function leftoverNotices({ workloads, claims }: Snapshot, target: Target): string[] {
  const pods = workloads.flatMap(({ leftovers = [] }) => leftovers);
  const holdsData = pods.some((pod) => holdsDeletedClaim(pod, claims));
  return describeLeftovers(pods, holdsData ? undefined : target);
}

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

/** The running pods that serve the API, and so need its protection. */
export const runningSpecs = ({ workloads }: Snapshot) =>
  apiPodsOf(workloads).flatMap(({ spec, status }) => (status.phase === 'Running' ? spec : []));

/** The workloads that an unfinished change or a take-over has left. They do not count for the health. */
export interface LeftWorkloads {
  readonly workloads: readonly WorkloadStatus[];
  readonly pods: readonly PodState[];
  /** The specs of their running pods that serve the API. */
  readonly specs: readonly Pod['spec'][];
  readonly notices: readonly string[];
}

export async function readLeftWorkloads(
  { api, now }: ReleaseReader,
  { namespace }: Target,
  left: readonly ManifestObject[],
  signal: AbortSignal | undefined,
): Promise<LeftWorkloads> {
  const shape = releaseShape(left);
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
