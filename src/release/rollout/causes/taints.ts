import * as z from 'zod/mini';
import {
  explainTaints,
  explainWithoutWorkers,
  isControlPlane,
  isForWorkloads,
} from '../../../checks/shared/taints.ts';
import type { Remedy } from '../../../checks/types.ts';
import { ownCommand } from '../../../cli/own-command.ts';
import type { Pod } from '../../../cluster/objects/objects.ts';
import { hasRequiredLabels, untolerated } from '../../../facts/scheduling/nodes.ts';
import { schedulingSpec } from '../../../facts/scheduling/pods.ts';
import { type CommandTarget, onCluster } from '../../../shell/cluster-commands.ts';
import type { NodeList } from '../snapshot.ts';
import type { CauseContext } from './possible-cause.ts';

type Taints = readonly { readonly key: string }[];

/**
 * What to do about the taints that keep a pod from its nodes.
 * @param said the scheduler's message
 * @returns undefined if the tainted nodes also lack the pod's labels. The scheduler reports only
 *   the first obstacle of each node.
 */
export function adviseOnTaints(
  said: string,
  pod: Pod,
  { snapshot: { nodes }, target }: CauseContext,
): string | undefined {
  const byNode = findTaints(said, pod, nodes);
  if (!byNode) return undefined;
  const remedies = findRemedies(byNode, countTainted(said, byNode, nodes));
  if (remedies.length > 0) return remedies.map((one) => describeRemedy(one, target)).join('\n');
  return `See which taints these are; this needs permission to list nodes: ${ownCommand(target, 'check', '--reuse-values')}`;
}

/** Whether the workers have only taints that no pod should tolerate, as while they start. */
export function areWorkersUnfit(said: string, pod: Pod, { snapshot }: CauseContext): boolean {
  const byNode = findTaints(said, pod, snapshot.nodes) ?? [];
  const ofWorkers = byNode.filter((taints) => !taints.some(isControlPlane)).flat();
  return ofWorkers.length > 0 && !ofWorkers.some(isForWorkloads);
}

/** The taints in the pod's way, for each node. Undefined if no node has the pod's labels. */
function findTaints(said: string, pod: Pod, nodes: NodeList | undefined): Taints[] | undefined {
  const eligible = nodes && taintsOfEligibleNodes(nodes, pod);
  if (nodes?.isWhole && eligible?.length === 0) return undefined;
  return eligible?.some((taints) => taints.length > 0) ? eligible : namedTaints(said);
}

/**
 * Lists the taints that the pod does not tolerate, for each node that has the pod's labels. The
 * taint of a cordoned node does not count, because the scheduler reports that node by itself.
 */
function taintsOfEligibleNodes({ items }: NodeList, pod: Pod): Taints[] | undefined {
  const { data: rules } = z.safeParse(schedulingSpec, pod.spec);
  if (!rules) return undefined;
  const withLabels = items.filter(({ metadata }) => hasRequiredLabels(metadata, rules));
  return withLabels.map(({ spec }) =>
    spec.taints
      .map(({ key, value, effect }) => ({ key, value: value ?? '', effect }))
      .filter((taint) => !spec.unschedulable && untolerated({ taints: [taint] }, rules)),
  );
}

/** Older schedulers name the first such taint of each node. */
function namedTaints(said: string): Taints[] {
  return [...said.matchAll(/taint \{([^:}]+)/g)].map(([, key = '']) => [{ key }]);
}

/** Returns the number of nodes if `byNode` covers the whole cluster, and every node is tainted. */
function countTainted(said: string, byNode: readonly Taints[], nodes: NodeList | undefined) {
  const [, total] = /^0\/(\d+) nodes are available: \1 node\(s\) had /.exec(said) ?? [];
  // Nodes that were not read, or that lack the pod's labels, may be workers.
  if (!total || (nodes && byNode.length < Number(total))) return undefined;
  return Number(total);
}

/**
 * Never suggests tolerations for nodes that are starting, stopping or reserved.
 * @param total the number of nodes, if all of them are tainted
 */
function findRemedies(byNode: readonly Taints[], total: number | undefined): readonly Remedy[] {
  const tainted = byNode.filter((taints) => taints.length > 0);
  const workers = tainted.filter((taints) => !taints.some(isControlPlane));
  if (workers.length > 0)
    return [
      ...explainTaints(workers.flat()),
      ...tolerate(workers.filter((taints) => taints.every(isForWorkloads)).flat()),
    ];
  return total && tainted.length > 0
    ? explainWithoutWorkers(tainted.flat(), total)
    : explainTaints(tainted.flat());
}

function tolerate(taints: Taints): Remedy[] {
  const keys = [...new Set(taints.map(({ key }) => key))];
  if (keys.length === 0) return [];
  return [{ text: `Set tolerations for ${keys.join(', ')}, or add nodes without taints.` }];
}

function describeRemedy({ text, command }: Remedy, target: CommandTarget): string {
  return command ? `${text} ${onCluster(target, command)}` : text;
}
