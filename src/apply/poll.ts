import { timeWithoutOutages } from '../cluster/hiccups/patience.ts';
import type { ReleaseWriter } from '../release/types.ts';

export type Poller = Pick<ReleaseWriter, 'now' | 'asleep' | 'sleep' | 'patience'>;

interface PollOptions {
  readonly pauseMilliseconds: number | (() => number);
  /** In seconds, or as a test of the time. The first round that ends after the limit is the last. */
  readonly limit: number | ((time: number) => boolean);
  readonly signal?: AbortSignal | undefined;
}

/**
 * Repeats a look at the cluster: `for await (const time of poll(…))`. There is always a first round.
 * The rounds end at the limit, with the signal, or when the wait for the API server has run out.
 * @yields the time of {@link timeWithoutOutages}, so that neither an outage nor a sleeping laptop uses up a limit
 */
export async function* poll(
  deps: Poller,
  { pauseMilliseconds, limit, signal }: PollOptions,
): AsyncGenerator<number> {
  const start = timeWithoutOutages(deps);
  const isOver = typeof limit === 'number' ? (time: number) => time - start >= limit * 1000 : limit;
  do {
    yield timeWithoutOutages(deps);
    if (isOver(timeWithoutOutages(deps)) || deps.patience?.isOver || signal?.aborted) return;
    const pause = typeof pauseMilliseconds === 'number' ? pauseMilliseconds : pauseMilliseconds();
    await deps.sleep(pause, signal);
  } while (!signal?.aborted);
}
