import { withoutColours } from '../../base/printable.ts';
import { withoutFullStop } from '../../base/text.ts';
import { slowClusterSeconds } from '../../base/time-limit.ts';
import { paths } from '../../cluster/api/paths.ts';
import { type ContainerStatus, type Pod, pod as podSchema } from '../../cluster/objects/objects.ts';
import { xervContainer } from '../../cluster/objects/xerv-workloads.ts';
import type { ApiFailure } from '../../cluster/types.ts';
import type { Diagnosis, ReleaseEvent } from '../../release/events.ts';
import { endReason, hasEnded } from '../../release/pods/leftovers.ts';
import { readEvents } from '../../release/read-events.ts';
import { findContainerCauses } from '../../release/rollout/causes/container.ts';
import { findImageCauses, isAboutImage } from '../../release/rollout/causes/image.ts';
import { nameDefinition } from '../../release/rollout/causes/pipeline.ts';
import {
  type CauseContext,
  defaultGracePeriods,
  oneLine,
  type PossibleCause,
} from '../../release/rollout/causes/possible-cause.ts';
import { toDiagnoses } from '../../release/rollout/diagnose.ts';
import { createGraceWait } from '../../release/rollout/grace-wait.ts';
import { nameValues } from '../../release/rollout/name-values.ts';
import { createTimeLimit } from '../../release/rollout/pauses.ts';
import { allContainersOf, containersOf, describePod } from '../../release/rollout/pod-state.ts';
import { readArchitectures } from '../../release/rollout/read-nodes.ts';
import { isTransient } from '../../release/rollout/read-snapshot.ts';
import { confirmedCauses, type Sighting } from '../../release/rollout/sightings.ts';
import { poll } from '../poll.ts';
import type { Attempt } from '../steps/step.ts';
import { readAdviceContext } from '../watched-pods.ts';
import { harmlessStartOf, type Trial, trialSeconds, validatorOf } from './trial-pod.ts';

export type TrialResult =
  | { readonly kind: 'passed' }
  | { readonly kind: 'failed'; readonly diagnoses: readonly Diagnosis[] }
  /** The trial proves nothing, so the upgrade continues. */
  | { readonly kind: 'unknown'; readonly why: string; readonly isRefusedByNode?: boolean }
  /** The wait for the API server has run out, so the upgrade stops. */
  | { readonly kind: 'cut-off'; readonly failure: ApiFailure }
  | { readonly kind: 'cancelled' };

export const withoutAnswer = (failure: ApiFailure): TrialResult =>
  failure.isHiccup ? { kind: 'cut-off', failure } : { kind: 'unknown', why: failure.message };

/**
 * Waits for the answer of a trial pod. A pull that fails for a trouble of the cluster extends the wait.
 * From then on, the upgrade continues only if that image gets pulled.
 * @param deadline a time of `timeWithoutOutages`
 */
export async function* watchTrial(
  attempt: Attempt,
  trial: Trial,
  name: string,
  deadline: number,
): AsyncGenerator<ReleaseEvent, TrialResult> {
  const { deps, change, signal } = attempt;
  const { api, now, gracePeriods = defaultGracePeriods } = deps;
  const path = `${paths.pods(change.target.namespace)}/${name}`;
  const sightings = new Map<string, Sighting>();
  const { failing } = await readAdviceContext(attempt);
  let failedPulls: readonly PossibleCause[] = [];
  let pullFailure: TrialResult | undefined;
  let lastSeen = 'the cluster did not answer';
  let end = deadline;
  // A wait of minutes reads the pod less often.
  const pauseMilliseconds = () => (pullFailure ? 1000 : 250);
  // The loop below ends the trial, so this limit serves only the countdown.
  const timeLimit = {
    ...createTimeLimit(0, Infinity, new Set()),
    endsAt: () => (pullFailure ? Infinity : end),
  };
  const waitForPod = createGraceWait(timeLimit, new Set());

  for await (const time of poll(deps, { pauseMilliseconds, limit: (at) => at >= end, signal })) {
    const read = await api.get(path, podSchema, signal);
    if (signal.aborted) return { kind: 'cancelled' };
    if (!read.ok && read.failure.isHiccup) return withoutAnswer(read.failure);
    if (!read.ok && isTransient(read.failure)) continue;
    if (!read.ok) return pullFailure ?? withoutAnswer(read.failure);

    const pod = read.value;
    const context = { ...(await readContext(attempt, pod)), failing };
    const diagnose = (causes: readonly PossibleCause[]) =>
      toDiagnoses(causes.map((cause) => nameValues(cause, context)));
    const found = findCauses(pod, trial, context);
    failedPulls = trackFailedPulls(failedPulls, found, pod, deps.typedTimeoutSeconds);
    pullFailure =
      failedPulls.length > 0 ? { kind: 'failed', diagnoses: diagnose(failedPulls) } : undefined;

    const faults = found.filter(({ isTrouble }) => !isTrouble);
    const confirmed = confirmedCauses(faults, sightings, time, gracePeriods);
    const result = judgeTrial(pod, trial, diagnose(confirmed), context);
    if (result && (result.kind !== 'unknown' || !pullFailure)) return result;
    lastSeen = describePod(withoutPulled(pod, trial), true, now()).reason;

    const causes = [...failedPulls, noAnswerYet(name, lastSeen)];
    const overdue = yield* waitForPod(causes, {
      context,
      time,
      gracePeriods,
      continuesAnyway: true,
    });
    if (!pullFailure) continue;
    if (overdue.length > 0 || hasEnded(pod)) return pullFailure;
    // Once the image is there, the rest of the trial needs its usual time.
    end = time + trialSeconds * 1000;
  }

  if (signal.aborted) return { kind: 'cancelled' };
  const why = `it had no answer after ${trialSeconds} s (${lastSeen})`;
  return pullFailure ?? { kind: 'unknown', why };
}

