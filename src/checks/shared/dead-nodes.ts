import { joinWithAnd } from '../../base/text.ts';
import type { NodeFact, Taint } from '../../facts/scheduling/nodes.ts';
import { withCause } from '../results.ts';
import type { CheckResult } from '../types.ts';
import { findHelpfulNodes, type Place } from './helpful-nodes.ts';

/** The node controller puts this on a node that does not answer. */
export const unreachableTaint: Taint = {
  key: 'node.kubernetes.io/unreachable',
  value: '',
  effect: 'NoExecute',
};

/** An admin puts this on a node that is off, so that Kubernetes removes its pods. */
const outOfService = 'node.kubernetes.io/out-of-service';

/** These come with an outage, and say nothing about the pods that the node takes once it is back. */
const outageTaints = [
  unreachableTaint.key,
  outOfService,
  'node.cloudprovider.kubernetes.io/shutdown',
  'node.cilium.io/agent-not-ready',
];

export const isUnreachable = (taints: readonly Pick<Taint, 'key'>[]): boolean =>
  taints.some(({ key }) => key === unreachableTaint.key);

/** A clause such as `node a does not answer`. Many are only counted. */
export function describeDeadNodes(names: readonly string[]): string {
  if (names.length === 1) return `node ${names[0]} does not answer`;
  return `${names.length > 3 ? `${names.length} nodes` : `nodes ${joinWithAnd(names)}`} do not answer`;
}

/** Prints no command, because both ways remove other teams' pods, too. */
export const adviseRemovingNode = (name: string): string =>
  `If the node is off for good, ask a cluster admin to delete Node ${name}, or to taint it with ${outOfService}=nodeshutdown:NoExecute. It must really be off, or two pods may write to one volume.`;

/** Names the dead nodes in a result, if the pods fit only with them. */
export function withDeadNodes(
  result: CheckResult,
  nodes: readonly NodeFact[],
  place: Place,
): CheckResult {
  const unreachable = nodes.filter(({ taints }) => isUnreachable(taints));
  const dead = findHelpfulNodes(nodes, unreachable, revived, place);
  if (dead.length === 0) return result;
  const text = `Wait until ${dead.length === 1 ? 'that node is' : 'those nodes are'} back or replaced.`;
  // A count of the pods that fit would be too low, because it ends at the first that does not.
  const unplaced = { ...result, message: 'Not every pod has a node that it can use.' };
  return withCause(unplaced, describeDeadNodes(dead), { text });
}

const revived = (node: NodeFact): NodeFact => ({
  ...node,
  ready: true,
  taints: node.taints.filter(({ key }) => !outageTaints.includes(key)),
});
