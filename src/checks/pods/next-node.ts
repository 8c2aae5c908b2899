import type { CheckInput } from '../../facts/check-input.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import type { NodeFact } from '../../facts/scheduling/nodes.ts';
import {
  afterPreemption,
  eachPodAlone,
  type PlaceOptions,
  placePods,
  type Unplaced,
} from '../../facts/scheduling/place.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { fail, pass, unknown, warn } from '../results.ts';
import { findCordoned, withCordons } from '../shared/cordons.ts';
import { withDeadNodes } from '../shared/dead-nodes.ts';
import { explainTaints } from '../shared/taints.ts';
import type { CheckResult } from '../types.ts';
import { admittedPodOf } from './admitted-pods.ts';
import { findGrowth } from './node-growth.ts';
import { evidenceOf } from './placement-evidence.ts';
import { rolloutsOf } from './rollouts.ts';
import { cordonedFor, findRoom, type Room, tryPlacing, tryUpdate } from './room.ts';

/**
 * XV-801 for a rollback or restart. It fails only if no node would take a pod even when empty. Room is
 * an estimate: the scheduler may preempt other pods, and the pods that stop free their own.
 */
export async function judgeNextNodes(
  input: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult> {
  const templates = scheduledWorkloads(input.objects);
  const [room, rollouts, admitted] = await Promise.all([
    findRoom(input, cluster),
    rolloutsOf(input, cluster),
    Promise.all(templates.map(({ name }) => admittedPodOf(name, input.target.namespace, cluster))),
  ]);
  const workloads = templates.map((one, index) => ({ ...one, pod: admitted[index] ?? one.pod }));
  const staying = Object.values(rollouts).flatMap((rollout) => rollout.staying ?? []);

  const { seen } = room.nodes;
  const homeless = findHomelessPod(workloads, staying, seen.map(emptied), room);
  if (homeless) {
    // Only admission knows the tolerations that a RuntimeClass adds.
    const { workload } = homeless;
    const isPodKnown = !workload.pod.runtimeClassName || admitted.includes(workload.pod);
    // A cordoned node only helps if it has room as it is.
    const cordoned = findCordoned(seen, (nodes) => {
      const tried = nodes.map((node, index) =>
        seen[index]?.unschedulable ? afterPreemption(node) : emptied(node),
      );
      return findHomelessPod(workloads, staying, tried, room);
    });
    const result = describeHomeless(homeless, room, isPodKnown, cordoned, input);
    return withDeadNodes(result, seen, (nodes) =>
      findHomelessPod(workloads, staying, nodes.map(emptied), room),
    );
  }
  return judgeRoom(input, workloads, room);
}

const emptied = (node: NodeFact): NodeFact => ({ ...node, free: null, repelling: [] });

/** Tries each pod alone. A StatefulSet's member that stays needs no node, because it already has one. */
function findHomelessPod(
  workloads: readonly ScheduledWorkload[],
  staying: readonly string[],
  nodes: readonly NodeFact[],
  { volumes }: Room,
): Unplaced | undefined {
  for (const workload of workloads)
    for (const [ordinal, alone] of eachPodAlone(workload).entries()) {
      if (staying.includes(`${workload.name}-${ordinal}`)) continue;
      const unplaced = placePods([alone], nodes, { volumes, unseenNodes: 'empty' });
      if (unplaced) return { ...unplaced, workload, placed: ordinal };
    }
  return undefined;
}

function describeHomeless(
  homeless: Unplaced,
  room: Room,
  isPodKnown: boolean,
  cordoned: readonly string[],
  { target }: CheckInput,
): CheckResult {
  const { seen, total } = room.nodes;
  const { name } = homeless.workload;
  const evidence = evidenceOf(homeless, room);
  if (seen.length < total || !isPodKnown)
    return unknown(`Could not tell whether any node takes a new pod of ${name}.`, { evidence });

  const remedies =
    cordoned.length > 0
      ? []
      : [
          { text: 'Ask a cluster admin for a node that the pod can use.' },
          ...explainTaints(seen.flatMap(({ taints }) => taints)),
        ];
  const message = `No node would take a new pod of ${name}.`;
  const grows = findGrowth(room.nodes);
  const result = grows
    ? warn(`${message} Unless a cluster autoscaler adds a node, it stays Pending.`, {
        evidence: [...evidence, grows],
        remedies,
      })
    : fail(message, { evidence, remedies });
  return withCordons(result, cordoned, target);
}

function judgeRoom(
  input: CheckInput,
  workloads: readonly ScheduledWorkload[],
  room: Room,
): CheckResult {
  const replicas = (tried: Room, options: PlaceOptions) => tryPlacing(tried, workloads, options);
  const update = (tried: Room, options: PlaceOptions) =>
    tryUpdate(input, workloads, tried, options);
  for (const simulate of [replicas, update]) {
    const unplaced = simulate(room, { unseenNodes: 'empty' });
    if (!unplaced) continue;
    const message = `The nodes may lack room for a new pod of ${unplaced.workload.name}.`;
    const result = warn(message, { evidence: evidenceOf(unplaced, room) });
    return withCordons(result, cordonedFor(room, simulate), input.target);
  }
  return (replicas(room, {}) ?? update(room, {}))
    ? unknown('Could not see what runs on the nodes.')
    : pass('The nodes have room for new pods.');
}
