import { tmpdir } from 'node:os';
import type { DebugLog } from '../debug-log.ts';
import { childEnvironment, type Environment } from '../process/child-environment.ts';
import type { Api, ApiFailure, ClusterAccess, Exec } from '../types.ts';
import { createApi } from './api.ts';
import { connectionFailureKind, toApiFailure } from './api-failure.ts';
import { createDirectTransport } from './direct-transport.ts';
import { type KubectlProxy, startProxy } from './proxy.ts';
import { createProxyTransport } from './proxy-transport.ts';
import { type ApiRequest, noAnswer, type Transport, type TransportResult } from './transport.ts';

export interface ConnectionDependencies {
  readonly kubectl: string;
  readonly exec: Exec;
  /** Our own environment; kubectl gets a filtered copy. */
  readonly env: Environment;
  /** Gets lines for the user, such as the code of a device login. */
  readonly onStderrLine?: (line: string) => void;
  /** Parent of the socket's private directory; the system's temporary directory by default. */
  readonly temporaryDirectory?: string;
  readonly debug?: DebugLog | undefined;
  /** Aborts when the user quits. Requests still work afterwards, for the clean-up. */
  readonly quitting?: AbortSignal;
}

type Dependencies = ConnectionDependencies & { readonly onStderrLine: (line: string) => void };

/** How often we restart a proxy that someone killed. */
const maxRestarts = 3;

/**
 * Opens the connection to the API server: one `kubectl proxy` for all requests, or one kubectl per
 * request on machines without unix sockets. Returns before kubectl is ready; requests wait for it.
 * If kubectl cannot start, each request fails with kubectl's message. The caller must call `close`.
 *
 * @throws never
 */
export function openApi(access: ClusterAccess, given: ConnectionDependencies): Api {
  const dependencies = { ...given, onStderrLine: withoutRepeats(given.onStderrLine) };
  const transport = openTransport(access, dependencies);
  return createApi(transport, access.requestTimeoutMilliseconds, given.quitting);
}

/**
 * Drops repeated lines: a failing login program runs for each request and prints the same each
 * time.
 */
function withoutRepeats(show: (line: string) => void = () => {}): (line: string) => void {
  const shown = new Set<string>();
  return (line) => {
    if (shown.has(line)) return;
    shown.add(line);
    show(line);
  };
}

function openDirect(access: ClusterAccess, dependencies: Dependencies): Transport {
  return createDirectTransport({
    kubectl: dependencies.kubectl,
    access,
    environment: childEnvironment(dependencies.env, access, 'short'),
    exec: dependencies.exec,
    onStderrLine: dependencies.onStderrLine,
    pathPrefix: serverPath(access.server),
  });
}

type Opened =
  | { readonly transport: Transport; readonly proxy?: KubectlProxy }
  | { readonly failure: ApiFailure };

function openTransport(access: ClusterAccess, dependencies: Dependencies): Transport {
  let closed = false;
  let restartsLeft = maxRestarts;
  let opening = open();

  async function open(): Promise<Opened> {
    const start = await startProxy({
      kubectl: dependencies.kubectl,
      access,
      environment: childEnvironment(dependencies.env, access, 'proxy'),
      temporaryDirectory: dependencies.temporaryDirectory ?? tmpdir(),
      onStderrLine: dependencies.onStderrLine,
      debug: dependencies.debug,
    });
    if (start.started) {
      const transport = createProxyTransport(start.proxy, serverPath(access.server));
      return { transport, proxy: start.proxy };
    }
    if (start.why === 'no-socket') return { transport: openDirect(access, dependencies) };
    const kind = connectionFailureKind(start.message) ?? 'other';
    return { failure: { kind, message: start.message } };
  }

  async function send(request: ApiRequest): Promise<TransportResult> {
    const current = opening;
    const opened = await current;
    if (closed) return noAnswer('cancelled', 'the connection is closed');
    if ('failure' in opened) return { answered: false, failure: opened.failure };
    const logEnd = dependencies.debug?.start([request.method, request.path]);
    const result = await opened.transport.send(request);
    logEnd?.(describeResult(result));
    const lost = !result.answered && result.failure.kind === 'unreachable';
    if (!lost || closed || !(await hasEnded(opened.proxy))) return result;
    // The first request that notices restarts the proxy; the others wait for that restart.
    if (opening === current && restartsLeft > 0) {
      restartsLeft -= 1;
      opening = opened.transport.close().then(open);
    }
    // Never repeat a write: the server may have carried it out before the connection broke.
    if (opening === current || request.method !== 'GET') return result;
    return send(request);
  }

  return {
    send,
    close: async () => {
      closed = true;
      const opened = await opening;
      if ('transport' in opened) await opened.transport.close();
    },
  };
}

/** For the debug log. Without the server's message, which may quote the request's body. */
function describeResult(result: TransportResult): string {
  if (!result.answered) return `no answer: ${result.failure.kind}`;
  const { status } = result.answer;
  const kind = status < 300 ? 'ok' : toApiFailure(result.answer).kind;
  return `${status} ${kind === 'other' ? 'failed' : kind}`;
}

/** Waits a little: the connection breaks shortly before we see the process end. */
async function hasEnded(proxy: KubectlProxy | undefined): Promise<boolean> {
  return proxy !== undefined && (await proxy.endsWithin(500));
}

/** The path in the server's address, without a trailing slash. */
function serverPath(server: string | undefined): string {
  if (!server) return '';
  try {
    return new URL(server).pathname.replace(/\/+$/, '');
  } catch {
    return '';
  }
}
