// What a watch must know about the change whose pods it judges.

import { counted, joinWithAnd } from '../base/text.ts';
import { slowClusterSeconds } from '../base/time-limit.ts';
import { labelQuery, paths } from '../cluster/api/paths.ts';
import { workloadsOf } from '../cluster/objects/manifest.ts';
import { type ContainerStatus, type Pod, pod } from '../cluster/objects/objects.ts';
import { releaseLabel, xervContainer } from '../cluster/objects/xerv-workloads.ts';
import type { PodCount } from '../release/events.ts';
import { readRevision } from '../release/record/working-revisions.ts';
import type { AdviceContext, FailingValues } from '../release/rollout/causes/possible-cause.ts';
import {
  crashedBeforeChange,
  crashedBeforeRevision,
  hasCrashingContainer,
} from '../release/rollout/earlier-crash.ts';
import { containersOf } from '../release/rollout/pod-state.ts';
import type { TroubleRule } from '../release/rollout/slow-cluster.ts';
import {
  isObserved,
  isPodReady,
  readyNewPods,
  readyXervPods,
  type Snapshot,
  xervWorkloads,
} from '../release/rollout/snapshot.ts';
import { isBetweenCrashes } from '../release/rollout/staying-up.ts';
import type { Change, ReleaseReader } from '../release/types.ts';
import type { Attempt } from './steps/step.ts';
import { isFinalHelm } from './steps/step-kind.ts';

/** Reads the release's pods. A pod that cannot be read counts as new, and so gets watched. */
export async function readEarlierPods(
  { api }: ReleaseReader,
  { target, live, unrecorded }: Change,
): Promise<readonly Pod[]> {
  if (!live && !unrecorded) return [];
  const query = labelQuery({ [releaseLabel]: target.release });
  const pods = await api.list(`${paths.pods(target.namespace)}${query}`, pod);
  return pods.ok ? pods.value : [];
}

const isNewPod = ({ progress }: Attempt, { metadata }: Pod): boolean =>
  !progress.earlierPods?.some((one) => one.metadata.uid === metadata.uid);

const isLiveUnproven = ({ workingRevision, live }: Change): boolean =>
  workingRevision !== live?.revision;

/** Decides which crashes are older than the change, and whether to wait for the next run of their containers. */
async function readEarlierCrashes({
  deps,
  change,
  progress: { earlierPods = [] },
}: Attempt): Promise<Pick<AdviceContext, 'predatesChange' | 'awaitsNextRun'>> {
  const now = deps.now();
  // A command that writes nothing only reports on the newest revision.
  if (!deps.writes.any())
    return change.live && isLiveUnproven(change)
      ? { predatesChange: crashedBeforeRevision(change.live, now) }
      : {};

  if (!earlierPods.some((pod) => hasCrashingContainer(pod, now))) return {};
  const pods = await readEarlierPods(deps, change);
  return { predatesChange: crashedBeforeChange(earlierPods, pods, now), awaitsNextRun: true };
}

/** Whether a container must stay up. A command that repeats a failed change also answers for that one's pods. */
export function mustStayUp(
  attempt: Attempt,
  { awaitsNextRun, predatesChange }: AdviceContext,
  pod: Pod,
  status: ContainerStatus,
): boolean {
  if (isNewPod(attempt, pod) || (awaitsNextRun && predatesChange?.(pod, status))) return true;
  return isLiveUnproven(attempt.change) && isBetweenCrashes(status, attempt.deps.now());
}

/**
 * Counts XERV's ready pods that have this change, against the number that the whole change ends with.
 * @returns undefined while the change starts none of them
 */
export function countChangedPods(attempt: Attempt, snapshot: Snapshot): PodCount | undefined {
  const { change, steps, progress } = attempt;
  // Until helm has run, even the newest pods are old ones.
  if (steps.some(isFinalHelm) && !progress.startedHelm) return undefined;
  const workloads = xervWorkloads(snapshot);
  if (!workloads.every(({ live }) => live && isObserved(live))) return undefined;

  // The first of two revisions has fewer pods than the change.
  const planned =
    progress.halfwayRevision === undefined ? [] : workloadsOf(change.manifest.objects);
  const wanted = Math.max(
    workloads.reduce((sum, { replicas }) => sum + replicas, 0),
    planned.reduce((sum, { object }) => sum + (object.spec.replicas ?? 0), 0),
  );
  const updated = workloads.flatMap(readyNewPods);
  if (updated.length >= wanted && !updated.some((pod) => isNewPod(attempt, pod))) return undefined;
  return {
    updated: Math.min(updated.length, wanted),
    ready: Math.min(readyXervPods(snapshot).length, wanted),
    wanted,
  };
}

/** Returns what the diagnoses of a change need to name its values, and the commands that correct them. */
export async function readAdviceContext(attempt: Attempt): Promise<AdviceContext> {
  const { target, live, meshCutOff } = attempt.change;
  return {
    target,
    isFirstInstall: !live,
    wasUp: (attempt.progress.earlierPods ?? [])
      .filter(isPodReady)
      .some(({ spec }) => spec.containers.some(({ name }) => name === xervContainer)),
    failing: await readValues(attempt),
    isNewPod: (pod) => isNewPod(attempt, pod),
    ...(await readEarlierCrashes(attempt)),
    meshCutOff,
  };
}

/** Returns what decides how long this change waits for a trouble of the cluster. */
export function troubleRuleOf(
  { deps, change }: Attempt,
  { failing, wasUp = false }: AdviceContext,
): TroubleRule {
  const ran = change.action === 'upgrade' ? failing?.ran?.manifest : undefined;
  const { slowCluster = slowClusterSeconds } = deps.gracePeriods ?? {};
  return {
    // A shorter --timeout acts through the time limit, from which an automatic rollback is exempt.
    seconds: Math.max(slowCluster, deps.typedTimeoutSeconds ?? 0),
    failing,
    wasUp,
    upgrade: ran && { before: ran.objects, after: change.manifest.objects },
  };
}

async function readValues({ deps, change, signal }: Attempt): Promise<FailingValues | undefined> {
  const { live, notes } = change;
  if (change.action === 'restart') return live && { values: live.values, ran: live };
  const ran = await readRevision(deps, live, change.workingRevision, signal);
  return { values: change.values, layers: notes.layers, ran };
}

/** Such as ", after 2 restarts of container helper". It is empty if no new pod has restarted. */
export function describeRestarts(attempt: Attempt): string {
  const restarts = new Map<string, number>();
  const pods = (attempt.progress.pods ?? []).filter((pod) => isNewPod(attempt, pod));
  for (const { name, restartCount } of pods.flatMap(containersOf))
    if (restartCount > 0) restarts.set(name, (restarts.get(name) ?? 0) + restartCount);
  const counts = [...restarts].map(
    ([name, count]) => `${counted(count, 'restart')} of container ${name}`,
  );
  return counts.length > 0 ? `, after ${joinWithAnd(counts)}` : '';
}
