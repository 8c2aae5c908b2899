import { maskUrl } from '../../base/url-credentials.ts';
import { conditionOf } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { specificationTime } from '../rollout/causes/controller.ts';
import { oneLine } from '../rollout/causes/possible-cause.ts';
import { type Snapshot, xervWorkloads } from '../rollout/snapshot.ts';
import { hpas, isPaused, readAutoscalers, scaledObjects } from './autoscalers.ts';

/** Each kind with the condition that says whether it works. */
const kinds = [
  { ...scaledObjects, works: 'Ready' },
  { ...hpas, works: 'ScalingActive' },
] as const;

/** The metrics of a new pod take a minute or two to arrive. */
const graceMs = 3 * 60_000;

/**
 * Quotes an autoscaler of XERV that has been saying for a while that it cannot work.
 * @param now milliseconds since the epoch
 */
export async function describeAutoscalerFault(
  api: ReadApi,
  target: CommandTarget,
  snapshot: Snapshot,
  now: number,
  signal?: AbortSignal,
): Promise<string[]> {
  // At zero replicas, an HPA always reports that it is off.
  const running = xervWorkloads(snapshot).filter(({ live }) => live && live.spec.replicas !== 0);
  const lists = await Promise.all(
    kinds.map(async ({ works, ...reference }) => {
      const read = await readAutoscalers(api, target.namespace, reference, running, signal);
      return (read ?? []).map((live) => ({ kind: reference.kind, works, live }));
    }),
  );
  const found = lists.flat();
  if (found.some(({ live }) => isPaused(live))) return [];

  // KEDA's own HPA only echoes a fault of its ScaledObject, so the first fault is enough.
  for (const { kind, works, live } of found) {
    const fault = conditionOf(live.status, works);
    if (fault?.status !== 'False') continue;
    const since = Date.parse(fault.lastTransitionTime ?? '') || specificationTime(live);
    if (now - since < graceMs) continue;

    const { name } = live.metadata;
    const lines = [
      `${kind} ${name} cannot scale XERV (${works}=False).`,
      `It says: ${maskUrl(oneLine(fault.message || fault.reason))}`,
      `See why: ${kubectlCommand(target, 'describe', kind.toLowerCase(), name)}`,
    ];
    return [lines.join('\n')];
  }
  return [];
}
