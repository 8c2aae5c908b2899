import { clock } from '../../base/clock.ts';
import { writePauses } from '../api/retry.ts';
import { loginPauses } from '../hiccups/login-tries.ts';
import { tellsOfFailedPlugin } from '../hiccups/recognise.ts';
import type { HelmFailure, HelmResult, UninstallOptions } from '../types.ts';
import { isUnclear, lostServer } from './failures.ts';

/**
 * Runs a change of helm up to five times, while its failure may pass and `recover` agrees.
 * @param run gets the number of the attempt, from 1
 */
export async function repeatChange(
  run: (attempt: number) => Promise<HelmResult<string>>,
  {
    signal,
    findHiccup,
    recover = repeatIfTransient,
  }: Pick<UninstallOptions, 'signal' | 'findHiccup' | 'recover'>,
): Promise<HelmResult<string>> {
  for (let attempt = 1; ; attempt += 1) {
    const startedAt = Date.now();
    const ended = await run(attempt);
    if (ended.ok) return ended;
    if (ended.failure.swap)
      return attempt === 1 ? { ok: false, failure: { ...ended.failure, neverRan: true } } : ended;
    const endedAt = Date.now();
    const isHiccup = await findHiccup?.({ failure: ended.failure, startedAt, endedAt });
    const failure = isHiccup ? asHiccup(ended.failure) : ended.failure;
    const result = { ok: false, failure } as const;
    if (!isSafeToRepeat(failure) && !failure.isHiccup && !failure.hidesCause) return result;

    const pause = (lackedLogin(failure) ? loginPauses : writePauses)[attempt - 1];
    await clock.sleep(pause ?? 0, signal);
    const isLast = pause === undefined || signal?.aborted === true;
    const next = await recover({ failure, startedAt, endedAt, isLast });
    if (next === 'done') return { ok: true, value: '' };
    if (next === 'stop' || isLast || signal?.aborted) return result;
  }
}

/** Whether the login plugin has failed in helm's test of the connection, which comes before any write or hook. */
const lackedLogin = ({ detail }: HelmFailure): boolean =>
  /cluster unreachable/i.test(detail) && tellsOfFailedPlugin(detail);

/** After a refusal, helm has released its lock. Without a login, it has taken none. */
const isSafeToRepeat = (failure: HelmFailure): boolean =>
  failure.kind === 'transient' || lackedLogin(failure);

/** A refusal keeps its message, because it may come again. */
const asHiccup = (failure: HelmFailure): HelmFailure =>
  isUnclear(failure) ? lostServer(failure.detail) : { ...failure, isHiccup: true };

/** Without helm's records, only the failure tells whether helm may run again. */
export const repeatIfTransient: NonNullable<UninstallOptions['recover']> = async ({ failure }) =>
  isSafeToRepeat(failure) ? 'repeat' : 'stop';
