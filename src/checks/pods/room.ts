import type { CheckInput } from '../../facts/check-input.ts';
import { claims, placesByClaim } from '../../facts/reads/claims.ts';
import { nodes } from '../../facts/reads/nodes.ts';
import { storageClasses } from '../../facts/reads/storage-classes.ts';
import type { ClusterReader, ValueOf } from '../../facts/reads.ts';
import {
  type PlaceOptions,
  placePods,
  type Unplaced,
  type VolumeTopology,
} from '../../facts/scheduling/place.ts';
import type { ScheduledWorkload } from '../../facts/scheduling/workloads.ts';
import { findCordoned } from '../shared/cordons.ts';
import { findLostVolume, type LostVolume } from '../shared/lost-volumes.ts';
import { newClaims } from '../storage/claims.ts';
import { needsOneMore, type Rollouts, rolloutsOf } from './rollouts.ts';

export type Nodes = ValueOf<typeof nodes>;

/** What decides whether the pods fit on the nodes. */
export interface Room {
  readonly nodes: Nodes;
  /** The zones and nodes where each volume can be used, by the name of its PVC. */
  readonly volumes: ReadonlyMap<string, VolumeTopology>;
  /** Existing volumes that no node can use. They are not in `volumes`. */
  readonly lost: readonly LostVolume[];
  /** PVCs whose volume could not be read. In `volumes` they fit any node. */
  readonly unseen: readonly string[];
  /** Tells which pods the change replaces. */
  readonly rollouts: Rollouts;
}

/**
 * Reads the nodes, the places of the volumes, and the rollouts that the change starts.
 * @throws ReadError if the nodes cannot be read
 */
export async function findRoom(input: CheckInput, cluster: ClusterReader): Promise<Room> {
  const { objects } = input;
  const [clusterNodes, liveClaims, classes, rollouts] = await Promise.all([
    cluster.read(nodes),
    cluster.ifKnown(claims),
    newClaims(objects, []).length > 0 ? cluster.ifKnown(storageClasses) : undefined,
    rolloutsOf(input, cluster),
  ]);

  const volumes = placesByClaim(liveClaims);
  const lost = findLostVolumes(clusterNodes, volumes);
  // A new volume can be used in the zones and nodes of its StorageClass.
  for (const { name, storageClass } of newClaims(objects, [...volumes.keys()])) {
    const { zones = [], hosts = [] } = classOf(storageClass, classes) ?? {};
    volumes.set(name, { zones, hosts });
  }
  for (const { claim } of lost) volumes.delete(claim);

  const unseen = (liveClaims ?? []).filter(({ zones }) => zones === null).map(({ name }) => name);
  return { nodes: clusterNodes, volumes, lost, unseen, rollouts };
}

/** Finds the volumes whose node or zone is gone. Finds none unless every node was read. */
function findLostVolumes({ seen, total }: Nodes, volumes: Room['volumes']): readonly LostVolume[] {
  if (total === 0 || seen.length < total) return [];
  return [...volumes]
    .flatMap(([claim, volume]) => findLostVolume(claim, volume, seen))
    .filter(({ deadNodes }) => !deadNodes);
}

/** Simulates scheduling. Returns the first workload that does not fit, if there is one. */
export const tryPlacing = (
  { nodes, volumes }: Room,
  workloads: readonly ScheduledWorkload[],
  options: PlaceOptions = {},
): Unplaced | undefined => placePods(workloads, nodes.seen, { volumes, ...options });

/** Names the cordoned nodes with which a simulation would succeed. */
export const cordonedFor = (
  room: Room,
  simulate: (room: Room, options: PlaceOptions) => Unplaced | undefined,
): string[] =>
  findCordoned(room.nodes.seen, (seen) =>
    simulate({ ...room, nodes: { ...room.nodes, seen: [...seen] } }, { unseenNodes: 'empty' }),
  );

interface UpdateOptions extends PlaceOptions {
  /** Whether the pods restart even if the change itself does not replace them. */
  readonly restarts?: boolean;
}

/**
 * Simulates a rolling update, in which a Deployment starts an extra pod before it stops an old one.
 * @returns undefined if that pod fits or is not needed, or if some nodes are unknown
 */
export function tryUpdate(
  { action }: CheckInput,
  workloads: readonly ScheduledWorkload[],
  room: Room,
  { restarts = false, ...options }: UpdateOptions = {},
): Unplaced | undefined {
  const needsExtraPod = (workload: ScheduledWorkload) =>
    needsOneMore(workload, room.rollouts, restarts);
  if (!workloads.some(needsExtraPod) || !room.nodes.complete) return undefined;

  // The running pods stay where they are, and keep others away by their own rules.
  if (action === 'upgrade') {
    const extraPods = workloads
      .filter(needsExtraPod)
      .map((workload) => ({ ...workload, replicas: 1 }));
    return tryPlacing(room, extraPods, { ...options, ownPods: 'stay' });
  }

  // Before an install, the replicas need a place, too.
  const allPods = workloads.map((workload) =>
    needsExtraPod(workload) ? { ...workload, replicas: workload.replicas + 1 } : workload,
  );
  return tryPlacing(room, allPods, options);
}

/**
 * Finds the StorageClass of this name or, without a name, the only default class. Of several
 * defaults Kubernetes takes the newest, and their age is unknown.
 */
function classOf(name: string, classes: ValueOf<typeof storageClasses> = []) {
  if (name) return classes.find((one) => one.name === name);
  const defaults = classes.filter(({ isDefault }) => isDefault);
  return defaults.length === 1 ? defaults[0] : undefined;
}
