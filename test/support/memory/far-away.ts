import { createHook } from 'node:async_hooks';
import { setImmediate } from 'node:timers/promises';
import { vi } from 'vitest';
import * as record from '../../../src/cluster/helm/storage/record.ts';
import type { MemoryApi } from './api.ts';

/** `kubectl exec` starts, reads the pod, and opens two connections of its own. */
const roundTripsOfExec = 6;
/** The lab's pauses, and the end of a child's output, take a few turns of the event loop. */
const turnsUntilIdle = 20;

/**
 * Runs a command as if only the network took time. An answer arrives once the command can do nothing
 * but wait, so no clock is involved. helm's own requests do not count.
 * @returns the requests that the command has sent in each round trip
 */
export async function recordRoundTrips(api: MemoryApi, run: () => Promise<unknown>) {
  const rounds: string[][] = [];
  let sent: string[] = [];
  let waiting: { readonly until: number; readonly arrive: () => void }[] = [];
  api.travel = (request) =>
    new Promise((arrive) => {
      const length = request.startsWith('exec ') ? roundTripsOfExec : 1;
      sent.push(request);
      waiting.push({ until: rounds.length + length, arrive });
    });

  using work = watchLocalWork();
  let hasEnded = false;
  const running = run().finally(() => {
    hasEnded = true;
  });
  for (let idleTurns = 0; !hasEnded; await setImmediate()) {
    idleTurns = waiting.length === 0 || work.isBusy() ? 0 : idleTurns + 1;
    if (idleTurns < turnsUntilIdle) continue;
    idleTurns = 0;
    rounds.push(sent);
    sent = [];
    for (const { until, arrive } of waiting) if (until === rounds.length) arrive();
    waiting = waiting.filter(({ until }) => until > rounds.length);
  }

  api.travel = undefined;
  await running;
  return rounds;
}

/** Tells whether this process waits for a file, for a child such as `helm template`, or for zlib. */
function watchLocalWork() {
  const countRequests = () =>
    process.getActiveResourcesInfo().filter((name) => /Req|Process/.test(name)).length;
  // Node does not list the work of zlib, which unpacks helm's records on another thread.
  const unpacking = vi.spyOn(record, 'decodeRelease');
  // It does not list `readFile` either.
  const reads = new Set<number>();
  const hook = createHook({
    init: (id, type) => type === 'FSREQCALLBACK' && reads.add(id),
    destroy: (id) => reads.delete(id),
  }).enable();
  return {
    isBusy: () =>
      countRequests() + reads.size > 0 ||
      unpacking.mock.settledResults.some(({ type }) => type === 'incomplete'),
    [Symbol.dispose]: () => {
      unpacking.mockRestore();
      hook.disable();
    },
  };
}
