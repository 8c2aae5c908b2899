import { advise, ownCommand } from '../../../cli/own-command.ts';
import type { ContainerStatus, Pod } from '../../../cluster/objects/objects.ts';
import { isAuthContainer } from '../../../cluster/objects/xerv-workloads.ts';
import { nameContainer } from '../name-container.ts';
import { containerField, isUsersSidecar } from '../pod-fields.ts';
import { allContainersOf, containersOf, countRestarts, isInitContainer } from '../pod-state.ts';
import type { Snapshot } from '../snapshot.ts';
import { explainAuthFailure } from './auth.ts';
import { adviseMoreMemory, valuesOfContainer } from './container-values.ts';
import { withFullVolume } from './full-volume.ts';
import { wrongArchitecture } from './image.ts';
import { explainKill } from './killed.ts';
import { neverStartedCause } from './never-started.ts';
import { pipelineCause } from './pipeline.ts';
import {
  advisePreviousLog,
  type CauseContext,
  containerFlag,
  type Explanation,
  eventsOfContainer,
  evidenceWithLog,
  finalRestarts,
  logOf,
  oneLine,
  type PossibleCause,
  quoteEvent,
} from './possible-cause.ts';

/** Finds containers that crash, run out of memory, or cannot be created. */
export function findContainerCauses(pod: Pod, context: CauseContext): PossibleCause[] {
  return containersOf(pod).flatMap((status) => {
    const found =
      neverStartedCause(pod, status, context) ??
      memoryCause(pod, status, context) ??
      withFullVolume(
        pipelineCause(pod, status, context) ?? crashCause(pod, status, context),
        pod,
        status,
        context,
      );
    if (!found) return [];
    // A node that cannot create a container tries again without a pause, so that failure is never old.
    const isCreationError = status.state.waiting?.reason?.startsWith('Create');
    if (!isCreationError && context.predatesChange?.(pod, status))
      return [earlierCrashCause(found, pod, status, context)];

    const isAuth = isAuthContainer(pod.spec, status.name);
    const explained = isAuth ? explainAuthFailure(found, pod, status, context) : found;
    return [withArchitecture(explained, pod, status, context)];
  });
}

/** Replaces a cause that rests on a crash from before the change. It names no value. */
function earlierCrashCause(
  { settles, diagnosis: { cause, object } }: PossibleCause,
  pod: Pod,
  status: ContainerStatus,
  context: CauseContext,
): PossibleCause {
  const { name, state } = status;
  const stage = state.running ? 'is starting again' : 'has not started again yet';
  const restart = advise(
    'Kubernetes pauses up to 5 minutes between starts. A restart is sooner',
    ownCommand(context.target, 'restart'),
  );
  return {
    key: `${pod.metadata.uid}/${name}/earlier-crash`,
    group: `earlier crash ${name} ${stage}`,
    settles: context.awaitsNextRun ? 'never' : settles,
    diagnosis: {
      cause,
      object,
      message: `${nameContainer(pod, name, context.snapshot)} crashed before this change, and ${stage}`,
      ...endEvidence(pod, status, context),
      next: state.running
        ? advise('See how it starts', ownCommand(context.target, 'logs', ...containerFlag(name)))
        : restart,
      crashedEarlier: true,
    },
  };
}

function withArchitecture(
  found: PossibleCause,
  pod: Pod,
  status: ContainerStatus,
  context: CauseContext,
): PossibleCause {
  const { diagnosis } = found;
  const log = logOf(context.snapshot, pod, status.name);
  const said = [status.state.waiting?.message, lastEnd(status)?.message, ...log].join('\n');
  if (!/exec format error/i.test(said)) return found;
  const image = allContainersOf(pod.spec).find(({ name }) => name === status.name)?.image;
  const { message, next } = wrongArchitecture(pod, status.name);
  return {
    ...found,
    settles: 'now',
    suspect: { pod, fields: [containerField(pod, status.name, context.snapshot, 'image')] },
    diagnosis: {
      ...diagnosis,
      message: `${nameContainer(pod, status.name, context.snapshot)} cannot start: ${message(image ?? status.name)}`,
      containerValues: valuesOfContainer(pod, status.name, context),
      hasWrongArchitecture: true,
      next: next(context),
    },
  };
}

function memoryCause(
  pod: Pod,
  status: ContainerStatus,
  context: CauseContext,
): PossibleCause | undefined {
  const { name, ready } = status;
  if (lastEnd(status)?.reason !== 'OOMKilled') return undefined;
  if (ready && !restartStage(pod, status, context)) return undefined;
  const limit = memoryLimitOf(pod, name);
  const field = containerField(pod, name, context.snapshot, 'resources', 'limits', 'memory');
  return {
    key: `${pod.metadata.uid}/${name}/memory`,
    group: `out-of-memory ${name}`,
    settles: (ready && restartStage(pod, status, context)) || 'now',
    suspect: { pod, fields: [field] },
    diagnosis: {
      cause: 'out-of-memory',
      object: `Pod ${pod.metadata.name}`,
      message: `${nameContainer(pod, name, context.snapshot)} was killed because it needed more memory than its limit${limit ? ` (${limit})` : ''}`,
      ...endEvidence(pod, status, context),
      containerValues: valuesOfContainer(pod, name, context),
      next: adviseMoreMemory(pod, name, context),
    },
  };
}

