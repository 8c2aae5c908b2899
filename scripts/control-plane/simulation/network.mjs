import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { LAYOUT } from '../roles.mjs';
import { answerAt, keySourceOf } from './auth.mjs';
import { forward, succeed } from './streams.mjs';

/**
 * @typedef {import('./pod.mjs').Pod} Pod
 * @typedef {import('./container.mjs').Container} Container
 */

/** How long the API server tries to reach a machine that is off, in milliseconds. */
const DIAL_TIMEOUT = 30_000;

/**
 * Answers the API server in the name of every kubelet, at the port that the nodes name: it asks
 * for logs, and runs commands. The gateway to the pods has the same port.
 * @param {string} directory
 * @param {number} port
 * @param {Map<string, Pod>} pods
 */
export async function serveKubelets(directory, port, pods) {
  const [cert, key] = await Promise.all([
    readFile(LAYOUT.certificate(directory)),
    readFile(LAYOUT.key(directory)),
  ]);
  const read = (/** @type {import('node:http').IncomingMessage} */ request) => {
    const url = new URL(request.url ?? '', 'https://kubelet');
    const [, what, namespace, name, containerName] = url.pathname.split('/');
    const pod = [...pods.values()].find(
      ({ object: { metadata } }) => metadata.namespace === namespace && metadata.name === name,
    );
    const container = [...(pod?.containers ?? []), ...(pod?.initContainers ?? [])].find(
      ({ spec }) => spec.name === containerName,
    );
    return { url, what, pod, container };
  };
  const server = createSecureServer({ cert, key }, async (request, response) => {
    const { url, what, pod, container } = read(request);
    const earlier = Number(pod?.object.metadata.annotations?.['test.xerv.io/log-lines'] ?? 0);
    if (pod?.isFrozen) ignore(request.socket);
    else if (what === 'containerLogs' && container)
      await sendLog(container, earlier, url.searchParams, response);
    else response.writeHead(404).end('Nodes are simulated: they have logs and exec only.\n');
  });
  server.on('upgrade', (request, socket) => {
    const { url, pod, container } = read(request);
    if (pod?.isFrozen) {
      ignore(socket);
      return;
    }
    if (url.pathname.startsWith('/portForward/')) {
      // Whichever port kubectl asks for, it reaches the API.
      const api = pod?.containers.find(({ spec }) => apiPortOf(spec) !== undefined);
      if (pod && api) forward(socket, (connection) => serveApi(pod, api, connection));
      else socket.end('HTTP/1.1 501 Not Implemented\r\nContent-Length: 0\r\n\r\n');
      return;
    }
    const [program, ...args] = url.searchParams.getAll('command');
    succeed(url, socket, (input) =>
      pod && container && program === 'curl' ? runCurl(pod, container, args, input) : '',
    );
  });
  server.on('connect', createGateway(pods));
  server.listen(port, '127.0.0.1');
}

/**
 * A machine that is off refuses nothing, so its callers wait until they give up.
 * @param {import('node:stream').Duplex} connection
 */
function ignore(connection) {
  connection.on('error', () => {});
  setTimeout(() => connection.destroy(), DIAL_TIMEOUT).unref();
}

/**
 * @param {Container} container
 * @param {number} earlier made-up lines before a whole log
 * @param {URLSearchParams} options those of `kubectl logs`
 * @param {import('node:http').ServerResponse} response
 */
async function sendLog(container, earlier, options, response) {
  const isPrevious = options.get('previous') === 'true';
  const log = isPrevious ? container.previousLog : container.log;
  const why = whyNoLog(container.status, isPrevious);
  if (why) {
    response.writeHead(400).end(`container "${container.spec.name}" ${why}\n`);
    return;
  }
  const format = (/** @type {string} */ line) =>
    options.get('timestamps') === 'true' ? line : line.slice(line.indexOf(' ') + 1);
  if (earlier > 0 && !options.has('tailLines'))
    await pipeline(makeUpLog(earlier, format), response, { end: false }).catch(() => {});
  let sent = Math.max(0, log.length - Number(options.get('tailLines') ?? log.length));
  do {
    for (const line of log.slice(sent)) response.write(`${format(line)}\n`);
    sent = log.length;
    await sleep(options.get('follow') === 'true' ? 200 : 0);
  } while (options.get('follow') === 'true' && container.isRunning && response.writable);
  response.end();
}

/**
 * JSON lines of about 250 bytes, one millisecond apart, a hundred at a time.
 * @param {number} count
 * @param {(line: string) => string} format
 */
function* makeUpLog(count, format) {
  for (let first = 0; first < count; first += 100)
    yield Array.from({ length: Math.min(100, count - first) }, (_, index) => {
      const timestamp = new Date(Date.UTC(2025, 0) + first + index).toISOString();
      const url = 'http://xerv:8080/api/v1/pipelines/orders@v1';
      const fields = { pipeline_id: 'orders@v1', url, target: 'xerv_executor::scheduler' };
      const event = { timestamp, level: 'INFO', message: `Run ${first + index} done`, ...fields };
      return `${format(`${timestamp} ${JSON.stringify(event)}`)}\n`;
    }).join('');
}

