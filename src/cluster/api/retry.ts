import { clock } from '../../base/clock.ts';
import { refusalOf } from '../failures/refusal.ts';
import type { ApiResult } from '../types.ts';

/** The pauses between the five attempts of a write, in milliseconds. */
export const writePauses = [500, 1_000, 2_000, 4_000];
/** The pauses before the three quick retries of a read, in milliseconds. */
export const quickPauses = [100, 300, 900];

/** Repeats an operation while its failure is transient. */
export async function retry<T>(
  run: () => Promise<T>,
  isTransient: (result: T) => boolean,
  signal?: AbortSignal,
  pauses = writePauses,
): Promise<T> {
  for (const pause of pauses) {
    const result = await run();
    if (!isTransient(result) || signal?.aborted) return result;
    await clock.sleep(pause, signal);
  }
  return run();
}

/** True if the API server refused only because of a concurrent write. A hiccup has had its wait already. */
export function isBusy(result: ApiResult<unknown>): boolean {
  return !result.ok && !result.failure.isHiccup && refusalOf(result.failure)?.reason === 'busy';
}
