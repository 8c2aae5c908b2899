import { selects } from '../reads/selectors.ts';
import { zoneKey } from '../reads/topology-terms.ts';
import {
  cordonTaint,
  hasRequiredLabels,
  type NodeFact,
  type NodeResources,
  untolerated,
} from './nodes.ts';
import { nodeResources, type PodTerm, sumOf } from './pods.ts';
import type { ScheduledWorkload } from './workloads.ts';

/** The scheduler's words for a node that cannot mount a volume. */
export const volumeConflict = 'node(s) had volume node affinity conflict';

/** Where pods can mount a volume. An empty list means no restriction. */
export interface VolumeTopology {
  readonly zones: readonly string[];
  /** Values of the label kubernetes.io/hostname. */
  readonly hosts: readonly string[];
  /** Labels with which a driver names its nodes, each with the values that it may have. */
  readonly labels?: Readonly<Record<string, readonly string[]>>;
}

export interface PlaceOptions {
  /** By name of the PVC. */
  readonly volumes?: ReadonlyMap<string, VolumeTopology>;
  /** `leave`: the current pods stop first. `stay`: they run until the new ones are ready. */
  readonly ownPods?: 'leave' | 'stay';
  /** How to treat nodes whose pods we did not read. */
  readonly unseenNodes?: 'full' | 'empty';
}

/** The first pod that fits on no node. */
export interface Unplaced {
  readonly workload: ScheduledWorkload;
  /** How many pods of the workload fit before this one. */
  readonly placed: number;
  /** The scheduler's reasons with the number of nodes, most frequent first. */
  readonly reasons: readonly (readonly [reason: string, nodes: number])[];
}

interface NodeState {
  readonly node: NodeFact;
  readonly free: NodeResources;
  /** Number of our pods on the node, by workload. */
  readonly pods: Map<ScheduledWorkload, number>;
}

/** The pod to place, and what restricts it. */
interface PodToPlace {
  readonly workload: ScheduledWorkload;
  readonly volumes: readonly VolumeTopology[];
  /** Node labels where other pods' anti-affinity keeps the workload away. */
  readonly blockedLabels: readonly { readonly key: string; readonly value: string }[];
  readonly states: readonly NodeState[];
}

const hostLabel = 'kubernetes.io/hostname';
const noRoom: NodeResources = { cpu: 0, memory: 0, pods: 0, 'ephemeral-storage': 0 };
/** Tolerance for rounding errors in sums of CPU fractions. */
const epsilon = 1e-9;

/**
 * Places pods one by one, each on the first node that can run it. The pods of a workload are alike,
 * so the order of the nodes does not change how many fit. Starts with the pods whose volumes
 * restrict them most.
 * @returns undefined if all pods fit
 */
export function placePods(
  workloads: readonly ScheduledWorkload[],
  nodes: readonly NodeFact[],
  { volumes = new Map(), ownPods = 'leave', unseenNodes = 'full' }: PlaceOptions = {},
): Unplaced | undefined {
  const [main] = workloads;
  const states = nodes.map((node): NodeState => {
    const free = node.free ?? (unseenNodes === 'empty' ? node.allocatable : noRoom);
    return {
      node,
      free: ownPods === 'leave' && node.free ? add(free, node.ownRoom ?? noRoom) : { ...free },
      pods: new Map(main && ownPods === 'stay' ? [[main, node.ownPods.length]] : []),
    };
  });

  for (const workload of workloads) {
    const blockedLabels = blockedLabelsOf(workload, nodes, ownPods);
    const pods = Array.from({ length: workload.replicas }, (_, ordinal) =>
      workload.pvcNames(ordinal).flatMap((name) => volumes.get(name) ?? []),
    ).sort((one, other) => choicesOf(one) - choicesOf(other));
    for (const [placed, podVolumes] of pods.entries()) {
      const pod = { workload, volumes: podVolumes, blockedLabels, states };
      const refuse = (one: NodeState) => reasonsAgainst(one, pod);
      const found = states.find((one) => refuse(one).length === 0);
      if (!found) return { workload, placed, reasons: countEach(states.flatMap(refuse)) };
      found.free.pods -= 1;
      for (const resource of nodeResources)
        found.free[resource] = (found.free[resource] ?? Infinity) - requestOf(workload, resource);
      found.pods.set(workload, (found.pods.get(workload) ?? 0) + 1);
    }
  }
  return undefined;
}

/** Each pod as a workload of its own. A StatefulSet's pods differ, because each has its own volumes. */
export const eachPodAlone = (workload: ScheduledWorkload): ScheduledWorkload[] =>
  Array.from({ length: workload.replicas }, (_, ordinal) => ({
    ...workload,
    replicas: 1,
    pvcNames: () => workload.pvcNames(ordinal),
  }));

