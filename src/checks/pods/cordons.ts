import { joinWithAnd } from '../../base/text.ts';
import { cordonTaint, type NodeFact } from '../../facts/scheduling/nodes.ts';
import { eachPodAlone, placePods, type Unplaced } from '../../facts/scheduling/place.ts';
import { cmd } from '../../shell/command.ts';
import type { Remedy } from '../types.ts';
import type { Room } from './room.ts';

/** A drain can cordon hundreds of nodes, and the first few that help are enough. */
const maxNodes = 10;

/**
 * Names the cordoned nodes that could run the unplaced workload, if all pods would fit with them.
 * @param place returns the first pod that does not fit on the given nodes
 */
export function adviseUncordon(
  { workload }: Unplaced,
  { nodes: { seen }, volumes }: Room,
  place: (nodes: readonly NodeFact[]) => Unplaced | undefined,
): Remedy[] {
  const couldRun = (node: NodeFact) =>
    eachPodAlone(workload).some(
      (pod) => !placePods([pod], [uncordoned(node)], { volumes, unseenNodes: 'empty' }),
    );
  const cordoned = seen.filter((node) => node.unschedulable && couldRun(node));
  const fitsWith = (opened: readonly NodeFact[]) =>
    !place(seen.map((node) => (opened.includes(node) ? uncordoned(node) : node)));
  const opened = [cordoned.slice(0, maxNodes), cordoned].find(
    (some) => some.length > 0 && fitsWith(some),
  );
  if (!opened) return [];

  const names = opened.map(({ name }) => name);
  const [nodes, are, them] = names.length === 1 ? ['Node', 'is', 'it'] : ['Nodes', 'are', 'them'];
  return [
    {
      text: `${nodes} ${joinWithAnd(names)} ${are} cordoned. Once the maintenance is over, uncordon ${them}.`,
      command: cmd`kubectl uncordon ${names}`,
    },
  ];
}

const uncordoned = (node: NodeFact): NodeFact => ({
  ...node,
  unschedulable: false,
  taints: node.taints.filter(({ key }) => key !== cordonTaint.key),
});
