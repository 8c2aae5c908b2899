import * as z from 'zod/mini';
import { majorityOf } from '../../base/backends.ts';
import { counted } from '../../base/text.ts';
import { helmAnnotations } from '../../cluster/objects/helm-fields.ts';
import { localObjects } from '../../cluster/objects/manifest.ts';
import { objectMetadata } from '../../cluster/objects/parts.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { inPods } from '../../cluster/objects/rolling-update.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { selector } from '../../facts/reads/common-schemas.ts';
import { labelSelector, selects } from '../../facts/reads/selectors.ts';
import { type ClusterReader, defineRead, unwrap } from '../../facts/reads.ts';
import { scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { replicaRange } from '../../values/scale.ts';
import { isRaft } from '../backend/raft.ts';
import { pass, warn } from '../results.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';

type Budget = CheckInput['values']['podDisruptionBudget'];

const leaveToChart: Remedy = {
  text: 'Leave the budget to the chart: one pod at a time.',
  changes: [
    { path: ['podDisruptionBudget', 'minAvailable'], value: undefined },
    { path: ['podDisruptionBudget', 'maxUnavailable'], value: undefined },
  ],
};

/** Converts a budget to a number of pods. Kubernetes rounds percentages up. */
function podsOf(share: Budget['minAvailable'], replicas: number): number | undefined {
  return share === '' ? undefined : Math.ceil(inPods(share, replicas));
}

/** How many pods may be evicted at once; undefined if the user set no budget. */
function allowed({ minAvailable, maxUnavailable }: Budget, replicas: number): number | undefined {
  const kept = podsOf(minAvailable, replicas);
  return kept === undefined ? podsOf(maxUnavailable, replicas) : replicas - kept;
}

const describe = ({ minAvailable, maxUnavailable }: Budget) =>
  minAvailable !== ''
    ? `podDisruptionBudget.minAvailable: ${minAvailable}`
    : `podDisruptionBudget.maxUnavailable: ${maxUnavailable}`;

/** Disruption budgets. */
export const disruptionChecks: readonly Check[] = [
  {
    id: 'XV-805',
    category: 'pods',
    title: 'The disruption budget keeps the raft quorum',
    why: 'A drain evicts as many pods as the budget allows, and the Raft protocol needs more than half of its members.',
    fix: 'Remove minAvailable and maxUnavailable from podDisruptionBudget. The chart then allows one pod at a time.',
    reads: 'podDisruptionBudget, replicaCount',
    applies: (input) => isRaft(input) && input.values.podDisruptionBudget.enabled,
    run: ({ values }) => judgeQuorum(values.podDisruptionBudget, values.replicaCount),
  },
  {
    id: 'XV-806',
    category: 'pods',
    title: 'The disruption budget lets nodes be drained',
    why: 'A budget that allows no disruption blocks every drain of the pod’s node, and with it cluster upgrades.',
    fix: 'Let podDisruptionBudget allow one unavailable pod, as the chart does by default.',
    reads: 'podDisruptionBudget, replicaCount or the autoscaler’s minimum',
    applies: (input) => !isRaft(input) && input.values.podDisruptionBudget.enabled,
    run: ({ values }) => {
      const { min } = replicaRange(values);
      const budget = values.podDisruptionBudget;
      const evictable = allowed(budget, min);
      if (min === 0 || evictable === undefined || evictable > 0)
        return pass('It allows disruptions.');
      return judgeBlocked(budget, min);
    },
  },
  {
    id: 'XV-812',
    category: 'pods',
    title: 'One disruption budget covers the pods',
    why: 'Kubernetes refuses to evict a pod that two PodDisruptionBudgets select. No node with such a pod can be drained.',
    fix: 'Turn podDisruptionBudget off, or narrow the selector of the other budget.',
    reads: 'the PodDisruptionBudgets of the namespace; podDisruptionBudget.enabled',
    applies: ({ values, objects }) =>
      values.podDisruptionBudget.enabled && scheduledWorkloads(objects).length > 0,
    run: async ({ objects, target }, cluster) => {
      const labels = xervPodLabels(objects);
      const own = budgetsIn(objects).map(({ metadata }) => metadata.name);
      const others = (await cluster.read(disruptionBudgets)).filter(
        ({ name, release, selector }) =>
          release !== target.release &&
          !own.includes(name) &&
          labels.some((one) => selector && selects(selector, one)),
      );
      if (others.length === 0) return pass('No other budget selects them.');
      const names = others.map(({ name }) => name).join(', ');
      return warn(`PodDisruptionBudget ${names} covers the pods too, so they cannot be evicted.`, {
        remedies: [
          {
            text: 'Turn off XERV’s own budget.',
            changes: [{ path: ['podDisruptionBudget', 'enabled'], value: false }],
          },
        ],
      });
    },
  },
];

const xervPodLabels = (objects: CheckInput['objects']) =>
  scheduledWorkloads(objects)
    .filter(({ server, isExtra }) => !server && !isExtra)
    .map(({ labels }) => labels);

const budgetsIn = (objects: CheckInput['objects']) =>
  localObjects(objects).filter(({ kind }) => kind === 'PodDisruptionBudget');

/** Whether a budget of the manifest or of the namespace is known to cover XERV's pods. */
export async function hasDisruptionBudget(
  objects: CheckInput['objects'],
  release: string,
  cluster: ClusterReader,
): Promise<boolean> {
  const labels = xervPodLabels(objects);
  const own = budgetsIn(objects).map((object) => readFields(disruptionBudget, object).spec);
  const live = (await cluster.hint(disruptionBudgets)) ?? [];
  // The objects replace the budgets that the release has now.
  const others = live.filter((budget) => budget.release !== release);
  return [...own, ...others].some(({ selector }) =>
    labels.some((one) => selector && selects(selector, one)),
  );
}

const disruptionBudgets = defineRead({
  name: 'disruptionBudgets',
  words: 'the PodDisruptionBudgets',
  /** `release` is the helm release that owns it; empty without one. */
  schema: z.array(z.strictObject({ name: z.string(), release: z.string(), selector })),
  async find({ api, subject }) {
    const path = `/apis/policy/v1/namespaces/${subject.namespace}/poddisruptionbudgets`;
    return unwrap(await api.list(path, disruptionBudget)).map(({ metadata, spec }) => ({
      name: metadata.name,
      release: metadata.annotations[helmAnnotations.release] ?? '',
      selector: spec.selector,
    }));
  },
});

const disruptionBudget = z.object({
  metadata: objectMetadata,
  spec: z.object({ selector: labelSelector }),
});

function judgeQuorum(budget: Budget, replicas: number): CheckResult {
  const evictable = allowed(budget, replicas);
  const quorum = majorityOf(replicas);
  if (evictable === undefined || replicas === 0)
    return pass('The chart allows one disruption at a time.');
  if (evictable <= 0) return judgeBlocked(budget, replicas);
  const details = { evidence: [describe(budget), `quorum: ${quorum} of ${replicas}`] };
  // With one or two replicas a drain must evict one anyway.
  if (replicas >= 3 && replicas - evictable < quorum)
    return warn(
      `The budget lets ${evictable} of ${replicas} raft replicas be evicted at once; ${quorum} must stay.`,
      { ...details, remedies: [leaveToChart] },
    );
  return pass(`At least ${replicas - evictable} of ${replicas} stay.`, details);
}

function judgeBlocked(budget: Budget, replicas: number): CheckResult {
  return warn(
    `With ${counted(replicas, 'replica')} the budget allows no disruption: a node with a replica cannot be drained.`,
    { evidence: [describe(budget)], remedies: [leaveToChart] },
  );
}
