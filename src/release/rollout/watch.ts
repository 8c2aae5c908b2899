import { isDeepStrictEqual } from 'node:util';
import { timeAwake } from '../../base/heartbeat.ts';
import { patienceSeconds } from '../../cluster/hiccups/patience.ts';
import type { ContainerStatus, Pod } from '../../cluster/objects/objects.ts';
import type { ApiFailure, ReadApi } from '../../cluster/types.ts';
import type { Diagnosis, PodCount, ProgressNews, ReleaseEvent } from '../events.ts';
import { endOfWait, notice, progressNews } from '../outcome.ts';
import { readEvents } from '../read-events.ts';
import type { ReleaseWriter } from '../types.ts';
import { isNearlyComplete, withoutAddedPods } from './added-pods.ts';
import {
  type AdviceContext,
  defaultGracePeriods,
  type PossibleCause,
} from './causes/possible-cause.ts';
import { awaitsFirstNode } from './causes/scheduling.ts';
import { type ContainerWait, findAwaitedContainers } from './container-wait.ts';
import {
  type DiagnoseOptions,
  findBareCauses,
  findPossibleCauses,
  toDiagnoses,
} from './diagnose.ts';
import { createGraceWait, type GraceWait } from './grace-wait.ts';
import { createLivenessCheck } from './liveness.ts';
import { createNodeWait, type NodeWait } from './node-wait.ts';
import { type AnnouncedWaits, createTimeLimit, describePauses, findPauses } from './pauses.ts';
import type { PodState } from './pod-state.ts';
import {
  addDetails,
  isTransient,
  looksWrong,
  type ReleaseShape,
  readSnapshot,
} from './read-snapshot.ts';
import { type RolloutState, rolloutState } from './rollout-state.ts';
import { extendWaits, skipsUnreadyMember, type TroubleRule } from './slow-cluster.ts';
import { isPodReady, type Snapshot, xervWorkloads } from './snapshot.ts';
import { timeContainers, type Unproven } from './staying-up.ts';

/** Polling intervals in milliseconds: short at first, then longer to spare the server. */
const firstPause = 150;
const maxPause = 1000;
const restingPause = 2000;
const pauseGrowth = 1.15;
/** How long the server may be unreachable before we report it, in milliseconds. */
const outageGraceMilliseconds = 3000;
/** Shortest interval between two reads of events and logs, in milliseconds. */
const detailPause = 1000;

export interface WatchOptions extends AdviceContext {
  readonly shape: ReleaseShape;
  readonly timeoutSeconds: number;
  /** Without it, a trouble of the cluster gets only its grace period. */
  readonly troubleRule?: TroubleRule;
  readonly announcedWaits?: AnnouncedWaits;
  /** Whether a container must show that it stays up before the rollout counts as complete. */
  readonly mustStayUp?: ((pod: Pod, status: ContainerStatus) => boolean) | undefined;
  /** Counts the pods for the progress bar. Undefined while none of them starts. */
  readonly countPods?: (snapshot: Snapshot) => PodCount | undefined;
  /** Whether there is nothing left to wait for, though the rollout is not complete. */
  readonly isEnough?: (state: RolloutState) => boolean;
  /** Acts on each snapshot. @returns whether that is enough, as with `isEnough` */
  readonly act?: ((snapshot: Snapshot) => AsyncGenerator<ReleaseEvent, boolean>) | undefined;
  /** Whether the pods are no longer those to watch. The watch then stops without showing them. */
  readonly isReplaced?: (snapshot: Snapshot) => Promise<boolean>;
}

export type WatchDependencies = Pick<
  ReleaseWriter,
  'now' | 'asleep' | 'sleep' | 'gracePeriods' | 'watchApi'
> & {
  readonly api: ReadApi;
};

