import type { ServerName } from '../../base/backends.ts';
import type { LostVolume } from '../../checks/shared/lost-volumes.ts';
import type { ReleasedVolumes } from '../../checks/shared/released-volumes.ts';
import type { ManifestObject, WorkloadKind } from '../../cluster/objects/manifest.ts';
import {
  conditionOf,
  type Event,
  type Node,
  type PersistentVolumeClaim,
  type Pod,
  type Workload,
} from '../../cluster/objects/objects.ts';
import { hasEnded } from '../pods/leftovers.ts';
import { ordinalOfPod } from '../pods/running-pods.ts';

/** A workload of the release with its ReplicaSets and pods, read at one moment. */
export interface WorkloadSnapshot {
  readonly kind: WorkloadKind;
  readonly name: string;
  /** Set if it runs a bundled Redis or NATS instead of XERV. */
  readonly server?: ServerName | undefined;
  /** Set if it is the user's own, such as a worker in `extraObjects`. */
  readonly isExtra?: boolean | undefined;
  /** undefined if it does not exist. */
  readonly live: Workload | undefined;
  /** How many pods it should have, according to the live object or else helm's record. */
  readonly replicas: number;
  /** Only for Deployments. */
  readonly replicaSets: readonly Workload[];
  readonly pods: readonly Pod[];
  /** Pods of a Deployment that have ended. They are not among `pods`. */
  readonly leftovers?: readonly Pod[];
  /** Pods with its labels that it does not own, such as those of the workload that it replaces. */
  readonly strangers?: readonly Pod[];
}

/** As much of a workload as its restart needs. */
export type RunningWorkload = Pick<WorkloadSnapshot, 'kind' | 'name' | 'live' | 'pods' | 'isExtra'>;

export interface NodeList {
  readonly items: readonly Node[];
  /** False if the cluster has more nodes than one page holds. */
  readonly isWhole: boolean;
}

/** The live state of a release at one moment. */
export interface Snapshot {
  readonly workloads: readonly WorkloadSnapshot[];
  readonly claims: readonly PersistentVolumeClaim[];
  /** The manifest, whose objects may still create what a pod lacks. */
  readonly objects?: readonly ManifestObject[];
  /** Events of objects that look wrong. */
  readonly events: readonly Event[];
  /** Last log lines of failed containers, not yet masked, and keyed by {@link logKey}. */
  readonly logs: ReadonlyMap<string, readonly string[]>;
  /** Names of the cluster's StorageClasses; undefined if not needed or not readable. */
  readonly storageClasses?: readonly string[];
  /** Names of the pending PVCs for which no provisioner makes a volume. */
  readonly staticClaims?: readonly string[];
  readonly releasedVolumes?: readonly ReleasedVolumes[];
  /** Volumes of pending pods that no node can use. */
  readonly lostVolumes?: readonly LostVolume[];
  /** Set if taints keep a pod away, and the nodes are readable. */
  readonly nodes?: NodeList | undefined;
  /** The cordoned nodes that would have room, by pending pod. Without an entry, that is unknown. */
  readonly cordons?: ReadonlyMap<string, readonly string[]>;
  /** Architectures such as `amd64` by node, for the readable nodes on which a container fails. */
  readonly architectures?: ReadonlyMap<string, string>;
}

export function xervWorkloads({ workloads }: Snapshot): WorkloadSnapshot[] {
  return workloads.filter(({ server, isExtra }) => !server && !isExtra);
}

export const readyXervPods = (snapshot: Snapshot): Pod[] =>
  xervWorkloads(snapshot).flatMap(({ pods }) => pods.filter(isPodReady));

export function logKey(pod: string, container: string): string {
  return `${pod}/${container}`;
}

/** Whether the controller has seen the newest specification. */
export function isObserved(workload: Workload): boolean {
  return (workload.status?.observedGeneration ?? 0) >= (workload.metadata.generation ?? 0);
}

/** The wanted number of pods. Kubernetes' default is 1. */
export function wantedReplicas(workload: Workload | undefined): number {
  return workload?.spec.replicas ?? 1;
}

