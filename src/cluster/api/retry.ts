import { setTimeout as sleep } from 'node:timers/promises';
import { refusalOf } from '../failures/refusal.ts';
import type { ApiResult } from '../types.ts';

/** Pause before each new attempt, in milliseconds. */
const pauses = [500, 1_000, 2_000, 4_000];

/** Repeats an operation while its failure is transient, up to five attempts. */
export async function retry<T>(
  run: () => Promise<T>,
  isTransient: (result: T) => boolean,
  signal?: AbortSignal,
): Promise<T> {
  for (const pause of pauses) {
    const result = await run();
    if (!isTransient(result) || signal?.aborted) return result;
    await sleep(pause, undefined, signal ? { signal } : {}).catch(() => {});
  }
  return run();
}

/** True if the API server refused only because of a concurrent write. */
export function isBusy(result: ApiResult<unknown>): boolean {
  return !result.ok && refusalOf(result.failure)?.reason === 'busy';
}
