import { mapAt } from '../../cluster/objects/rendered.ts';
import { xervContainer } from '../../cluster/objects/xerv-workloads.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { limitRanges } from '../../facts/reads/limit-ranges.ts';
import { nodes } from '../../facts/reads/nodes.ts';
import { quotas } from '../../facts/reads/quotas.ts';
import { awaitAll, type ClusterReader } from '../../facts/reads.ts';
import { mayRunOn } from '../../facts/scheduling/nodes.ts';
import { amountsOf } from '../../facts/scheduling/pods.ts';
import { scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { parseQuantity } from '../../values/quantity.ts';
import { pass, unknown, warn } from '../results.ts';
import { amountText } from '../shared/amounts.ts';
import { withoutScopes } from '../shared/quotas.ts';
import { hasPods } from '../shared/workloads.ts';
import type { Check, CheckResult } from '../types.ts';

/** The maximum that a VerticalPodAutoscaler may set. */
export const verticalMaximumChecks: readonly Check[] = [
  {
    id: 'XV-804',
    category: 'pods',
    title: 'The VerticalPodAutoscaler’s maximum fits the cluster',
    why: 'The VerticalPodAutoscaler raises requests up to maxAllowed. A pod that requests more than the largest node, the quota or a LimitRange allows stays Pending or is refused.',
    fix: 'Lower maxAllowed in vpa.containerPolicies to what is available.',
    reads: 'vpa.containerPolicies; the nodes, quotas and limit ranges',
    applies: ({ values, objects }) => values.vpa.enabled && hasPods(objects),
    run: checkVerticalMaximum,
  },
];

const resources = ['cpu', 'memory'] as const;

async function checkVerticalMaximum(
  { values, objects }: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult> {
  const { bounds, mayLackNode } = await findBounds(objects, cluster);
  const policies = values.vpa.containerPolicies;
  const policy =
    policies.find((one) => one.containerName === xervContainer) ??
    policies.find((one) => one.containerName === '*');

  const max = amountsOf(mapAt(policy, 'maxAllowed'));
  const exceeded = resources.flatMap((resource) => {
    const amount = max[resource] ?? 0;
    const [lowest] = bounds(resource).sort((one, other) => one.amount - other.amount);
    return lowest && amount > lowest.amount ? [{ resource, amount, lowest }] : [];
  });
  if (!policy || exceeded.length === 0)
    return resources.some((resource) => mayLackNode(resource, max[resource] ?? 0))
      ? unknown('No node that was read has as much as maxAllowed. One of the others may.')
      : pass('Its maximum is within the limits.');

  const available = exceeded.map(({ resource, lowest }) => [
    resource,
    amountText(resource, lowest.amount),
  ]);
  const maxAllowed = { ...mapAt(policy, 'maxAllowed'), ...Object.fromEntries(available) };
  const words = exceeded.map(
    ({ resource, amount, lowest }) =>
      `${resource} ${amountText(resource, amount)}, ${lowest.words} ${amountText(resource, lowest.amount)}`,
  );
  return warn(`maxAllowed exceeds what is available: ${words.join('; ')}.`, {
    evidence: exceeded.map(
      ({ resource, amount }) =>
        `vpa.containerPolicies[${policies.indexOf(policy)}].maxAllowed.${resource}: ${amountText(resource, amount)}`,
    ),
    remedies: [
      {
        text: 'Lower maxAllowed to what is available.',
        changes: [
          {
            path: ['vpa', 'containerPolicies'],
            value: policies.map((one) => (one === policy ? { ...one, maxAllowed } : one)),
          },
        ],
      },
    ],
  });
}

/** The maximum that nodes, quotas and LimitRanges allow for one pod. */
async function findBounds(objects: CheckInput['objects'], cluster: ClusterReader) {
  const [{ seen, total }, found = [], ranges = []] = await awaitAll([
    cluster.read(nodes),
    cluster.ifKnown(quotas),
    cluster.ifKnown(limitRanges),
  ]);
  const [main] = scheduledWorkloads(objects);
  const usable = seen.filter((node) => !main || mayRunOn(node, main.pod));

  const mayLackNode = (resource: 'cpu' | 'memory', amount: number) =>
    seen.length < total &&
    amount > Math.max(0, ...usable.map(({ allocatable }) => allocatable[resource]));
  const bounds = (resource: 'cpu' | 'memory') => [
    // If some nodes were not read, a larger one may exist.
    ...(seen.length === total && usable.length > 0
      ? [
          {
            words: 'the largest node has',
            amount: Math.max(...usable.map(({ allocatable }) => allocatable[resource])),
          },
        ]
      : []),
    ...withoutScopes(found).flatMap(({ name, hard }) =>
      [hard[resource], hard[`requests.${resource}`]]
        .filter((amount) => amount !== undefined)
        .map((amount) => ({
          words: `ResourceQuota ${name} has`,
          amount: parseQuantity(amount),
        })),
    ),
    ...ranges.flatMap(({ name, limits }) =>
      limits
        .filter(({ type }) => type === 'Container' || type === 'Pod')
        .flatMap(({ max }) => max[resource] ?? [])
        .map((amount) => ({ words: `LimitRange ${name} allows`, amount: parseQuantity(amount) })),
    ),
  ];
  return { bounds, mayLackNode };
}