/** The ReplicaSet of a Deployment's newest revision. */
function newestReplicaSet(replicaSets: readonly Workload[]): Workload | undefined {
  const revision = (set: Workload) =>
    Number(set.metadata.annotations['deployment.kubernetes.io/revision'] ?? 0);
  return replicaSets.reduce<Workload | undefined>(
    (newest, set) => (newest && revision(newest) >= revision(set) ? newest : set),
    undefined,
  );
}

/**
 * The object that creates the newest pods: the StatefulSet, or a Deployment's newest ReplicaSet.
 */
export function podControllerOf({
  kind,
  live,
  replicaSets,
}: WorkloadSnapshot): Workload | undefined {
  return kind === 'Deployment' ? newestReplicaSet(replicaSets) : live;
}

/** Whether pods are missing: the API server may refuse them. */
export function lacksPods(workload: WorkloadSnapshot): boolean {
  const controller = podControllerOf(workload);
  const made =
    workload.kind === 'Deployment' ? (controller?.status?.replicas ?? 0) : workload.pods.length;
  return made < wantedReplicas(controller ?? workload.live);
}

/**
 * Whether a pod is of the newest revision; false until the controller has seen the newest
 * specification.
 */
export function isCurrentPod(workload: WorkloadSnapshot, pod: Pod): boolean {
  const { live } = workload;
  if (!live || !isObserved(live)) return false;
  if (workload.kind === 'Deployment') {
    const newest = newestReplicaSet(workload.replicaSets);
    return pod.metadata.ownerReferences.some((owner) => owner.uid === newest?.metadata.uid);
  }
  const revision = live.status?.updateRevision;
  return !revision || pod.metadata.labels['controller-revision-hash'] === revision;
}

/**
 * Whether a Deployment goes on without this pod, because it is deleted or outdated. A StatefulSet never
 * does. Recreate keeps every ReplicaSet at zero until all old pods have stopped, and only then makes the new one.
 */
export function isLeftBehind(workload: WorkloadSnapshot, pod: Pod): boolean {
  const { kind, live, replicas, replicaSets } = workload;
  if (kind !== 'Deployment') return false;
  if (isCurrentPod(workload, pod) && !pod.metadata.deletionTimestamp) return false;
  const recreates = live?.spec.strategy?.type === 'Recreate' && replicas > 0;
  return !recreates || replicaSets.some((set) => wantedReplicas(set) > 0);
}

/** Whether a pod comes back in its old revision, because it is below its StatefulSet's partition. */
export function isBelowPartition({ live }: WorkloadSnapshot, pod: Pod): boolean {
  return ordinalOfPod(pod) < (live?.spec.updateStrategy?.rollingUpdate?.partition ?? 0);
}

/** A StatefulSet's pods of an earlier revision that are not ready. */
export function brokenOldPods(workload: WorkloadSnapshot): Pod[] {
  const { kind, live, pods } = workload;
  if (kind !== 'StatefulSet' || !live || !isObserved(live)) return [];
  return pods
    .filter((pod) => !isCurrentPod(workload, pod) && !isBelowPartition(workload, pod))
    .filter((pod) => !isPodReady(pod) && !pod.metadata.deletionTimestamp);
}

/** Whether the controller waits for a ready pod to stay ready for `minReadySeconds`. */
export const hasUnavailableReadyPods = ({ live }: WorkloadSnapshot): boolean =>
  (live?.status?.availableReplicas ?? 0) < (live?.status?.readyReplicas ?? 0);

/** The broken old pods, unless the StatefulSet is busy with another pod: then they only wait their turn. */
export function blockingPods(workload: WorkloadSnapshot): Pod[] {
  const isBusy =
    hasUnavailableReadyPods(workload) ||
    workload.pods.some(
      (pod) => pod.metadata.deletionTimestamp || (isCurrentPod(workload, pod) && !isPodReady(pod)),
    );
  return isBusy ? [] : brokenOldPods(workload);
}

export function isPodReady(pod: Pod): boolean {
  return (
    !pod.metadata.deletionTimestamp &&
    !hasEnded(pod) &&
    conditionOf(pod.status, 'Ready', 'True') !== undefined
  );
}

export const readyNewPods = (workload: WorkloadSnapshot): Pod[] =>
  workload.pods.filter((pod) => isCurrentPod(workload, pod) && isPodReady(pod));
