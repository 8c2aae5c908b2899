import { advise, ownCommand } from '../../../cli/own-command.ts';
import type { ContainerStatus, Pod } from '../../../cluster/objects/objects.ts';
import { isAuthContainer, xervContainer } from '../../../cluster/objects/xerv-workloads.ts';
import { kubectlCommand } from '../../../shell/cluster-commands.ts';
import { bundledServerOf } from '../../../values/bundled-server.ts';
import { containerValues } from '../../events.ts';
import { allContainersOf, containersOf, countRestarts } from '../pod-state.ts';
import { logKey } from '../snapshot.ts';
import { explainAuthFailure } from './auth.ts';
import {
  describeInjected,
  memoryAssignment,
  upgradeWithValues,
  valuesOfContainer,
} from './container-values.ts';
import { isWrongArchitecture, wrongArchitecture } from './image.ts';
import { pipelineCause } from './pipeline.ts';
import {
  type CauseContext,
  eventsOf,
  logMark,
  oneLine,
  type PossibleCause,
  quoteEvent,
} from './possible-cause.ts';

/** After this many restarts, another failure is final. */
const finalRestarts = 2;

/** Finds containers that crash, run out of memory, or cannot be created. */
export function findContainerCauses(pod: Pod, context: CauseContext): PossibleCause[] {
  return containersOf(pod).flatMap((status) => {
    const found =
      configCause(pod, status, context) ??
      memoryCause(pod, status, context) ??
      pipelineCause(pod, status, context) ??
      crashCause(pod, status, context);
    if (!found) return [];
    const isAuth = isAuthContainer(pod.spec, status.name);
    const explained = isAuth ? explainAuthFailure(found, pod, status, context) : found;
    return [withArchitecture(explained, pod, status, context)];
  });
}

function withArchitecture(
  found: PossibleCause,
  pod: Pod,
  status: ContainerStatus,
  context: CauseContext,
): PossibleCause {
  const { diagnosis } = found;
  if (!isWrongArchitecture(diagnosis)) return found;
  const image = allContainersOf(pod.spec).find(({ name }) => name === status.name)?.image;
  const { message, next } = wrongArchitecture(pod, status.name);
  return {
    ...found,
    settles: 'now',
    diagnosis: {
      ...diagnosis,
      message: `${pod.metadata.name} cannot start: ${message(image ?? status.name)}`,
      [containerValues]: valuesOfContainer(pod, status.name, context),
      next: next(context),
    },
  };
}

/** Waiting reasons of containers with an invalid configuration. */
const configReasons = new Set([
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
  'PreCreateHookError',
]);

function configCause(
  pod: Pod,
  status: ContainerStatus,
  context: CauseContext,
): PossibleCause | undefined {
  const waiting = status.state.waiting;
  if (!waiting?.reason || !configReasons.has(waiting.reason)) return undefined;
  const said = oneLine(waiting.message);
  return {
    key: `${pod.metadata.uid}/config`,
    group: `config ${said}`,
    settles: 'config',
    diagnosis: {
      cause: 'config',
      object: `Pod ${pod.metadata.name}`,
      message: `${pod.metadata.name} cannot start: ${said || waiting.reason}`,
      evidence: [`container ${status.name}, ${waiting.reason}: ${said}`].map(context.redact),
      next: nextForConfig(said, pod.metadata.name, context),
    },
  };
}

function nextForConfig(said: string, pod: string, { target }: CauseContext): string {
  const name = /(secret|configmap) "([^"]+)" not found/i.exec(said);
  if (name?.[1] && name[2])
    return `Create the ${name[1]} ${name[2]} in namespace ${target.namespace}, or name another one; the pod then starts on its own.`;
  const key = /couldn't find key (\S+) in (Secret|ConfigMap) [^/\s]*\/?(\S+)/i.exec(said);
  if (key)
    return `Add the key ${key[1]} to the ${key[2]} ${key[3]}, or name another key in the values.`;
  return `See what the node reports: ${kubectlCommand(target, 'describe', 'pod', pod)}`;
}

