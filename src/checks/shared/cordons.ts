import type { ShownTarget } from '../../base/short-names.ts';
import { joinWithAnd } from '../../base/text.ts';
import { type NodeFact, uncordoned } from '../../facts/scheduling/nodes.ts';
import { cmd } from '../../shell/command.ts';
import { withCause } from '../results.ts';
import type { CheckResult } from '../types.ts';
import { findHelpfulNodes, type Place } from './helpful-nodes.ts';

/** The subject of a finding that cordoned nodes explain. */
export const cordons = 'cordons';

/** Names the cordoned nodes that have room for an unplaced pod, if all pods would fit with them. */
export function findCordoned(nodes: readonly NodeFact[], place: Place): string[] {
  // The cordon is named even if the user may not list the pods on the nodes.
  const isRoomKnown = nodes.some(({ free }) => free);
  const cordoned = nodes.filter(
    ({ unschedulable, free }) => unschedulable && (free || !isRoomKnown),
  );
  return findHelpfulNodes(nodes, cordoned, uncordoned, place);
}

/** Such as `node a is cordoned`. A cloud's names would fill a screen, and the command has them anyway. */
export function describeCordoned(names: readonly string[], target: ShownTarget): string {
  if (names.length === 1) return `node ${names[0]} is cordoned`;
  return target.countsNodes
    ? `${names.length} suitable nodes are cordoned`
    : `nodes ${joinWithAnd(names)} are cordoned`;
}

export const adviseUncordon = (names: readonly string[]) => ({
  text: `Once the maintenance is over, uncordon ${names.length === 1 ? 'it' : 'them'}.`,
  command: cmd`kubectl uncordon ${names}`,
});

/** Adds the cordoned nodes to a result, and puts `kubectl uncordon` before its other fixes. */
export function withCordons(
  result: CheckResult,
  names: readonly string[],
  target: ShownTarget,
): CheckResult {
  if (names.length === 0) return result;
  const explained = withCause(result, describeCordoned(names, target), adviseUncordon(names));
  return { ...explained, subjects: [cordons] };
}
