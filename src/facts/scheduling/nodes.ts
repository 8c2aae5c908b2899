import * as z from 'zod/mini';
import { meetsExpression } from '../reads/selectors.ts';
import type { NodeTerm, PodSpec, Toleration } from './pods.ts';

/** Capacity of a node: CPU in cores, memory and disk in bytes. */
const room = z.strictObject({
  cpu: z.number(),
  memory: z.number(),
  pods: z.number(),
  /** Unknown in facts files of release 0.1.0 and older. */
  'ephemeral-storage': z.optional(z.number()),
});
export type NodeResources = z.infer<typeof room>;

/**
 * Pods that must not run beside ours. `key` is the topology key, `of` lists our workloads that are
 * affected; absent for all.
 */
const repelling = z.optional(
  z.array(
    z.strictObject({ pod: z.string(), key: z.string(), of: z.optional(z.array(z.string())) }),
  ),
);

export const nodeFact = z.strictObject({
  name: z.string(),
  labels: z.record(z.string(), z.string()),
  ready: z.boolean(),
  /** Cordoned. */
  unschedulable: z.boolean(),
  taints: z.array(z.strictObject({ key: z.string(), value: z.string(), effect: z.string() })),
  allocatable: room,
  /** What the pods on the node leave free; null if we did not read them. */
  free: z.nullable(room),
  /** Container runtime, such as containerd://2.1.4. */
  runtime: z.optional(z.string()),
  /** Pods of our release. An upgrade frees their room. */
  ownPods: z.array(z.string()),
  /** What these pods request; null if we did not read them. */
  ownRoom: z.nullable(room),
  /** What pods of a lower priority request. Set if XERV's PriorityClass lets it evict them. */
  preemptible: z.optional(room),
  /** Pods of others, because of required anti-affinity on either side. */
  repelling,
  /** Running pods of our release, because of their own required anti-affinity. */
  ownRepelling: repelling,
});
export type NodeFact = z.infer<typeof nodeFact>;
export type Taint = NodeFact['taints'][number];

/** A pod that tolerates this taint may run on a cordoned node. */
export const cordonTaint: Taint = {
  key: 'node.kubernetes.io/unschedulable',
  value: '',
  effect: 'NoSchedule',
};

/** The node after `kubectl uncordon`. */
export const uncordoned = (node: NodeFact): NodeFact => ({
  ...node,
  unschedulable: false,
  taints: node.taints.filter(({ key }) => key !== cordonTaint.key),
});

type NodeIdentity = Pick<NodeFact, 'name' | 'labels' | 'taints'>;

/** True if the node's taints, labels and name allow the pod. */
export const mayRunOn = (node: NodeIdentity, pod: PodSpec): boolean =>
  untolerated(node, pod) === undefined && hasRequiredLabels(node, pod);

/** The first taint that the pod does not tolerate. */
export const untolerated = (
  { taints }: Pick<NodeFact, 'taints'>,
  { tolerations }: PodSpec,
): Taint | undefined =>
  taints.find(
    (taint) =>
      taint.effect !== 'PreferNoSchedule' && !tolerations.some((one) => tolerates(one, taint)),
  );

/** Source: https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/ */
export function tolerates({ key, operator, value, effect }: Toleration, taint: Taint): boolean {
  if (effect && effect !== taint.effect) return false;
  if (!key) return operator === 'Exists';
  if (key !== taint.key) return false;
  return operator === 'Exists' || (value ?? '') === taint.value;
}

/** True if the node matches the pod's nodeSelector and required node affinity. */
export const hasRequiredLabels = (
  node: Pick<NodeFact, 'name' | 'labels'>,
  { nodeSelector, nodeTerms }: PodSpec,
): boolean =>
  Object.entries(nodeSelector).every(([key, value]) => node.labels[key] === value) &&
  (nodeTerms === undefined || nodeTerms.some((term) => meetsTerm(term, node)));

/** An empty term matches no node. */
const meetsTerm = (
  { matchExpressions, matchFields }: NodeTerm,
  { name, labels }: Pick<NodeFact, 'name' | 'labels'>,
): boolean =>
  matchExpressions.length + matchFields.length > 0 &&
  matchExpressions.every((expression) => meetsExpression(expression, labels)) &&
  matchFields.every((expression) => meetsExpression(expression, { 'metadata.name': name }));
