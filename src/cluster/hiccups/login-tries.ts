import { once } from 'node:events';
import { clock } from '../../base/clock.ts';
import { timeAwake } from '../../base/heartbeat.ts';
import type { PodCommandResult, RunInPod } from '../process/run-in-pod.ts';
import type { Api, ApiFailure, ApiResult } from '../types.ts';
import type { Patience } from './patience.ts';
import { isPluginFailure, tellsOfFailedPlugin } from './recognise.ts';

/** The milliseconds before each further try of a failed login plugin. There are few, because each try may open a browser. */
export const loginPauses = [3000, 8000, 14_000];
/** A plugin that is slow to fail gets no try after this time. */
const limitMilliseconds = 30_000;
/** The last failure also answers the requests with which the change then ends. */
const restMilliseconds = 5000;

const cancelled: ApiFailure = { kind: 'cancelled', message: 'the request was cancelled' };

interface Call<T> {
  readonly send: () => Promise<T>;
  /** Returns the plugin's failure, if that has ended the call. */
  readonly findFailure: (result: T) => ApiFailure | undefined;
  readonly toResult: (failure: ApiFailure) => T;
  readonly signal: AbortSignal | undefined;
}

interface Access {
  readonly api: Api;
  readonly runInPod: RunInPod;
}

/** The first call that meets a failed plugin makes the further tries. All others wait for its result. */
function shareTries(patience: Patience, quitting: AbortSignal) {
  let running: Promise<unknown> | undefined;
  let lost: { readonly failure: ApiFailure; readonly until: number } | undefined;

  async function repeat<T>(call: Call<T>, first: ApiFailure, stop: AbortSignal): Promise<T> {
    const deadline = timeAwake(clock) + limitMilliseconds;
    let failure = first;

    for (const pause of loginPauses) {
      const left = deadline - timeAwake(clock);
      if (left <= 0) break;
      await clock.sleep(Math.min(pause, left), stop);
      // As after any other wait, the change must look for conflicts again.
      patience.hiccups += 1;
      patience.wasInterrupted ||= quitting.aborted;
      if (stop.aborted) return call.toResult(cancelled);
      const result = await call.send();
      const next = call.findFailure(result);
      if (!next) return result;
      failure = next;
    }

    lost = { failure, until: clock.now() + restMilliseconds };
    return call.toResult(failure);
  }

  return async <T>(call: Call<T>): Promise<T> => {
    const stopSignal = () => AbortSignal.any([quitting, ...(call.signal ? [call.signal] : [])]);
    const standingFailure = () => (lost && clock.now() < lost.until ? lost.failure : undefined);
    for (;;) {
      while (running && !quitting.aborted) {
        if (call.signal?.aborted) return call.toResult(cancelled);
        await Promise.race([running, once(stopSignal(), 'abort')]);
      }
      const standing = standingFailure();
      if (standing) return call.toResult(standing);

      const result = await call.send();
      const failure = call.findFailure(result);
      if (!failure || quitting.aborted || standingFailure()) return result;
      if (running) continue;

      const tries = repeat(call, failure, stopSignal()).finally(() => {
        running = undefined;
      });
      running = tries;
      return tries;
    }
  };
}

/**
 * Gives a failed login plugin more tries, which the calls of one change share. kubectl runs the plugin
 * before it sends a request, so even a write is safe to repeat.
 */
export function withLoginTries(
  { api, runInPod }: Access,
  patience: Patience,
  quitting: AbortSignal,
): Access {
  const call = shareTries(patience, quitting);
  const findFailure = (result: ApiResult<unknown>) =>
    !result.ok && isPluginFailure(result.failure) ? result.failure : undefined;
  const toResult = (failure: ApiFailure): ApiResult<never> => ({ ok: false, failure });
  const request = <T>(signal: AbortSignal | undefined, send: () => Promise<ApiResult<T>>) =>
    call<ApiResult<T>>({ send, findFailure, toResult, signal });

  return {
    api: {
      ...api,
      get: (path, schema, signal) => request(signal, () => api.get(path, schema, signal)),
      list: (path, item, signal) => request(signal, () => api.list(path, item, signal)),
      page: (path, item, options, signal) =>
        request(signal, () => api.page(path, item, options, signal)),
      listMetadata: (path, signal) => request(signal, () => api.listMetadata(path, signal)),
      text: (path, signal, headers) => request(signal, () => api.text(path, signal, headers)),
      isAllowed: (attributes, signal) => request(signal, () => api.isAllowed(attributes, signal)),
      dryRun: (dryRun, signal) =>
        call({
          send: () => api.dryRun(dryRun, signal),
          findFailure: ({ result }) => findFailure(result),
          toResult: (failure) => ({ result: toResult(failure), warnings: [] }),
          signal,
        }),

      post: (path, body, schema, signal) =>
        request(signal, () => api.post(path, body, schema, signal)),
      postYaml: (path, body, signal, headers) =>
        request(signal, () => api.postYaml(path, body, signal, headers)),
      patch: (path, body, schema, signal) =>
        request(signal, () => api.patch(path, body, schema, signal)),
      apply: (path, object, signal) => request(signal, () => api.apply(path, object, signal)),
      delete: (path, options, signal) => {
        const { hiccups } = patience;
        return request(signal, async () => {
          const checked =
            patience.hiccups > hiccups && (await options?.checkAfterWait?.(api, signal));
          return checked && !checked.ok ? checked : api.delete(path, options, signal);
        });
      },
    },
    runInPod: (command, signal) =>
      call<PodCommandResult>({
        send: () => runInPod(command, signal),
        findFailure: (result) =>
          !result.ran && tellsOfFailedPlugin(result.why)
            ? { kind: 'unauthorized', message: result.why }
            : undefined,
        toResult: ({ kind, message }) => ({
          ran: false,
          why: message,
          ...(kind === 'cancelled' && { stoppedBy: 'signal' }),
        }),
        signal,
      }),
  };
}
