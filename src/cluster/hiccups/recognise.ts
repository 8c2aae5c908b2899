// A hiccup is a refused, cut or silent connection to an API server that has answered before, or that
// server's own "busy". A change waits until it has passed. No list of words can cover every
// gateway, so where the words say nothing, the server's answer to a request for its version decides.

import { paths } from '../api/paths.ts';
import type { ApiRequest } from '../api/transport.ts';
import type { ApiFailure, ApiResult, ReadApi } from '../types.ts';

/** Go's and Node's words for a connection that broke. */
const cutConnection =
  /\bEOF\b|connection reset|broken pipe|closed network connection|http2: |stream error|server closed idle|websocket: close|forcibly closed|connection broke|was cut off|^aborted$/;

/** Go's words for a connection that never came about. Names stop resolving while a VPN reconnects. */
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
const furtherConnection =
  /error trying to reach service|error dialing backend|Internal error occurred: error/;

const mayHaveOtherCause = (text: string) => clearCause.test(text) || furtherConnection.test(text);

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

export const tellsOfCut = (text: string): boolean =>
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

/**
 * Whether the failure of a request shows a hiccup by itself. It is `unclear` if only the server can tell:
 * a silent pod or add-on looks like a silent API server, and a gateway has its own words.
 */
export function judgeFailure(
  { method, path }: Pick<ApiRequest, 'method' | 'path'>,
  { kind, status, message }: ApiFailure,
): 'hiccup' | 'unclear' | 'other' {
  // A server that is starting answers with 403.
  if (kind === 'forbidden' && tellsOfBusyServer(message)) return 'hiccup';
  if (!['unreachable', 'timeout', 'other'].includes(kind) || hasClearCause(message)) return 'other';
  if (status === 429) return aboutPod.test(path) && !busyServer.test(message) ? 'other' : 'hiccup';
  if (tellsOfBusyServer(message)) return 'hiccup';
  if ((status ?? 500) < 500) return 'other';
  if (furtherConnection.test(message)) return 'unclear';
  // kubectl's proxy reports its own lost connection with status 500.
  if ((status ?? 500) === 500 && isLostConnection(message)) return 'hiccup';

  const isSilent = kind === 'timeout' || [502, 503, 504].includes(status ?? 0);
  const involvesOthers = method !== 'GET' || aboutPod.test(path) || ofAddOn.test(path);
  return isSilent && !involvesOthers ? 'hiccup' : 'unclear';
}

export const metHiccup = (result: ApiResult<unknown>): boolean =>
  !result.ok && result.failure.isHiccup === true;

/** Asks the API server for its version. Pass an API that does not wait for the server. */
export const isServerAway = async (api: ReadApi, signal?: AbortSignal): Promise<boolean> =>
  metHiccup(await api.text(paths.version, signal));