/** How a watch ended. */
export type WatchResult =
  | {
      readonly kind: 'ready';
      readonly state: RolloutState;
      readonly pods: readonly Pod[];
      /** How much of the time limit the watch has used. */
      readonly spentSeconds: number;
      readonly xervPods: readonly Pod[];
    }
  /** It fails for a reason that has outlasted its wait. */
  | {
      readonly kind: 'failing';
      /** Whether only troubles of the cluster hold it up. */
      readonly isTrouble?: boolean;
      readonly state: RolloutState;
      readonly diagnoses: readonly Diagnosis[];
    }
  | {
      readonly kind: 'timeout';
      readonly state: RolloutState;
      readonly diagnoses: readonly Diagnosis[];
    }
  /** The user stopped watching, or another change took over. */
  | { readonly kind: 'stopped'; readonly state: RolloutState | undefined }
  /** The pods cannot be read, so the rollout may yet succeed. */
  | { readonly kind: 'unwatchable'; readonly failure: ApiFailure };

/** The parts of a watch that stay the same in every round. */
interface Watch extends ContainerWait {
  readonly deps: WatchDependencies;
  readonly options: WatchOptions;
  readonly signal: AbortSignal;
  readonly startedAt: number;
  readonly confirmCauses: GraceWait;
  readonly waitForNodes: NodeWait;
  readonly timeContainers: ReturnType<typeof timeContainers>;
}

/** What one round of a watch hands to the next. */
interface Watching {
  readonly kind: 'watching';
  /** The state that the last snapshot showed. */
  readonly state: RolloutState | undefined;
  /** What the screens have heard last. */
  readonly news: ProgressNews;
  /** Whether that state was the same as before, with no verdict close at hand. */
  readonly mayRest: boolean;
  /** When the API server last answered. */
  readonly answeredAt: number;
  readonly hasReportedOutage: boolean;
  /** When a read first failed after the time limit. */
  readonly overdueSince?: number;
  /** The latest snapshot that passed `isNearlyComplete`. */
  readonly complete: Snapshot | undefined;
  /** When the events and logs were last read. */
  readonly detailsReadAt: number;
  readonly events: Snapshot['events'];
  /** Whether a pod has waited for the cluster's first node. */
  readonly hasAwaitedFirstNode: boolean;
}

/** When a round has read its snapshot. */
interface Moment {
  /** By {@link timeAwake}, for all that the watch times itself. */
  readonly time: number;
  /** The date, to compare with the cluster's timestamps. */
  readonly now: number;
}

type Round = AsyncGenerator<ReleaseEvent, Watching | WatchResult>;

/**
 * Watches a rollout until it is ready, has failed for good, or times out. Yields an event for every
 * visible change.
 */
export async function* watchRollout(
  deps: WatchDependencies,
  options: WatchOptions,
  signal: AbortSignal,
): AsyncGenerator<ReleaseEvent, WatchResult> {
  const { watchApi: api = deps.api, now, sleep } = deps;
  const announced = options.announcedWaits ?? new Set();
  const timeLimit = createTimeLimit(timeAwake(deps), options.timeoutSeconds, announced);
  const watch: Watch = {
    deps: { ...deps, api },
    options,
    signal,
    startedAt: now(),
    announced,
    timeLimit,
    checkLiveness: createLivenessCheck(({ metadata }) =>
      readEvents(api, options.target.namespace, metadata.uid ?? '', signal),
    ),
    confirmCauses: createGraceWait(timeLimit, announced),
    waitForNodes: createNodeWait(api, options.timeoutSeconds),
    timeContainers: timeContainers(options.mustStayUp ?? (() => false)),
  };

  let watching: Watching = {
    kind: 'watching',
    state: undefined,
    news: { activity: undefined },
    mayRest: false,
    answeredAt: timeAwake(deps),
    hasReportedOutage: false,
    complete: undefined,
    detailsReadAt: Number.NEGATIVE_INFINITY,
    events: [],
    hasAwaitedFirstNode: false,
  };

  for (let pause = firstPause; !signal.aborted; pause *= pauseGrowth) {
    const read = await readSnapshot(api, options.target.namespace, options.shape, signal);
    const time = timeAwake(deps);
    const result: Watching | WatchResult = read.ok
      ? yield* handleSnapshot(watch, watching, read.value, { time, now: now() })
      : yield* handleFailedRead(watch, watching, read.failure, time);
    if (result.kind !== 'watching') {
      yield endOfWait;
      return result;
    }
    watching = result;
    pause = Math.min(pause, watching.mayRest ? restingPause : maxPause);
    await sleep(pause, signal).catch(() => {});
  }
  return { kind: 'stopped', state: watching.state };
}

