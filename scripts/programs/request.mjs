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
 * Passes the content of an address to `save`. After a failure it starts again, once, with curl,
 * which reads the system's certificates. Node's fetch ignores proxies by default, so curl also makes
 * the first try where one is set. Without curl, fetch still tries, because the proxy may be optional.
 * @template Result
 * @param {URL} url
 * @param {Patience & {log: (line: string) => void}} options
 * @param {(parts: AsyncIterable<Part>) => Promise<Result>} save
 * @returns {Promise<Result>}
 * @throws an error whose message is the reason
 */
export async function request(url, options, save) {
  const hasCurl = (await run('curl', ['--version'], { capture: true })).code === 0;
  try {
    return await save(receive(hasCurl && proxyFor(url) ? withCurl : withFetch, url, options));
  } catch (error) {
    if (!hasCurl) throw error;
    const reason = /** @type {Error} */ (error).message;
    options.log(`The download from ${url.host} failed: ${reason}. Trying once more with curl.`);
    return save(receive(withCurl, url, options));
  }
}

/** The name of the variable that sets a proxy for the address. @param {URL} url */
const proxyFor = (url) => PROXY_VARIABLES.get(url.protocol)?.find((name) => process.env[name]);

/**
 * Makes one try, and gives up on a silent server.
 * @param {typeof withFetch} client
 * @param {URL} url
 * @param {Patience} patience
 * @returns {AsyncGenerator<Part>}
 */
async function* receive(client, url, { answerSeconds = 10, stallSeconds = 30 }) {
  const stop = new AbortController();
  const giveUpAfter = (/** @type {number} */ seconds) =>
    setTimeout(() => stop.abort(new Error(`no data came for ${seconds} s`)), seconds * 1000);
  let timer = giveUpAfter(answerSeconds);
  try {
    for await (const part of client(url, stop.signal)) {
      clearTimeout(timer);
      yield part;
      timer = giveUpAfter(stallSeconds);
    }
  } catch (error) {
    const reason = describeFailure(stop.signal.reason ?? error);
    const proxy = proxyFor(url);
    const advice = client === withCurl ? 'check' : 'install curl to use';
    throw new Error(proxy ? `${reason}; ${advice} the proxy in ${proxy}` : reason);
  } finally {
    clearTimeout(timer);
    stop.abort();
  }
}

/**
 * fetch itself says only "fetch failed" or "terminated", and gives the details as the cause.
 * @param {{message: string, cause?: {message?: string, code?: string}}} error
 */
function describeFailure({ message, cause }) {
  if (!cause) return message;
  const reason = `the connection failed (${cause.message || cause.code})`;
  return /SELF_SIGNED|ISSUER_CERT|LEAF_SIGNATURE/.test(cause.code ?? '')
    ? `${reason}; if your network inspects TLS, set NODE_EXTRA_CA_CERTS to the file with its root certificate`
    : reason;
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
