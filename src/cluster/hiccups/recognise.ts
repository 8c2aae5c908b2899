// A hiccup is a refused, cut or silent connection to an API server that has answered before, or that
// server's own "busy". It is the only failure that waiting can cure.

import type { ApiRequest } from '../api/transport.ts';
import type { ApiFailure, ApiResult } from '../types.ts';

/** Go's and Node's words for a connection that broke. */
const cutConnection =
  /\bEOF\b|connection reset|broken pipe|closed network connection|http2: |stream error|server closed idle|websocket: close|forcibly closed|connection broke|was cut off|^aborted$/;

/** Go's words for a connection that never came about. Names stop resolving while a VPN reconnects. */
const noConnection =
  /dial tcp|was refused|no route to host|network is unreachable|i\/o timeout|connection timed out|TLS handshake timeout/;

const busyServer =
  /etcdserver: (?:leader changed|no leader|request timed out|too many requests)|apiserver is shutting down|server has received too many requests/;

/** These failures may quote a lost connection, too, but not ours to the API server. */
const otherCause =
  /(?:calling|admission|conversion) webhook|error trying to reach service|error dialing backend|Internal error occurred: error|getting credentials|oauth2:|oidc:|x509:|tls: /;

/** helm's and kubectl's words for the answer of a load balancer whose API servers are down. */
const noBackend =
  /an error on the server \(.*(?:50[234]|Bad Gateway)|the server (?:is currently unable to handle the request|was unable to return a response)/;

const isLostConnection = (text: string) => cutConnection.test(text) || noConnection.test(text);

export const tellsOfCut = (text: string): boolean =>
  cutConnection.test(text) && !otherCause.test(text);

/** Whether an error message of helm or kubectl tells of a hiccup. */
export function tellsOfHiccup(text: string): boolean {
  if (otherCause.test(text)) return false;
  return isLostConnection(text) || busyServer.test(text) || noBackend.test(text);
}

/** The API server passes these requests on to a pod or its node, or asks a disruption budget. */
const aboutPod = /\/(?:pods|services)\/[^/]+\/(?:proxy|log|eviction)\b/;

/** An add-on may serve any API group with a dot in its name. */
const ofAddOn = /^\/apis\/[^/]*\./;

/**
 * Whether a request has failed on a hiccup. A silent pod, webhook or add-on looks like a silent API
 * server, so in that case the server's answer to another request decides.
 */
export async function isHiccup(
  { method, path }: Pick<ApiRequest, 'method' | 'path'>,
  { kind, status, message }: ApiFailure,
  serverAnswers: () => Promise<boolean>,
): Promise<boolean> {
  if (!['unreachable', 'timeout', 'other'].includes(kind) || otherCause.test(message)) return false;
  if (busyServer.test(message)) return true;
  if (status === 429) return !aboutPod.test(path);
  // kubectl's proxy reports its own lost connection with status 500.
  if ((status ?? 500) === 500 && isLostConnection(message)) return true;

  const isSilent = kind === 'timeout' || [502, 503, 504].includes(status ?? 0);
  if (!isSilent) return false;
  const involvesOthers = method !== 'GET' || aboutPod.test(path) || ofAddOn.test(path);
  return !involvesOthers || !(await serverAnswers());
}

export const metHiccup = (result: ApiResult<unknown>): boolean =>
  !result.ok && result.failure.isHiccup === true;
