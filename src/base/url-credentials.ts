import { servers } from './backends.ts';
import { endOfUserInfo, isWholeUrl, startsWithAddress } from './url-address.ts';
import { isReference } from './variable-references.ts';

/** The position of a URL's user information in a text, from `start` to `end` (the `@`). */
export interface UrlUserInfo {
  readonly start: number;
  readonly end: number;
  /** Whether it contains a password or, for NATS, a token. */
  readonly secret: boolean;
}

const tokenSchemes = new Set(
  Object.values(servers)
    .filter(({ takesToken }) => takesToken)
    .flatMap(({ schemes }) => Object.keys(schemes)),
);
/** A URL of Redis or NATS goes into a Secret, where nothing fills in a reference. */
export const serverSchemes = new Set(
  Object.values(servers).flatMap(({ schemes }) => Object.keys(schemes)),
);
/** URLs with a path, in which an `@` is common. All others are taken for those of a server with a login. */
const pathSchemes = /^(?:https?|oci|file|unix|docker(?:-pullable)?)$/;

/**
 * Finds the user information of every URL in a text. This alone decides where a password ends: at the
 * last `@` that can belong to the URL, whatever characters come before. If in doubt, it matches too much.
 */
export function findUserInfo(text: string): readonly UrlUserInfo[] {
  const found: UrlUserInfo[] = [];
  let from = 0;
  for (const line of text.split('\n')) {
    for (const one of line.includes('@') ? findInLine(line) : [])
      found.push({ ...one, start: from + one.start, end: from + one.end });
    from += line.length + 1;
  }
  return found;
}

function findInLine(line: string): readonly UrlUserInfo[] {
  const found: UrlUserInfo[] = [];
  const urls = findUrls(line);
  for (const [index, url] of urls.entries()) {
    const { scheme, start } = url;
    const isWeb = pathSchemes.test(scheme);
    // Skip URL-like text inside a password.
    if (start < (found.at(-1)?.end ?? 0)) continue;
    if (startsWithAddress(line.slice(start), isWeb)) continue;
    const length = endOfUserInfo(reachOf(line, url, urls[index + 1]));
    if (length <= 0) continue;
    const end = start + length;
    found.push({ start, end, secret: isSecret(scheme, line.slice(start, end), isWeb) });
  }
  return found;
}

interface FoundUrl {
  readonly scheme: string;
  /** The character before the scheme; a quote with its backslashes. */
  readonly before: string;
  /** Where the scheme begins. */
  readonly from: number;
  /** The position after `://`. */
  readonly start: number;
}

