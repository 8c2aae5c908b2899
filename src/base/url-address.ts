// Tells an address from a login, for `findUserInfo`. All texts begin after a URL's `://`.
// People do not encode passwords, so `app:1234/x@y` may be either.
import { servers } from './backends.ts';

const ipv6 = String.raw`\[[0-9a-f:.%]+\]`;
/** A host that is hardly a user name. */
const fullHost = String.raw`(?:[\w-]+(?:\.[\w-]+)+|localhost|${ipv6})`;
/** Any host, also with a variable in it. */
const host = String.raw`(?:(?:[\w.-]|\$[({]\w+[)}])+|${ipv6})`;
/** Other numbers are more likely the start of a password. */
const port = String.raw`:(?:80|443|\d{4,5})`;
/** The ports of the servers, and XERV's own. */
const usualPorts = [...Object.values(servers).flatMap((one) => Object.values(one.schemes)), 8080];
const usualPort = `:(?:${usualPorts.join('|')})`;
/** What follows an address in a sentence or a `--set`. */
const ending = String.raw`(?:/\d*)?(?:[.,;:)\]]*(?:[\s"'\x60<>]|$)|,[\w.[\]-]+=)`;

const startsWith = (...patterns: string[]) => new RegExp(`^(?:${patterns.join('|')})`, 'i');

const serverAddress = startsWith(String.raw`${fullHost}:\d{1,5}${ending}`);
const webAddress = startsWith(
  serverAddress.source,
  String.raw`(?:${fullHost}:\d{1,5}|${host}(?:${usualPort})?|)[/?#]`,
  // Not `app:1234/x@example.com/charts`.
  `${host}${port}/(?!.{0,100}@${fullHost}(?:/|${port}))`,
  `${host}(?!:)${ending}`,
);

/**
 * Whether the URL has no login, whatever follows.
 * @param hasPath whether its scheme is one with paths, in which an `@` is common
 */
export function startsWithAddress(text: string, hasPath: boolean): boolean {
  return (hasPath ? webAddress : serverAddress).test(text);
}

const wholeUrl = new RegExp(
  String.raw`@[\w[$]|^${host}(?::\d+)?(?:[/?][^\s@]*)?[\s,;]*$|^${host}(?:${port})?[,;]?\s`,
  'i',
);

/** Whether a URL may end with this text: it has an address, with or without a login before it. */
export function isWholeUrl(text: string): boolean {
  return wholeUrl.test(text);
}

/** The last `@` that a host follows; -1 if there is none. */
export function endOfUserInfo(text: string): number {
  let end = -1;
  for (const { index } of text.matchAll(/@/g))
    if (!isPastAddress(text.slice(end + 1, index), text.slice(index + 1), end >= 0)) end = index;
  return end;
}

const anyAddress = startsWith(String.raw`${host}(?:${port})?(?:[/?#\s,;)\]"']|:\s)`);
const fullAddress = startsWith(String.raw`${fullHost}(?:${port})?[/?#\s,;:)]`);
const usualAddress = startsWith(`${host}${usualPort}(?!$)${ending}`);
const addressWithPort = startsWith(`${host}${port}(?:/[a-z]|${ending})`);

/** After an `@`: the version of a pipeline or package, a digest, or the next word. */
const noHost = /^(?:(?:v\d+(?:\.\d+)*|\d+\.\d+\.\d+|latest)(?![\w-]|\.\w|:\d)|sha256:| \w)/;
/** The two sides of an email address in a sentence. */
const mailbox = /\s.*[\s=<"'][\w.+-]+$/;
const mailDomain = /^(?:[\w-]+\.)+(?!svc\b|local\b)[a-z]+(?![\w/-]|\.\w|:\d)/i;

/**
 * Whether an `@` belongs to the path, or to the text after the URL.
 * @param before from where the host would begin: after `://`, or after the login found so far
 */
function isPastAddress(before: string, after: string, hasLogin: boolean): boolean {
  if (noHost.test(after)) return hasLogin || anyAddress.test(before);
  // Such as the next server of a list.
  if (addressWithPort.test(after)) return false;
  if ((hasLogin ? addressWithPort : usualAddress).test(before)) return true;
  if (!mailDomain.test(after) || !mailbox.test(before.slice(-200))) return false;
  // `app: two words@example.com` is a login.
  return hasLogin ? fullAddress.test(before) : anyAddress.test(before) && !/^\w+:\s/.test(before);
}
