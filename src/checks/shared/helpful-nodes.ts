import type { NodeFact } from '../../facts/scheduling/nodes.ts';
import type { Unplaced } from '../../facts/scheduling/place.ts';

/** A drain or an outage can close hundreds of nodes, and the first few that help are enough. */
const maxNodes = 10;

/** Returns the first pod that does not fit on the given nodes. */
export type Place = (nodes: readonly NodeFact[]) => Unplaced | undefined;

/**
 * Names the closed nodes that would take an unplaced pod, if all pods would fit with them.
 * @param open returns a closed node as it would be once it takes pods again
 */
export function findHelpfulNodes(
  nodes: readonly NodeFact[],
  closed: readonly NodeFact[],
  open: (node: NodeFact) => NodeFact,
  place: Place,
): string[] {
  if (closed.length === 0) return [];
  const placeWith = (opened: readonly NodeFact[]) =>
    place(nodes.map((node) => (opened.includes(node) ? open(node) : node)));

  // Each pod may need other nodes, such as those in the zone of its volume.
  const opened: NodeFact[] = [];
  for (let stuck = place(nodes); stuck; stuck = placeWith(opened)) {
    const helpful: NodeFact[] = [];
    for (const node of closed.filter((one) => !opened.includes(one)))
      if (helpful.length < maxNodes && getsFurther(placeWith([...opened, node]), stuck))
        helpful.push(node);
    if (helpful.length === 0) return [];
    opened.push(...helpful);
  }
  return closed.filter((node) => opened.includes(node)).map(({ name }) => name);
}

const getsFurther = (after: Unplaced | undefined, before: Unplaced): boolean =>
  !after || after.workload.name !== before.workload.name || after.placed > before.placed;
