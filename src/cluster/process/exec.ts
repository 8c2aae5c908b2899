import type { ChildProcess } from 'node:child_process';
import { execa, type Result } from 'execa';
import { clock } from '../../base/clock.ts';
import { timeAwake } from '../../base/heartbeat.ts';
import { shareSignal } from '../../base/share-signal.ts';
import type { DebugLog } from '../debug-log.ts';
import type { Exec, ExecOptions, ExecResult } from '../types.ts';
import { endGroup, endTreeOnWindows, hasExited, ownProcess } from './process-group.ts';

const defaultMaxOutput = 64 * 1024 * 1024;
const defaultKillAfterMilliseconds = 10_000;

/**
 * Makes the function that runs child processes to their end. Each child gets an argument array
 * (never a shell), exactly the given environment, a time limit and an abort signal. Each leads its
 * own process group, so the terminal's Ctrl+C reaches only us, and we end the child. We never log
 * its output.
 *
 * @returns a function that never rejects, even if the program cannot start
 */
export function createExec(debug?: DebugLog): Exec {
  return async (file, args, options) => {
    if (options.signal?.aborted) return notStarted;
    const logEnd = debug?.start([file, ...args]);
    const cancel = new AbortController();
    const child = start(file, args, options, cancel.signal);
    options.output?.once('close', () => child.stdout?.destroy());
    if (options.output) child.stdout?.pipe(options.output, { end: false });
    const forget = endOnExit(child.nodeChildProcess);
    const stopWatching = endOnAbortOrTimeout(child.nodeChildProcess, options, cancel);
    try {
      const [result] = await Promise.all([child, passLines(child, options.onStderrLine)]);
      const timedOut = result.isCanceled && cancel.signal.reason === timeLimit;
      logEnd?.(timedOut ? 'timeout' : describeEnd(result));
      return toExecResult(result, child.pid !== undefined, timedOut);
    } finally {
      stopWatching();
      forget();
    }
  };
}

type Child = ReturnType<typeof start>;

function start(
  file: string,
  args: readonly string[],
  options: ExecOptions,
  cancelSignal: AbortSignal,
) {
  return execa(file, args, {
    ...ownProcess,
    env: options.env,
    input: options.input ?? '',
    cancelSignal,
    buffer: { stdout: !options.output },
    forceKillAfterDelay: options.killAfterMilliseconds ?? defaultKillAfterMilliseconds,
    maxBuffer: options.maxOutputBytes ?? defaultMaxOutput,
    stripFinalNewline: false,
  });
}

/** Tells the time limit from the caller's abort. */
const timeLimit = 'time limit';

/**
 * execa kills only the child itself. A process that the child leaves behind, such as a credential
 * plugin, could hold the output open forever. This ends them all on abort and timeout. The timer is
 * ours, because execa's would kill the child before Windows can find its tree.
 */
function endOnAbortOrTimeout(
  child: ChildProcess,
  { signal, timeoutMilliseconds }: ExecOptions,
  cancel: AbortController,
): () => void {
  const end = (reason?: typeof timeLimit): void => {
    endTreeOnWindows(child);
    cancel.abort(reason);
    if (hasExited(child)) endGroup(child.pid);
  };
  child.once('exit', () => child.killed && endGroup(child.pid));
  const clearTimer = timeoutMilliseconds
    ? afterTimeAwake(timeoutMilliseconds, () => end(timeLimit))
    : undefined;
  const onAbort = (): void => end();
  shareSignal(signal);
  signal?.addEventListener('abort', onAbort, { once: true });
  return () => {
    clearTimer?.();
    signal?.removeEventListener('abort', onAbort);
  };
}

/**
 * Works like `setTimeout`, whose own time includes the sleep of a Mac.
 * @returns a function that clears the timer
 */
function afterTimeAwake(milliseconds: number, act: () => void): () => void {
  const deadline = timeAwake(clock) + milliseconds;
  let timer = setTimeout(function check() {
    const rest = deadline - timeAwake(clock);
    if (rest > 0) timer = setTimeout(check, rest);
    else act();
  }, milliseconds);
  return () => clearTimeout(timer);
}

