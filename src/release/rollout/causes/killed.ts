// The exit code of a container that the kubelet has killed says nothing. Only the pod's events tell why.

import type { ContainerStatus, Pod } from '../../../cluster/objects/objects.ts';
import { xervContainer } from '../../../cluster/objects/xerv-workloads.ts';
import { isInjectedContainer } from '../injected.ts';
import { containerField } from '../pod-fields.ts';
import { allContainersOf, countRestarts } from '../pod-state.ts';
import { withFix } from './container-values.ts';
import {
  advisePreviousLog,
  type CauseContext,
  type Explanation,
  eventsOfContainer,
  eventTime,
} from './possible-cause.ts';

/** The exit codes of a program that stops on request, and of one that SIGINT, SIGKILL or SIGTERM ends. */
const killCodes = [0, 130, 137, 143];

/** Explains a container that the kubelet kills for a probe or a hook. Undefined if no event says so. */
export function explainKill(
  pod: Pod,
  { name, state, lastState, restartCount }: ContainerStatus,
  context: CauseContext,
): Explanation | undefined {
  const { snapshot } = context;
  const failedProbe = /failed (liveness|startup) probe/;
  const event = eventsOfContainer(
    snapshot,
    pod,
    name,
    /^(?:Killing|FailedPostStartHook)$/,
  ).findLast(({ reason, message }) => reason !== 'Killing' || failedProbe.test(message ?? ''));
  if (!event) return undefined;

  // The kubelet drops events that repeat often. So an old one still counts, unless the program has failed since.
  const { startedAt, exitCode = 0 } = state.terminated ?? lastState.terminated ?? {};
  if (eventTime(event) < Date.parse(startedAt ?? '') && !killCodes.includes(exitCode))
    return undefined;

  const restarts = restartCount > 0 ? ` (${countRestarts(restartCount)})` : '';
  const [, probe] = failedProbe.exec(event.message ?? '') ?? [];
  const isInjected = isInjectedContainer(pod, name, snapshot);
  if (!probe)
    return {
      why: `is killed because its postStart hook fails${restarts}`,
      fields: [containerField(pod, name, snapshot, 'lifecycle', 'postStart')],
      next: isInjected ? advisePreviousLog(name, context) : 'The hook must exit with 0.',
    };

  const found = {
    why: `is killed because its ${probe} probe fails${restarts}`,
    fields: [containerField(pod, name, snapshot, `${probe}Probe`)],
    isSymptom: true,
  };
  if (isInjected) return { ...found, next: advisePreviousLog(name, context) };
  const hasStartupProbe = allContainersOf(pod.spec).find((one) => one.name === name)?.startupProbe;
  if (hasStartupProbe || name !== xervContainer)
    return {
      ...found,
      next: 'If the container only needs more time, raise the probe’s failureThreshold.',
    };
  const step = 'If XERV only starts slowly, turn on its startup probe';
  return { ...found, ...withFix(context, step, [[['startupProbe', 'enabled'], true]]) };
}
