/** A signal that aborts after this time, or with `signal`. Unlike `AbortSignal.timeout`, it ends with an AbortError. */
export function withTimeLimit(seconds: number, signal?: AbortSignal): AbortSignal {
  const limit = new AbortController();
  setTimeout(() => limit.abort(), seconds * 1000).unref();
  return signal ? AbortSignal.any([limit.signal, signal]) : limit.signal;
}

/**
 * How long a slow cluster gets, unless the user has typed `--timeout`. A cloud can take minutes
 * to assign an address, attach a disk or delete a load balancer. helm waits as long by default.
 */
export const slowClusterSeconds = 300;
