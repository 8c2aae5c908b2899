import { tmpdir } from 'node:os';
import { finished } from 'node:stream/promises';
import type { DebugLog } from '../debug-log.ts';
import { findSwap, loginChecksum, swapFailure } from '../kubeconfig/changes.ts';
import { childEnvironment, type Environment } from '../process/child-environment.ts';
import type { ApiFailure, ClusterAccess, Exec } from '../types.ts';
import { connectionFailureKind, toApiFailure } from './api-failure.ts';
import { createDirectTransport } from './direct-transport.ts';
import { type KubectlProxy, startProxy } from './proxy.ts';
import { createProxyTransport } from './proxy-transport.ts';
import type { Transport, TransportResult } from './transport.ts';

export interface LinkDependencies {
  readonly kubectl: string;
  readonly exec: Exec;
  /** Our own environment; kubectl gets a filtered copy. */
  readonly env: Environment;
  /** Gets lines for the user, such as the code of a device login. */
  readonly onStderrLine?: (line: string) => void;
  /** Parent of the socket's private directory; the system's temporary directory by default. */
  readonly temporaryDirectory?: string;
  readonly debug?: DebugLog | undefined;
}

/** One start of `kubectl proxy`, or its substitute. A connection replaces its link when that stops working. */
export interface Link extends Transport {
  readonly proxy?: KubectlProxy;
  /** Why kubectl did not start. Each request then fails with it. */
  readonly failure?: ApiFailure;
  /** The checksum of the login with which it started. */
  readonly login: string | undefined;
  /** Closes it once its running requests have ended. */
  drain(): Promise<void>;
}

/** Starts `kubectl proxy`. Machines without unix sockets get one kubectl per request instead. */
export async function openLink(
  access: ClusterAccess,
  dependencies: LinkDependencies,
): Promise<Link> {
  const { kubectl, exec, env, debug, onStderrLine = () => {} } = dependencies;
  const swap = await findSwap(access);
  const login = loginChecksum(access);
  if (swap) return failedLink(swapFailure(swap), login);

  const start = await startProxy({
    kubectl,
    access,
    environment: childEnvironment(env, access, 'proxy'),
    temporaryDirectory: dependencies.temporaryDirectory ?? tmpdir(),
    onStderrLine,
    debug,
  });
  const pathPrefix = serverPath(access.server);
  if (start.started) {
    const { proxy } = start;
    return { ...trackRequests(createProxyTransport(proxy, pathPrefix), debug), proxy, login };
  }
  if (start.why === 'failed') {
    const { message } = start;
    return failedLink({ kind: connectionFailureKind(message) ?? 'other', message }, login);
  }

  const environment = childEnvironment(env, access, 'short');
  const options = { kubectl, access, environment, exec, onStderrLine, pathPrefix };
  return { ...trackRequests(createDirectTransport(options), debug), login };
}

function failedLink(failure: ApiFailure, login: Link['login']): Link {
  const close = async () => {};
  return { failure, login, send: async () => ({ answered: false, failure }), close, drain: close };
}

/** Logs each request, and remembers it until its answer is read. */
function trackRequests(
  { send, close }: Transport,
  debug: DebugLog | undefined,
): Pick<Link, 'send' | 'close' | 'drain'> {
  const running = new Set<Promise<unknown>>();
  const track = (work: Promise<unknown>): void => {
    running.add(work);
    const forget = () => running.delete(work);
    work.then(forget, forget);
  };

  return {
    send: async (request) => {
      const logEnd = debug?.start([request.method, request.path]);
      const sending = send(request);
      track(sending);
      const result = await sending;
      if (result.answered && result.answer.stream) track(finished(result.answer.stream));
      logEnd?.(describeResult(result));
      return result;
    },
    drain: async () => {
      while (running.size > 0) await Promise.allSettled(running);
      await close();
    },
    close,
  };
}

/** For the debug log. Without the server's message, which may quote the request's body. */
function describeResult(result: TransportResult): string {
  if (!result.answered) return `no answer: ${result.failure.kind}`;
  const { status } = result.answer;
  const kind = status < 300 ? 'ok' : toApiFailure(result.answer).kind;
  return `${status} ${kind === 'other' ? 'failed' : kind}`;
}

/** The path in the server's address, without a trailing slash. */
const serverPath = (server = ''): string =>
  URL.canParse(server) ? new URL(server).pathname.replace(/\/+$/, '') : '';
