import { counted } from '../../base/text.ts';
import type { Nodes } from '../../checks/pods/room.ts';
import { amountText, bytesText } from '../../checks/shared/amounts.ts';
import { workloadsWithDefaults } from '../../checks/shared/workloads.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { nodes } from '../../facts/reads/nodes.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { mayRunOn } from '../../facts/scheduling/nodes.ts';
import { requestOf } from '../../facts/scheduling/place.ts';
import type { ScheduledWorkload } from '../../facts/scheduling/workloads.ts';
import { wantedSizes } from '../../release/volumes/claim-sizes.ts';
import { parseQuantity } from '../../values/quantity.ts';

/** Describes the release's total requests and the free room on the nodes, which the checks have read. */
export async function describeTotals(
  objects: readonly ManifestObject[],
  cluster: ClusterReader,
): Promise<string[]> {
  const workloads = await workloadsWithDefaults(objects, cluster);
  const [main] = workloads;
  if (!main) return [];
  const min = requests(workloads, 'replicas');
  const max = requests(workloads, 'maxReplicas');
  const storage = sum([...wantedSizes(objects).values()].map((size) => parseQuantity(size)));
  return [
    `${min}, ${storage > 0 ? bytesText(storage) : 'no'} storage`,
    ...(max === min ? [] : [`scaled up: ${max}`]),
    ...describeFree(await cluster.hint(nodes), main),
  ];
}

function requests(workloads: readonly ScheduledWorkload[], count: 'replicas' | 'maxReplicas') {
  const pods = sum(workloads.map((workload) => workload[count]));
  const total = (resource: string) =>
    sum(workloads.map((workload) => workload[count] * requestOf(workload, resource)));
  return `${counted(pods, 'pod')}, ${amounts(total)}`;
}

/**
 * On a large cluster, the checks read only some nodes, so the sum is a minimum. The room of the
 * release's own pods counts as free, because the change replaces them.
 */
function describeFree(read: Nodes | undefined, { pod }: ScheduledWorkload): string[] {
  const usable = (read?.seen ?? []).filter(
    (node) => node.free && node.ready && !node.unschedulable && mayRunOn(node, pod),
  );
  if (usable.length === 0) return [];
  const total = (resource: 'cpu' | 'memory') =>
    sum(
      usable.map(({ free, ownRoom }) =>
        Math.max(0, (free?.[resource] ?? 0) + (ownRoom?.[resource] ?? 0)),
      ),
    );
  return [`available on the nodes: ${read?.complete ? '' : 'at least '}${amounts(total)}`];
}

function amounts(total: (resource: 'cpu' | 'memory') => number): string {
  const cpu = total('cpu');
  const gibibytes = total('memory') / 2 ** 30;
  const round = (amount: number) => Number(amount.toFixed(amount < 10 ? 2 : 1));
  const memory = gibibytes < 1 ? bytesText(total('memory')) : `${round(gibibytes)}Gi`;
  return `${cpu < 1 ? amountText('cpu', cpu) : round(cpu)} CPU, ${memory} memory`;
}

const sum = (numbers: readonly number[]) => numbers.reduce((total, number) => total + number, 0);
