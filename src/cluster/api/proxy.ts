import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { DebugLog } from '../debug-log.ts';
import { type AccessArguments, kubectlAccessArguments } from '../process/access-arguments.ts';
import { createStderrFilter } from '../process/klog.ts';
import { endGroup, ownProcess } from '../process/process-group.ts';

/**
 * Longest socket path that every platform accepts, in bytes: sun_path holds 104 on macOS and 108 on
 * Linux, including the final NUL.
 */
const maxSocketPathBytes = 100;

/** Time limit for kubectl to open its socket, in milliseconds. */
const startLimit = 15_000;
/** Time between SIGTERM and SIGKILL, in milliseconds. */
const endLimit = 2_000;

interface ProxyOptions {
  readonly kubectl: string;
  readonly access: AccessArguments;
  /** The child's whole environment. */
  readonly environment: Readonly<Record<string, string>>;
  /** Parent of the socket's private directory. */
  readonly temporaryDirectory: string;
  /** Lines for the user, such as a credential plugin's login prompt. */
  readonly onStderrLine: (line: string) => void;
  readonly debug?: DebugLog | undefined;
}

/** A running `kubectl proxy`. */
export interface KubectlProxy {
  readonly socketPath: string;
  hasEnded(): boolean;
  /** Waits at most this long for the end; true if kubectl has ended. */
  endsWithin(milliseconds: number): Promise<boolean>;
  /** The last lines of kubectl's stderr; they say why it ended. */
  lastOutput(): string;
  forgetOutput(): void;
  /** When a credential plugin last wrote a line for the user, as Date.now(); 0 for never. */
  spokeAt(): number;
  /**
   * @param isIdle true if kubectl has nothing to finish, such as a login: it is killed at once
   */
  close(isIdle?: boolean): Promise<void>;
}

type ProxyStart =
  | { readonly started: true; readonly proxy: KubectlProxy }
  | typeof noSocket
  /** kubectl did not start; `message` says why. */
  | { readonly started: false; readonly why: 'failed'; readonly message: string };

/** This machine cannot create one that kubectl takes. */
const noSocket = { started: false, why: 'no-socket' } as const;

/**
 * Starts `kubectl proxy` on a unix socket in a new directory with mode 0700. Its own process group
 * keeps Ctrl+C from ending it before us. {@link proxyScript} ends it when we die, even by SIGKILL.
 */
export async function startProxy(options: ProxyOptions): Promise<ProxyStart> {
  if (process.platform === 'win32') return noSocket;
  let directory: string;
  try {
    // Synchronous on purpose: other queued work would delay the start of kubectl.
    directory = mkdtempSync(join(options.temporaryDirectory, 'xerv-'));
  } catch {
    return noSocket;
  }
  const socketPath = join(directory, 's');
  if (Buffer.byteLength(socketPath) > maxSocketPathBytes) {
    remove(directory);
    return noSocket;
  }
  const proxy = launch(options, directory, socketPath);
  const failure = await proxy.ready;
  if (failure === undefined) return { started: true, proxy };
  await proxy.close();
  return { started: false, why: 'failed', message: failure };
}

/** Go's library logs this for each answer that a lost connection cuts off. The request reports that itself. */
const cutAnswerLine = /(?<=^\d{4}\/\d\d\/\d\d [\d:]+ ).*ReverseProxy.*/;

