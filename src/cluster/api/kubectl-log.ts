import { isKubectlError, klogLine } from '../process/klog.ts';
import type { ApiAnswer } from './transport.ts';

/**
 * Makes kubectl log the server's status and body, which its error message rewords or drops. The log
 * can hold the data of a Secret, so only the parts that this file picks may be shown.
 */
export const logAnswers = '-v=9';

/** In klog's structured form, and in the plain form of older versions. */
const statusLine =
  /\] (?:"Response" verb=")?([A-Z]+)(?:" url="\S+" status="| http\S+ )([1-5]\d\d)\b/;
/** kubectl connects once it has the credentials. */
const endOfLogin = /\] "?(?:HTTP Trace|Response|Connection error)/;

/**
 * Collects what kubectl writes to stderr with {@link logAnswers}. Each line goes into one of three lists:
 *
 * ```text
 * Open this URL to log in: …                                 login
 * I0102 …] "Response" verb="GET" url="…" status="403 …"      entries[0], which ends the login
 * I0102 …] "Response Body" body=<                            entries[1], which opens a value
 *     {"kind":"Status", …}                                   entries[1]
 *  >                                                         entries[1], which closes it
 * Error from server (Forbidden): …                           error
 * ```
 */
export function createKubectlLog(onLoginLine: (line: string) => void) {
  const login: string[] = [];
  const entries: string[][] = [];
  let error: string[] = [];
  let isLoggingIn = true;
  let isInValue = false;

  return {
    add(line: string): void {
      if (klogLine.test(line)) {
        // Google's credential plugin reports its errors with klog, too.
        if (isLoggingIn && /^[EF]/.test(line)) login.push(line.replace(klogLine, ''));
        isLoggingIn &&= !endOfLogin.test(line);
        isInValue = line.endsWith('=<');
        entries.push([line]);
        error = [];
      } else if (isInValue) {
        isInValue = !line.startsWith(' >') || line.endsWith('=<');
        entries.at(-1)?.push(line);
      } else if (isLoggingIn) {
        login.push(line);
        if (!isKubectlError(line)) onLoginLine(line);
      } else if (error.length > 0 || isKubectlError(line)) error.push(line);
      else entries.at(-1)?.push(line);
    },

    isLoggingIn: (): boolean => isLoggingIn,

    /** What the credential plugin and kubectl say about a failure. */
    message: (): string =>
      [...login, ...error]
        .join('\n')
        .trim()
        .replace(/^error: /, ''),

    /** The server's last answer to this method, if it is an error. */
    refusal(method: string): Pick<ApiAnswer, 'status' | 'body'> | undefined {
      const responses = entries.map(([first = '']) => statusLine.exec(first));
      const index = responses.findLastIndex((response) => response?.[1] === method);
      const status = Number(responses[index]?.[2] ?? 0);
      if (status < 400) return undefined;
      const body = entries.slice(index).map(bodyOf).find(Boolean) ?? '';
      const isCut = /\[truncated \d+ chars\]\s*$/.test(body);
      return { status, body: isCut ? error.join('\n') : body };
    },
  };
}

function bodyOf([first = '', ...rest]: readonly string[]): string | undefined {
  const [, form, text = ''] = /\] "?Response Body(: |" body=)(.*)/s.exec(first) ?? [];
  if (form === undefined) return undefined;
  if (form === ': ') return [text, ...rest].join('\n');
  if (text === '<')
    return rest.flatMap((line) => (line.startsWith('\t') ? [line.slice(1)] : [])).join('\n');
  try {
    return String(JSON.parse(text));
  } catch {
    // Go has a few escapes that JSON lacks.
    return text;
  }
}
