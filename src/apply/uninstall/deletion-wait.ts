import { describeLimit, joinWithAnd } from '../../base/text.ts';
import { timeWithoutOutages } from '../../cluster/hiccups/patience.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { progressNews, waitNotice } from '../../release/outcome.ts';
import { type Poller, poll } from '../poll.ts';

/** Kubernetes deletes an object within this time, unless a controller has to clean up first. */
export const promptSeconds = 10;

export interface DeletionLimits {
  /** How long every object gets, even one that is unreadable or was created again. */
  readonly seconds: number;
  /** How long an object gets that the cluster is still deleting. */
  readonly slowSeconds?: number;
  /** When the deletion was requested, in the time of {@link timeWithoutOutages}. The default is now. */
  readonly since?: number;
}

interface DeletionWait {
  readonly rounds: AsyncGenerator<number>;
  /** Whether a prompt deletion would be over by now. */
  readonly isLate: () => boolean;
  /** Extends the wait for the objects that this round saw being deleted, and names them once. */
  readonly extendFor: (names: readonly string[]) => Generator<ReleaseEvent, void>;
}

export const describeOngoing = (names: readonly string[]): string =>
  `The cluster is still deleting ${joinWithAnd(names)}.`;

/** Starts a wait that lasts longer while the cluster is at work: a cloud takes minutes to delete a load balancer. */
export function startDeletionWait(
  deps: Poller,
  { seconds, slowSeconds = seconds, since = timeWithoutOutages(deps) }: DeletionLimits,
  signal?: AbortSignal,
): DeletionWait {
  const elapsed = (): number => (timeWithoutOutages(deps) - since) / 1000;
  const isLate = (): boolean => elapsed() >= promptSeconds;
  let extendedTo = 0;
  let isAnnounced = false;

  return {
    rounds: poll(deps, {
      pauseMilliseconds: () => (isLate() ? 2000 : 250),
      limit: () => elapsed() >= Math.max(seconds, extendedTo),
      signal,
    }),
    isLate,
    *extendFor(names) {
      if (names.length === 0) return;
      // The extension outlasts a failed read, but soon ends for an object that stays unreadable.
      extendedTo = Math.min(elapsed() + promptSeconds, slowSeconds);

      if (!isLate() || elapsed() >= slowSeconds) return;
      const milliseconds = (slowSeconds - elapsed()) * 1000;
      yield progressNews({ wait: { text: 'Waiting for the deletion', milliseconds } });

      if (isAnnounced) return;
      isAnnounced = true;
      const ongoing = describeOngoing(names);
      const stop = 'Ctrl+C stops waiting, and the deletion continues.';
      const limit = `Waiting up to ${describeLimit(slowSeconds)}.`;
      yield waitNotice(`${ongoing} ${limit} ${stop}`, `${ongoing} ${stop}`, 'warning');
    },
  };
}