async function* handleFailedRead(
  watch: Watch,
  watching: Watching,
  failure: ApiFailure,
  time: number,
): Round {
  const unwatchable = { kind: 'unwatchable', failure } as const;
  if (!isTransient(failure))
    return watch.signal.aborted ? { kind: 'stopped', state: watching.state } : unwatchable;
  const isOutage = time - watching.answeredAt >= outageGraceMilliseconds;
  if (isOutage && !watching.hasReportedOutage)
    yield notice(
      `The cluster is not answering; trying again: ${failure.message}`,
      'warning',
      'passing',
    );
  const next = { ...watching, hasReportedOutage: watching.hasReportedOutage || isOutage };
  if (!watch.timeLimit.isOver(time)) return next;

  // Only the pods can tell how the rollout has ended, so the last read is worth a wait.
  if (watching.overdueSince === undefined)
    yield notice(
      `The time limit has passed. Trying to read the pods for ${patienceSeconds} s more.`,
    );
  const { overdueSince = time } = watching;
  return time - overdueSince < patienceSeconds * 1000 ? { ...next, overdueSince } : unwatchable;
}

async function* handleSnapshot(
  watch: Watch,
  before: Watching,
  snapshot: Snapshot,
  moment: Moment,
): Round {
  const { options, timeLimit } = watch;
  const { time, now } = moment;
  if (await options.isReplaced?.(snapshot)) return { kind: 'stopped', state: before.state };
  if (before.hasReportedOutage) yield notice('The cluster answers again.');

  const state = rolloutState({ ...snapshot, events: before.events }, now);
  const hasChanged = !before.state || visibleKey(state) !== visibleKey(before.state);
  if (hasChanged) yield toEvent(state, (now - watch.startedAt) / 1000);

  const judged = withoutAddedPods(snapshot, before.complete);
  const pauses = findPauses(judged);
  yield* timeLimit.allowFor(pauses, time);
  const { done, waitingFor, held } = rolloutState(judged, now);
  const containers = watch.timeContainers(judged, time);
  const awaited = done ? yield* findAwaitedContainers(watch, containers, time) : undefined;
  const count = options.countPods?.(judged);
  const isOnlyPausing = state.pods.every((pod) => pod.state === 'ready');
  const activity = awaited
    ? `waiting for ${awaited.waitingFor}`
    : describePauses(isOnlyPausing ? pauses : []);
  const news = { ...(count && { count }), activity };
  if (!isDeepStrictEqual(news, before.news)) yield progressNews(news);

  const isComplete = done && !awaited;
  if (isComplete || options.isEnough?.(state) || (options.act && (yield* options.act(snapshot)))) {
    const pods = podsOf(snapshot).filter((pod) => isPodReady(pod) || podsOf(judged).includes(pod));
    const xervPods = xervWorkloads(snapshot).flatMap((workload) => workload.pods);
    const spentSeconds = timeLimit.spentSeconds(time);
    return { kind: 'ready', state: { ...state, held }, pods, xervPods, spentSeconds };
  }

  const unproven = awaited?.unproven ?? containers.filter(({ hasStayedUp }) => !hasStayedUp);
  const isNearEnd = isNearlyComplete(judged, now);
  const isVerdictNear =
    isNearEnd ||
    pauses.length > 0 ||
    state.pods.some(isTroubled) ||
    timeLimit.isOver(time + restingPause);
  const complete = isNearEnd ? judged : before.complete;
  const answered = {
    ...before,
    state,
    news,
    mayRest: !hasChanged && !isVerdictNear,
    answeredAt: time,
    hasReportedOutage: false,
    complete,
  };
  const { watching, causes } = yield* findConfirmedCauses(
    watch,
    answered,
    judged,
    unproven,
    moment,
  );
  if (causes.length > 0) {
    const isTrouble = causes.every((cause) => cause.isTrouble);
    return { kind: 'failing', state, diagnoses: toDiagnoses(causes), isTrouble };
  }
  if (!timeLimit.isOver(time)) return watching;
  return {
    kind: 'timeout',
    state: {
      ...rolloutState(snapshot, now),
      waitingFor: awaited ? [awaited.waitingFor] : waitingFor,
    },
    diagnoses: await explain(watch.deps.api, judged, { ...options, unproven, now }),
  };
}

