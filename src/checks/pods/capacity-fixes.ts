import type { CheckInput } from '../../facts/check-input.ts';
import type { NodeFact } from '../../facts/scheduling/nodes.ts';
import { requestOf, type Unplaced } from '../../facts/scheduling/place.ts';
import { nodeResources, type PodSpec } from '../../facts/scheduling/pods.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { isAutoscaled } from '../../values/scale.ts';
import { isForWorkloads } from '../shared/taints.ts';
import {
  fewerReplicas,
  resourceChanges,
  serverResources,
  withResources,
} from '../shared/workloads.ts';
import type { Remedy, ValueChange } from '../types.ts';
import { withStopFirst } from './rollouts.ts';

type Change = (workload: ScheduledWorkload) => ScheduledWorkload;

/** A change of the values, and its effect on the workloads. */
interface Attempt {
  readonly text: string;
  readonly changes: readonly ValueChange[];
  readonly change: Change;
}

/** XERV does not run with less than this. Suggested requests are multiples of `steps`. */
const minimum = { cpu: 0.01, memory: 64 * 2 ** 20, 'ephemeral-storage': 64 * 2 ** 20 } as const;
const steps = { cpu: 0.01, memory: 16 * 2 ** 20, 'ephemeral-storage': 16 * 2 ** 20 } as const;

/**
 * Changes of the values that make all pods fit, the least drastic first.
 * @param fits tries a change on the same nodes, beside the running pods
 */
export function capacityFixes(
  input: CheckInput,
  unplaced: Unplaced,
  nodes: readonly NodeFact[],
  fits: (change: Change) => boolean,
): readonly Remedy[] {
  // Other workloads only get the room that XERV leaves, so shrink XERV.
  const [main] = scheduledWorkloads(input.objects);
  const { server, isExtra } = unplaced.workload;
  const workload = (server || isExtra) && main ? main : unplaced.workload;
  const first = (attempts: readonly Attempt[]) =>
    [...attempts, ...attempts.map((attempt) => andStopFirst(attempt, main))].find(({ change }) =>
      fits(change),
    );
  return [
    first(withoutInheritedLabels(input)),
    first(sharedNodes(input)),
    first(withFewerReplicas(input, workload)),
    first(withSmallerRequests(input, workload, nodes)),
    first(withoutNodeSelector(input)),
    first(withoutNodeAffinity(input)),
    first(withToleration(input, nodes)),
  ].flatMap((found) => (found ? [{ text: found.text, changes: found.changes }] : []));
}

const withPod =
  (change: (pod: PodSpec) => Partial<PodSpec>): Change =>
  (workload) => ({ ...workload, pod: { ...workload.pod, ...change(workload.pod) } });

const andStopFirst = (
  { change, ...fix }: Attempt,
  main: ScheduledWorkload | undefined,
): Attempt => ({
  ...withStopFirst(fix, main && change(main)),
  change: (workload) => ({ ...change(workload), startsFirst: () => false }),
});

/** The user's own rules replace the chart's, which by default only prefer separate nodes. */
const sharedNodes = ({ values }: CheckInput): readonly Attempt[] => [
  {
    text: 'Let replicas share a node if there are too few nodes.',
    changes: values.affinity.podAntiAffinity
      ? [{ path: ['affinity', 'podAntiAffinity'], value: undefined }]
      : [{ path: ['podAntiAffinity', 'type'], value: 'preferred' }],
    change: withPod(() => ({ antiAffinity: [] })),
  },
];

function withFewerReplicas(
  input: CheckInput,
  { name, replicas }: ScheduledWorkload,
): readonly Attempt[] {
  const { values } = input;
  if (replicas !== values.replicaCount || isAutoscaled(values)) return [];
  return fewerReplicas(input, replicas).map((count) => ({
    text: `Run ${count} of ${replicas} replicas.`,
    changes: [{ path: ['replicaCount'], value: count }],
    change: (one) => (one.name === name ? { ...one, replicas: count } : one),
  }));
}