/**
 * The kubelet finds a log by the container's id, which an evicted pod has often lost.
 * @param {any} status of the container
 * @param {boolean} isPrevious
 */
function whyNoLog({ state, lastState }, isPrevious) {
  const hasPrevious = Boolean(lastState.terminated?.containerID);
  if (isPrevious) return hasPrevious ? undefined : 'has not run before';
  if (state.running || state.terminated?.containerID || hasPrevious) return undefined;
  if (state.terminated || lastState.terminated) return 'is terminated';
  return state.waiting ? 'is waiting to start' : 'is not available';
}

/**
 * What curl prints in a container, where it reaches only its own pod.
 * @param {Pod} pod
 * @param {Container} container
 * @param {readonly string[]} args
 * @param {string} input
 */
function runCurl({ containers }, container, args, input) {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      silent: { type: 'boolean', short: 's' },
      'show-error': { type: 'boolean', short: 'S' },
      fail: { type: 'boolean', short: 'f' },
      header: { type: 'string', short: 'H' },
      globoff: { type: 'boolean', short: 'g' },
      'data-binary': { type: 'string' },
      noproxy: { type: 'string' },
      'write-out': { type: 'string', short: 'w' },
      request: { type: 'string', short: 'X' },
      data: { type: 'string', short: 'd' },
    },
  });
  const { pathname, port } = new URL(`http://${positionals[0]}`);
  const data = values['data-binary'] === '@-' ? input : values.data;
  const method = values.request ?? (data === undefined ? 'GET' : 'POST');
  const header = values.header === '@-' ? input : values.header;
  const [, name = '', value] = /^([^:]+): *(.*)/.exec(header ?? '') ?? [];
  const request = { method, url: pathname, headers: { [name.toLowerCase()]: value } };
  const listener = containers.find(({ spec }) => apiPortOf(spec) === Number(port)) ?? container;
  const answer = answerAt(containers, listener, request, data ?? '');
  return print(answer) + (values['write-out'] ?? '').replace('%{http_code}', `${answer.status}`);
}

/** @param {import('./xerv.mjs').Answer} answer */
function print({ body }) {
  return typeof body === 'string' ? body : JSON.stringify(body);
}

/**
 * Takes the connections that the API server makes for others, such as `kubectl get --raw` of a
 * proxy's path: those to pods end here, where XERV answers, and none leaves this machine.
 * @param {Map<string, Pod>} pods
 * @param {(port: number, host: string, onConnect: () => void) => import('node:stream').Duplex} [dial]
 * @returns {(request: {url?: string | undefined}, socket: import('node:stream').Duplex) => void} handles CONNECT
 */
export function createGateway(pods, dial = connect) {
  return ({ url = '' }, socket) => {
    const [host = '', port] = url.split(':');
    const accept = () => socket.write('HTTP/1.1 200 OK\r\n\r\n');
    const refuse = () => socket.end('HTTP/1.1 502 Bad Gateway\r\n\r\n');
    socket.on('error', () => {});
    if (['127.0.0.1', 'localhost'].includes(host)) {
      // The kubelets, and what tests serve.
      const target = dial(Number(port), '127.0.0.1', accept).on('error', refuse);
      socket.pipe(target).pipe(socket);
      return;
    }
    const pod = [...pods.values()].find(({ podIP }) => podIP === host);
    const container = pod?.containers.find(({ spec }) => apiPortOf(spec) === Number(port));
    if (pod?.isFrozen) {
      ignore(socket);
      return;
    }
    if (!pod || !container?.isRunning) {
      refuse();
      return;
    }
    accept();
    serveApi(pod, container, socket);
  };
}

/**
 * @param {Pod} pod
 * @param {Container} container
 * @param {import('node:stream').Duplex} connection
 */
function serveApi(pod, container, connection) {
  const server = createServer(async (request, response) => {
    // The connection may be older than the node's death.
    if (pod.isFrozen) {
      ignore(connection);
      return;
    }
    const answer =
      container.isRunning && answerAt(pod.containers, container, request, await text(request));
    if (!answer) {
      connection.destroy();
      return;
    }
    const type = typeof answer.body === 'string' ? 'application/yaml' : 'application/json';
    response.writeHead(answer.status, { 'content-type': type });
    response.end(print(answer));
  });
  server.emit('connection', connection);
}

/**
 * @param {any} container
 * @returns {number | undefined}
 */
function apiPortOf(container) {
  const { image, ports = [] } = container;
  const isXerv = /\/xerv(:[^/]*|@.*)?$/.test(image);
  if (!isXerv && keySourceOf(container) === undefined) return undefined;
  return ports.find((/** @type {any} */ { name }) => name === 'http')?.containerPort;
}