/** A container that keeps dying changes its state within seconds. */
const isTroubled = ({ state, restarts }: PodState): boolean => state === 'failing' || restarts > 0;

const podsOf = ({ workloads }: Snapshot): Pod[] => workloads.flatMap(({ pods }) => pods);

/** Reads the events and logs of a rollout that looks wrong, and finds the causes whose wait is over. */
async function* findConfirmedCauses(
  { deps, options, signal, timeLimit, confirmCauses, waitForNodes }: Watch,
  watching: Watching,
  snapshot: Snapshot,
  unproven: readonly Unproven[],
  { time, now }: Moment,
): AsyncGenerator<ReleaseEvent, { watching: Watching; causes: readonly PossibleCause[] }> {
  const { api, gracePeriods = defaultGracePeriods } = deps;
  const hasEnded = unproven.some(({ hasEndedEarly }) => hasEndedEarly);
  const round = {
    context: { ...options, snapshot, unproven, now },
    time,
    gracePeriods,
    continuesAnyway: skipsUnreadyMember(snapshot, options.troubleRule),
  };
  if (!hasEnded && !looksWrong(snapshot, now))
    return { watching, causes: yield* confirmCauses([], round) };
  if (time - watching.detailsReadAt < detailPause && !timeLimit.isOver(time))
    return { watching, causes: [] };

  const details = await addDetails(api, options.target.namespace, snapshot, signal);
  const context = { ...round.context, snapshot: details };
  const possibleCauses = extendWaits(findBareCauses(context), details, options.troubleRule);
  // A cluster's first node takes minutes. It will come: the checks refuse an empty cluster that
  // has no autoscaler.
  const hasAwaitedFirstNode = watching.hasAwaitedFirstNode || possibleCauses.some(awaitsFirstNode);
  const grace = hasAwaitedFirstNode
    ? { ...gracePeriods, unschedulable: Infinity, newNode: Infinity }
    : gracePeriods;
  const causes = hasAwaitedFirstNode
    ? possibleCauses
    : yield* waitForNodes(possibleCauses, details.events);
  return {
    watching: { ...watching, detailsReadAt: time, events: details.events, hasAwaitedFirstNode },
    causes: yield* confirmCauses(causes, { ...round, context, gracePeriods: grace }),
  };
}

async function explain(
  api: ReadApi,
  snapshot: Snapshot,
  options: DiagnoseOptions,
): Promise<Diagnosis[]> {
  const details = await addDetails(api, options.target.namespace, snapshot);
  return toDiagnoses(findPossibleCauses(details, options));
}

/** Changes whenever the user would see a difference other than passing time. */
function visibleKey({ ready, wanted, pods, claims }: RolloutState): string {
  return JSON.stringify([ready, wanted, claims, pods.map((pod) => ({ ...pod, ageSeconds: 0 }))]);
}

function toEvent({ ready, wanted, pods, claims }: RolloutState, elapsed: number): ReleaseEvent {
  return { type: 'rollout', ready, wanted, pods, claims, elapsedSeconds: Math.round(elapsed) };
}