const noAnswerYet = (pod: string, reason: string): PossibleCause => ({
  key: pod,
  group: 'trial',
  settles: 'never',
  diagnosis: {
    cause: 'not-ready',
    object: `Pod ${pod}`,
    message: `The trial has no answer yet: ${reason}`,
    evidence: [],
    next: '',
  },
});

/** Keeps each failed pull until its image is there, because the pod may not show it during a retry. */
function trackFailedPulls(
  earlier: readonly PossibleCause[],
  found: readonly PossibleCause[],
  pod: Pod,
  seconds = slowClusterSeconds,
): PossibleCause[] {
  const failing = found.filter(({ isTrouble }) => isTrouble);
  const retried = earlier
    .filter(({ key }) => !failing.some((one) => one.key === key))
    .filter(({ unpulledContainer = '' }) => !isPulled(statusOf(pod, unpulledContainer)));
  return [
    ...failing.map((cause) => ({ ...cause, extendedSeconds: seconds })),
    // A retry may be merely slow, so a short --timeout does not cut it short.
    ...retried.map((cause) => ({ ...cause, extendedSeconds: Math.max(seconds, trialSeconds) })),
  ];
}

async function readContext({ deps, change, signal }: Attempt, pod: Pod): Promise<CauseContext> {
  const { target } = change;
  const now = deps.now();
  // These reads only add details. If they waited, every round could take a minute.
  const { watchApi: api = deps.api } = deps;
  const events =
    describePod(pod, true, now).state === 'failing'
      ? await readEvents(api, target.namespace, pod.metadata.uid ?? '', signal)
      : [];
  const architectures = await readArchitectures(api, [pod], signal);
  return {
    target,
    now,
    snapshot: { workloads: [], claims: [], events, logs: new Map(), architectures },
    isTrial: true,
  };
}

/** Diagnoses the trial pod like one of the upgrade's pods, without containers that only the trial has. */
function findCauses(pod: Pod, trial: Trial, context: CauseContext): PossibleCause[] {
  const { metadata, spec } = trial.template;
  const names = allContainersOf(spec).map(({ name }) => name);
  const upgradedWith = (containerStatuses: readonly ContainerStatus[]): Pod => ({
    metadata: { ...pod.metadata, labels: metadata.labels },
    spec: { ...pod.spec, containers: spec.containers, initContainers: spec.initContainers },
    status: { ...pod.status, containerStatuses: [...containerStatuses], initContainerStatuses: [] },
  });
  const pulled = containersOf(pod).filter(({ name }) => names.includes(name));
  const started = pulled.filter(({ name }) => harmlessStartOf(trial, name));
  return [
    ...findImageCauses(upgradedWith(pulled), context),
    ...findContainerCauses(upgradedWith(started), context),
  ];
}