function launch(options: ProxyOptions, directory: string, socketPath: string) {
  const command = [
    options.kubectl,
    'proxy',
    `--unix-socket=${socketPath}`,
    // The default also rejects XERV's paths, such as that of a pipeline named `execute-orders`.
    '--reject-paths=^/+api/+v1/+namespaces/+[^/]+/+pods/+[^/]+/+(exec|attach)',
    ...kubectlAccessArguments(options.access),
  ];

  const logStart = options.debug?.start(command);
  // Not through exec.ts, which waits for the end of its children.
  const child = execa('/bin/sh', ['-c', proxyScript, 'xerv-kubectl-proxy', directory, ...command], {
    ...ownProcess,
    env: options.environment,
    stdin: 'pipe',
    buffer: false,
  });

  let ended = false;
  let closing = false;
  let spokeAt = 0;
  const stderr = createStderrFilter((line) => {
    if (closing) return;
    const [complaint] = cutAnswerLine.exec(line) ?? [];
    if (complaint) return options.debug?.start(['kubectl', 'proxy'])(complaint);
    spokeAt = Date.now();
    options.onStderrLine(line);
  });
  child.stderr.setEncoding('utf8').on('data', stderr.write);
  const end = child.then(({ originalMessage }) => {
    // No pid: the shell itself did not start.
    if (child.pid === undefined) stderr.write(`${originalMessage}\n`);
    ended = true;
  });

  const ready = waitForStart(child.stdout, end, stderr.lastOutput);
  // A forgotten close() must not keep our process alive. The proxy ends with it.
  void ready.then((failure) => {
    logStart?.(failure === undefined ? 'serving' : 'failed');
    child.nodeChildProcess.unref();
    for (const stream of child.stdio) (stream as { unref?: () => void } | null)?.unref?.();
  });

  return {
    socketPath,
    ready,
    hasEnded: () => ended,
    endsWithin: async (milliseconds: number) => {
      // The child is unref'd: without this timer our process could exit during the wait.
      const waiting = new AbortController();
      const { signal } = waiting;
      const over = sleep(milliseconds, undefined, { signal }).catch(() => {});
      await Promise.race([end, over]).finally(() => waiting.abort());
      return ended;
    },
    lastOutput: stderr.lastOutput,
    forgetOutput: stderr.forgetOutput,
    spokeAt: () => spokeAt,
    close: async (isIdle = false) => {
      closing = true;
      if (!ended && isIdle) endGroup(child.pid, 'SIGKILL');
      else if (!ended) {
        child.stdin.end();
        const timer = setTimeout(() => endGroup(child.pid, 'SIGKILL'), endLimit);
        await end;
        clearTimeout(timer);
      }
      remove(directory);
    },
  };
}

/**
 * POSIX sh script that runs `kubectl proxy`. Arguments: the private directory, then kubectl and its
 * arguments.
 *
 * - The watcher reads from our pipe. The pipe closes when we close it or die; then the watcher ends
 *   the whole process group: kubectl, and a credential plugin that still waits for a login.
 * - SIGTERM to the shell does the same.
 * - If kubectl exits by itself, the shell ends the watcher and exits.
 * - The shell always removes the directory. Until then it must not write anything: after our death
 *   nobody reads the pipe, and SIGPIPE would kill the shell first.
 *
 * kubectl's stdin is empty, so a plugin that needs a terminal fails at once instead of waiting.
 */
const proxyScript = `
directory=$1
shift
exec 3<&0 </dev/null
"$@" 3<&- &
kubectl=$!
stop() {
  trap '' TERM INT HUP
  kill -s TERM 0
}
trap stop TERM INT HUP
(
  trap - TERM INT HUP
  while read -r line <&3; do :; done
  kill -s TERM 0
) >/dev/null 2>&1 &
watcher=$!
exec 3<&- >/dev/null 2>&1
wait "$kubectl"
wait "$kubectl"
kill "$watcher"
rm -rf -- "$directory"
`;

function remove(directory: string): void {
  rmSync(directory, { recursive: true, force: true });
}

const servingLine = /^Starting to serve on /m;

/**
 * Waits until kubectl prints that it serves; its socket accepts connections by then. Ignores other
 * output, such as a prompt for a user name.
 *
 * @returns undefined once kubectl serves, else the reason why it does not
 */
function waitForStart(
  stdout: NodeJS.ReadableStream,
  end: Promise<void>,
  lastOutput: () => string,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve('kubectl proxy did not start in time'), startLimit);
    const settle = (failure: string | undefined): void => {
      clearTimeout(timer);
      resolve(failure);
    };
    let printed = '';
    stdout.setEncoding('utf8').on('data', function listen(text: string) {
      printed += text;
      if (!servingLine.test(printed)) return;
      stdout.off('data', listen);
      settle(undefined);
    });
    void end.then(() => {
      const words = [printed.trim(), lastOutput()].filter((text) => text !== '').join('\n');
      settle(words || 'kubectl proxy exited immediately');
    });
  });
}
