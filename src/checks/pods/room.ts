import type { CheckInput } from '../../facts/check-input.ts';
import { claims, placesByClaim } from '../../facts/reads/claims.ts';
import { nodes } from '../../facts/reads/nodes.ts';
import { storageClasses } from '../../facts/reads/storage-classes.ts';
import type { ClusterReader, ValueOf } from '../../facts/reads.ts';
import {
  canUse,
  type PlaceOptions,
  placePods,
  type Unplaced,
  type VolumeTopology,
} from '../../facts/scheduling/place.ts';
import type { ScheduledWorkload } from '../../facts/scheduling/workloads.ts';
import { type LostVolume, lostVolume } from '../shared/lost-volumes.ts';
import { newClaims } from '../storage/claims.ts';
import { needsOneMore, type Rollouts, rolloutsOf } from './rollouts.ts';

export type Nodes = ValueOf<typeof nodes>;

/** The nodes, the zones and nodes that volumes bind pods to, and which pods the change replaces. */
export interface Room {
  readonly nodes: Nodes;
  readonly volumes: ReadonlyMap<string, VolumeTopology>;
  /** Existing volumes that no node can use. They are not in `volumes`. */
  readonly lost: readonly LostVolume[];
  /** PVCs whose volume could not be read. In `volumes` they fit any node. */
  readonly unseen: readonly string[];
  readonly rollouts: Rollouts;
}

/** @throws ReadError if the nodes cannot be read */
export async function findRoom(input: CheckInput, cluster: ClusterReader): Promise<Room> {
  const { objects } = input;
  const [found, existing, classes, changes] = await Promise.all([
    cluster.read(nodes),
    cluster.ifKnown(claims),
    newClaims(objects, []).length > 0 ? cluster.ifKnown(storageClasses) : undefined,
    rolloutsOf(input, cluster),
  ]);
  const volumes = placesByClaim(existing);
  const lost = lostVolumes(found, volumes);
  // A new volume can be used in the zones and nodes of its StorageClass.
  for (const { name, storageClass } of newClaims(objects, [...volumes.keys()])) {
    const { zones = [], hosts = [] } = classOf(storageClass, classes) ?? {};
    volumes.set(name, { zones, hosts });
  }
  for (const { claim } of lost) volumes.delete(claim);
  const unseen = (existing ?? []).filter(({ zones }) => zones === null).map(({ name }) => name);
  return { nodes: found, volumes, lost, unseen, rollouts: changes };
}

/** Only known if every node was read. */
function lostVolumes({ seen, total }: Nodes, volumes: Room['volumes']): readonly LostVolume[] {
  if (total === 0 || seen.length < total) return [];
  return [...volumes]
    .filter(([, volume]) => !seen.some((node) => canUse(node, volume)))
    .map(([claim, volume]) => lostVolume(claim, volume));
}

export const tryPlacing = (
  { nodes, volumes }: Room,
  workloads: readonly ScheduledWorkload[],
  options: PlaceOptions = {},
): Unplaced | undefined => placePods(workloads, nodes.seen, { volumes, ...options });

/**
 * Places the extra pod of a Deployment that starts new pods before it stops old ones. In an upgrade,
 * the running pods stay where they are, and keep others away by their own rules.
 * @param restarts whether pods restart in any case
 * @returns undefined if there is room, or if no extra pod is needed
 */
export function tryUpdate(
  { action }: CheckInput,
  workloads: readonly ScheduledWorkload[],
  room: Room,
  restarts = false,
  options: PlaceOptions = {},
): Unplaced | undefined {
  const updated = workloads.filter((one) => needsOneMore(one, room.rollouts, restarts));
  if (updated.length === 0 || !room.nodes.complete) return undefined;
  return action === 'upgrade'
    ? tryPlacing(
        room,
        updated.map((one) => ({ ...one, replicas: 1 })),
        { ...options, ownPods: 'stay' },
      )
    : tryPlacing(
        room,
        workloads.map((one) =>
          updated.includes(one) ? { ...one, replicas: one.replicas + 1 } : one,
        ),
        options,
      );
}

/**
 * Without a name, uses the default class if there is exactly one. Of several, Kubernetes takes the
 * newest, and their age is unknown.
 */
function classOf(name: string, classes: ValueOf<typeof storageClasses> = []) {
  if (name) return classes.find((one) => one.name === name);
  const defaults = classes.filter(({ isDefault }) => isDefault);
  return defaults.length === 1 ? defaults[0] : undefined;
}
