import { counted } from '../../base/text.ts';
import { resourcePath } from '../../cluster/api/resources.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { conditionOf } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { xervAutoscalers } from '../../cluster/objects/xerv-objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { specificationTime } from '../rollout/causes/controller.ts';
import { oneLine } from '../rollout/causes/possible-cause.ts';
import { type Autoscaler, autoscaler, minimumOf } from './autoscalers.ts';

const plurals: Readonly<Record<string, string>> = {
  HorizontalPodAutoscaler: 'horizontalpodautoscalers',
  ScaledObject: 'scaledobjects',
};

/** An HPA acts every 15 s, and KEDA every 30 s. */
const reactionSeconds = 60;

/** XERV is set to fewer pods than its autoscaler's minimum. */
export interface Shortfall {
  /** `scaling`: the autoscaler is new and still has time. `unseen`: KEDA has not looked at it. */
  readonly state: 'scaling' | 'unseen' | 'stuck';
  readonly minimum: number;
  readonly message: string;
}

/**
 * Compares the wanted pods with the autoscaler's minimum. Pods that are wanted and still start are
 * the rollout's concern.
 * @param now milliseconds since the epoch
 */
export async function findShortfall(
  api: ReadApi,
  target: CommandTarget,
  objects: readonly ManifestObject[],
  { wanted, now }: { readonly wanted: number; readonly now: number },
  signal?: AbortSignal,
): Promise<Shortfall | undefined> {
  const [object] = xervAutoscalers(objects);
  const stored = object && readFields(autoscaler, object);
  if (!object || !stored || wanted >= minimumOf(stored)) return undefined;

  const { apiVersion, kind, metadata } = object;
  const resource = { plural: plurals[kind] ?? '', namespaced: true };
  const path = resourcePath(apiVersion, resource, target.namespace, metadata.name);
  const read = await api.get(path, autoscaler, signal);
  const live = read.ok ? read.value : stored;
  const minimum = minimumOf(live);
  if (wanted >= minimum || isIdle(live)) return undefined;

  const isKeda = kind === 'ScaledObject';
  const who = isKeda ? 'KEDA' : 'the HorizontalPodAutoscaler';
  const pods = counted(wanted, 'pod');
  const isUnseen = isKeda && read.ok && !live.status?.conditions.length;
  const fault = faultOf(live, !isKeda && wanted === 0);
  if (!isUnseen && !fault && now - specificationTime(live) < reactionSeconds * 1000)
    return {
      state: 'scaling',
      minimum,
      message: `XERV starts with ${pods}: ${who} raises it to ${minimum}.`,
    };

  const why = isUnseen
    ? 'KEDA has not picked up its ScaledObject: is its operator running?'
    : fault;
  const message = [
    `XERV has ${pods}, below the minimum of ${minimum}: ${who} has not scaled it.`,
    ...(why ? [why] : []),
    `See why: ${kubectlCommand(target, 'describe', kind.toLowerCase(), metadata.name)}`,
  ].join('\n');
  return { state: isUnseen ? 'unseen' : 'stuck', minimum, message };
}

/** With an idle count, KEDA goes below the minimum while no trigger is active. */
const isIdle = (live: Autoscaler): boolean =>
  typeof live.spec.idleReplicaCount === 'number' && !conditionOf(live.status, 'Active', 'True');

/** Why the autoscaler will not act. An HPA keeps its minimum even without metrics. */
function faultOf(live: Autoscaler, isHpaAtZero: boolean): string | undefined {
  if (isHpaAtZero) return 'It never scales up from zero: start one pod with kubectl scale.';
  const fault =
    conditionOf(live.status, 'Paused', 'True') ??
    conditionOf(live.status, 'Ready', 'False') ??
    conditionOf(live.status, 'AbleToScale', 'False');
  return fault && `It says: ${oneLine(fault.message ?? fault.reason ?? fault.type)}`;
}
