// A Job that has failed or timed out may have no log: it never started, or its pods are gone.

import * as z from 'zod/mini';
import { joinWithAnd } from '../../base/text.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { labelQuery, paths } from '../../cluster/api/paths.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import {
  type ContainerStatus,
  objectMetadata,
  type Pod,
  pod,
} from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { getNode } from '../../values/tree.ts';
import { hasEnded } from '../pods/leftovers.ts';
import { readEvents } from '../read-events.ts';
import { oneLine } from './causes/possible-cause.ts';

/** A Job, or a Pod that runs as a hook. */
export interface Task {
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
}

const liveTask = z.looseObject({ metadata: objectMetadata });
type LiveTask = z.infer<typeof liveTask>;

export interface Remains {
  /** Undefined if it is gone or unreadable. */
  readonly live?: LiveTask;
  readonly isGone?: true;
  /** Set if it cannot start or cannot end, so that more time would not help. */
  readonly isStuck?: true;
  /** Says how to read its log, or why there is none. Also says why it is stuck. */
  readonly advice: string;
}

export const expiredLog =
  'Its TTL has removed its log. To keep that, raise ttlSecondsAfterFinished.';

export function taskCommand(
  target: CommandTarget,
  verb: string,
  { kind, name, namespace }: Task,
  ...flags: string[]
): string {
  return kubectlCommand({ ...target, namespace }, verb, `${kind.toLowerCase()}/${name}`, ...flags);
}

export const advisePossibleLog = (task: Task, target: CommandTarget): string =>
  `If it has a log, read it: ${taskCommand(target, 'logs', task, '--all-containers')}`;

/**
 * Reads what is left of a task that has not succeeded.
 * @param rendered its manifest. A Pod needs it, because its live spec includes injected containers.
 */
export async function readRemains(
  api: ReadApi,
  task: Task,
  target: CommandTarget,
  rendered?: ManifestObject,
): Promise<Remains> {
  const { kind, name, namespace } = task;
  const collection = kind === 'Job' ? paths.jobs(namespace) : paths.pods(namespace);
  const read = await optional(api.get(`${collection}/${encodeURIComponent(name)}`, liveTask));
  if (!read.ok) return { advice: advisePossibleLog(task, target) };
  const live = read.value;
  if (!live) return { isGone: true, advice: 'It no longer exists, so it has no log.' };

  const pods = await readPods(api, task, live);
  if (!pods) return { live, advice: advisePossibleLog(task, target) };
  const log = findLog(task, pods, target);
  const injected = findBlockingSidecars(rendered ?? live, pods);
  if (log && injected.length > 0)
    return { live, isStuck: true, advice: `${describeSidecars(injected)}\nRead its log: ${log}` };
  if (log) return { live, advice: `Read its log: ${log}` };

  const cause = await findStartFailure(api, namespace, live, pods);
  if (cause)
    return { live, isStuck: true, advice: `It cannot start, so it has no log: ${oneLine(cause)}` };

  const restartPolicy = getNode(live, ['spec', 'template', 'spec', 'restartPolicy']);
  const hasLostPod =
    pods.length === 0 && restartPolicy === 'OnFailure' && getNode(live, ['status', 'failed']);
  const advice = hasLostPod
    ? 'Kubernetes has deleted its pod with the log. To keep the log, set its restartPolicy to Never.'
    : `It has no log. See its events: ${taskCommand(target, 'describe', task)}`;
  return { live, advice };
}

/** @returns undefined if they are unreadable */
async function readPods(
  api: ReadApi,
  { kind, name, namespace }: Task,
  live: LiveTask,
): Promise<Pod[] | undefined> {
  if (kind === 'Pod') return z.safeParse(z.array(pod), [live]).data;
  const read = await api.list(paths.pods(namespace) + labelQuery({ 'job-name': name }), pod);
  if (!read.ok) return undefined;
  // An earlier Job of the same name may have left pods.
  return read.value.filter(
    ({ metadata }) =>
      !metadata.deletionTimestamp &&
      metadata.ownerReferences.some(({ uid }) => uid === live.metadata.uid),
  );
}

const declaredPod = z.object({
  restartPolicy: z.nullish(z.string()),
  containers: z.array(z.object({ name: z.string() })),
});

/** Names the injected containers, such as a mesh's proxy, if nothing else keeps the task running. */
function findBlockingSidecars(task: LiveTask | ManifestObject, pods: readonly Pod[]): string[] {
  const spec = declaredPod.safeParse(getNode(task, ['spec', 'template', 'spec']) ?? task.spec).data;
  if (!spec) return [];

  const isOver = (status: ContainerStatus | undefined): boolean => {
    const end = status?.state.terminated;
    return Boolean(end && (end.exitCode === 0 || spec.restartPolicy === 'Never'));
  };
  const active = pods.filter((one) => !hasEnded(one)).map(({ status }) => status.containerStatuses);
  const haveOwnEnded = active.every((statuses) =>
    spec.containers.every((own) => isOver(statuses.find(({ name }) => name === own.name))),
  );
  if (!haveOwnEnded) return [];
  return [...new Set(active.flat().flatMap(({ name, state }) => (state.running ? name : [])))];
}

function describeSidecars(names: readonly string[]): string {
  const [noun, verb] = names.length === 1 ? ['container', 'keeps'] : ['containers', 'keep'];
  return `Only the injected ${noun} ${joinWithAnd(names)} ${verb} it running. Turn off injection for its pod, or use native sidecars.`;
}

const statusesOf = ({ status }: Pod): ContainerStatus[] => [
  ...status.initContainerStatuses,
  ...status.containerStatuses,
];

function hasLog({ state, lastState }: ContainerStatus): boolean {
  if (state.running) return true;
  const end = state.terminated ?? lastState.terminated;
  return (
    end !== undefined && end.reason !== 'StartError' && end.reason !== 'ContainerStatusUnknown'
  );
}

function findLog(task: Task, pods: readonly Pod[], target: CommandTarget): string | undefined {
  const isWhole = (one: Pod) => statusesOf(one).length > 0 && statusesOf(one).every(hasLog);
  if (pods.length > 0 && pods.every(isWhole))
    return taskCommand(target, 'logs', task, '--all-containers');

  // With --all-containers, kubectl fails at a container that has not started.
  for (const one of pods) {
    const container = statusesOf(one).find(
      (status) => hasLog(status) && status.state.terminated?.exitCode !== 0,
    );
    if (container)
      return taskCommand(
        target,
        'logs',
        { ...task, kind: 'Pod', name: one.metadata.name },
        '-c',
        container.name,
      );
  }
  return undefined;
}

async function findStartFailure(
  api: ReadApi,
  namespace: string,
  live: LiveTask,
  pods: readonly Pod[],
): Promise<string | null | undefined> {
  if (getNode(live, ['spec', 'suspend']) === true) return 'it is suspended.';
  const fault = pods
    .flatMap(statusesOf)
    .map(({ state }) => state.waiting ?? state.terminated)
    .find((state) => /Err|BackOff|Invalid/.test(state?.reason ?? ''));
  if (fault) return fault.message || fault.reason;

  const events = await readEvents(api, namespace, (pods[0] ?? live).metadata.uid ?? '');
  const latest = (wanted: string) => events.findLast(({ reason }) => reason === wanted);
  // A refusal no longer counts once the next try has succeeded.
  if (pods.length === 0)
    return latest('SuccessfulCreate') ? undefined : latest('FailedCreate')?.message;
  return latest(pods[0]?.spec.nodeName ? 'FailedMount' : 'FailedScheduling')?.message;
}
