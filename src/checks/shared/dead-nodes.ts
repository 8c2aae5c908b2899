import { joinWithAnd } from '../../base/text.ts';
import type { NodeFact, Taint } from '../../facts/scheduling/nodes.ts';
import { withCause } from '../results.ts';
import type { CheckResult } from '../types.ts';

/** The node controller puts this on a node that does not answer. */
export const unreachableTaint: Taint = {
  key: 'node.kubernetes.io/unreachable',
  value: '',
  effect: 'NoExecute',
};

/** An admin puts this on a node that is off, so that Kubernetes removes its pods. */
const outOfService = 'node.kubernetes.io/out-of-service';

export const isUnreachable = (taints: readonly Pick<Taint, 'key'>[]): boolean =>
  taints.some(({ key }) => key === unreachableTaint.key);

/** A clause such as `node a does not answer`. An outage of a zone can take hundreds, so many are counted. */
export function describeDeadNodes(names: readonly string[]): string {
  if (names.length === 1) return `node ${names[0]} does not answer`;
  return `${names.length > 3 ? `${names.length} nodes` : `nodes ${joinWithAnd(names)}`} do not answer`;
}

/** Prints no command, because both ways remove other teams' pods, too. */
export const adviseRemovingNode = (name: string): string =>
  `If the node is off for good, ask a cluster admin to delete Node ${name}, or to taint it with ${outOfService}=nodeshutdown:NoExecute. It must really be off, or two pods may write to one volume.`;

/**
 * Names the dead nodes in a result, if all pods would fit with them.
 * @param place returns the first pod that does not fit on the given nodes
 */
export function withDeadNodes(
  result: CheckResult,
  nodes: readonly NodeFact[],
  place: (nodes: NodeFact[]) => unknown,
): CheckResult {
  const dead = nodes.filter(({ taints }) => isUnreachable(taints));
  if (dead.length === 0 || place(nodes.map((one) => (dead.includes(one) ? revived(one) : one))))
    return result;
  const text = `Wait until ${dead.length === 1 ? 'that node is' : 'those nodes are'} back or replaced.`;
  // A count of the pods that fit would be too low, because it ends at the first that does not.
  const unplaced = { ...result, message: 'Not every pod has a node that it can use.' };
  return withCause(unplaced, describeDeadNodes(dead.map(({ name }) => name)), { text });
}

const revived = (node: NodeFact): NodeFact => ({
  ...node,
  ready: true,
  taints: node.taints.filter(({ key }) => key !== unreachableTaint.key && key !== outOfService),
});
