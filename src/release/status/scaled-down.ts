// A workload that someone has scaled down has no pod that could look wrong.

import { majorityOf, servers } from '../../base/backends.ts';
import type { Problem } from '../../base/errors.ts';
import { counted } from '../../base/text.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { paths } from '../../cluster/api/paths.ts';
import { backendOf, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Owner } from '../../cluster/objects/object-owner.ts';
import { configMap } from '../../cluster/objects/objects.ts';
import type { ReadApi, Release } from '../../cluster/types.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { beyondSync } from '../../shell/command.ts';
import {
  autoscalerIn,
  isPaused,
  type LiveAutoscalers,
  mayIdle,
  mayScaleToZero,
  minimumOf,
  readLiveAutoscalers,
} from '../autoscalers/autoscalers.ts';
import { unfinishedChange } from '../record/unfinished-change.ts';
import {
  isPodReady,
  type Snapshot,
  type WorkloadSnapshot,
  xervWorkloads,
} from '../rollout/snapshot.ts';
import type { Target } from '../target.ts';
import type { Fault } from './fault.ts';
import { podsOf } from './status-pods.ts';

interface Seen {
  readonly snapshot: Snapshot;
  /** The newest revision; undefined without helm's record. */
  readonly record?: Pick<Release, 'manifest' | 'revision' | 'status'> | undefined;
  readonly owner: Owner | undefined;
}

/** Finds out whether XERV has no replicas, or fewer than Raft's majority, although it should have more. */
export async function findScaledDown(
  api: ReadApi,
  target: Target,
  seen: Seen,
  signal?: AbortSignal,
): Promise<Fault[]> {
  const { snapshot, record, owner } = seen;
  const [main] = xervWorkloads(snapshot);
  if (!main?.live || isOwnStep(main, record)) return [];

  const objects = record?.manifest.objects ?? [];
  const members = record ? undefined : await countRaftMembers(api, target, main, signal);
  const fixed = workloadsOf(objects)[0]?.object.spec.replicas ?? members;
  const scaler = autoscalerIn(objects, main);
  const wanted = fixed ?? (scaler && minimumOf(scaler));
  const needed = members || backendOf(objects) === 'raft' ? majorityOf(wanted ?? 1) : 1;
  if (wanted === 0 || main.replicas >= needed) return [];

  const { keda, hpa } = await readLiveAutoscalers(api, target.namespace, main, signal);
  if (main.replicas === 0 && mayScaleToZero({ keda, hpa })) return [];
  if (keda?.some((one) => isPaused(one) || mayIdle(one))) return [];

  const isDown = !podsOf(snapshot).some(isPodReady);
  return [
    {
      problem: {
        message: describeScale(main, wanted, isDown),
        ...adviseScaling(target, main, { fixed, wanted, keda, hpa }),
      },
      field: replicasField(main),
      isUndoable: fixed !== undefined,
      onlyWarns: !record || owner?.gitTool !== undefined || keda === undefined,
    },
  ];
}

/** Counts the members in the list that the pods mount, which `kubectl scale` does not change. Returns undefined if it finds none. */
async function countRaftMembers(
  api: ReadApi,
  { namespace }: Target,
  { kind, live }: WorkloadSnapshot,
  signal: AbortSignal | undefined,
): Promise<number | undefined> {
  if (kind !== 'StatefulSet') return undefined;
  const reads = await Promise.all(
    (live?.spec.template?.spec.volumes ?? [])
      .flatMap((volume) => volume.configMap?.name ?? [])
      .map((name) => api.get(`${paths.configMaps(namespace)}/${name}`, configMap, signal)),
  );
  const [list] = reads.flatMap((read) => (read.ok && read.value.data['raft-members']) || []);
  return list?.match(/\S+/g)?.length;
}

/** Until helm has finished, its record is only a goal. Raft members also join and leave before helm runs. */
function isOwnStep({ live, replicas }: WorkloadSnapshot, record: Seen['record']): boolean {
  if (!record) return false;
  if (record.status !== 'deployed') return true;
  const goal = unfinishedChange(live, record.revision).replicas;
  return goal !== undefined && (replicas > 0 || goal === 0);
}

function describeScale(
  { kind, name, replicas }: WorkloadSnapshot,
  wanted: number | undefined,
  isDown: boolean,
): string {
  const scaled = `${kind} ${name} is scaled to`;
  if (replicas > 0) return `Raft has no majority: ${scaled} ${replicas} of ${wanted} members.`;
  return `${isDown ? 'XERV is not running: ' : ''}${scaled} zero.`;
}

interface Scaling extends LiveAutoscalers {
  /** The replicas in helm's record, or else Raft's members. Undefined under an autoscaler. */
  readonly fixed: number | undefined;
  readonly wanted: number | undefined;
}

function adviseScaling(
  target: Target,
  workload: WorkloadSnapshot,
  { fixed, wanted, keda, hpa }: Scaling,
): Pick<Problem, 'why' | 'next'> {
  const undo = ownCommand(target, 'upgrade', '--manual-changes', 'overwrite');
  const doubt = !keda && { why: 'KEDA may have done that: its ScaledObjects cannot be read.' };
  if (fixed !== undefined) {
    // Flux corrects no drift by default, and the scale is what its repository asks for.
    const command = beyondSync(undo, scaleCommand(target, workload, fixed));
    return { ...doubt, next: advise(`Return to ${counted(fixed, 'replica')}`, command) };
  }

  const [scaledObject] = keda ?? [];
  const scaler = scaledObject ?? hpa?.[0];
  const minimum = scaler ? minimumOf(scaler) : wanted;
  if (minimum === undefined) return { ...doubt, next: advise('To start it again', undo) };
  const why = scaledObject
    ? `KEDA has not raised it to the minimum of ScaledObject ${scaledObject.metadata.name}.`
    : 'A HorizontalPodAutoscaler scales up from zero only if its minimum is 0.';
  return {
    ...(doubt || (scaler && { why })),
    next: `Start it: ${scaleCommand(target, workload, Math.max(minimum, 1))}`,
  };
}

/** Finds a bundled server at zero replicas, while XERV has pods that need it. */
export function findStoppedServers(snapshot: Snapshot, target: Target): Fault[] {
  if (podsOf(snapshot).length === 0) return [];
  return snapshot.workloads.flatMap((workload): Fault[] => {
    const { server, name, replicas } = workload;
    if (!server || replicas > 0) return [];
    const problem = {
      message: `${servers[server].product} is not running: Deployment ${name} is scaled to zero.`,
      next: `Start it: ${scaleCommand(target, workload, 1)}`,
    };
    return [{ problem, field: replicasField(workload), isUndoable: true }];
  });
}

const replicasField = ({ kind, name }: WorkloadSnapshot): string => `${kind}/${name} spec.replicas`;

const scaleCommand = (target: Target, { kind, name }: WorkloadSnapshot, replicas: number) =>
  kubectlCommand(target, 'scale', `${kind.toLowerCase()}/${name}`, `--replicas=${replicas}`);
