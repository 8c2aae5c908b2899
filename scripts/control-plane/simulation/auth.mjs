// Simulates the chart's container `auth`: files/auth-start.sh and files/auth-haproxy.cfg.
// test/nodes/api-key.test.ts compares it with HAProxy.

/**
 * @typedef {import('./container.mjs').Container} Container
 * @typedef {import('./xerv.mjs').Answer} Answer
 * @typedef {Pick<import('node:http').IncomingMessage, 'method' | 'url' | 'headers'>} Request
 */

const OPEN_PATHS = ['/api/v1/health', '/api/v1/metrics'];
const MIN_KEY_LENGTH = 16;

/**
 * Where a container gets the API key; nothing unless it is the auth proxy.
 * @param {any} spec
 * @returns {{name: string, key: string} | undefined}
 */
export function keySourceOf({ name, env = [] }) {
  const variable = env.find((/** @type {any} */ one) => one.name === 'API_KEY');
  return name === 'auth' ? variable?.valueFrom?.secretKeyRef : undefined;
}

/**
 * How the container ends at its start, if it refuses the key.
 * @param {string} key
 * @returns {import('./container.mjs').Ending | undefined}
 */
export function refuseKey(key) {
  const mistake = findMistake(key);
  if (!mistake) return undefined;
  const lastOutput = `The API key ${mistake}. Put at least ${MIN_KEY_LENGTH} ASCII characters without spaces into its Secret.`;
  return { exitCode: 1, reason: 'Error', lastOutput, message: `${lastOutput}\n` };
}

/** @param {string} key */
function findMistake(key) {
  if (key === '') return 'is empty';
  if (/[^!-~]/.test(key)) return 'has a space, a line break or a character outside ASCII';
  return key.length < MIN_KEY_LENGTH ? `has fewer than ${MIN_KEY_LENGTH} characters` : undefined;
}

/**
 * @param {string} key
 * @param {Request} request
 * @returns {Answer | undefined} nothing if the request may continue to XERV
 */
export function refuseRequest(key, { method, url = '', headers }) {
  const [, bearer] = /^bearer +(.*)/i.exec(headers.authorization ?? '') ?? [];
  const isOpen = method === 'GET' && OPEN_PATHS.includes(url.replace(/\?.*/, ''));
  if (isOpen || bearer === key || headers['x-api-key'] === key) return undefined;
  const error = 'Send the API key in the header Authorization: Bearer or X-API-Key.';
  return { status: 401, body: { error } };
}

/**
 * What a pod answers at the port `http` of one of its containers.
 * @param {readonly Container[]} containers all of the pod
 * @param {Container} container
 * @param {Request} request
 * @param {string} sent its body
 * @returns {Answer}
 */
export function answerAt(containers, { apiKey, xerv }, request, sent) {
  if (apiKey === undefined) return xerv.answer(request, sent);
  const server = containers.find(({ spec, isRunning }) => spec.name === 'xerv' && isRunning);
  const down = { status: 503, body: { error: 'XERV does not answer.' } };
  return refuseRequest(apiKey, request) ?? server?.xerv.answer(request, sent) ?? down;
}
