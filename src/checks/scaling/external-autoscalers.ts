import { xervWorkloadsIn } from '../../cluster/objects/manifest.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import type { autoscalers } from '../../facts/reads/autoscalers.ts';
import type { ValueOf } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import type { Values } from '../../values/schema/index.ts';
import type { Remedy } from '../types.ts';

export type Autoscaler = ValueOf<typeof autoscalers>[number];

/** The autoscalers of XERV that the chart's own templates do not create. */
export function externalAutoscalers(
  all: readonly Autoscaler[],
  { objects, target }: CheckInput,
): Autoscaler[] {
  const workloads = xervWorkloadsIn(objects).map(
    ({ kind, metadata }) => `${kind}/${metadata.name}`,
  );
  const ours = all.filter((one) => workloads.includes(one.target));
  const madeByKeda = new Set(
    ours.filter(({ kind }) => kind === 'ScaledObject').map(({ name }) => `keda-hpa-${name}`),
  );
  // KEDA creates an autoscaler for each ScaledObject; it does not count as another one.
  return ours.filter(
    ({ name, owner, isExtra }) => (isExtra || owner !== target.release) && !madeByKeda.has(name),
  );
}

/** Says why an external autoscaler must not add pods. Returns undefined if it may. */
export function whyNotScalable({
  dispatch,
  persistence,
  replicaCount,
}: Values): string | undefined {
  if (dispatch.backend === 'raft') return 'raft members are fixed';
  if (dispatch.backend === 'memory') return 'the memory backend supports only one replica';
  return persistence.enabled && replicaCount <= 1 ? 'only one pod can use its volume' : undefined;
}

/** Whether `externalAutoscaler` is a safe fix. Another chart may lack the value, and it does not reach the canary. */
export function canLeaveTo(
  autoscaler: Autoscaler,
  { values, effective, objects }: CheckInput,
): boolean {
  return (
    scalesMain(autoscaler, objects) && 'externalAutoscaler' in effective && !whyNotScalable(values)
  );
}

/** Whether it sets the number of pods of XERV's main workload. */
export function scalesMain({ kind, target }: Autoscaler, objects: CheckInput['objects']): boolean {
  const [main] = xervWorkloadsIn(objects);
  return kind !== 'VerticalPodAutoscaler' && target === `${main?.kind}/${main?.metadata.name}`;
}

export const leaveReplicas = {
  text: 'Leave the number of pods to that autoscaler.',
  changes: [{ path: ['externalAutoscaler'], value: true }],
} satisfies Remedy;

/** @param advice such as "Remove it" */
export function adviseRemoving(
  { kind, name, owner, keptBy, isExtra }: Autoscaler,
  namespace: string,
  advice: string,
): Remedy {
  const keeper = keptBy ? `the Git repository of ${keptBy}` : owner && `helm release ${owner}`;
  const source = isExtra ? 'extraObjects' : keeper;
  return source
    ? { text: `${advice} from ${source}.` }
    : {
        text: `${advice}.`,
        command: cmd`kubectl -n ${namespace} delete ${kind.toLowerCase()} ${name}`,
      };
}
