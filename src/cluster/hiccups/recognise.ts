// A hiccup is a refused, cut or silent connection to an API server that has answered before, or that
// server's own "busy". A change waits until it has passed. No list of words can cover every
// gateway, so where the words say nothing, the server's answer to a request for its version decides.

import { paths } from '../api/paths.ts';
import type { ApiRequest } from '../api/transport.ts';
import type { ApiFailure, ApiResult, ReadApi } from '../types.ts';

/** Go's and Node's words for a connection that broke. */
const cutConnection =
  /\bEOF\b|connection reset|broken pipe|closed network connection|http2: |stream error|server closed idle|websocket: close|forcibly closed|connection broke|was cut off|^aborted$/;

/** Go's words for a connection that could not be opened. Names stop resolving while a VPN reconnects. */
const noConnection =
  /dial tcp|was refused|no route to host|network is unreachable|i\/o timeout|connection timed out|TLS handshake timeout/;

/**
 * The server's own words while it is busy, stops or starts. helm repeats a write after "leader changed",
 * but without its body, so the server then complains of the Content-Length.
 */
const busyServer =
  /etcdserver: (?:leader changed|no leader|request timed out|too many requests)|raft proposal dropped|request declared a Content-Length of \d+ but only wrote 0 bytes|apiserver is shutting down|server has received too many requests|not yet ready to handle request|before all known HTTP paths have been installed/;

/** A failed login or certificate is no outage, and only a server that is there can name a webhook. */
const clearCause =
  /(?:calling|admission|conversion) webhook|getting credentials|oauth2:|oidc:|x509:|tls: /;

/** These failures may quote a lost connection, too, but perhaps one to a pod or its node. */
const onwardConnection =
  /error trying to reach service|error dialing backend|Internal error occurred: error/;

const mayHaveOtherCause = (text: string) => clearCause.test(text) || onwardConnection.test(text);

export const hasClearCause = (text: string): boolean => clearCause.test(text);

/** Whether kubectl or helm says that it ran a login plugin, and got no credentials. */
export const tellsOfFailedPlugin = (text: string): boolean =>
  /getting credentials: (?:exec|decoding stdout)/.test(text);

export const isPluginFailure = ({ kind, message }: ApiFailure): boolean =>
  kind === 'unauthorized' && tellsOfFailedPlugin(message);

export const tellsOfBusyServer = (text: string): boolean =>
  busyServer.test(text) && !mayHaveOtherCause(text);

/** helm's and kubectl's words for the answer of a load balancer whose API servers are down. */
const noBackend =
  /an error on the server \(.*(?:50[234]|Bad Gateway)|the server (?:is currently unable to handle the request|was unable to return a response)/;

const isLostConnection = (text: string) => cutConnection.test(text) || noConnection.test(text);

export const isBrokenConnection = (text: string): boolean =>
  cutConnection.test(text) && !mayHaveOtherCause(text);

/** Whether an error message of helm or kubectl tells of a hiccup. */
export function tellsOfHiccup(text: string): boolean {
  if (mayHaveOtherCause(text)) return false;
  return isLostConnection(text) || busyServer.test(text) || noBackend.test(text);
}

/** The API server passes these requests on to a pod or its node, or asks a disruption budget. */
const aboutPod = /\/(?:pods|services)\/[^/]+\/(?:proxy|log|eviction)\b/;

/** An add-on may serve any API group with a dot in its name. */
const ofAddOn = /^\/apis\/[^/]*\./;

type Judgement = 'hiccup' | 'unclear' | 'other';
type Request = Pick<ApiRequest, 'method' | 'path'>;

/**
 * Whether the failure of a request shows a hiccup by itself. It is `unclear` if only the server can tell:
 * a silent pod or add-on looks like a silent API server, and a gateway has its own words.
 */
export function judgeFailure(request: Request, failure: ApiFailure): Judgement {
  // A failure without an answer counts like an error of the server.
  const { kind, message, status = 500 } = failure;
  const isBusy = tellsOfBusyServer(message);

  // A server that is starting answers with 403.
  if (kind === 'forbidden') return isBusy ? 'hiccup' : 'other';
  if (!['unreachable', 'timeout', 'other'].includes(kind) || hasClearCause(message)) return 'other';

  // A disruption budget refuses an eviction with 429, too.
  if (status === 429)
    return aboutPod.test(request.path) && !busyServer.test(message) ? 'other' : 'hiccup';
  if (isBusy) return 'hiccup';
  return status < 500 ? 'other' : judgeServerError(request, { ...failure, status });
}

function judgeServerError(
  { method, path }: Request,
  { kind, status, message }: ApiFailure & { readonly status: number },
): Judgement {
  if (onwardConnection.test(message)) return 'unclear';
  // kubectl's proxy reports its own lost connection with status 500.
  if (status === 500 && isLostConnection(message)) return 'hiccup';

  const isSilent = kind === 'timeout' || [502, 503, 504].includes(status);
  const involvesOthers = method !== 'GET' || aboutPod.test(path) || ofAddOn.test(path);
  return isSilent && !involvesOthers ? 'hiccup' : 'unclear';
}

export const failedByHiccup = (result: ApiResult<unknown>): boolean =>
  !result.ok && result.failure.isHiccup === true;

/** Asks the API server for its version. Pass an API that does not wait for the server. */
export const isServerAway = async (api: ReadApi, signal?: AbortSignal): Promise<boolean> =>
  failedByHiccup(await api.text(paths.version, signal));
