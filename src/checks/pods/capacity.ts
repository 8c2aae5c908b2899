import { capitalise } from '../../base/text.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { limitRanges } from '../../facts/reads/limit-ranges.ts';
import { awaitAll } from '../../facts/reads.ts';
import { afterPreemption, type Unplaced } from '../../facts/scheduling/place.ts';
import type { ScheduledWorkload } from '../../facts/scheduling/workloads.ts';
import { fail, fixText, orElse, pass, unknown, warn } from '../results.ts';
import { withCordons } from '../shared/cordons.ts';
import { withDeadNodes } from '../shared/dead-nodes.ts';
import { describeLostVolume, lostVolumeRemedies } from '../shared/lost-volumes.ts';
import { explainTaints, explainWithoutWorkers, isControlPlane } from '../shared/taints.ts';
import { hasPods, scaleTo, workloadsIn } from '../shared/workloads.ts';
import type { Check, CheckResult } from '../types.ts';
import { capacityFixes } from './capacity-fixes.ts';
import { type LimitRanges, leavesRanges } from './limit-ranges.ts';
import { judgeNextNodes } from './next-node.ts';
import { findGrowth } from './node-growth.ts';
import { evidenceOf, requestText } from './placement-evidence.ts';
import { stopFirst } from './rollouts.ts';
import { cordonedFor, findRoom, type Nodes, type Room, tryPlacing, tryUpdate } from './room.ts';

/** Room on the nodes. */
export const capacityChecks: readonly Check[] = [
  {
    id: 'XV-801',
    category: 'pods',
    title: 'The nodes have room for the pods',
    why: 'The scheduler places a pod by what it requests, not by what it uses. A replica that fits on no node stays Pending, and the install waits for it until it times out. A rollback or restart stops only if no node would take the pod even when empty.',
    fix: 'Uncordon the nodes that the result names. Otherwise run fewer or smaller replicas, let them share nodes, tolerate the nodes’ taints, or add nodes.',
    reads:
      'the rendered pods, with mesh sidecars, and how many an autoscaler may want; the nodes with labels, taints and free capacity; required anti-affinity; zones and nodes of existing volumes, and those of the StorageClass of new ones; in an upgrade, whether pods are replaced; what may add nodes; the pods’ PriorityClass',
    applies: ({ objects }) => hasPods(objects),
    run: async (input, cluster) => {
      const [room, workloads, ranges = []] = await awaitAll([
        findRoom(input, cluster),
        workloadsIn(input.objects, cluster),
        cluster.hint(limitRanges),
      ]);
      const results = checkWithPreemption(input, workloads, room, ranges);
      const lost = judgeLostVolumes(input, workloads, room);
      return lost.length > 0
        ? [...lost, ...results.filter(({ status }) => status !== 'pass')]
        : results;
    },
    nextPod: { run: judgeNextNodes },
  },
];

/** A running release keeps its other pods, so a volume that is lost does not forbid an upgrade. */
function judgeLostVolumes(
  { action, target }: CheckInput,
  workloads: readonly ScheduledWorkload[],
  { lost }: Room,
): readonly CheckResult[] {
  return lost.flatMap((volume) => {
    const used = workloads.flatMap((workload) =>
      Array.from({ length: workload.replicas }, (_, ordinal) => ({ workload, ordinal })),
    );
    const user = used.find(({ workload, ordinal }) =>
      workload.pvcNames(ordinal).includes(volume.claim),
    );
    if (!user) return [];
    const { kind, name } = user.workload;
    const message = `${capitalise(describeLostVolume(volume))}.`;
    const pod = kind === 'StatefulSet' ? `${name}-${user.ordinal}` : undefined;
    const remedies = lostVolumeRemedies(volume, target.namespace, pod);
    return [(action === 'upgrade' ? warn : fail)(message, { remedies })];
  });
}

/** Pods that fit only by evicting others do start, so they get a warning. */
function checkWithPreemption(
  input: CheckInput,
  workloads: readonly ScheduledWorkload[],
  room: Room,
  ranges: LimitRanges,
): readonly CheckResult[] {
  const results = [checkPlacement(input, workloads, room, ranges)].flat();
  const failure = results.find(({ status }) => status === 'fail');
  if (!failure || !room.nodes.seen.some(({ preemptible }) => preemptible)) return results;
  const emptier = { ...room, nodes: { ...room.nodes, seen: room.nodes.seen.map(afterPreemption) } };
  const after = [checkPlacement(input, workloads, emptier, ranges)].flat();
  if (after.some(({ status }) => status === 'fail')) return results;
  const message = 'The nodes are full, so Kubernetes evicts pods of a lower priority to make room.';
  return [{ ...failure, status: 'warn', message }];
}

function checkPlacement(
  input: CheckInput,
  workloads: readonly ScheduledWorkload[],
  room: Room,
  ranges: LimitRanges,
): CheckResult | readonly CheckResult[] {
  if (room.nodes.total === 0) return judgeEmptyCluster(room.nodes);
  const rules = workloads.flatMap(({ name, pod }) =>
    pod.otherRules.map((rule) => `${name}: ${rule}`),
  );
  if (rules.length > 0)
    return unknown(
      'Only the scheduler can tell whether the pods fit: they have rules that this check does not evaluate.',
      { evidence: rules },
    );
  const unplaced = tryPlacing(room, workloads);
  if (unplaced)
    return withCordons(
      withDeadNodes(
        describeUnplaced(input, workloads, room, unplaced, ranges),
        room.nodes.seen,
        (seen) =>
          tryPlacing({ ...room, nodes: { ...room.nodes, seen: [...seen] } }, workloads, {
            unseenNodes: 'empty',
          }),
      ),
      cordonedFor(room, (tried, options) => tryPlacing(tried, workloads, options)),
      input.target,
    );
  const now = withCordons(
    judgeUpdate(input, workloads, room),
    cordonedFor(room, (tried, options) => tryUpdate(input, workloads, tried, options)),
    input.target,
  );
  const later = now.status === 'pass' && judgeMaxReplicas(input, workloads, room);
  const placed =
    now.status === 'pass' && room.unseen.length > 0
      ? unknown('The nodes have room, but it is unknown which of them can use the volumes.', {
          evidence: room.unseen.map((name) => `PVC ${name}`),
        })
      : now;
  return later ? [placed, later] : placed;
}

