import { clock } from '../../base/clock.ts';
import { shareSignal } from '../../base/share-signal.ts';
import { isBrokenConnection, judgeFailure } from '../hiccups/recognise.ts';
import type { ApiFailure } from '../types.ts';
import { refusesLogin, toApiFailure } from './api-failure.ts';
import { originalMessage } from './api-result.ts';
import { paths } from './paths.ts';
import { isReview } from './permissions.ts';
import { quickPauses } from './retry.ts';
import {
  type ApiAnswer,
  type ApiRequest,
  promptAnswerSeconds,
  type Transport,
} from './transport.ts';

export type UntimedRequest = Omit<ApiRequest, 'timeoutMilliseconds'>;

type Sent =
  | { ok: true; answer: ApiAnswer }
  | { ok: false; failure: ApiFailure; warnings?: readonly string[] };

const cancelled: Sent = {
  ok: false,
  failure: { kind: 'cancelled', message: 'the request was cancelled' },
};

/** An API server that has just started denies every request until it has loaded its roles. */
const startUpMilliseconds = 5000;

/**
 * Returns a function that sends a request, and repeats it while a retry is safe and fits in the time
 * limit. It marks the failures that are hiccups.
 * @param quitting once this aborts, a request that meets a hiccup gets only one try
 */
export function createSender(
  transport: Transport,
  timeoutMilliseconds: number,
  quitting?: AbortSignal,
): (request: UntimedRequest) => Promise<Sent> {
  let hasAnswered = false;
  /** When the server first answered after the last hiccup. Undefined until it does. */
  let backSince: number | undefined = -Infinity;
  const mayBeStarting = () => clock.now() < (backSince ?? Infinity) + startUpMilliseconds;

  function noteAnswer(answer: ApiAnswer | undefined): void {
    if (!answer || answer.status >= 500) return;
    hasAnswered = true;
    backSince ??= clock.now();
  }

  async function serverAnswers(): Promise<boolean> {
    const result = await transport.send({
      method: 'GET',
      path: paths.version,
      timeoutMilliseconds: promptAnswerSeconds() * 1000,
    });
    if (result.answered) noteAnswer(result.answer);
    return result.answered && result.answer.status < 500;
  }

  /** @param wasAway whether the server had not answered since a hiccup when the request was sent */
  async function markHiccup(
    request: UntimedRequest,
    failure: ApiFailure,
    wasAway: boolean,
  ): Promise<ApiFailure> {
    const verdict = hasAnswered ? judgeFailure(request, failure) : 'other';
    if (verdict === 'other') return failure;
    const isAway = verdict === 'hiccup' || !(await serverAnswers());
    if (isAway) backSince = undefined;
    // An outage may have ended between the request and the question. The next try then counts.
    if (!isAway && !wasAway) return failure;
    return { ...failure, ...(failure.kind === 'forbidden' && { kind: 'other' }), isHiccup: true };
  }

  async function send(request: UntimedRequest): Promise<Sent> {
    const { signal } = request;
    shareSignal(signal);
    const deadline = Date.now() + timeoutMilliseconds;
    for (let attempt = 0; ; attempt += 1) {
      const left = attempt === 0 ? timeoutMilliseconds : Math.max(deadline - Date.now(), 1);
      const wasAway = backSince === undefined;
      const result = await transport.send({ ...request, timeoutMilliseconds: left });
      const answer = result.answered ? result.answer : undefined;
      noteAnswer(answer);
      if (answer && answer.status >= 200 && answer.status < 300) return { ok: true, answer };

      const unmarked = result.answered ? toApiFailure(result.answer) : result.failure;
      const failure = await markHiccup(request, unmarked, wasAway);
      const pause = pauseBeforeRetry(request, answer, failure, attempt);
      const isQuitting = failure.isHiccup && quitting?.aborted;
      if (pause === undefined || Date.now() + pause >= deadline || isQuitting)
        return { ok: false, failure, ...(answer?.warnings && { warnings: answer.warnings }) };
      await clock.sleep(pause, signal);
      if (signal?.aborted) return cancelled;
    }
  }

  return async (request) => {
    let sent = await send(request);
    // A denied request has done nothing, so even a write is safe to repeat.
    // After a 401, kubectl renews the token of a login plugin, but still returns that 401.
    if (!sent.ok && sent.failure.status === 401 && refusesLogin(request, sent.failure))
      sent = await send(request);
    while (isDeniedByRoles(sent) && mayBeStarting() && !quitting?.aborted) {
      await clock.sleep(startUpMilliseconds / 10, request.signal);
      sent = request.signal?.aborted ? cancelled : await send(request);
    }
    return sent;
  };
}

const isDeniedByRoles = (sent: Sent): boolean =>
  !sent.ok &&
  sent.failure.status === 403 &&
  /User ".*" cannot /.test(originalMessage(sent.failure));

const isDryRun = (path: string) => /[?&]dryRun=All/.test(path);

/**
 * Decides whether to retry. A read gets a retry after a hiccup, or if the server fails. A write gets one
 * only if the server sends Retry-After, because only then it has certainly done nothing.
 * @returns the pause in milliseconds, or undefined for no retry
 */
function pauseBeforeRetry(
  { method, path }: UntimedRequest,
  answer: ApiAnswer | undefined,
  failure: ApiFailure,
  attempt: number,
): number | undefined {
  // A silent connection has used up the time limit.
  if (!answer && failure.kind === 'timeout') return undefined;
  const pause = quickPauses[attempt];
  // The first requests start together, so one cut connection can end them all before any answer.
  const isFirstCut = attempt === 0 && isBrokenConnection(failure.message);
  if (pause === undefined || !(failure.isHiccup || isFirstCut || mayPassSoon(failure)))
    return undefined;
  if (answer?.retryAfterSeconds !== undefined)
    return Math.max(answer.retryAfterSeconds * 1000, pause);
  return method === 'GET' || isReview(path) || isDryRun(path) ? pause : undefined;
}

function mayPassSoon({ kind, status = 0, message }: ApiFailure): boolean {
  // The user should see at once that a cluster cannot be reached at all.
  if (kind === 'unreachable' || kind === 'unauthorized') return false;
  if (status !== 429 && status < 500) return false;
  // A webhook that just timed out will not answer a moment later, nor will a pod out of reach.
  if (/webhook|^error trying to reach service/.test(message)) return false;
  // An invalid object in a server-side apply, and a pod without its quota, both get status 500.
  return !/^(?:failed to create typed patch object|insufficient quota)/.test(message);
}
