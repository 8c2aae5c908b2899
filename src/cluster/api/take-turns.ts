import type { TransportResult } from './transport.ts';

/** More kubectls at once only slow each other down. */
const atOnce = 6;

/**
 * Queues requests that start a kubectl each, and with it the credential plugin. Until the server has
 * answered, only one runs, so the user logs in once and the others find the plugin's cached token.
 */
export function takeTurns() {
  const waiting: ((failure?: TransportResult) => void)[] = [];
  let running = 0;
  let limit = 1;
  return async (run: () => Promise<TransportResult>): Promise<TransportResult> => {
    while (running >= limit) {
      const failure = await new Promise<TransportResult | undefined>((wake) => waiting.push(wake));
      if (failure) return failure;
    }
    running += 1;
    const result = await run();
    running -= 1;
    if (result.answered) limit = atOnce;
    // The others would wait for the same dead server or failed login, one after the other.
    const failsAll =
      limit === 1 && !result.answered && !['cancelled', 'other'].includes(result.failure.kind);
    for (const wake of waiting.splice(0)) wake(failsAll ? result : undefined);
    return result;
  };
}