const judgeEmptyCluster = ({ source }: Nodes): CheckResult =>
  source
    ? warn('The cluster has no nodes yet. The first pods will wait a few minutes for one.', {
        evidence: [`nodes: none; ${source} adds them`],
      })
    : fail('The cluster has no nodes.', {
        evidence: ['nodes: none, and nothing was found that adds them'],
        remedies: [{ text: 'Add a node.' }],
      });

function describeUnplaced(
  input: CheckInput,
  workloads: readonly ScheduledWorkload[],
  room: Room,
  unplaced: Unplaced,
  ranges: LimitRanges,
): CheckResult {
  const { nodes } = room;
  const { seen, total, complete } = nodes;
  const evidence = evidenceOf(unplaced, room);
  // A fix can open nodes whose pods were not read, because our pods could not use them.
  const options = { unseenNodes: 'empty' } as const;
  const fits = (next: readonly ScheduledWorkload[]) => !tryPlacing(room, next, options);

  if (!complete && seen.length < total)
    return unknown(
      `${seen.length} of ${total} nodes were checked, and not every replica fits on them.`,
      { evidence },
    );
  if (fits(workloads)) return unknown('Could not see what runs on the nodes.');

  const { workload, placed } = unplaced;
  const fixes = capacityFixes(input, unplaced, seen, (change) => {
    if (workloads.some((one) => leavesRanges(one, change(one), ranges))) return false;
    const next = workloads.map(change);
    // Changed scheduling rules replace the pods.
    const restarts = next.some(({ pod }, index) => pod !== workloads[index]?.pod);
    return (
      fits(next) &&
      (input.action !== 'upgrade' || !tryUpdate(input, next, room, { ...options, restarts }))
    );
  });

  const grows = findGrowth(nodes);
  const taints = seen.flatMap((node) => node.taints);
  const lacksWorkers = !grows && seen.every((node) => node.taints.some(isControlPlane));
  const remedies = [
    ...fixes,
    ...(lacksWorkers ? explainWithoutWorkers(taints, total) : explainTaints(taints)),
    fixText(
      fixes.length > 0 || lacksWorkers,
      `add nodes that the pods can use: each replica requests ${requestText(workload)}.`,
    ),
  ];

  const message =
    placed === 0
      ? `No replica of ${workload.name} fits on your nodes.`
      : `Only ${placed} of ${workload.replicas} replicas of ${workload.name} fit on your nodes.`;
  return grows
    ? warn(`${message} Unless a cluster autoscaler adds nodes, they stay Pending.`, {
        evidence: [...evidence, grows],
        remedies,
      })
    : fail(message, { evidence, remedies });
}

function judgeUpdate(
  input: CheckInput,
  workloads: readonly ScheduledWorkload[],
  room: Room,
): CheckResult {
  const count = workloads.reduce((sum, { replicas }) => sum + replicas, 0);
  const fitting = pass(`${count} ${count === 1 ? 'pod fits' : 'pods fit'} on the nodes.`, {
    evidence: workloads.map((one) => `${one.name}: ${one.replicas} × ${requestText(one)}`),
  });
  const unplaced = tryUpdate(input, workloads, room);
  if (!unplaced) return fitting;
  const isUpgrade = input.action === 'upgrade';
  const evidence = evidenceOf(unplaced, room, isUpgrade ? 'stay' : 'leave');
  const details = { evidence, remedies: [stopFirst(workloads[0])] };
  const { name } = unplaced.workload;
  const grows = findGrowth(room.nodes);
  if (isUpgrade && grows)
    return warn(
      `The upgrade of ${name} needs room for one more pod. Unless a cluster autoscaler adds a node, it stays Pending.`,
      { ...details, evidence: [...evidence, grows] },
    );
  return isUpgrade
    ? fail(
        `The upgrade of ${name} needs room for one more pod, which the nodes do not have.`,
        details,
      )
    : warn(`${name} fits, but an upgrade would need room for one more pod.`, details);
}

/** Checks that the autoscaler's maximum fits too. */
function judgeMaxReplicas(
  { values, target }: CheckInput,
  workloads: readonly ScheduledWorkload[],
  room: Room,
): CheckResult | undefined {
  if (!room.nodes.complete || findGrowth(room.nodes)) return undefined;
  const atMaxScale = workloads.map((one) => ({ ...one, replicas: one.maxReplicas }));
  const unplaced = tryPlacing(room, atMaxScale);
  if (!unplaced) return undefined;
  const { workload, placed } = unplaced;
  const result = warn(
    `Only ${placed} of up to ${workload.replicas} replicas of ${workload.name} fit on your nodes. The autoscaler may want more, and those would stay Pending.`,
    {
      evidence: evidenceOf(unplaced, room),
      remedies: [...scaleTo(values, placed), orElse('add nodes that the pods can use.')],
    },
  );
  return withCordons(
    result,
    cordonedFor(room, (tried, options) => tryPlacing(tried, atMaxScale, options)),
    target,
  );
}
