// The wizard's screen, a command's live line and the reminder in a pipe all show this one state.

import type {
  Diagnosis,
  NoticeEvent,
  PodCount,
  ReleaseEvent,
  SlowNote,
  Wait,
} from '../release/events.ts';
import { describeReason, type PodState } from '../release/rollout/pod-state.ts';

/** How far a running change has come. Times are milliseconds by `timeAwake`. */
export interface LiveProgress {
  readonly startedAt: number;
  /** Undefined between two steps. */
  readonly step?: string | undefined;
  /** What the step does now, if its pods do not show that. */
  readonly activity?: string | undefined;
  /** Undefined where no pod of XERV starts. */
  readonly count?: PodCount | undefined;
  readonly pods: readonly PodState[];
  readonly wait?: (Omit<Wait, 'milliseconds'> & { readonly endsAt: number }) | undefined;
  readonly trouble?: Diagnosis | undefined;
  readonly note?: SlowNote | undefined;
}

/**
 * Adds an event to the progress.
 * @returns undefined before the change has begun, and once it has ended
 */
export function advance(
  before: LiveProgress | undefined,
  event: ReleaseEvent,
  time: number,
): LiveProgress | undefined {
  const progress = before ?? { startedAt: time, pods: [] };
  const { startedAt, pods, count } = progress;

  switch (event.type) {
    case 'step': {
      if (event.state !== 'started') return before && { startedAt, pods, count };
      // A full bar beside another step would call the change finished.
      const isFull = count && count.updated >= count.wanted;
      return { startedAt, pods, step: event.brief ?? event.step, ...(!isFull && { count }) };
    }
    case 'rollout':
      return { ...progress, pods: event.pods };
    case 'progress': {
      const { wait, ...details } = event.brief;
      const timed = wait && { ...wait, endsAt: time + wait.milliseconds };
      return { ...progress, ...details, ...('wait' in event.brief && { wait: timed }) };
    }
    case 'failure':
      return { startedAt, pods: [] };
    case 'outcome':
      return undefined;
    default:
      return before;
  }
}

/** Returns a notice without what the progress says, or undefined if that leaves nothing. */
export function besideProgress(notice: NoticeEvent): NoticeEvent | undefined {
  const message = notice.brief?.besideProgress ?? notice.message;
  return message ? { ...notice, message } : undefined;
}

/** Minutes and seconds, such as `1:07`. */
export function formatClock(seconds: number): string {
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

export const elapsedTime = ({ startedAt }: Pick<LiveProgress, 'startedAt'>, time: number): string =>
  formatClock(Math.max(0, Math.floor((time - startedAt) / 1000)));

/** Such as `giving up in 4:31` or `continuing in 1:00`. */
export const describeTimeLeft = ({ wait }: LiveProgress, time: number): string | undefined =>
  wait &&
  `${wait.continues ? 'continuing' : 'giving up'} in ${formatClock(Math.max(0, Math.ceil((wait.endsAt - time) / 1000)))}`;

/** Such as `3 of 5 updated, 4 ready`. Without old pods, one number says it all. */
export function describeCount({ updated, wanted, ready }: PodCount): string {
  return ready > updated
    ? `${updated} of ${wanted} updated, ${ready} ready`
    : `${updated} of ${wanted} ready`;
}

/** The pod that has been unready for longest. An old pod counts only if no new one waits. */
export function findAwaitedPod({ pods }: LiveProgress): PodState | undefined {
  const unready = pods
    .filter(({ state }) => state !== 'ready')
    .toSorted((one, other) => other.ageSeconds - one.ageSeconds);
  return unready.find((pod) => !pod.isOutdated && pod.state !== 'terminating') ?? unready[0];
}

/** What the running step waits for, in a few words. */
export function describeWaiting(progress: LiveProgress): string | undefined {
  const pod = findAwaitedPod(progress);
  return progress.activity ?? (pod && `${pod.name}: ${describeReason(pod)}`);
}

/**
 * Returns the filled and the empty part of a bar. Their characters differ, so the bar needs no colour.
 * It is empty only without a ready pod, and full only with all of them.
 */
export function drawBar(
  { updated, wanted }: PodCount,
  width: number,
  unicode: boolean,
): readonly [filled: string, empty: string] {
  const filled = Math.max(Math.min(updated, 1), Math.floor((width * updated) / wanted));
  // Some terminals draw lines and blocks two columns wide, but not these signs.
  const [full, empty] = unicode ? ['▰', '▱'] : ['#', '-'];
  return [full.repeat(filled), empty.repeat(width - filled)];
}

export const spinnerMilliseconds = 80;

export function drawSpinner(frame: number, unicode: boolean): string {
  const frames = unicode ? '⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏' : '|/-\\';
  return frames.charAt(frame % frames.length);
}