/** Requests of which one or more fit into a node's free room, the largest first. */
function withSmallerRequests(
  { effective }: CheckInput,
  workload: ScheduledWorkload,
  nodes: readonly NodeFact[],
): readonly Attempt[] {
  const now = serverResources(workload).requests;
  if (!effective.resources) return [];

  const shares = nodes.flatMap(({ free, ownRoom }) =>
    Array.from({ length: workload.replicas }, (_, index) =>
      nodeResources.map((resource) => {
        const asked = now[resource] ?? 0;
        const room = (free?.[resource] ?? 0) + (ownRoom?.[resource] ?? 0);
        const others = requestOf(workload, resource) - asked;
        const share = Math.floor((room / (index + 1) - others) / steps[resource] + 1e-6);
        return [resource, Math.min(asked, share * steps[resource])] as const;
      }),
    ),
  );

  const remainingFraction = (share: (typeof shares)[number]) =>
    Math.min(...share.map(([resource, amount]) => amount / (now[resource] || 1)));
  const attempts = shares
    .filter((share) =>
      share.every(
        ([resource, amount]) => amount >= Math.min(minimum[resource], now[resource] ?? 0),
      ),
    )
    .sort((one, other) => remainingFraction(other) - remainingFraction(one))
    .map((share) => {
      const change: Change = (one) =>
        one.server || one.isExtra
          ? one
          : withResources(one, ({ requests, limits }) => ({
              requests: {
                ...requests,
                ...Object.fromEntries(share.filter(([, amount]) => amount > 0)),
              },
              limits,
            }));
      const changes = resourceChanges(workload, change(workload));
      const words = changes.map(({ path, value }) => `${path.at(-1)} ${value}`).join(' and ');
      return { text: `Request less for each replica: ${words}.`, changes, change };
    });

  // Equal nodes give equal suggestions.
  return [...new Map(attempts.map((one) => [one.text, one])).values()];
}

const withoutLabels = (labels: readonly unknown[]): Change =>
  withPod(({ nodeSelector }) => ({
    nodeSelector: Object.fromEntries(
      Object.entries(nodeSelector).filter(([key]) => !labels.includes(key)),
    ),
  }));

/** Files that name another node pool are merged with the old pool's label, and no node has both. */
function withoutInheritedLabels({ inherited = [] }: CheckInput): readonly Attempt[] {
  const paths = inherited.filter(([key]) => key === 'nodeSelector');
  if (paths.length === 0) return [];
  return [
    {
      text: 'Require only the node labels of your files.',
      changes: paths.map((path) => ({ path, value: undefined })),
      change: withoutLabels(paths.map(([, label]) => label)),
    },
  ];
}

function withoutNodeSelector({ values }: CheckInput): readonly Attempt[] {
  const own = Object.keys(values.nodeSelector);
  if (own.length === 0) return [];
  return [
    {
      text: 'Do not require node labels.',
      changes: [{ path: ['nodeSelector'], value: undefined }],
      change: withoutLabels(own),
    },
  ];
}

const withoutNodeAffinity = ({ values }: CheckInput): readonly Attempt[] =>
  values.affinity.nodeAffinity
    ? [
        {
          text: 'Do not require node affinity.',
          changes: [{ path: ['affinity', 'nodeAffinity'], value: undefined }],
          change: withPod(() => ({ nodeTerms: undefined })),
        },
      ]
    : [];

/**
 * Tolerates taints that an admin set to reserve nodes, never those of nodes that start or shut
 * down.
 */
const withToleration = ({ values }: CheckInput, nodes: readonly NodeFact[]): readonly Attempt[] =>
  nodes
    .filter(({ taints }) => taints.every(isForWorkloads))
    .flatMap(({ taints }) => taints)
    .map(({ key, value, effect }) => {
      const toleration = value
        ? { key, operator: 'Equal', value, effect }
        : { key, operator: 'Exists', effect };
      return {
        text: `Tolerate the taint ${key}${value ? `=${value}` : ''}:${effect}, if these nodes may run XERV too.`,
        changes: [{ path: ['tolerations'], value: [...values.tolerations, toleration] }],
        change: withPod(({ tolerations }) => ({ tolerations: [...tolerations, toleration] })),
      };
    });
