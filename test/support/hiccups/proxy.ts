import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { Agent, request as httpsRequest } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { LAYOUT } from '../../../scripts/control-plane/roles.mjs';
import { eventually, type SharedCluster } from '../cluster.ts';
import { gatewayWords } from '../memory/api.ts';

/**
 * What the proxy does to one request:
 * - `outage`: passes it on, then cuts all connections and refuses new ones.
 * - `cut`: cuts all connections instead.
 * - `lost`: passes it on, but answers that etcd has timed out.
 * - `refused`: gives that answer without passing it on.
 * - `hang`: passes it on, but answers neither it nor the requests that follow.
 * - `gateway STATUS`: answers it and all that follow with that status, in words that the program does not know.
 */
export type Way = 'outage' | 'cut' | 'lost' | 'refused' | 'hang' | `gateway ${number}`;

export const gatewayWays = [500, 502, 503, 504].map((status): Way => `gateway ${status}`);

export interface Disturbance {
  readonly way: Way;
  /** One of the proxy's `requests`, such as `helm PUT secrets/sh.helm.release.v1.xerv.v1 #1`. */
  readonly at: string;
  /** An outage, a hang or a gateway's answers last until this ends. The default is eight seconds. */
  readonly meanwhile?: () => Promise<unknown>;
  /** Set for a proxy that cuts every upgraded connection, and so every `kubectl exec`. */
  readonly cutsExec?: true;
}

/** helm repeats a request by itself after "etcdserver: leader changed", but not after this. */
const timedOut = JSON.stringify({
  apiVersion: 'v1',
  kind: 'Status',
  status: 'Failure',
  code: 500,
  message: 'etcdserver: request timed out',
});

