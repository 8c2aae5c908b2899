import { onTestFinished, vi } from 'vitest';

/**
 * Stops the timers until the test ends, so that no time limit runs out by itself. Real programs go on.
 * @returns a function that lets this many milliseconds pass at once
 */
export function stopTimers(): (milliseconds: number) => void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  return (milliseconds) => void vi.advanceTimersByTime(milliseconds);
}