function memoryCause(
  pod: Pod,
  status: ContainerStatus,
  context: CauseContext,
): PossibleCause | undefined {
  const ended = lastEnd(status);
  if (ended?.reason !== 'OOMKilled' || status.ready) return undefined;
  const limit = memoryLimitOf(pod, status.name);
  const killed = describeContainer(pod, status.name);
  return {
    key: `${pod.metadata.uid}/memory`,
    group: `out-of-memory ${status.name}`,
    settles: 'now',
    diagnosis: {
      cause: 'out-of-memory',
      object: `Pod ${pod.metadata.name}`,
      message: `${killed} was killed because it needed more memory than its limit${limit ? ` (${limit})` : ''}`,
      evidence: endEvidence(pod, status, context),
      [containerValues]: valuesOfContainer(pod, status.name, context),
      next: adviseMoreMemory(pod, status.name, context),
    },
  };
}

export const memoryLimitOf = (pod: Pod, container: string) =>
  allContainersOf(pod.spec).find(({ name }) => name === container)?.resources.limits.memory;

/** Names a container at the start of a sentence. The pod's name is enough for its main container. */
export function describeContainer(pod: Pod, container: string): string {
  const isMain = [xervContainer, bundledServerOf(pod)].includes(container);
  return isMain ? pod.metadata.name : `Container ${container} of ${pod.metadata.name}`;
}

export function adviseMoreMemory(pod: Pod, container: string, context: CauseContext): string {
  const values = valuesOfContainer(pod, container, context);
  if (!values) return describeInjected(container, 'memory');
  return advise(
    'Allow it more memory',
    upgradeWithValues(context, [memoryAssignment(values, 'SIZE')]),
  );
}

export function advisePreviousLog(container: string, { target }: CauseContext): string {
  const flags = container === xervContainer ? [] : ['-c', container];
  return advise('See why it exited', ownCommand(target, 'logs', '--previous', ...flags));
}

function crashCause(
  pod: Pod,
  status: ContainerStatus,
  context: CauseContext,
): PossibleCause | undefined {
  const restarts = status.restartCount;
  const waits = status.state.waiting?.reason === 'CrashLoopBackOff';
  const endedNow = status.state.terminated;
  const failsNow =
    waits || (endedNow !== null && endedNow !== undefined && endedNow.exitCode !== 0);
  const failsAgain = !status.ready && restarts > finalRestarts;
  if (!failsNow && !failsAgain) return undefined;
  const code = lastEnd(status)?.exitCode;
  const name = pod.metadata.name;
  return {
    key: `${pod.metadata.uid}/crash`,
    group: `crash ${status.name} ${code ?? ''}`,
    settles: restarts >= finalRestarts ? 'now' : 'crash',
    diagnosis: {
      cause: 'crash-loop',
      object: `Pod ${name}`,
      message: `${name} keeps restarting (${countRestarts(restarts)}${code === undefined || code === null ? '' : `, exit code ${explainExit(code)}`})`,
      evidence: endEvidence(pod, status, context),
      next: advisePreviousLog(status.name, context),
    },
  };
}

function lastEnd(status: ContainerStatus) {
  return status.state.terminated ?? status.lastState.terminated;
}

/** Exit codes as defined by POSIX shells and container runtimes. */
export function explainExit(code: number): string {
  if (code === 126) return '126: the program is not executable';
  if (code === 127) return '127: the program was not found in the image';
  if (code === 137) return '137: killed by a failed liveness probe, or out of memory';
  if (code === 139) return '139: segmentation fault';
  return String(code);
}

function endEvidence(pod: Pod, status: ContainerStatus, context: CauseContext): string[] {
  const ended = lastEnd(status);
  const state = ended
    ? [
        `container ${status.name} ended: ${ended.reason ?? 'unknown reason'}, exit code ${ended.exitCode ?? 'unknown'}${ended.message ? `: ${oneLine(ended.message)}` : ''}`,
      ]
    : [];
  const events = eventsOf(
    context.snapshot,
    pod.metadata,
    /^(?:Unhealthy|Killing|FailedPostStartHook)$/,
  )
    .slice(-2)
    .map(quoteEvent);
  const log = (context.snapshot.logs.get(logKey(pod.metadata.name, status.name)) ?? []).map(
    (line) => logMark + line,
  );
  return [...state, ...events, ...log].map(context.redact);
}
