import pMap from 'p-map';
import * as z from 'zod/mini';
import { labelQuery, paths } from '../../cluster/api/paths.ts';
import { node as nodeObject } from '../../cluster/objects/objects.ts';
import { defineRead, type ReadContext, unwrap } from '../reads.ts';
import { mayRunOn, type NodeFact, nodeFact, uncordoned } from '../scheduling/nodes.ts';
import { placePods } from '../scheduling/place.ts';
import type { ScheduledWorkload } from '../scheduling/workloads.ts';
import { claims, placesByClaim } from './claims.ts';
import { readNamespaceMetadata } from './namespace.ts';
import { readNodePage } from './node-page.ts';
import { notEnded, parallelNodes, podObject, toNode, withRoom } from './node-room.ts';
import { findNodeSource } from './node-source.ts';

const schema = z.strictObject({
  /** Number of nodes in the cluster. */
  total: z.number(),
  /** All nodes, or enough of them to find room for every replica. */
  seen: z.array(nodeFact),
  /** True if we know the free room of every node that our pods may use. */
  complete: z.boolean(),
  /** What adds nodes when pods do not fit. */
  source: z.optional(z.string()),
  /** Unused, but the facts files of 0.1.0 have it, and the schema is strict. */
  neighbours: z.optional(z.unknown()),
});

/** Limits the search on a full cluster of 5,000 nodes. */
const maxPages = 10;
const maxNodesWithPods = 200;
const maxCordonedNodes = 50;

const zoneLabel = 'topology.kubernetes.io/zone';

/**
 * Reads nodes page by page, and the free room of those that our pods may use. Stops once all
 * replicas and one more pod fit, so that 5,000 nodes take no longer than 50.
 */
export const nodes = defineRead({
  name: 'nodes',
  words: 'the nodes',
  schema,
  async find(context) {
    const { api, subject, cluster } = context;
    // Awaited later: the pods of the nodes need not wait for them.
    const existing = subject.pvcNames.length > 0 ? cluster.ifKnown(claims) : undefined;
    const findingSource = findNodeSource(api);
    const [ownPods, priority, namespace, firstPage] = await Promise.all([
      findOwnPods(context),
      findPreemptingPriority(context),
      readNamespaceMetadata(api, subject.namespace),
      readNodePage(api, nodeObject),
    ]);
    const our = {
      ...subject,
      priority,
      namespaceLabels: namespace.ok ? namespace.value.labels : {},
    };
    const isCandidate = (node: NodeFact) =>
      node.ready && !node.unschedulable && subject.workloads.some(({ pod }) => mayRunOn(node, pod));

    const seen: NodeFact[] = [];
    let token: string | undefined;
    let total = 0;
    let isDone = false;
    for (let pages = 0; pages < maxPages && !isDone; pages += 1) {
      const page = token ? await readNodePage(api, nodeObject, token) : firstPage;
      // The list has expired. Use the nodes that we have.
      if (!page.ok && token) break;
      const { items, next, remaining } = unwrap(page);
      const isWhole = pages === 0 && !next;
      const nodes = new Map(items.map((item) => [item.metadata.name, toNode(item, ownPods)]));
      total = seen.length + nodes.size + remaining;

      const candidates = interleaveZones([...nodes.values()].filter(isCandidate));
      for (let start = 0; start < candidates.length && !isDone; start += parallelNodes) {
        const batch = candidates.slice(start, start + parallelNodes);
        for (const node of await pMap(batch, (one) => withRoom(api, one, our), {
          concurrency: parallelNodes,
        }))
          nodes.set(node.name, node);
        const known = [...seen, ...nodes.values()].filter(({ free }) => free);
        const needed = subject.workloads.map((one) => withSurge(one, isWhole));
        const volumes = placesByClaim(await existing);
        isDone = known.length >= maxNodesWithPods || !placePods(needed, known, { volumes });
      }

      seen.push(...nodes.values());
      token = next;
      if (!next) break;
    }

    // If the other nodes lack room, the advice names the cordoned ones that have it.
    const complete = !token && seen.every((node) => node.free !== null || !isCandidate(node));
    const cordoned = seen.filter((node) => node.unschedulable && isCandidate(uncordoned(node)));
    const withPods = await pMap(
      complete ? interleaveZones(cordoned).slice(0, maxCordonedNodes) : [],
      (one) => withRoom(api, one, our),
      { concurrency: parallelNodes },
    );

    const source = await findingSource;
    return {
      total,
      seen: seen.map((node) => withPods.find(({ name }) => name === node.name) ?? node),
      complete,
      ...(source ? { source } : {}),
    };
  },
  withRelease(live, { objects }) {
    const pool = objects.find(({ kind }) => kind === 'NodePool');
    return pool ? { source: `the release’s NodePool ${pool.metadata.name}`, ...live } : live;
  },
});

/**
 * Adds one pod for a rolling update. On a small cluster, uses the autoscaler's maximum if it is
 * higher.
 */
const withSurge = (workload: ScheduledWorkload, isWhole: boolean): ScheduledWorkload => ({
  ...workload,
  replicas: Math.max(workload.replicas + 1, isWhole ? workload.maxReplicas : 0),
});

/** Puts nodes with our own pods first, then alternates between the zones. */
function interleaveZones(nodes: readonly NodeFact[]): readonly NodeFact[] {
  const counts = new Map<string, number>();
  const ranked = nodes.map((node) => {
    const zone = node.labels[zoneLabel] ?? '';
    const rank = counts.get(zone) ?? 0;
    counts.set(zone, rank + 1);
    return { node, rank: node.ownPods.length > 0 ? -1 : rank };
  });
  return ranked.sort((one, other) => one.rank - other.rank).map(({ node }) => node);
}

/** Returns the names of our pods by node; empty if the user may not list pods. */
async function findOwnPods({ api, subject }: ReadContext) {
  const byNode = new Map<string, string[]>();
  if (Object.keys(subject.selector).length === 0) return byNode;
  const path = `${paths.pods(subject.namespace)}${labelQuery(subject.selector)}&fieldSelector=${encodeURIComponent(notEnded)}`;
  const pods = await api.list(path, podObject);
  for (const { metadata, spec } of pods.ok ? pods.value : [])
    if (spec.nodeName) byNode.getOrInsert(spec.nodeName, []).push(metadata.name);
  return byNode;
}

const priorityClass = z.object({ value: z.number(), preemptionPolicy: z.optional(z.string()) });

/** The priority of XERV's pods, if they name a PriorityClass that lets them evict others. */
async function findPreemptingPriority({ api, subject }: ReadContext): Promise<number | undefined> {
  const name = subject.workloads[0]?.pod.priorityClassName;
  const found = name ? await api.get(paths.priorityClass(name), priorityClass) : undefined;
  return found?.ok && found.value.preemptionPolicy !== 'Never' ? found.value.value : undefined;
}
