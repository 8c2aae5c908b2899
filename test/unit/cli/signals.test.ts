import { EventEmitter } from 'node:events';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { exitCodes } from '../../../src/base/exit-codes.ts';
import { finalExitCode, listenForSignals } from '../../../src/cli/signals.ts';

test.each([
  // returned, signal, message printed, exit code
  ['no signal', exitCodes.notReady, undefined, undefined, 3],
  ['interrupted before any output', exitCodes.done, exitCodes.terminated, undefined, 143],
  ['done in spite of it', exitCodes.done, exitCodes.terminated, exitCodes.done, 0],
  ['failed before it came', exitCodes.applyFailed, exitCodes.cancelled, exitCodes.applyFailed, 4],
  ['cancelled by it', exitCodes.cancelled, exitCodes.hangup, exitCodes.cancelled, 129],
  ['a second one after the outcome', exitCodes.terminated, exitCodes.terminated, 0, 0],
] as const)('%s', (_, code, signalled, concluded, wanted) => {
  expect(finalExitCode(code, signalled, concluded)).toBe(wanted);
});

/** A process that only counts how it was ended. */
function listen() {
  const exit = vi.fn();
  const proc = Object.assign(new EventEmitter(), { exit, env: {} });
  return { proc, exit, cancellation: listenForSignals(proc as unknown as NodeJS.Process) };
}

test('the first signal cancels, the second one ends the process with the code of the first', async () => {
  const { proc, exit, cancellation } = listen();
  proc.emit('SIGTERM');
  expect([cancellation.signal.aborted, cancellation.exitCode()]).toEqual([true, 143]);
  expect(exit).not.toHaveBeenCalled();

  await sleep(300);
  await setImmediate();
  proc.emit('SIGINT');
  expect(exit.mock.calls).toEqual([[143]]);
});

test('a Ctrl+C that npm forwards counts once, and a later one ends the process', async () => {
  const { proc, exit, cancellation } = listen();
  proc.emit('SIGINT');
  proc.emit('SIGINT');
  expect(cancellation.exitCode()).toBe(130);
  expect(exit).not.toHaveBeenCalled();

  await sleep(300);
  await setImmediate();
  proc.emit('SIGINT');
  expect(exit.mock.calls).toEqual([[130]]);
});

test('a Ctrl+C counts once if pnpm adds a SIGTERM', () => {
  const { proc, exit, cancellation } = listen();
  proc.emit('SIGINT');
  proc.emit('SIGTERM');
  expect(cancellation.exitCode()).toBe(130);
  expect(exit).not.toHaveBeenCalled();
});

test('two presses of Ctrl+C that a prompt reads end the process, however quick they are', () => {
  const { exit, cancellation } = listen();
  cancellation.cancel();
  cancellation.cancel();
  expect(exit.mock.calls).toEqual([[130]]);
});

test('a signal after the outcome exits sooner, and keeps the exit code', () => {
  const { proc, exit, cancellation } = listen();
  cancellation.end();
  proc.emit('SIGTERM');
  expect(exit.mock.calls).toEqual([[]]);
  expect(cancellation.exitCode()).toBeUndefined();
});

test('Ctrl+C in an editor cancels nothing, even if npm forwards it after the editor has ended', async () => {
  const { proc, cancellation } = listen();
  await cancellation.ignoringKeys(async () => {
    proc.emit('SIGINT');
    // pnpm adds this signal.
    proc.emit('SIGTERM');
    setTimeout(() => proc.emit('SIGINT'), 10);
  });
  await sleep(20);
  await setImmediate();
  expect(cancellation.signal.aborted).toBe(false);

  proc.emit('SIGINT');
  expect(cancellation.exitCode()).toBe(130);
});

test('SIGTERM cancels while an editor is open', async () => {
  const { proc, cancellation } = listen();
  await cancellation.ignoringKeys(async () => proc.emit('SIGTERM'));
  expect(cancellation.exitCode()).toBe(143);
});

test('a window that closes cancels once, although it both ends the input and sends SIGHUP', () => {
  const { proc, exit, cancellation } = listen();
  cancellation.hangUp();
  proc.emit('SIGHUP');
  expect([cancellation.signal.aborted, cancellation.exitCode()]).toEqual([true, 129]);
  expect(exit).not.toHaveBeenCalled();
});