function findUrls(text: string): readonly FoundUrl[] {
  return [...text.matchAll(/:\/\//g)].flatMap(({ index }): FoundUrl[] => {
    const [scheme] = /[a-z][a-z0-9+.-]*$/i.exec(text.slice(Math.max(0, index - 20), index)) ?? [];
    if (scheme === undefined) return [];
    const from = index - scheme.length;
    const [before = ''] = /(?:\\*["'`]|.)$/s.exec(text.slice(Math.max(0, from - 9), from)) ?? [];
    return [{ scheme: scheme.toLowerCase(), before, from, start: index + 3 }];
  });
}

/** The text that may belong to a URL: up to its closing quote, to the next URL, or to the line's end. */
function reachOf(line: string, { start, before }: FoundUrl, next: FoundUrl | undefined): string {
  const rest = line.slice(start);
  const quoted = /["'`]/.test(before) ? closingQuote(before).exec(rest)?.index : undefined;
  const upToNext = next && /[\s,;"'`<(=]/.test(next.before) ? next.from - start : undefined;
  const shorter = [quoted, upToNext]
    .filter((length) => length !== undefined)
    .sort((one, other) => one - other)
    .map((length) => rest.slice(0, length));
  return shorter.find(isWholeUrl) ?? rest;
}

/** Finds the quote that ends a URL: escaped like the opening one, and before punctuation, because a password may hold a quote. */
function closingQuote(quote: string): RegExp {
  return new RegExp(`(?<!\\\\)${quote.replaceAll('\\', '\\\\')}(?=[\\s,;:.)}>\\]\\\\]|$)`);
}

function isSecret(scheme: string, userInfo: string, isWeb: boolean): boolean {
  if (!serverSchemes.has(scheme) && isReference(userInfo.replace(leadingUser, ''))) return false;
  const colon = userInfo.indexOf(':');
  if (colon >= 0 && colon < userInfo.length - 1) return true;
  const name = userInfo.replace(/:$/, '');
  // No user has such a name: it is a password without the colon before it.
  return tokenSchemes.has(scheme) ? name !== '' : !isWeb && !userName.test(name);
}

/** The characters of a user name in a URL. */
const userName = /^[\w.~%+-]*$/;
/** The user before a password. It may have variables in it, or name its server, as on Azure. */
const leadingUser = /^(?:[\w.~%+@-]|\$[({][\w.-]+[)}])*:/;

/** Query parameters with a password; the second group is its value, without an escaped quote after it. */
const secretQueryParameter =
  /([?&](?:password|passwd|pass|token|secret|access_token|api_key)=)((?:[^&\s"'`<>,\\]|\\+(?![\\"'`])|,(?!\s*[\w.[\]]+(?:=|:\/\/)))+)/gi;

/** What the URLs of a text log in with: each password with its user, and those in a query. */
export function findLogins(text: string): readonly string[] {
  return [
    ...findUserInfo(text).flatMap(({ start, end, secret }) =>
      secret ? text.slice(start, end) : [],
    ),
    ...Array.from(text.matchAll(secretQueryParameter), ([, , password = '']) => password),
  ];
}

/** A part of a URL in plain text; what is not encoded properly stays as it is. */
export function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Replaces secrets in everything that the program prints or writes. */
export const secretMask = '[secret]';

/** Shortens a URL to its host and port, because its path or its query may hold a token. */
export const withoutUrlPath = (url: string): string =>
  url.replace(/^((?:\w+:\/\/)?[^/?#]+[/?#])(?!\/).+/, '$1…');

/** Masks the credentials of every URL in a text. The user name stays, unless it is a token. */
export function maskUrl(text: string): string {
  // Most texts have no URL. JSON may escape its characters.
  if (!/:\\*\/|[?&]\w+=|\\u/.test(text)) return text;
  return isJson(text) ? maskJson(text) : maskText(text);
}

export function isJson(text: string): boolean {
  try {
    return /^\s*[{["]/.test(text) && JSON.parse(text) !== undefined;
  } catch {
    return false;
  }
}

/** String by string, so that it stays JSON, and all else stays as it is written. */
function maskJson(json: string): string {
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"/g, (literal) => {
    const text = String(JSON.parse(literal));
    const masked = maskUrl(text);
    return masked === text ? literal : JSON.stringify(masked);
  });
}

function maskText(text: string): string {
  let masked = '';
  let position = 0;
  for (const { start, end, secret } of findUserInfo(text)) {
    if (!secret || start < position) continue;
    const [user = '', ...password] = text.slice(start, end).split(':');
    const shown = password.length > 0 && userName.test(user) ? `${user}:` : '';
    masked += text.slice(position, start) + shown + secretMask;
    position = end;
  }
  return maskQueries(masked + text.slice(position));
}

function maskQueries(text: string): string {
  const hasServer = findUrls(text).some(({ scheme }) => serverSchemes.has(scheme));
  return text.replace(secretQueryParameter, (whole, start: string, password: string) =>
    !hasServer && isReference(password) ? whole : start + secretMask,
  );
}

/** Whether a text contains a URL with a password or, for NATS, a token. */
export function hasPassword(text: string): boolean {
  return maskUrl(text) !== text;
}
