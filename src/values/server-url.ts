import { defaultPort, type ServerName, servers } from '../base/backends.ts';
import { findUserInfo } from '../base/url-credentials.ts';

/**
 * Encodes the characters of user names and passwords at which clients stop reading, such as `/`, `#` and
 * `?`. Characters that are already encoded stay as they are.
 * @param text a URL, or a comma-separated list of them
 */
export function encodeCredentials(text: string): string {
  return findUserInfo(text).reduceRight((url, { start, end }) => {
    const encoded = url
      .slice(start, end)
      .replace(/%(?![\dA-Fa-f]{2})|[/?#,\s]/g, (character) => encodeURIComponent(character));
    return url.slice(0, start) + encoded + url.slice(end);
  }, text);
}

/**
 * Describes what is wrong with a server's URL, or a comma-separated list of them. Never quotes the
 * URL, which may contain a password.
 */
export function urlProblem(name: ServerName, text: string): string | undefined {
  if (text === '') return 'is empty';
  if (/[\r\n]$/.test(text))
    return 'ends with a line break, which clients treat as part of the address';
  if (text !== text.trim()) return 'has white space around it';
  if (isSentinelUrl(text))
    return 'is a Sentinel address, but XERV needs one that always leads to the primary';
  if (findUserInfo(text).some(({ start, end }) => /[/?#]/.test(text.slice(start, end))))
    return 'has a /, ? or # in its password, where clients stop reading (write %2F, %3F or %23)';
  return readUrls(name, text).includes(undefined)
    ? `is not a ${servers[name].product} URL`
    : undefined;
}

/** Whether a server's URL has a user name, a password or a token. */
export function hasLogin(name: ServerName, text: string): boolean {
  return readUrls(name, text).some((url) => url?.username || url?.password);
}

/** Other clients take schemes such as `redis+sentinel://`. */
export const isSentinelUrl = (text: string): boolean => /^[a-z+-]*sentinel[a-z+-]*:\/\//.test(text);

/** The usual port of Redis Sentinel. A Service that has it leads to the replicas, too. */
export const sentinelPort = 26_379;

export const isUrlList = (name: ServerName, text: string) => readUrls(name, text).length > 1;

/**
 * Returns only the hosts of a server's URL and the database of a Redis, so the result is safe to
 * show.
 * @returns undefined if the URL has a problem: its host could then be a part of the password
 */
export function addressOf(name: ServerName, text: string): string | undefined {
  if (urlProblem(name, text) !== undefined) return undefined;
  const addresses = readUrls(name, text).flatMap((url) => {
    if (!url) return [];
    const port = Number(url.port) === defaultPort(name) ? '' : url.port;
    const [database = ''] = /^\/[1-9]\d*$/.exec(url.pathname) ?? [];
    return `${url.hostname}${port && `:${port}`}${database}`;
  });
  return addresses.join(', ');
}

/** The host and port of each server in a URL. Like {@link addressOf}, it trusts no URL with a problem. */
export function hostsOf(name: ServerName, text: string): { host: string; port: number }[] {
  if (urlProblem(name, text) !== undefined) return [];
  return readUrls(name, text).flatMap((url) => {
    if (!url) return [];
    const port = Number(url.port || servers[name].schemes[url.protocol.slice(0, -1)]);
    return { host: url.hostname, port };
  });
}

/**
 * Parses URLs by the WHATWG standard, as XERV's clients do.
 * @returns undefined in place of each URL that a client refuses
 */
function readUrls(name: ServerName, text: string): readonly (URL | undefined)[] {
  const scheme = new RegExp(`^(${Object.keys(servers[name].schemes).join('|')})://[^\\s/]+\\S*$`);
  return text
    .split(/\s*,\s*(?=\w+:\/\/)/)
    .map((url) => (scheme.test(url) && URL.canParse(url) ? new URL(url) : undefined));
}
