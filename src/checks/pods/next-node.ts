import type { CheckInput } from '../../facts/check-input.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import type { NodeFact } from '../../facts/scheduling/nodes.ts';
import { eachPodAlone, placePods, type Unplaced } from '../../facts/scheduling/place.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { fail, pass, unknown, warn } from '../results.ts';
import { explainTaints } from '../shared/taints.ts';
import type { CheckResult, Remedy } from '../types.ts';
import { admittedPodOf } from './admitted-pods.ts';
import { adviseUncordon } from './cordons.ts';
import { findGrowth } from './node-growth.ts';
import { evidenceOf } from './placement-evidence.ts';
import { findRoom, type Room, tryPlacing, tryUpdate } from './room.ts';

/**
 * XV-801 for a rollback or restart. It fails only if no node would take a pod even when empty. Room is
 * an estimate: the scheduler may preempt other pods, and the pods that stop free their own.
 */
export async function judgeNextNodes(
  input: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult> {
  const templates = scheduledWorkloads(input.objects);
  const [room, admitted] = await Promise.all([
    findRoom(input, cluster),
    Promise.all(templates.map(({ name }) => admittedPodOf(name, cluster))),
  ]);
  const workloads = templates.map((one, index) => ({ ...one, pod: admitted[index] ?? one.pod }));

  const place = (nodes: readonly NodeFact[]) => findHomelessPod(workloads, nodes, room);
  const homeless = place(room.nodes.seen);
  if (homeless) {
    // Only admission knows the tolerations that a RuntimeClass adds.
    const { workload } = homeless;
    const isPodKnown = !workload.pod.runtimeClassName || admitted.includes(workload.pod);
    return describeHomeless(homeless, room, isPodKnown, adviseUncordon(homeless, room, place));
  }
  return judgeRoom(input, workloads, room);
}

/** Tries each pod alone on empty nodes. */
function findHomelessPod(
  workloads: readonly ScheduledWorkload[],
  nodes: readonly NodeFact[],
  { volumes }: Room,
): Unplaced | undefined {
  const empty = nodes.map((node) => ({ ...node, free: null, repelling: [] }));
  for (const workload of workloads)
    for (const [ordinal, alone] of eachPodAlone(workload).entries()) {
      const unplaced = placePods([alone], empty, { volumes, unseenNodes: 'empty' });
      if (unplaced) return { ...unplaced, workload, placed: ordinal };
    }
  return undefined;
}

function describeHomeless(
  homeless: Unplaced,
  room: Room,
  isPodKnown: boolean,
  uncordon: readonly Remedy[],
): CheckResult {
  const { seen, total } = room.nodes;
  const { name } = homeless.workload;
  const evidence = evidenceOf(homeless, room);
  if (seen.length < total || !isPodKnown)
    return unknown(`Could not tell whether any node takes a new pod of ${name}.`, { evidence });

  const remedies =
    uncordon.length > 0
      ? uncordon
      : [
          { text: 'Ask a cluster admin for a node that the pod can use.' },
          ...explainTaints(seen.flatMap(({ taints }) => taints)),
        ];
  const message = `No node would take a new pod of ${name}.`;
  const grows = findGrowth(room.nodes);
  return grows
    ? warn(`${message} Unless a cluster autoscaler adds a node, it stays Pending.`, {
        evidence: [...evidence, grows],
        remedies,
      })
    : fail(message, { evidence, remedies });
}

function judgeRoom(
  input: CheckInput,
  workloads: readonly ScheduledWorkload[],
  room: Room,
): CheckResult {
  const place = (seen: readonly NodeFact[], unseenNodes: 'empty' | 'full' = 'empty') => {
    const tried = { ...room, nodes: { ...room.nodes, seen: [...seen] } };
    const options = { unseenNodes };
    return tryPlacing(tried, workloads, options) ?? tryUpdate(input, workloads, tried, options);
  };
  const { seen } = room.nodes;
  const unplaced = place(seen);
  if (!unplaced)
    return place(seen, 'full')
      ? unknown('Could not see what runs on the nodes.')
      : pass('The nodes have room for new pods.');
  return warn(`The nodes may lack room for a new pod of ${unplaced.workload.name}.`, {
    evidence: evidenceOf(unplaced, room),
    remedies: adviseUncordon(unplaced, room, place),
  });
}
