import * as z from 'zod/mini';
import { parseJson } from '../../base/parse-json.ts';
import { redact } from '../../values/redact.ts';
import { SecretMaterial } from '../../values/secret-material.ts';
import { isProxyFailure } from '../failures/connection-hints.ts';
import type { ApiFailure } from '../types.ts';
import type { ApiAnswer, ApiRequest } from './transport.ts';

/** The fields that we read of the API server's Status object. */
const statusSchema = z.looseObject({
  kind: z.literal('Status'),
  message: z.optional(z.string()),
  reason: z.optional(z.string()),
  details: z.optional(
    z.looseObject({
      causes: z.optional(
        z.array(
          z.looseObject({
            field: z.optional(z.string()),
            reason: z.optional(z.string()),
            message: z.optional(z.string()),
          }),
        ),
      ),
    }),
  ),
});

/** Converts an answer with an error status, and masks the passwords that it quotes. */
export function toApiFailure(answer: ApiAnswer): ApiFailure {
  const status = parseJson(answer.body, statusSchema);
  if (!status) return fromPlainText(answer);
  const causes = (status.details?.causes ?? []).map(({ field, reason, message }) => ({
    ...(field !== undefined && { field }),
    ...(reason !== undefined && { reason }),
    message: redact(message ?? ''),
  }));
  const original = status.message ?? status.reason ?? `HTTP ${answer.status}`;
  const message = redact(original);
  return {
    kind: kindOf(answer.status, status.reason),
    status: answer.status,
    message,
    ...(message !== original && { original: new SecretMaterial(original) }),
    ...(status.reason !== undefined && { reason: status.reason }),
    ...(causes.length > 0 && { causes }),
  };
}

/** XERV answers 401, too, through the API server's proxy. Only the API server gives a reason. */
export function refusesLogin({ path }: Pick<ApiRequest, 'path'>, failure: ApiFailure): boolean {
  const { kind, status, reason } = failure;
  const isFromPod = status === 401 && !reason && /\/(?:pods|services)\/[^/]+\/proxy\b/.test(path);
  return kind === 'unauthorized' && !isFromPod;
}

/** Rancher answers an expired token with a 403 for this user, where Kubernetes answers 401. */
export const isUnauthenticated = (text: string): boolean =>
  /User \\*"system:unauthenticated\\*"/.test(text);

function kindOf(status: number, reason: string | undefined): ApiFailure['kind'] {
  if (reason === 'Timeout' || reason === 'ServerTimeout') return 'timeout';
  switch (status) {
    case 401:
      return 'unauthorized';
    case 403:
      return 'forbidden';
    case 404:
      return 'not-found';
    case 409:
      return 'conflict';
    case 400:
    case 422:
      return 'invalid';
    case 504:
      return 'timeout';
    default:
      return 'other';
  }
}

/**
 * Plain text instead of a Status comes from kubectl's proxy when it cannot reach the server (500 or
 * 502), or from another proxy or load balancer on the way.
 */
function fromPlainText({ status, contentType, body }: ApiAnswer): ApiFailure {
  const text = redact(body.trim()).slice(0, 2_000);
  // The API server never answers with a web page, whatever the status says.
  if (/^text\/html/.test(contentType) || /^<(?:!doctype|html)/i.test(text)) {
    const [, title = ''] = /<title>([^<]*)/i.exec(text) ?? [];
    const words = title.replace(/\s+/g, ' ').trim();
    const message = `HTTP ${status} with a web page${words && `: ${words}`}`;
    return { kind: 'unreachable', status, message };
  }
  const message = text || `HTTP ${status} without a message`;
  if (status === 403 && isUnauthenticated(text))
    return { kind: 'unauthorized', status: 401, message };
  if (status < 500) return { kind: kindOf(status, undefined), status, message };
  return { kind: connectionFailureKind(body.trim()) ?? 'other', status, message };
}

/** Messages of Go's network and credential code, which kubectl and helm share. */
const connectionPatterns: readonly { kind: 'unauthorized' | 'unreachable'; pattern: RegExp }[] = [
  {
    kind: 'unauthorized',
    pattern:
      /getting credentials|exec plugin|oauth2:|refresh token|must be logged in|\(?Unauthorized\)?/,
  },
  {
    kind: 'unreachable',
    pattern:
      /dial (tcp|unix)|lookup .* (on|:)|no such host|connection refused|connection reset|was refused|no route to host|network is unreachable|i\/o timeout|TLS handshake timeout|x509:|tls:|server gave HTTP response|Unable to connect|unexpected EOF|^EOF$/m,
  },
];

/** Classifies a failed connection by its message; undefined if the message is unknown. */
export function connectionFailureKind(message: string): 'unauthorized' | 'unreachable' | undefined {
  if (isProxyFailure(message)) return 'unreachable';
  return connectionPatterns.find(({ pattern }) => pattern.test(message))?.kind;
}
