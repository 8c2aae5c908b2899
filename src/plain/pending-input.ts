import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';

/** Resolves once Node has delivered the keys that were already waiting in the terminal. */
export async function afterPendingInput(): Promise<void> {
  // Node reads input once in each turn of its event loop, and the current turn may be past that point.
  await setImmediate();
  await setImmediate();
}

/** Waits for a line of a terminal that is not in raw mode. */
export async function untilEnter(stdin: NodeJS.ReadStream, signal: AbortSignal): Promise<void> {
  stdin.ref();
  // The stream must not start to flow, because Ink reads it in the same way afterwards.
  while (!signal.aborted && stdin.read() === null && !stdin.readableEnded)
    await once(stdin, 'readable', { signal }).catch(() => {});
}
