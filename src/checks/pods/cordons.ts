import { joinWithAnd } from '../../base/text.ts';
import { cordonTaint, type NodeFact } from '../../facts/scheduling/nodes.ts';
import type { Unplaced } from '../../facts/scheduling/place.ts';
import { cmd } from '../../shell/command.ts';
import type { Remedy } from '../types.ts';

/** A drain can cordon hundreds of nodes, and the first few that help are enough. */
const maxNodes = 10;

/**
 * Names the cordoned nodes, if the pods would fit with them.
 * @param place returns the first pod that does not fit on the given nodes
 */
export function adviseUncordon(
  nodes: readonly NodeFact[],
  place: (nodes: readonly NodeFact[]) => Unplaced | undefined,
): Remedy[] {
  const cordoned = nodes.filter(({ unschedulable }) => unschedulable);
  const fitsWith = (opened: readonly NodeFact[]) =>
    !place(nodes.map((node) => (opened.includes(node) ? uncordoned(node) : node)));
  const opened = [cordoned.slice(0, maxNodes), cordoned].find(
    (some) => some.length > 0 && fitsWith(some),
  );
  if (!opened) return [];

  const names = opened.map(({ name }) => name);
  const [subject, them] = names.length === 1 ? ['Node', 'it'] : ['Nodes', 'them'];
  return [
    {
      text: `${subject} ${joinWithAnd(names)} ${names.length === 1 ? 'is' : 'are'} cordoned. Once the maintenance is over, uncordon ${them}.`,
      command: cmd`kubectl uncordon ${names}`,
    },
  ];
}

const uncordoned = (node: NodeFact): NodeFact => ({
  ...node,
  unschedulable: false,
  taints: node.taints.filter(({ key }) => key !== cordonTaint.key),
});