/** Starts an HTTPS proxy on loopback with the cluster's own certificate, and writes a kubeconfig for it. */
export async function startProxy(
  cluster: SharedCluster,
  { namespace, directory }: { readonly namespace: string; readonly directory: string },
  disturbance?: Disturbance,
) {
  const home = dirname(dirname(cluster.kubeconfigs.admin));
  const cert = await readFile(LAYOUT.certificate(home));
  const key = await readFile(LAYOUT.key(home));
  const upstream = { host: '127.0.0.1', port: Number(new URL(cluster.server).port), ca: cert };
  const agent = new Agent({ keepAlive: true });
  const server = createSecureServer({ cert, key, allowHTTP1: true });
  const sockets = new Set<Socket>();
  const requests: string[] = [];
  const { meanwhile = () => sleep(8000) } = disturbance ?? {};
  let isSilent = false;
  let isClosed = false;
  let gatewayStatus: number | undefined;

  const cutAll = () => {
    for (const socket of sockets) socket.destroy();
  };
  async function goAway() {
    server.close();
    cutAll();
    await meanwhile();
    // An outgoing connection of another test may hold the port for a moment.
    if (!isClosed) await eventually(() => once(server.listen(port, '127.0.0.1'), 'listening'));
  }
  async function fallSilent() {
    isSilent = true;
    await meanwhile();
    isSilent = false;
    cutAll();
  }

  async function answerAsGateway(way: Way) {
    gatewayStatus = Number(way.split(' ')[1]);
    await meanwhile();
    gatewayStatus = undefined;
  }

  /** Notes each write, and the first read of each path. */
  function wayFor(request: IncomingMessage | Http2ServerRequest): Way | undefined {
    const name = nameOf(request, namespace);
    if (!name) return undefined;
    const count = requests.filter((known) => known.startsWith(`${name} #`)).length + 1;
    if (isRead(name) && count > 1) return undefined;
    requests.push(`${name} #${count}`);
    return requests.at(-1) === disturbance?.at ? disturbance?.way : undefined;
  }

  async function pass(request: Http2ServerRequest, response: Http2ServerResponse) {
    const body = await buffer(request);
    if (isSilent) return;
    const way = gatewayStatus ? undefined : wayFor(request);
    if (way?.startsWith('gateway')) void answerAsGateway(way);
    if (gatewayStatus)
      return void response
        .writeHead(gatewayStatus, { 'content-type': 'text/plain' })
        .end(gatewayWords);
    const timeOut = () =>
      void response.writeHead(500, { 'content-type': 'application/json' }).end(timedOut);
    if (way === 'cut') return cutAll();
    if (way === 'refused') return timeOut();

    const { method, url: path } = request;
    const sent = httpsRequest({ ...upstream, agent, method, path, headers: headersOf(request) });
    const [answer] = (await once(sent.on('error', ignore).end(body), 'response')) as [
      IncomingMessage,
    ];
    if (way === 'lost') return timeOut();
    if (way === 'hang') return fallSilent();
    response.writeHead(answer.statusCode ?? 502, headersOf(answer));
    if (way !== 'outage') return void answer.on('error', ignore).pipe(response);

    response.end(await buffer(answer));
    // The answer needs a moment to arrive, and no later request may slip through meanwhile.
    isSilent = true;
    await sleep(50);
    isSilent = false;
    await goAway();
  }

  /** `kubectl exec` upgrades its connection. */
  function tunnel(request: IncomingMessage, socket: Socket) {
    socket.on('error', ignore);
    if (isSilent) return;
    if (gatewayStatus)
      return void socket.end(
        `HTTP/1.1 ${gatewayStatus} Away\r\ncontent-length: ${gatewayWords.length}\r\n\r\n${gatewayWords}`,
      );
    if (disturbance?.cutsExec) return void socket.destroy();
    if (wayFor(request) === 'cut') return cutAll();
    const headers = request.rawHeaders.map((text, index) => text + (index % 2 ? '\r\n' : ': '));
    const passed = connect(upstream).on('error', ignore);
    passed.write(`${request.method} ${request.url} HTTP/1.1\r\n${headers.join('')}\r\n`);
    socket.once('close', () => passed.destroy());
    socket.pipe(passed).pipe(socket);
  }

  server.on('connection', (socket: Socket) =>
    sockets.add(socket.once('close', () => sockets.delete(socket))),
  );
  server.on('request', (request, response) =>
    pass(request, response).catch(() => response.destroy()),
  );
  server.on('upgrade', tunnel);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;

  const kubeconfig = join(directory, 'kubeconfig');
  const direct = await readFile(cluster.kubeconfigs.admin, 'utf8');
  await writeFile(kubeconfig, direct.replace(cluster.server, `https://127.0.0.1:${port}`), {
    mode: 0o600,
  });
  return {
    kubeconfig,
    requests,
    close() {
      isClosed = true;
      server.close();
      cutAll();
      agent.destroy();
    },
  };
}

export const isRead = (request: string): boolean => request.includes(' GET ');

/** A cut connection raises errors on both of its ends. */
const ignore = () => {};

/** Names a request the same in every run. It leaves out dry runs, and our own requests outside the namespace. */
function nameOf(
  { method, url = '', headers }: IncomingMessage | Http2ServerRequest,
  namespace: string,
): string | undefined {
  const sender = /^helm/i.test(headers['user-agent'] ?? '') ? 'helm' : 'we';
  const [outside, inside] = url.replace(/\?.*/, '').split(`/namespaces/${namespace}/`);
  const path = sender === 'helm' ? (inside ?? outside) : inside;
  if (!path || url.includes('dryRun=')) return undefined;
  const stable = path.replace(/^(pods|replicasets|controllerrevisions)\/[^/]+/, '$1/NAME');
  return `${sender} ${method} ${stable}`;
}

/** HTTP/1.1 and HTTP/2 each refuse some headers of the other. */
const headersOf = ({ headers }: IncomingMessage | Http2ServerRequest) =>
  Object.fromEntries(
    Object.entries(headers).filter(
      ([name]) => !/^(?::|(?:host|connection|keep-alive|transfer-encoding)$)/.test(name),
    ),
  );
