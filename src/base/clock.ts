import { setTimeout } from 'node:timers/promises';

export const clock = {
  /** Milliseconds since the epoch. */
  now: (): number => Date.now(),
  /** Ends early, without an error, when the signal aborts. */
  sleep: (milliseconds: number, signal?: AbortSignal): Promise<void> =>
    setTimeout(milliseconds, undefined, signal && { signal }).catch(() => {}),
};
