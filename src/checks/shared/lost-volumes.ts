import { unique } from '../../base/text.ts';
import type { NodeFact, Taint } from '../../facts/scheduling/nodes.ts';
import { canUse, type VolumeTopology } from '../../facts/scheduling/place.ts';
import { cmd } from '../../shell/command.ts';
import { orIf } from '../results.ts';
import type { Remedy } from '../types.ts';
import { describeDeadNodes, isUnreachable } from './dead-nodes.ts';

/** The volume of a PVC that no node of the cluster can use: its node or its whole zone is gone, or dead. */
export interface LostVolume {
  readonly claim: string;
  readonly boundTo: 'node' | 'zone';
  /** The names of those that can use it. */
  readonly places: readonly string[];
  /** Set if the nodes that can use it are still in the cluster, but do not answer. */
  readonly deadNodes?: readonly string[];
}

/** Names where a volume can be used: a node's name says more than its zone. No places means anywhere. */
export function placesOf({
  zones,
  hosts,
  labels = {},
}: VolumeTopology): Pick<LostVolume, 'boundTo' | 'places'> {
  const nodes = hosts.length > 0 ? hosts : Object.values(labels)[0];
  return nodes ? { boundTo: 'node', places: nodes } : { boundTo: 'zone', places: zones };
}

type KnownNode = Pick<NodeFact, 'name' | 'labels'> & {
  readonly taints: readonly Pick<Taint, 'key'>[];
};

/**
 * Judges a volume, for XV-801 and for a diagnosis. A Node with the right name counts even without the label
 * that the volume asks for, because a driver sets its label only once its own pod runs there.
 * @param nodes must include every node that has one of the volume's labels or names
 */
export function findLostVolume(
  claim: string,
  volume: VolumeTopology,
  nodes: readonly KnownNode[],
): LostVolume[] {
  const where = placesOf(volume);
  const homes = nodes.filter((node) => canUse(node, volume) || where.places.includes(node.name));
  if (!homes.every(({ taints }) => isUnreachable(taints))) return [];
  const deadNodes = unique(homes.map(({ name }) => name));
  return [{ claim, ...where, ...(deadNodes.length > 0 && { deadNodes }) }];
}

const names = ({ places }: LostVolume) => places.join(' or ');

/** A clause, without the full stop. */
export function describeLostVolume(volume: LostVolume): string {
  const { claim, boundTo, deadNodes } = volume;
  const start = `the volume of PVC ${claim} can only be used`;
  if (boundTo === 'node')
    return `${start} on node ${names(volume)}, which ${deadNodes ? 'does not answer' : 'is not in the cluster'}`;
  return `${start} in zone ${names(volume)}, where ${deadNodes ? describeDeadNodes(deadNodes) : 'there is no node'}`;
}

/** Deletes no PVC, because the node may only be rebooting. */
export function adviseOnDeadPlace(volume: LostVolume): string {
  return volume.boundTo === 'node'
    ? `Bring node ${names(volume)} back. If it is off for good, its data is lost: ask a cluster admin to delete the Node. Then status says how to start with an empty volume.`
    : `Bring a node of zone ${names(volume)} back, or add one there.`;
}

/**
 * Only a node's own disk goes with the node, so only its PVC may be deleted. XERV keeps no copy on other pods.
 * @param pod the pod of a StatefulSet, which makes a new PVC for it; undefined if helm makes the PVC
 */
export function lostVolumeRemedies(
  volume: LostVolume,
  namespace: string,
  pod: string | undefined,
): readonly Remedy[] {
  if (volume.boundTo === 'zone')
    return [{ text: `Add a node in zone ${names(volume)}. The volume keeps its data meanwhile.` }];

  const objects = [`pvc/${volume.claim}`, ...(pod ? [`pod/${pod}`] : [])];
  // Without --wait=false, kubectl may wait forever: the StatefulSet recreates both at once.
  const command = cmd`kubectl -n ${namespace} delete ${objects} --ignore-not-found --wait=false`;
  return [
    { text: `Bring node ${names(volume)} back.` },
    {
      ...orIf(
        `the node’s disk is gone for good, its data is lost. Delete the PVC to start with an empty volume${pod ? '' : ', then install or upgrade again'}:`,
      ),
      command,
    },
  ];
}