const running = new Set<ChildProcess>();

/** Ends the child if we exit first, unless the returned function was called. All share one listener. */
function endOnExit(child: ChildProcess): () => void {
  if (running.size === 0) process.once('exit', endAll);
  running.add(child);
  return () => {
    running.delete(child);
    if (running.size === 0) process.removeListener('exit', endAll);
  };
}

function endAll(): void {
  for (const child of running) {
    endTreeOnWindows(child);
    child.kill();
  }
}

async function passLines(child: Child, onLine: ExecOptions['onStderrLine']): Promise<void> {
  if (!onLine || child.pid === undefined) return;
  for await (const line of child.iterable({ from: 'stderr' })) onLine(line);
}

const notStarted: ExecResult = {
  exitCode: undefined,
  stdout: '',
  stderr: '',
  timedOut: false,
  cancelled: true,
};

function toExecResult(result: Awaited<Child>, isStarted: boolean, timedOut: boolean): ExecResult {
  const { code = 'UNKNOWN', originalMessage: message = 'unknown error' } = result;
  return {
    // Truncated output must not count as success.
    exitCode: result.isMaxBuffer ? undefined : result.exitCode,
    stdout: result.stdout ?? '',
    stderr: result.stderr,
    timedOut,
    cancelled: result.isCanceled && !timedOut,
    ...(!isStarted && { startFailure: { code, message } }),
    ...(result.isMaxBuffer && { outputTooLong: true }),
  };
}

/** How a child ended, for the debug log. */
function describeEnd(
  end: Pick<Result, 'isCanceled' | 'isMaxBuffer' | 'exitCode' | 'signal' | 'code'>,
): string {
  if (end.isCanceled) return 'cancelled';
  if (end.isMaxBuffer) return 'too much output';
  if (end.exitCode !== undefined) return `exit ${end.exitCode}`;
  return end.signal ? `killed by ${end.signal}` : `not started: ${end.code}`;
}

interface StreamOptions extends Pick<ExecOptions, 'env'> {
  readonly debug?: DebugLog | undefined;
  readonly signal: AbortSignal;
  /** The program waits while a returned promise is pending. */
  readonly onLine: (line: string) => unknown;
  readonly onStderr: (chunk: string) => void;
}

/**
 * Becomes the program in its arguments, and leaves a watcher on our pipe. The pipe closes when the
 * program ends or we die, even by SIGKILL. Then the watcher ends the process group.
 */
const endWithParent = `
exec 3<&0 </dev/null
(read -r line <&3; kill -s KILL 0) >/dev/null 2>&1 &
exec "$@" 3<&-
`;

/**
 * Runs a program without a time limit, and passes its output on as it comes. It never outlives us.
 * @returns whether it succeeded
 */
export async function streamLines(
  file: string,
  args: readonly string[],
  { env, debug, signal, onLine, onStderr }: StreamOptions,
): Promise<boolean> {
  if (signal.aborted) return false;

  const cancel = new AbortController();
  const options = {
    ...ownProcess,
    env,
    cancelSignal: cancel.signal,
    killSignal: 'SIGKILL',
    buffer: false,
  } as const;
  const logEnd = debug?.start([file, ...args]);
  const child =
    process.platform === 'win32'
      ? execa(file, args, options)
      : execa('/bin/sh', ['-c', endWithParent, 'xerv-kubectl', file, ...args], options);

  const end = (): void => {
    endTreeOnWindows(child.nodeChildProcess);
    cancel.abort();
  };
  shareSignal(signal);
  signal.addEventListener('abort', end, { once: true });
  const forget = endOnExit(child.nodeChildProcess);
  void child.finally(() => {
    signal.removeEventListener('abort', end);
    forget();
  });

  child.stderr.setEncoding('utf8').on('data', onStderr);
  if (child.pid !== undefined) for await (const line of child) await onLine(line);
  const result = await child;
  logEnd?.(describeEnd(result));
  return !result.failed;
}
