import * as z from 'zod/mini';
import { byFields } from '../../cluster/api/paths.ts';
import { conditionOf, type Node as NodeObject } from '../../cluster/objects/objects.ts';
import { objectMetadata } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { type OurPods, repelledBy, repelledByOwn } from '../scheduling/anti-affinity.ts';
import type { NodeFact, NodeResources } from '../scheduling/nodes.ts';
import { amountsOf, nodeResources, schedulingSpec, sumOf } from '../scheduling/pods.ts';

/** For how many nodes we list the pods at a time. */
export const parallelNodes = 10;

export const podObject = z.object({ metadata: objectMetadata, spec: schedulingSpec });
type Pod = z.infer<typeof podObject>;

/** A node whose pods have not been read yet. */
export function toNode(
  { metadata, spec, status }: NodeObject,
  ownPods: ReadonlyMap<string, readonly string[]>,
): NodeFact {
  const allocatable = amountsOf(status.allocatable);
  const { cpu = 0, memory = 0, pods = 0, 'ephemeral-storage': disk = 0 } = allocatable;
  return {
    name: metadata.name,
    labels: metadata.labels,
    ready: conditionOf(status, 'Ready', 'True') !== undefined,
    unschedulable: spec.unschedulable ?? false,
    taints: spec.taints.map(({ key, value, effect }) => ({ key, value: value ?? '', effect })),
    allocatable: { cpu, memory, pods, 'ephemeral-storage': disk },
    free: null,
    runtime: status.nodeInfo.containerRuntimeVersion,
    ownPods: [...(ownPods.get(metadata.name) ?? [])],
    ownRoom: null,
  };
}

/** A pod that has ended uses no capacity and repels no other pod. */
export const notEnded = 'status.phase!=Succeeded,status.phase!=Failed';

/** Adds the free room to a node. Returns it unchanged if the user may not list its pods. */
export async function withRoom(
  api: ReadApi,
  node: NodeFact,
  our: OurPods & { readonly priority: number | undefined },
): Promise<NodeFact> {
  const fields = `spec.nodeName=${node.name},${notEnded}`;
  // With resourceVersion=0 the API server answers from its cache.
  const query = `${byFields(fields)}&resourceVersion=0`;
  const found = await api.list(`/api/v1/pods${query}`, podObject);
  if (!found.ok) return node;

  const used = roomOf(found.value);
  const { cpu, memory, pods, 'ephemeral-storage': disk = 0 } = node.allocatable;
  const repelling = found.value.flatMap((pod) => repelledBy(pod, our));
  // A bundled server is placed again like XERV's pods, so its room must not count twice.
  const isOwn = ({ metadata }: Pick<Pod, 'metadata'>) =>
    node.ownPods.includes(metadata.name) ||
    (bundledServerOf({ metadata }) &&
      metadata.labels['app.kubernetes.io/instance'] === our.release);
  const ownRepelling = found.value.flatMap((pod) => repelledByOwn(pod, our));
  const { priority = -Infinity } = our;
  const outranked = found.value.filter((pod) => pod.spec.priority < priority && !isOwn(pod));

  return {
    ...node,
    free: {
      cpu: cpu - used.cpu,
      memory: memory - used.memory,
      pods: pods - used.pods,
      'ephemeral-storage': disk - (used['ephemeral-storage'] ?? 0),
    },
    ownRoom: roomOf(
      found.value.filter(
        ({ metadata }) => metadata.namespace === our.namespace && isOwn({ metadata }),
      ),
    ),
    ...(outranked.length > 0 ? { preemptible: roomOf(outranked) } : {}),
    ...(repelling.length > 0 ? { repelling } : {}),
    ...(ownRepelling.length > 0 ? { ownRepelling } : {}),
  };
}

function roomOf(pods: readonly Pod[]): NodeResources {
  const [cpu = 0, memory = 0, disk = 0] = nodeResources.map((resource) =>
    pods.reduce((sum, { spec }) => sum + sumOf(spec, 'requests', resource), 0),
  );
  return { cpu, memory, pods: pods.length, 'ephemeral-storage': disk };
}
