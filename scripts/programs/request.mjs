import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { run } from '../run.mjs';

/** The variables that curl reads for each protocol, in its order. */
const PROXY_VARIABLES = new Map([
  ['http:', ['http_proxy', 'all_proxy', 'ALL_PROXY']],
  ['https:', ['https_proxy', 'HTTPS_PROXY', 'all_proxy', 'ALL_PROXY']],
]);

/**
 * @typedef {{chunk: Uint8Array, total?: number}} Part total: the file's size, if it is known
 * @typedef {object} Patience
 * @property {number} [answerSeconds] how long the first data may take
 * @property {number} [stallSeconds] how long a later pause may last
 */

/**
 * Yields the content of an address. Node's fetch ignores proxies by default, so curl takes over
 * where one is set. Without curl, fetch still tries, because the proxy may be optional.
 * @param {URL} url
 * @param {Patience} patience
 * @returns {AsyncGenerator<Part>}
 * @throws an error whose message is the reason
 */
export async function* request(url, { answerSeconds = 10, stallSeconds = 30 }) {
  const proxy = PROXY_VARIABLES.get(url.protocol)?.find((name) => process.env[name]);
  const usesCurl = proxy && (await run('curl', ['--version'], { capture: true })).code === 0;
  const stop = new AbortController();
  const giveUpAfter = (/** @type {number} */ seconds) =>
    setTimeout(() => stop.abort(new Error(`no data came for ${seconds} s`)), seconds * 1000);
  let timer = giveUpAfter(answerSeconds);
  try {
    for await (const part of (usesCurl ? withCurl : withFetch)(url, stop.signal)) {
      clearTimeout(timer);
      yield part;
      timer = giveUpAfter(stallSeconds);
    }
  } catch (error) {
    const { message, cause } = stop.signal.reason ?? error;
    // fetch itself says only "fetch failed" or "terminated".
    const reason = cause ? `the connection failed (${cause.message || cause.code})` : message;
    const advice = usesCurl ? 'check' : 'install curl to use';
    throw new Error(proxy ? `${reason}; ${advice} the proxy in ${proxy}` : reason);
  } finally {
    clearTimeout(timer);
    stop.abort();
  }
}

/**
 * @param {URL} url
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Part>}
 */
async function* withFetch(url, signal) {
  const { ok, status, headers, body } = await fetch(url, { signal });
  if (!ok || !body) throw new Error(`the server answered with status ${status}`);
  const total = Number(headers.get('content-length'));
  for await (const chunk of body) yield { chunk, total };
}

/** @type {typeof withFetch} */
async function* withCurl(url, signal) {
  const flags = ['--fail', '--location', '--silent', '--show-error', '--no-buffer'];
  const curl = spawn('curl', [...flags, url.href], { signal });
  const ended = new Promise((resolve) => curl.on('error', resolve).on('close', resolve));
  const stderr = text(curl.stderr);
  for await (const chunk of curl.stdout) yield { chunk };
  if ((await ended) === 0) return;
  const [reason = ''] = (await stderr).split(/\r?\n/);
  // curl quotes a malformed proxy address with its password.
  const isQuoted = /@|Unsupported proxy/.test(reason);
  throw new Error(isQuoted ? 'curl cannot read the address of the proxy' : reason);
}
