// A container that starts again soon looks healthy. Only its last state shows how it has died.

import { cut, describeTime } from '../../base/text.ts';
import type { ContainerStatus, Pod } from '../../cluster/objects/objects.ts';
import { xervContainer } from '../../cluster/objects/xerv-workloads.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { forgetsPipelines } from '../pipelines/forgotten.ts';
import { explainExit, findContainerCauses, memoryLimitOf } from '../rollout/causes/container.ts';
import { adviseMoreMemory } from '../rollout/causes/container-values.ts';
import { advisePreviousLog, type CauseContext } from '../rollout/causes/possible-cause.ts';
import { nameBriefly } from '../rollout/name-container.ts';
import { containersOf, hasEarlierRun, isInitContainer } from '../rollout/pod-state.ts';
import type { Snapshot } from '../rollout/snapshot.ts';

const dayMilliseconds = 24 * 3600 * 1000;

interface End {
  readonly pod: Pod;
  readonly container: string;
  readonly cause: 'memory' | 'exit' | 'unknown';
  readonly exitCode: number;
  readonly time: string;
}

/** Returns a notice for each way in which containers ended within the last day, the latest first. */
export function describeRecentEnds(
  snapshot: Snapshot,
  target: CommandTarget,
  now: number,
): string[] {
  const context = { snapshot, target, now };
  const ends = snapshot.workloads
    .flatMap(({ pods }) => pods)
    .flatMap((pod) => findEnds(pod, context))
    .filter(({ time }) => now - Date.parse(time) <= dayMilliseconds)
    .sort((one, other) => Date.parse(other.time) - Date.parse(one.time));
  return ends.flatMap((end) => {
    const [latest, ...earlier] = ends.filter((other) => isAlike(end, other));
    return end === latest ? describeEnd(end, earlier, context) : [];
  });
}

const isAlike = (one: End, other: End): boolean =>
  one.container === other.container && one.cause === other.cause && one.exitCode === other.exitCode;

/** Leaves out a container that is still down and has a diagnosis, which says more. */
function findEnds(pod: Pod, context: CauseContext): End[] {
  if (pod.metadata.deletionTimestamp) return [];
  const hasDiagnosis = findContainerCauses(pod, context).length > 0;
  return containersOf(pod)
    .filter(({ ready }) => ready || !hasDiagnosis)
    .flatMap((status) => readEnd(pod, status) ?? [])
    .filter(needsAttention);
}

function readEnd(pod: Pod, status: ContainerStatus): End | undefined {
  const { reason, exitCode = 0, finishedAt } = status.lastState.terminated ?? { reason: 'Unknown' };
  // A node that has lost a container does not know when it ended.
  const time = finishedAt ?? status.state.running?.startedAt;
  if (!hasEarlierRun(status) || !time) return undefined;
  return { pod, container: status.name, cause: causeOf(reason), exitCode, time };
}

function causeOf(reason: string | null | undefined): End['cause'] {
  if (reason === 'OOMKilled') return 'memory';
  return reason === 'Unknown' || reason === 'ContainerStatusUnknown' ? 'unknown' : 'exit';
}

function needsAttention(end: End): boolean {
  // A node's reboot is not a fault of the release, so only the lost pipelines matter.
  if (end.cause === 'unknown') return losesPipelines(end);
  return end.cause === 'memory' || !isInitContainer(end.pod, end.container);
}

const losesPipelines = ({ pod, container }: End): boolean =>
  container === xervContainer && forgetsPipelines(pod);

/** The notice is one line, because the wizard's home shows only the first. */
function describeEnd(end: End, earlier: readonly End[], context: CauseContext): string {
  const { pod, container, cause } = end;
  const sentences = [describeCause(end, context)];
  const others = earlier.map((other) => other.pod.metadata.name);
  if (others.length > 0) sentences.push(`This also happened in ${cut(others, 3).join(', ')}.`);
  if (losesPipelines(end)) sentences.push('A restart loses posted pipelines.');
  if (cause === 'memory') sentences.push(adviseMoreMemory(pod, container, context));
  if (cause === 'exit') sentences.push(advisePreviousLog(container, context));
  return sentences.join(' ');
}

function describeCause(
  { pod, container, cause, exitCode, time }: End,
  { snapshot, now }: CauseContext,
): string {
  const name = nameBriefly(pod, container, snapshot);
  const when = describeTime(time, now);
  if (cause === 'unknown') return `${name} restarted ${when}.`;
  // Docker's runtime reports a node's reboot like the container's own exit.
  if (cause === 'exit')
    return `${name} ended ${when} with exit code ${explainExit(exitCode, pod, container, snapshot)}. A restart of its node can also cause that.`;
  const limit = memoryLimitOf(pod, container);
  return `${name} ran out of memory ${when}.${limit ? ` Its limit is ${limit}.` : ''}`;
}