/** @returns undefined while the pod may still answer */
function judgeTrial(
  pod: Pod,
  trial: Trial,
  confirmed: readonly Diagnosis[],
  context: CauseContext,
): TrialResult | undefined {
  const diagnoses = [...confirmed.filter(isAboutImage), ...findRejection(pod, trial, context)];
  if (diagnoses.length > 0) return { kind: 'failed', diagnoses };
  if (pod.status.phase === 'Succeeded' || hasPassed(pod, trial)) return { kind: 'passed' };
  if (hasEnded(pod)) {
    const isRefusedByNode = Boolean(pod.status.reason) && pod.status.reason !== 'DeadlineExceeded';
    return { kind: 'unknown', why: describeEnd(pod, trial), isRefusedByNode };
  }
  const blocked = confirmed.find(({ cause }) => cause === 'config');
  return blocked && { kind: 'unknown', why: blocked.message };
}

const statusOf = (pod: Pod, container: string) =>
  containersOf(pod).find(({ name }) => name === container);

const terminationOf = (pod: Pod, container: string) => statusOf(pod, container)?.state.terminated;

/** Whether the trial runs a program in this container, instead of only pulling its image. */
const isStarted = (trial: Trial, name: string): boolean =>
  name === validatorOf(trial) || harmlessStartOf(trial, name) !== undefined;

/** A container that is only pulled never succeeds, so the pod's phase does not tell. */
function hasPassed(pod: Pod, trial: Trial): boolean {
  const names = [...trial.newImages, ...(trial.hasNewPipeline ? [validatorOf(trial)] : [])];
  return names.every((name) =>
    isStarted(trial, name)
      ? terminationOf(pod, name)?.exitCode === 0
      : isPulled(statusOf(pod, name)),
  );
}

/** Leaves out the containers that were meant to fail, because their pull has ended. */
function withoutPulled(pod: Pod, trial: Trial): Pod {
  const containerStatuses = pod.status.containerStatuses.filter(
    (status) => isStarted(trial, status.name) || !isPulled(status),
  );
  return { ...pod, status: { ...pod.status, containerStatuses } };
}

/** The kubelet reports these waiting reasons only after it has pulled the image. */
const afterPull = /^(?:CreateContainer|RunContainer|PreCreateHook|PreStartHook|CrashLoopBackOff)/;

function isPulled(status: ContainerStatus | undefined): boolean {
  const { waiting, running, terminated } = status?.state ?? {};
  // The kubelet also reports a container as terminated if it ends the pod before creating it.
  if (terminated) return terminated.reason !== 'ContainerStatusUnknown';
  return running !== undefined || afterPull.test(waiting?.reason ?? '');
}

/** The validation counts only if `xerv --version` works: a broken program also exits with 1. */
function findRejection(pod: Pod, trial: Trial, context: CauseContext): Diagnosis[] {
  const validation = terminationOf(pod, validatorOf(trial));
  if (validation?.exitCode !== 1 || terminationOf(pod, xervContainer)?.exitCode !== 0) return [];
  const output = withoutColours(validation.message ?? '')
    .split('\n')
    .map(oneLine)
    .filter(Boolean);
  // XERV marks a failed check with ✗, and gives the reason in the next line.
  const firstFailure = output.findIndex((line) => line.startsWith('✗'));
  const report = output.slice(Math.max(firstFailure, 0)).filter((line) => /\w/.test(line));
  const [heading = '', detail = ''] = report;
  const reason = (heading.endsWith(':') ? detail : heading).replace(/^[✗-] /, '');
  return [
    {
      cause: 'config',
      object: `Pod ${pod.metadata.name}`,
      message: `XERV rejected the pipeline${reason && `: ${reason}`}`,
      evidence: ['xerv validate exited with 1', ...report],
      rejectedPipeline: nameDefinition(context),
      next: `Correct ${nameDefinition(context)}, then try again.`,
    },
  ];
}

function describeEnd(pod: Pod, trial: Trial): string {
  const failed = containersOf(pod).find(
    ({ name, state }) => isStarted(trial, name) && state.terminated?.exitCode,
  );
  const { exitCode, message } = failed?.state.terminated ?? {};
  const quote = (...parts: readonly (string | null | undefined)[]) =>
    parts.map(oneLine).filter(Boolean).join(': ');
  if (!failed || pod.status.reason)
    return quote(`its pod ended (${endReason(pod)})`, pod.status.message);
  const exit = quote(
    `container ${failed.name} exited with ${exitCode}`,
    withoutColours(message ?? ''),
  );
  return `${withoutFullStop(exit)}. That proves nothing, because a trial has none of your settings or data.`;
}
