import { servers } from '../../base/backends.ts';
import { counted } from '../../base/text.ts';
import type { ObjectId } from '../../cluster/objects/identity.ts';
import { type Workload, workload } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { deploymentLimits, statefulSetUnavailable } from '../../cluster/objects/rolling-update.ts';
import { changesPods, type Disruption, type PlannedObject } from '../../release/preview.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { getNode, type Tree } from '../../values/tree.ts';
import type { WorkloadChange } from './stopping-pods.ts';

/**
 * Estimates how many pods stop or restart, and how many at a time.
 * @param isRollback whether to name the pods that start, too
 * @param restarted the workloads that already have a row for a restart of all their pods
 */
export function estimateDisruption(
  objects: readonly PlannedObject[],
  workloads: readonly WorkloadChange[],
  isRollback = false,
  restarted: readonly ObjectId[] = [],
): Disruption[] {
  return objects.flatMap((planned): Disruption[] => {
    const { id, action } = planned;
    const change = workloads.find((candidate) => candidate.id === id);
    if (!change || action === 'kept') return [];
    if (action === 'removed' || action === 'replaced')
      return currentReplicas(change) > 0 ? [describeRemoval(change, action)] : [];
    const update = describeUpdate(change, {
      rolls: changesPods(planned) || change.outdated.length > 0,
      hasRestartRow: restarted.includes(id),
      isRollback,
    });
    return [...update, ...describeAutoscaling(change, objects)];
  });
}

/**
 * Says how many pods a new or changed autoscaler starts, or may stop. The stops depend on the load,
 * so the row counts no pod as stopping.
 */
function describeAutoscaling(
  change: WorkloadChange,
  objects: readonly PlannedObject[],
): Disruption[] {
  const { object, scaler, scalerId } = change;
  const planned = scaler && objects.find((candidate) => candidate.id === scalerId);
  if (!planned || !mayChangeSpec(planned)) return [];

  // While no trigger is active, KEDA goes down to its idle count.
  const isKeda = scaler.kind === 'ScaledObject';
  const minimum =
    ['idleReplicaCount', 'minReplicaCount', 'minReplicas']
      .map((field) => getNode(scaler, ['spec', field]))
      .find((count) => typeof count === 'number') ?? (isKeda ? 0 : 1);
  const before = currentReplicas(change);
  const staying = Math.min(before, asWorkload(change.after)?.spec.replicas ?? before);

  // An HPA leaves a workload at zero replicas alone.
  if (change.before && minimum > staying && (isKeda || staying > 0)) {
    const start = podsWithVerb(minimum - staying, 'start');
    return [allAtOnce(object, 0, `${start}, to reach the autoscaler’s minimum of ${minimum}`)];
  }

  const spare = staying - minimum;
  if (spare <= 0) return [];
  const which = spare === staying ? 'every pod' : `up to ${spare} of ${pods(staying)}`;
  return [allAtOnce(object, 0, `the autoscaler may stop ${which}`)];
}

const mayChangeSpec = ({ action, changes }: PlannedObject): boolean =>
  action === 'changed'
    ? changes.some(({ path }) => path.startsWith('spec'))
    : action !== 'unchanged';

/** Describes a workload that loses all of its pods. */
function describeRemoval(change: WorkloadChange, action: 'removed' | 'replaced'): Disruption {
  const { object } = change;
  const replicas = currentReplicas(change);
  if (action === 'replaced')
    return allAtOnce(object, replicas, `${pods(replicas)} would have to be replaced`);
  const server = bundledServerOf(asWorkload(change.before));
  const stop = server ? `${servers[server].product} stops` : podsWithVerb(replicas, 'stop');
  return allAtOnce(object, replicas, `${stop} for good`);
}

/** Describes the pods that stop, restart and start in a workload that exists after the change. */
function describeUpdate(
  change: WorkloadChange,
  { rolls, hasRestartRow, isRollback }: Record<'rolls' | 'hasRestartRow' | 'isRollback', boolean>,
): Disruption[] {
  const { object } = change;
  const [live, wanted] = [change.before, change.after].map(asWorkload);
  if (!wanted) return [];
  const before = currentReplicas(change);
  const after = wanted.spec.replicas ?? before;
  const podCounts = rolls ? countPods(change, wanted, after) : undefined;
  const { stops, restarts, starts } = podCounts ?? countReplicas(before, after);
  const isEstimate = !change.pods && (!live || isHalfway(live));
  const rows: Disruption[] = [];
  if (stops > 0) rows.push(allAtOnce(object, stops, describeStops(stops, after < before)));
  if (rolls && !hasRestartRow && (restarts > 0 || isOnDelete(wanted)))
    rows.push(describeRolling(object, wanted, restarts, { isEstimate, isExtra: change.isExtra }));
  if (isRollback && starts > 0) rows.push(allAtOnce(object, 0, podsWithVerb(starts, 'start')));
  return rows;
}

