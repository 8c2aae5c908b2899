import { clock } from '../../base/clock.ts';
import type { Problem } from '../../base/errors.ts';
import { labelQuery, paths } from '../../cluster/api/paths.ts';
import { timeWithoutOutages } from '../../cluster/hiccups/patience.ts';
import { idsOf, workloadId } from '../../cluster/objects/identity.ts';
import {
  allWorkloadsOf,
  identityLabels,
  type ManifestWorkload,
} from '../../cluster/objects/manifest.ts';
import { type Pod, pod } from '../../cluster/objects/objects.ts';
import type { ApiFailure, ApiResult, ReadApi } from '../../cluster/types.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { classifyNodes, describeDeadNode, isOnDeadNode } from '../../release/pods/dead-node.ts';
import { isLeftover } from '../../release/pods/leftovers.ts';
import { listPodsOf, uniquePods } from '../../release/pods/running-pods.ts';
import { describePod } from '../../release/rollout/pod-state.ts';
import { isTransient } from '../../release/rollout/read-snapshot.ts';
import type { ReleaseReader } from '../../release/types.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { type Poller, poll } from '../poll.ts';
import type { UninstallPlan } from './uninstall-plan.ts';

export type PodsStopped =
  | { readonly kind: 'gone' }
  | { readonly kind: 'stuck'; readonly pods: readonly Pod[] }
  | { readonly kind: 'unknown'; readonly message: string };

/** The time beyond the grace period that the kubelet may need to unmount volumes and report. */
const extraSeconds = 60;
const defaultGraceSeconds = 30;
const pauseMilliseconds = 300;

/**
 * Waits until all pods of the release are gone, and reports each change.
 * @param timeoutSeconds by default the longest grace period plus a minute
 */
export async function* waitForPodsToStop(
  deps: Poller & Pick<ReleaseReader, 'api'>,
  { target, release, manifest, removes }: UninstallPlan,
  timeoutSeconds: number | undefined,
  signal: AbortSignal,
): AsyncGenerator<ReleaseEvent, PodsStopped> {
  const labels = identityLabels(target.release, release ? manifest : undefined);
  const removed = idsOf(removes, target.namespace);
  // The labels are the selector of the first workload.
  const others = allWorkloadsOf(manifest)
    .slice(1)
    .filter((workload) => removed.has(workloadId(workload, target.namespace)));

  const { api, now } = deps;
  const startedAt = now();
  let reportedKey = '';
  let pods: readonly Pod[] = [];
  let failure: ApiFailure | undefined;
  const start = timeWithoutOutages(deps);
  const limit = (time: number) => time - start >= (timeoutSeconds ?? secondsToStop(pods)) * 1000;
  for await (const _ of poll(deps, { pauseMilliseconds, limit, signal })) {
    const read = await listPods(api, target.namespace, labels, others, signal);
    if (signal.aborted) break;
    failure = read.ok ? undefined : read.failure;
    if (!read.ok && !isTransient(read.failure)) break;
    if (!read.ok) continue;

    pods = read.value.filter((listedPod) => !isLeftover(listedPod));
    const states = pods.map((listedPod) => describePod(listedPod, true, now()));
    const key = states.map(({ name, state }) => `${name} ${state}`).join();
    if (key !== reportedKey)
      yield {
        type: 'rollout',
        ready: states.filter(({ state }) => state === 'ready').length,
        wanted: 0,
        pods: states,
        claims: [],
        elapsedSeconds: Math.round((now() - startedAt) / 1000),
      };
    reportedKey = key;
    if (pods.length === 0) return { kind: 'gone' };
  }
  return failure && !signal.aborted
    ? { kind: 'unknown', message: failure.message }
    : { kind: 'stuck', pods };
}

function secondsToStop(pods: readonly Pod[]): number {
  const graces = pods.map(({ spec }) => spec.terminationGracePeriodSeconds ?? defaultGraceSeconds);
  return Math.max(0, ...graces) + extraSeconds;
}

/** Every pod with XERV's labels counts, because without helm's record no workload is known. */
async function listPods(
  api: ReadApi,
  namespace: string,
  labels: Readonly<Record<string, string>>,
  others: readonly ManifestWorkload[],
  signal: AbortSignal,
): Promise<ApiResult<Pod[]>> {
  const [labelled, ofOthers] = await Promise.all([
    api.list(`${paths.pods(namespace)}${labelQuery(labels)}`, pod, signal),
    listPodsOf(api, namespace, others, signal),
  ]);
  if (!labelled.ok) return labelled;
  if (!ofOthers.ok) return ofOthers;
  const classified = await classifyNodes(api, labelled.value, signal);
  return { ok: true, value: uniquePods([...classified, ...ofOthers.value.own]) };
}

/** Explains which pods do not stop, and what to do. */
export function describeStuckPods(
  stopped: Exclude<PodsStopped, { kind: 'gone' }>,
  target: CommandTarget,
): Problem {
  if (stopped.kind === 'unknown')
    return { message: 'Could not read whether the pods have stopped.', why: stopped.message };
  const names = stopped.pods.map(({ metadata }) => metadata.name);
  const firstName = names[0] ?? '';
  const where = stopped.pods.map((listedPod) => {
    const { metadata, spec } = listedPod;
    if (isOnDeadNode(listedPod)) return describeDeadNode(listedPod, clock.now());
    return `${metadata.name}${spec.nodeName ? ` on node ${spec.nodeName}` : ''}${metadata.finalizers.length > 0 ? `, held by finalizer ${metadata.finalizers.join(', ')}` : ''}`;
  });
  return {
    message: `${names.join(', ')} ${names.length === 1 ? 'has' : 'have'} not stopped.`,
    why: where.join('; '),
    next: `See why: ${kubectlCommand(target, 'describe', 'pod', firstName)}\nOnly if the node is gone for good: ${kubectlCommand(target, 'delete', 'pod', firstName, '--force', '--grace-period=0')}`,
  };
}
