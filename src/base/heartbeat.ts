// A laptop sleeps, or a shell suspends the program. No clock reveals that on every system: even Node's
// monotonic clock counts sleep on macOS. But a timer misses its beats.

const beatMilliseconds = 500;
/** A shorter gap between two beats may only be a busy machine. */
const gapMilliseconds = 2000;

/** Returns a function that tells for how many milliseconds this process has not run since its first call. */
export function createHeartbeat(): () => number {
  let lastBeat: number | undefined;
  let asleep = 0;

  // Each call is a beat, too, because other timers may fire before this one when the process wakes.
  return function beat(): number {
    if (lastBeat === undefined) setInterval(beat, beatMilliseconds).unref();
    const now = Date.now();
    const gap = now - (lastBeat ?? now);
    if (gap >= gapMilliseconds) asleep += gap - beatMilliseconds;
    lastBeat = now;
    return asleep;
  };
}

export interface WakingClock {
  readonly now: () => number;
  readonly asleep?: () => number;
}

/** A clock for waits, in milliseconds. It stands still while this process does not run, so it tells no date. */
export const timeAwake = ({ now, asleep }: WakingClock): number => now() - (asleep?.() ?? 0);
