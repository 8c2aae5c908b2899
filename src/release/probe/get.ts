// The only code that contacts anything but the cluster. It sends no credentials.

import { once } from 'node:events';
import { get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps } from 'node:https';
import * as z from 'zod/mini';
import { version } from '../../../package.json';

export type Reply =
  | {
      readonly kind: 'answer';
      readonly status: number;
      readonly body: string;
      /** Where a redirect leads that was not followed. */
      readonly location?: URL;
      /** Whether that is another host than the one that has answered. */
      readonly leavesHost?: boolean;
    }
  /** @param code Node's, such as `ENOTFOUND` or `CERT_HAS_EXPIRED` */
  | { readonly kind: 'error'; readonly code: string; readonly message: string };

/** XERV's answers are far shorter. Another application's may never end. */
const maxBodyLength = 65_536;
const maxRedirects = 3;

const requestOptions = {
  agent: false,
  // Firewalls, such as AWS's, refuse a request without a User-Agent.
  headers: { accept: 'application/json', 'user-agent': `create-xerv-deploy/${version}` },
  // Node gives each address but the last only 250 ms, which is too short for a distant host.
  autoSelectFamilyAttemptTimeout: 2000,
};

const nodeError = z.object({ code: z.optional(z.string()), message: z.string() });

/**
 * Sends a GET request. It follows a redirect only to the same host and path, as from HTTP to HTTPS.
 * @param signal its abort counts as a time-out
 */
export async function get(url: URL, signal: AbortSignal, redirects = 0): Promise<Reply> {
  const reply = await getOnce(url, signal);
  const location = reply.kind === 'answer' ? reply.location : undefined;
  const isSamePlace = location?.hostname === url.hostname && location.pathname === url.pathname;
  if (!isSamePlace || redirects === maxRedirects) return reply;
  return get(new URL(location.pathname, location.origin), signal, redirects + 1);
}

async function getOnce(url: URL, signal: AbortSignal): Promise<Reply> {
  try {
    const send = url.protocol === 'https:' ? getHttps : getHttp;
    const request = send(url, { ...requestOptions, signal });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    // The loop over the response reports later errors.
    request.on('error', () => {});
    let body = '';
    for await (const chunk of response.setEncoding('utf8')) {
      body += chunk;
      if (body.length > maxBodyLength) break;
    }
    const location = locationOf(response, url);
    return {
      kind: 'answer',
      status: response.statusCode ?? 0,
      body,
      ...(location && { location, leavesHost: location.host !== url.host }),
    };
  } catch (error) {
    if (signal.aborted) return { kind: 'error', code: 'ETIMEDOUT', message: 'no answer in time' };
    const { code = '', message } = z.parse(nodeError, error);
    return { kind: 'error', code, message: message || code };
  }
}

function locationOf({ statusCode = 0, headers }: IncomingMessage, url: URL): URL | undefined {
  const { location } = headers;
  const isRedirect = statusCode >= 300 && statusCode < 400;
  if (!isRedirect || !location || !URL.canParse(location, url.href)) return undefined;
  const next = new URL(location, url);
  return /^https?:$/.test(next.protocol) ? next : undefined;
}
