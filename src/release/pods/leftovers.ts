import { counted } from '../../base/text.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { releaseLabel } from '../../cluster/objects/xerv-workloads.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { redact } from '../../values/redact.ts';

/** Whether a pod never runs again: it was evicted, or its node shut down or refused it. */
export const hasEnded = ({ status }: Pod): boolean =>
  status.phase === 'Failed' || status.phase === 'Succeeded';

/**
 * A Deployment replaces a pod that has ended, but leaves it in the list. A StatefulSet deletes it.
 * A pod that is asked to stop also ends before it goes, but its status has no reason.
 */
export const isLeftover = (pod: Pod): boolean =>
  hasEnded(pod) &&
  (!pod.metadata.deletionTimestamp || Boolean(pod.status.reason)) &&
  pod.metadata.ownerReferences.some(({ kind }) => kind === 'ReplicaSet');

/** Kubernetes' word for why a pod has ended, such as `Evicted`. */
export const endReason = ({ status }: Pod): string =>
  status.reason || (status.phase === 'Succeeded' ? 'completed' : 'failed');

/** A node under pressure can leave hundreds. */
const maxNames = 3;

/**
 * One note for all leftover pods; none if there are none.
 * @param target adds the command that deletes them. Give it only if no volume would go with them.
 */
export function describeLeftovers(pods: readonly Pod[], target?: CommandTarget): string[] {
  if (pods.length === 0) return [];
  const named = pods.slice(0, maxNames).map((pod) => `${pod.metadata.name} (${endReason(pod)})`);
  const more = pods.length > maxNames ? ` and ${pods.length - maxNames} more` : '';
  const [is, it] = pods.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const said = pods.findLast(({ status }) => status.message)?.status.message;
  const deletion = target && kubectlCommand(target, 'delete', 'pod', ...select(pods, target));
  return [
    [
      `${counted(pods.length, 'old pod')} ${is} still listed: ${named.join(', ')}${more}.`,
      ...(said ? [`Kubernetes says: ${redact(said).replace(/\s+/g, ' ').trim()}`] : []),
      ...(deletion ? [`Nothing runs in ${it}. To delete ${it}: ${deletion}`] : []),
    ].join('\n'),
  ];
}

/** kubectl's arguments for these pods. */
function select(pods: readonly Pod[], { release }: CommandTarget): string[] {
  if (pods.length <= maxNames) return pods.map(({ metadata }) => metadata.name);
  const hashes = new Set(pods.map(({ metadata }) => metadata.labels['pod-template-hash']));
  return [
    '-l',
    `${releaseLabel}=${release},pod-template-hash in (${[...hashes].join(',')})`,
    '--field-selector',
    'status.phase!=Pending,status.phase!=Running,status.phase!=Unknown',
  ];
}