export const requestOf = ({ pod }: ScheduledWorkload, resource: string): number =>
  sumOf(pod, 'requests', resource);

/** Why the node cannot run the pod, in the scheduler's words. Empty if it can. */
function reasonsAgainst(
  { node, free }: NodeState,
  { workload, volumes, blockedLabels, states }: PodToPlace,
): readonly string[] {
  const { pod } = workload;
  if (node.unschedulable && untolerated({ taints: [cordonTaint] }, pod))
    return ['node(s) were unschedulable'];
  const taint = untolerated(node, pod);
  if (taint) return [`node(s) had untolerated taint {${taint.key}: ${taint.value}}`];
  if (!node.ready) return ['node(s) were not ready'];
  if (!hasRequiredLabels(node, pod)) return ["node(s) didn't match Pod's node affinity/selector"];
  if (!volumes.every((volume) => canUse(node, volume))) return [volumeConflict];
  const isApart = pod.antiAffinity.every((term) =>
    inSameDomain(states, node, term.topologyKey).every((one) => !holdsAny(one, term)),
  );
  if (!isApart || blockedLabels.some(({ key, value }) => node.labels[key] === value))
    return ["node(s) didn't match pod anti-affinity rules"];
  return [
    ...(free.pods < 1 ? ['Too many pods'] : []),
    ...nodeResources
      .filter((one) => requestOf(workload, one) > (free[one] ?? Infinity) + epsilon)
      .map((resource) => `Insufficient ${resource}`),
  ];
}

const blockedLabelsOf = (
  { name }: ScheduledWorkload,
  nodes: readonly NodeFact[],
  ownPods: PlaceOptions['ownPods'],
): PodToPlace['blockedLabels'] =>
  nodes.flatMap((node) =>
    repellingPods(node, ownPods).flatMap(({ key, of = [name] }) => {
      const value = node.labels[key];
      return value !== undefined && of.includes(name) ? [{ key, value }] : [];
    }),
  );

/** Pods on the node whose anti-affinity keeps new pods of ours away. */
export const repellingPods = (
  { repelling = [], ownRepelling = [] }: NodeFact,
  ownPods: PlaceOptions['ownPods'] = 'leave',
) => (ownPods === 'stay' ? [...repelling, ...ownRepelling] : repelling);

/**
 * Whether the node is where the volume can be mounted. Its zone has a label of Kubernetes and one of the
 * volume's driver, and they may differ: AKS without zones has `0` and an empty one.
 */
export const canUse = (
  { labels }: Pick<NodeFact, 'labels'>,
  { zones, hosts, labels: needed = {} }: VolumeTopology,
): boolean =>
  (zones.length === 0 ||
    Object.entries(labels).some(([key, value]) => zoneKey.test(key) && zones.includes(value))) &&
  (hosts.length === 0 || hosts.includes(labels[hostLabel] ?? '')) &&
  Object.entries(needed).every(([key, values]) => values.some((value) => value === labels[key]));

const choicesOf = (volumes: readonly VolumeTopology[]): number =>
  Math.min(
    ...volumes
      .flatMap(({ zones, hosts, labels = {} }) => [zones, hosts, ...Object.values(labels)])
      .map(({ length }) => length || Infinity),
  );

/** The nodes of the same topology domain: those with the same value of the label. */
const inSameDomain = (
  states: readonly NodeState[],
  { labels }: NodeFact,
  key: string,
): readonly NodeState[] =>
  labels[key] === undefined ? [] : states.filter(({ node }) => node.labels[key] === labels[key]);

/** True if the node runs pods of ours that the anti-affinity term selects. */
const holdsAny = ({ pods }: NodeState, { labelSelector }: PodTerm): boolean =>
  labelSelector !== null &&
  [...pods].some(([{ labels }, count]) => count > 0 && selects(labelSelector, labels));

/** The node after the scheduler has evicted every pod of a lower priority. */
export const afterPreemption = (node: NodeFact): NodeFact =>
  node.free && node.preemptible ? { ...node, free: add(node.free, node.preemptible) } : node;

function add(one: NodeResources, other: NodeResources): NodeResources {
  return {
    cpu: one.cpu + other.cpu,
    memory: one.memory + other.memory,
    pods: one.pods + other.pods,
    'ephemeral-storage': (one['ephemeral-storage'] ?? Infinity) + (other['ephemeral-storage'] ?? 0),
  };
}

function countEach(reasons: readonly string[]): Unplaced['reasons'] {
  const counts = new Map<string, number>();
  for (const reason of reasons) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  return [...counts].sort(([, one], [, other]) => other - one);
}
