import * as z from 'zod/mini';
import { servers } from '../../base/servers.ts';
import { counted } from '../../base/text.ts';
import { type Workload, workload } from '../../cluster/objects/objects.ts';
import { changesPods, type Disruption, type PlannedObject } from '../../release/preview.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { getNode, type Tree } from '../../values/tree.ts';
import type { WorkloadChange } from './stopping-pods.ts';

/** Estimates how many pods stop or restart, and how many at a time. */
export function estimateDisruption(
  objects: readonly PlannedObject[],
  workloads: readonly WorkloadChange[],
): Disruption[] {
  return objects.flatMap((planned): Disruption[] => {
    const { object, action } = planned;
    const change = workloads.find((one) => one.object === object);
    if (!change || action === 'kept') return [];
    const [live, wanted] = [change.before, change.after].map(read);
    const replicas = live?.spec.replicas ?? change.pods?.length ?? 1;
    if (action === 'removed' || action === 'replaced') {
      const message =
        action === 'removed'
          ? `its ${pods(replicas)} ${replicas === 1 ? 'stops' : 'stop'} for good`
          : `its ${pods(replicas)} would have to be replaced`;
      return [{ workload: object, restarts: replicas, atOnce: replicas, message }];
    }
    if (!wanted) return [];
    const next = wanted.spec.replicas ?? replicas;
    const scaled: Disruption[] =
      next < replicas
        ? [
            {
              workload: object,
              restarts: replicas - next,
              atOnce: replicas - next,
              message: `${pods(replicas - next)} to stop: ${replicas} replicas become ${next}`,
            },
          ]
        : [];
    return changesPods(planned) || change.outdated.length > 0
      ? [
          ...scaled,
          describeRolling(object, wanted, Math.min(replicas, next), !live || isHalfway(live)),
        ]
      : scaled;
  });
}

/** After a failed rollout, some pods may already be as wanted. */
function isHalfway({ spec, status }: Workload): boolean {
  return status !== undefined && (status.updatedReplicas ?? 0) < (spec.replicas ?? 1);
}

/** How a workload's controller replaces this many pods. */
export function describeRolling(
  object: string,
  { metadata, spec }: Workload,
  count: number,
  isEstimate: boolean,
): Disruption {
  const most = isEstimate ? 'up to ' : '';
  const restart = (restarts: number, atOnce: number, message: string) => ({
    workload: object,
    restarts,
    atOnce,
    message,
  });
  if (object.startsWith('StatefulSet/')) {
    if (spec.updateStrategy?.type === 'OnDelete')
      return restart(
        0,
        0,
        'no pod restarts on its own (OnDelete): each takes the change when deleted',
      );
    const partition = spec.updateStrategy?.rollingUpdate?.partition ?? 0;
    const touched = Math.max(count - partition, 0);
    const atOnce = amount(spec, 'updateStrategy', 'maxUnavailable', count, 1);
    return restart(
      touched,
      atOnce,
      `${most}${pods(touched)} to restart, ${atOnce} at a time, highest first`,
    );
  }
  const server = bundledServerOf({ metadata });
  if (server)
    return restart(count, count, `${servers[server].product} restarts and loses its data`);
  if (spec.strategy?.type === 'Recreate')
    return restart(
      count,
      count,
      `${pods(count)} to stop before the new ones start: XERV is down meanwhile`,
    );
  const surge = amount(spec, 'strategy', 'maxSurge', count, 0.25);
  const down = amount(spec, 'strategy', 'maxUnavailable', count, 0.25);
  return restart(
    count,
    down,
    `${most}${pods(count)} to be replaced, at most ${down} missing and ${surge} extra at a time`,
  );
}

/**
 * Reads a number or percentage of the replicas. Like Kubernetes, it rounds maxSurge up and
 * maxUnavailable down.
 */
function amount(
  spec: Workload['spec'],
  strategy: 'strategy' | 'updateStrategy',
  name: 'maxSurge' | 'maxUnavailable',
  replicas: number,
  fallback: number,
): number {
  const set = getNode(spec, [strategy, 'rollingUpdate', name]);
  const share = typeof set === 'string' ? Number.parseFloat(set) / 100 : fallback;
  if (typeof set === 'number') return set;
  if (set === undefined && fallback >= 1) return fallback;
  return name === 'maxSurge' ? Math.ceil(share * replicas) : Math.floor(share * replicas);
}

const pods = (count: number) => counted(count, 'pod');

function read(object: Tree | undefined): Workload | undefined {
  return object && z.safeParse(workload, object).data;
}
