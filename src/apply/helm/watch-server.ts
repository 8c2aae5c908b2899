import { setTimeout as sleep } from 'node:timers/promises';
import { paths } from '../../cluster/api/paths.ts';
import { lostServer } from '../../cluster/helm/failures.ts';
import type { HelmResult } from '../../cluster/types.ts';
import type { ReleaseWriter } from '../../release/types.ts';

/** Most runs of helm end before the first request. */
const pauseMilliseconds = 5000;

/**
 * Runs helm, and asks the API server now and then whether it is still there. helm's own requests have
 * no time limit, so this stops helm once the wait for the server has run out.
 */
export async function whileServerAnswers(
  { api, patience }: Pick<ReleaseWriter, 'api' | 'patience'>,
  signal: AbortSignal,
  run: (signal: AbortSignal) => Promise<HelmResult<string>>,
): Promise<HelmResult<string>> {
  if (!patience) return run(signal);
  const end = new AbortController();
  const findLoss = async () => {
    while (await sleep(pauseMilliseconds, true, { signal: end.signal }).catch(() => false)) {
      const answer = await api.text(paths.version, end.signal);
      if (answer.ok || !answer.failure.isHiccup) continue;
      end.abort();
      return answer.failure.message;
    }
    return undefined;
  };

  const [loss, result] = await Promise.all([
    findLoss(),
    run(AbortSignal.any([signal, end.signal])).finally(() => end.abort()),
  ]);
  const wasStopped = loss !== undefined && !result.ok && result.failure.kind === 'cancelled';
  return wasStopped ? { ok: false, failure: lostServer(loss) } : result;
}
