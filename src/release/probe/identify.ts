import * as z from 'zod/mini';
import { parseJson } from '../../base/parse-json.ts';
import type { Reply } from './get.ts';

/** Who has answered a request, and how. */
export type Responder =
  /** XERV has served the request. */
  | 'xerv'
  /** XERV does not know the path that it was sent. */
  | 'xerv-not-found'
  /** The proxy in XERV's pod asks for the API key. */
  | 'key'
  /** Something in front of XERV asks for a login. */
  | 'login'
  /** Something has refused this request. It may admit others. */
  | 'refused'
  /** A temporary redirect leads to another host, which may be a login. */
  | 'elsewhere'
  | 'other';

/** The answers to /api/v1/health and /api/v1/status. XERV's repository names no service in the second. */
const served = z.union([
  z.object({ service: z.literal('xerv') }),
  z.object({ uptime_seconds: z.number(), pipelines: z.object({ ids: z.array(z.string()) }) }),
]);
const notFound = z.object({ error: z.object({ code: z.string().check(z.regex(/^E\d{3}$/)) }) });

/** The chart's files/auth-haproxy.cfg sends this. */
const keyRequest = z.object({ error: z.string().check(z.startsWith('Send the API key')) });

/** Short terms count only as whole words: "authors" and "lessons" are not logins. */
const loginWords =
  /login|oauth|saml|oidc|openid|authelia|authentik|keycloak|(?<![a-z])(?:(?:log|sign)[-_]?[io]n|auth[nz]?|authori[sz](?:e|ation)|authenticat(?:e|ion)|sso|client_id)(?![a-z])/;

/** Reads neither XERV's own host nor the values of the query, which often repeat it. */
function namesLogin({ host, pathname, searchParams }: URL, leavesHost: boolean): boolean {
  const address = [leavesHost ? host : '', pathname, ...searchParams.keys()].join(' ');
  return loginWords.test(address.toLowerCase());
}

export function identify(reply: Reply): Responder {
  if (reply.kind === 'error') return 'other';
  const { status, location, leavesHost = false } = reply;
  const says = (schema: z.ZodMiniType) => parseJson(reply.body, schema) !== undefined;
  if (status === 200 && says(served)) return 'xerv';
  if (status === 404 && says(notFound)) return 'xerv-not-found';
  if (status === 401 && says(keyRequest)) return 'key';
  if (status === 401) return 'login';
  if (status === 403) return 'refused';
  if (!location) return 'other';
  if (namesLogin(location, leavesHost)) return 'login';
  // A login sends the caller away for a moment. A site that has moved does so for good.
  const isTemporary = status !== 301 && status !== 308;
  return isTemporary && leavesHost ? 'elsewhere' : 'other';
}
