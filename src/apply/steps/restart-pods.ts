import * as z from 'zod/mini';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { collectionOf, paths } from '../../cluster/api/paths.ts';
import { anyObject, type Pod, pod as podSchema } from '../../cluster/objects/objects.ts';
import type { Diagnosis, ReleaseEvent } from '../../release/events.ts';
import { askXerv } from '../../release/pods/ask-xerv.ts';
import { ordinalOfPod } from '../../release/pods/running-pods.ts';
import {
  type AdviceContext,
  defaultGracePeriods,
  type PossibleCause,
} from '../../release/rollout/causes/possible-cause.ts';
import { findPossibleCauses, toDiagnoses } from '../../release/rollout/diagnose.ts';
import { createNodeWait, type NodeWait } from '../../release/rollout/node-wait.ts';
import { restartedAt } from '../../release/rollout/pod-template.ts';
import { addDetails, readSnapshot, releaseShape } from '../../release/rollout/read-snapshot.ts';
import { confirmedCauses, type Sighting } from '../../release/rollout/sightings.ts';
import { isPodReady, type RunningWorkload } from '../../release/rollout/snapshot.ts';
import { ownFields } from '../field-manager.ts';
import { readAdviceContext } from '../watched-pods.ts';
import { stepFailure } from './prepare.ts';
import { type Attempt, type StepEnd, type StepResult, stepFailed, unfinished } from './step.ts';

const pauseMilliseconds = 1000;

/** Whether a new pod template restarts all pods, and Raft members one at a time. */
export function rollsByItself({ live }: RunningWorkload): boolean {
  const { type, rollingUpdate } = live?.spec.updateStrategy ?? {};
  return (
    type !== 'OnDelete' && !rollingUpdate?.partition && (rollingUpdate?.maxUnavailable ?? 1) === 1
  );
}

/** Unready pods go first, because the majority does not depend on them. */
export const inEvictionOrder = (pods: readonly Pod[]): Pod[] =>
  pods.toSorted(
    (a, b) => Number(isPodReady(a)) - Number(isPodReady(b)) || ordinalOfPod(b) - ordinalOfPod(a),
  );

/** Restarts pods as `kubectl rollout restart` does, or else by evicting one after the other. */
export async function* restartWorkload(
  attempt: Attempt,
  workload: RunningWorkload,
): AsyncGenerator<ReleaseEvent, StepResult> {
  const { deps, change } = attempt;
  const { kind, name, pods } = workload;
  if (!rollsByItself(workload)) {
    for (const pod of inEvictionOrder(pods)) {
      const end = yield* restartPod(attempt, pod);
      if (end) return end;
    }
    return undefined;
  }
  const path = `${collectionOf(kind, change.target.namespace)}/${name}`;
  const annotations = { [restartedAt]: new Date(deps.now()).toISOString() };
  const patched = await deps.api.patch(
    ownFields(path),
    { spec: { template: { metadata: { annotations } } } },
    anyObject,
  );
  return patched.ok ? undefined : stepFailure(attempt, patched.failure, `restart ${kind} ${name}`);
}

export function evict({ deps, change }: Attempt, { name, uid }: Pod['metadata']) {
  const eviction = {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name },
    deleteOptions: { preconditions: { uid } },
  };
  const path = `${paths.pods(change.target.namespace)}/${name}/eviction`;
  return deps.api.post(path, eviction, z.looseObject({}));
}

/** Evicts a pod, which respects PodDisruptionBudgets, and waits until its replacement is ready. */
export async function* restartPod(
  attempt: Attempt,
  { metadata }: Pod,
): AsyncGenerator<ReleaseEvent, StepResult> {
  const { deps, change, signal, progress } = attempt;
  const { name, uid } = metadata;
  const path = `${paths.pods(change.target.namespace)}/${name}`;
  const deadline = deps.now() + change.timeoutSeconds * 1000;
  let isEvicted = false;
  let causes: readonly PossibleCause[] = [];
  const sightings = new Map<string, Sighting>();
  const waitForNodes = createNodeWait(deps.api, change.timeoutSeconds);
  const advice = await readAdviceContext(attempt);
  while (deps.now() < deadline && !signal.aborted) {
    if (!isEvicted) {
      const evicted = await evict(attempt, metadata);
      isEvicted = evicted.ok || ['not-found', 'conflict'].includes(evicted.failure.kind);
      // TooManyRequests comes from a PodDisruptionBudget, which allows the eviction once other pods are ready.
      if (!evicted.ok && !isEvicted && evicted.failure.reason !== 'TooManyRequests')
        return stepFailure(attempt, evicted.failure, `restart pod ${name}`);
    }
    const current = await optional(deps.api.get(path, podSchema));
    if (
      current.ok &&
      current.value &&
      current.value.metadata.uid !== uid &&
      isPodReady(current.value)
    ) {
      // The pod's earlier answer is outdated, because the restart has cleared its pipelines.
      const answers = await askXerv(deps, change.target.namespace, [current.value], signal);
      progress.xervAnswers = (progress.xervAnswers ?? []).flatMap((answer) =>
        answer.pod === name ? answers : answer,
      );
      return undefined;
    }
    if (isEvicted) causes = yield* findCauses(attempt, advice, name, waitForNodes);
    const confirmed = confirmedCauses(
      causes,
      sightings,
      deps.now(),
      deps.gracePeriods ?? defaultGracePeriods,
    );
    const [diagnosis] = toDiagnoses(confirmed);
    if (diagnosis) return diagnosedFailure(`Pod ${name} did not come back`, diagnosis);
    await deps.sleep(pauseMilliseconds, signal);
  }
  if (signal.aborted) return unfinished;
  const message = isEvicted
    ? `Pod ${name} restarted, but is not ready after ${change.timeoutSeconds} s`
    : `A disruption budget kept pod ${name} from restarting for ${change.timeoutSeconds} s`;
  const [diagnosis] = toDiagnoses(causes);
  if (diagnosis) return diagnosedFailure(message, diagnosis);
  return stepFailed({
    message: `${message}.`,
    next: advise('See why', ownCommand(change.target, 'status')),
  });
}

const diagnosedFailure = (summary: string, { message, evidence, next }: Diagnosis): StepEnd =>
  stepFailed({ message: `${summary}: ${message}`, why: evidence.join('\n'), next });

/** Finds what may keep this pod from running. It ignores other pods, which may be broken until their turn. */
async function* findCauses(
  { deps, change, signal }: Attempt,
  advice: AdviceContext,
  name: string,
  waitForNodes: NodeWait,
) {
  const { target, manifest } = change;
  const read = await readSnapshot(
    deps.api,
    target.namespace,
    releaseShape(manifest.objects),
    signal,
  );
  if (!read.ok) return [];
  const details = await addDetails(deps.api, target.namespace, read.value, signal);
  const secrets = change.secrets.map(({ pending }) => pending.material.reveal());
  const causes = findPossibleCauses(details, { ...advice, now: deps.now(), secrets }).filter(
    ({ diagnosis: { object } }) => object === `Pod ${name}` || !object.startsWith('Pod '),
  );
  return yield* waitForNodes(causes, details.events);
}