function describeStops(count: number, scalesDown: boolean): string {
  if (scalesDown) return `${podsWithVerb(count, 'stop')} for good`;
  // A failed rollout has left more pods than replicas, and the extra pods get no successor.
  return `${counted(count, 'extra pod')} from the unfinished rollout ${count === 1 ? 'stops' : 'stop'}`;
}

const currentReplicas = (change: WorkloadChange): number =>
  asWorkload(change.before)?.spec.replicas ?? change.pods?.length ?? 1;

function allAtOnce(object: string, count: number, message: string): Disruption {
  return { workload: object, restarts: count, atOnce: count, message };
}

/** The numbers of pods that stop for good, are replaced, and start in addition. */
type PodCounts = Readonly<Record<'stops' | 'restarts' | 'starts', number>>;

function countReplicas(before: number, after: number): PodCounts {
  return {
    stops: Math.max(before - after, 0),
    restarts: Math.min(before, after),
    starts: Math.max(after - before, 0),
  };
}

/**
 * Counts the pods themselves: after a failed rollout, some are as wanted already, and others are
 * missing or too many.
 * @returns undefined if the pods cannot be read
 */
function countPods(
  { object, pods, outdated, surplus }: WorkloadChange,
  wanted: Workload,
  replicas: number,
): PodCounts | undefined {
  if (!pods) return undefined;
  if (object.startsWith('StatefulSet/'))
    return {
      stops: surplus.length,
      // `describeRolling` subtracts the pods below the partition, which are never outdated.
      restarts: outdated.length > 0 ? outdated.length + partitionOf(wanted) : 0,
      starts: replicas - (pods.length - surplus.length),
    };
  const counts = countReplicas(pods.length, replicas);
  const staying = pods.length - outdated.length;
  return { ...counts, restarts: Math.max(counts.restarts - staying, 0) };
}

const isOnDelete = ({ spec }: Pick<Workload, 'spec'>) => spec.updateStrategy?.type === 'OnDelete';
const partitionOf = ({ spec }: Pick<Workload, 'spec'>) =>
  spec.updateStrategy?.rollingUpdate?.partition ?? 0;

/** Whether a rollout is unfinished, so that some pods may already have the wanted template. */
function isHalfway({ spec, status }: Workload): boolean {
  return status !== undefined && (status.updatedReplicas ?? 0) < (spec.replicas ?? 1);
}

/** Describes how a workload's controller replaces this many pods. */
export function describeRolling(
  object: string,
  { metadata, spec }: Workload,
  count: number,
  { isEstimate, isExtra }: Pick<WorkloadChange, 'isExtra'> & { readonly isEstimate?: boolean },
): Disruption {
  const qualifier = isEstimate ? 'up to ' : '';
  const restart = (restarts: number, atOnce: number, message: string) => ({
    workload: object,
    restarts,
    atOnce,
    message,
  });

  if (object.startsWith('StatefulSet/')) {
    if (isOnDelete({ spec }))
      return restart(
        0,
        0,
        'no pod restarts on its own (OnDelete): each takes the change when deleted',
      );
    const touched = Math.max(count - partitionOf({ spec }), 0);
    const atOnce = statefulSetUnavailable(spec, spec.replicas ?? count);
    return restart(
      touched,
      atOnce,
      `${qualifier}${podsWithVerb(touched, 'restart')}${inTurns(touched, atOnce)}`,
    );
  }

  const server = bundledServerOf({ metadata });
  if (server)
    return restart(count, count, `${servers[server].product} restarts and loses its data`);
  if (spec.strategy?.type === 'Recreate')
    return restart(
      count,
      count,
      `${podsWithVerb(count, 'restart')}: ${isExtra ? metadata.name : 'XERV'} is down meanwhile`,
    );

  const down = Math.min(count, deploymentLimits(spec, spec.replicas ?? count).unavailable);
  return restart(
    count,
    down,
    `${qualifier}${podsWithVerb(count, 'restart')}${down === 0 ? ': a new pod starts first' : inTurns(count, down)}`,
  );
}

const pods = (count: number) => counted(count, 'pod');

/** Returns a phrase such as `1 pod stops` or `3 pods stop`. */
const podsWithVerb = (count: number, verb: string) =>
  `${pods(count)} ${verb}${count === 1 ? 's' : ''}`;

function inTurns(count: number, atOnce: number): string {
  if (count < 2) return '';
  return atOnce >= count ? ', all at once' : `, ${atOnce === 1 ? 'one' : atOnce} at a time`;
}

export function asWorkload(object: Tree | undefined): Workload | undefined {
  return object && readFields(workload, object);
}