export const memoryLimitOf = (pod: Pod, container: string) =>
  allContainersOf(pod.spec).find(({ name }) => name === container)?.resources.limits.memory;

/** Says how final the restarts of a container are. Undefined if they are not a reason for concern. */
function restartStage(
  pod: Pod,
  status: ContainerStatus,
  { unproven = [] }: CauseContext,
): PossibleCause['settles'] | undefined {
  const { name, state, ready, restartCount } = status;
  const mayFinish = isInitContainer(pod, name) || pod.spec.restartPolicy === 'Never';
  const hasFailed = state.terminated && (state.terminated.exitCode !== 0 || !mayFinish);
  if (hasFailed || state.waiting?.reason === 'CrashLoopBackOff')
    return restartCount >= finalRestarts ? 'now' : 'crash';
  if (state.terminated) return undefined;
  const running = unproven.find((one) => one.status === status);
  if (restartCount > finalRestarts && (!ready || running?.hasEndedEarly)) return 'now';
  return running && restartCount >= finalRestarts ? 'never' : undefined;
}

function crashCause(
  pod: Pod,
  status: ContainerStatus,
  context: CauseContext,
): PossibleCause | undefined {
  const kill = explainKill(pod, status, context);
  const settles = restartStage(pod, status, context) ?? (kill && !status.ready && 'never');
  if (!settles) return undefined;
  const { why, fields, isSymptom, ...advice } = kill ?? explainEnd(pod, status, context);
  return {
    // Each crash waits for its own restart. `finalRestarts` limits how many do.
    key: `${pod.metadata.uid}/${status.name}/crash/${status.restartCount}`,
    group: `crash ${status.name} ${kill ? fields : lastEnd(status)?.exitCode}`,
    settles,
    suspect: { pod, container: status.name, fields, isSymptom },
    diagnosis: {
      cause: 'crash-loop',
      object: `Pod ${pod.metadata.name}`,
      message: `${nameContainer(pod, status.name, context.snapshot)} ${why}`,
      ...endEvidence(pod, status, context),
      ...advice,
    },
  };
}

/** Explains a container whose program has ended by itself. */
function explainEnd(pod: Pod, status: ContainerStatus, context: CauseContext): Explanation {
  const { name, restartCount } = status;
  const code = lastEnd(status)?.exitCode;
  const fields = [containerField(pod, name, context.snapshot)];
  const restarts = countRestarts(restartCount);
  if (code === 0 && isUsersSidecar(pod, name, context.snapshot))
    return {
      why: `has finished, but a sidecar must keep running (${restarts}, exit code 0)`,
      fields,
      next: 'Keep its program running. A task that runs once belongs in initContainers, without a restartPolicy.',
    };
  return {
    why: `keeps restarting (${restarts}${code === undefined ? '' : `, exit code ${explainExit(code, pod, name, context.snapshot)}`})`,
    fields,
    next: advisePreviousLog(name, context),
  };
}

function lastEnd(status: ContainerStatus) {
  return status.state.terminated ?? status.lastState.terminated;
}

/** Exit codes as defined by POSIX shells and container runtimes. */
export function explainExit(code: number, pod: Pod, name: string, snapshot: Snapshot): string {
  // An injected program may have its own codes: Istio's exits with 126 if traffic bypasses it.
  const isOurs = containerField(pod, name, snapshot) !== undefined;
  if (isOurs && code === 126) return '126: the program is not executable';
  if (isOurs && code === 127) return '127: the program was not found in the image';
  if (code === 137) return '137: killed';
  if (code === 139) return '139: segmentation fault';
  return String(code);
}

function endEvidence(pod: Pod, status: ContainerStatus, { snapshot }: CauseContext) {
  const ended = lastEnd(status);
  const state = ended
    ? [
        `container ${status.name} ended: ${ended.reason ?? 'unknown reason'}, exit code ${ended.exitCode ?? 'unknown'}${ended.message ? `: ${oneLine(ended.message)}` : ''}`,
      ]
    : [];
  const reasons = /^(?:Unhealthy|Killing|FailedPostStartHook)$/;
  const events = eventsOfContainer(snapshot, pod, status.name, reasons).slice(-2).map(quoteEvent);
  return evidenceWithLog([...state, ...events], logOf(snapshot, pod, status.name));
}
