import pMap from 'p-map';
import * as z from 'zod/mini';
import { findCordoned } from '../../checks/shared/cordons.ts';
import { byFields, paths } from '../../cluster/api/paths.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import {
  conditionOf,
  node,
  type Pod,
  persistentVolume,
  persistentVolumeClaim,
} from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { volumeTopologies } from '../../facts/reads/claims.ts';
import { parallelNodes, toNode, withRoom } from '../../facts/reads/node-room.ts';
import { endingWith } from '../../facts/reads.ts';
import { mayRunOn, type NodeFact, uncordoned } from '../../facts/scheduling/nodes.ts';
import { afterPreemption, placePods } from '../../facts/scheduling/place.ts';
import { schedulingSpec } from '../../facts/scheduling/pods.ts';
import type { ScheduledWorkload } from '../../facts/scheduling/workloads.ts';
import { claimsOfPod } from './pod-state.ts';
import type { Snapshot, WorkloadSnapshot } from './snapshot.ts';

/** The scheduler's words for cordoned nodes, with their number. */
export const wereCordoned = /(\d+) node\(s\) were unschedulable/;

/** A watch repeats these reads, so they are limited. */
const maxNodes = 50;

const meetsCordon = ({ status }: Pod): boolean =>
  wereCordoned.test(conditionOf(status, 'PodScheduled')?.message ?? '');

/**
 * Finds the cordoned nodes that would have room for each pending pod, by the pod's name. A pod is
 * missing if that is unknown.
 */
export async function readCordons(
  api: ReadApi,
  namespace: string,
  { workloads }: Snapshot,
  signal?: AbortSignal,
): Promise<Map<string, readonly string[]>> {
  const found = new Map<string, readonly string[]>();
  if (!workloads.some(({ pods }) => pods.some(meetsCordon))) return found;
  const path = `${paths.nodes}${byFields('spec.unschedulable=true')}`;
  const page = await api.page(path, node, { limit: maxNodes }, signal);
  if (!page.ok) return found;

  const reads = shareReads(signal ? endingWith(signal, api) : api);
  for (const workload of workloads) {
    const ownPods = podsByNode(workload);
    const cordoned = page.value.items
      .map((item) => toNode(item, ownPods))
      .filter(({ unschedulable }) => unschedulable);
    for (const pod of workload.pods.filter(meetsCordon)) {
      const alone = toWorkload(workload, pod);
      const names = alone && (await findRoom(reads, namespace, alone, cordoned, ownPods));
      if (names && (names.length > 0 || !page.value.next)) found.set(pod.metadata.name, names);
    }
  }
  return found;
}

/** Tries the pod on the cordoned nodes, beside the pods that run. */
async function findRoom(
  api: ReadApi,
  namespace: string,
  workload: ScheduledWorkload,
  cordoned: readonly NodeFact[],
  ownPods: ReadonlyMap<string, readonly string[]>,
): Promise<string[]> {
  const { pod, labels } = workload;
  const release = labels['app.kubernetes.io/instance'] ?? '';
  const our = { release, namespace, namespaceLabels: {}, workloads: [workload] };
  const eligible = cordoned.filter((one) => one.ready && mayRunOn(uncordoned(one), pod));
  if (eligible.length === 0) return [];

  // A replica on another node may keep the pod out of a whole zone.
  const others = [...ownPods.keys()].filter(
    (name) => pod.antiAffinity.length > 0 && !eligible.some((one) => one.name === name),
  );
  const [candidates, neighbours, volumes] = await Promise.all([
    pMap(eligible, (one) => withRoom(api, one, { ...our, priority: pod.priority }), {
      concurrency: parallelNodes,
    }),
    pMap(others, (name) => api.get(`${paths.nodes}/${name}`, node), { concurrency: parallelNodes }),
    readVolumes(api, namespace, workload.pvcNames(0)),
  ]);

  // The scheduler has refused the other nodes already.
  const closed = neighbours.flatMap((one) =>
    one.ok ? { ...toNode(one.value, ownPods), ready: false } : [],
  );
  return findCordoned([...candidates.map(afterPreemption), ...closed], (nodes) =>
    placePods([workload], nodes, { volumes, ownPods: 'stay', unseenNodes: 'empty' }),
  );
}

function podsByNode({ pods }: WorkloadSnapshot): Map<string, string[]> {
  const byNode = new Map<string, string[]>();
  for (const { metadata, spec } of pods)
    if (spec.nodeName) byNode.getOrInsert(spec.nodeName, []).push(metadata.name);
  return byNode;
}

/** The pod as a workload of its own, with all that admission has added to it. */
function toWorkload({ kind, name }: WorkloadSnapshot, pod: Pod): ScheduledWorkload | undefined {
  const spec = z.safeParse(schedulingSpec, pod.spec).data;
  const { labels, annotations } = pod.metadata;
  return (
    spec && {
      kind,
      name,
      replicas: 1,
      maxReplicas: 1,
      startsFirst: () => false,
      surge: () => 0,
      selector: labels,
      labels,
      annotations,
      pod: spec,
      pvcNames: () => claimsOfPod(pod),
    }
  );
}

/** Reads where the volume of each PVC can be used. One that cannot be read counts as anywhere. */
async function readVolumes(api: ReadApi, namespace: string, names: readonly string[]) {
  const read = await Promise.all(
    names.map(async (name) => {
      const claim = await api.get(`${paths.claims(namespace)}/${name}`, persistentVolumeClaim);
      if (!claim.ok || !claim.value.spec.volumeName) return [];
      const volume = await api.get(paths.volume(claim.value.spec.volumeName), persistentVolume);
      return volume.ok ? [[name, volumeTopologies(volume.value)] as const] : [];
    }),
  );
  return new Map(read.flat());
}
