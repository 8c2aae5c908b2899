import { setTimeout } from 'node:timers/promises';
import { createHeartbeat } from './heartbeat.ts';

export const clock = {
  /** Milliseconds since the epoch. */
  now: (): number => Date.now(),
  /** The milliseconds in which this process has not run. */
  asleep: createHeartbeat(),
  /** Ends early, without an error, when the signal aborts. */
  sleep: (milliseconds: number, signal?: AbortSignal): Promise<void> =>
    setTimeout(milliseconds, undefined, signal && { signal }).catch(() => {}),
};
