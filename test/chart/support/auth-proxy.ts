import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type RequestListener, request, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { onTestFinished } from 'vitest';
import { eventually } from '../../support/cluster.ts';
import { render } from '../../support/render.ts';

/** Debian puts haproxy where only root's PATH looks. */
const PATH = `${process.env.PATH}:/usr/sbin`;

export const hasHaproxy =
  process.platform === 'linux' && spawnSync('haproxy', ['-v'], { env: { PATH } }).status === 0;

export const portOf = (server: Server): number => (server.address() as AddressInfo).port;

export async function listen(handle?: RequestListener): Promise<Server> {
  const server = createServer({ maxHeaderSize: 65_536 }, handle).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return server;
}

export async function close(server: Server): Promise<void> {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
}

export async function findFreePort(): Promise<number> {
  const free = await listen();
  const port = portOf(free);
  await close(free);
  return port;
}

export interface AuthProxy {
  readonly port: number;
  readonly child: ChildProcess;
  /** Its exit code. */
  readonly ended: Promise<number | null>;
  readonly output: () => string;
}

/** Runs the rendered command of the container `auth` as a plain process, in front of a port. */
export async function spawnProxy(
  key: string | undefined,
  innerPort: number,
  host = '127.0.0.1',
): Promise<AuthProxy> {
  const { podTemplate } = await render({ auth: { enabled: true } });
  const [shell = '', ...args] = podTemplate.spec.containers[1]?.command ?? [];
  const port = await findFreePort();
  const addresses = { LISTEN_ADDRESS: `${host}:${port}`, XERV_ADDRESS: `127.0.0.1:${innerPort}` };
  const child = spawn(shell, args, { env: { PATH, API_KEY: key, ...addresses } });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => {
      output += chunk;
    });
  const ended = once(child, 'close').then(() => child.exitCode);
  return { port, child, ended, output: () => output };
}

/** Starts the proxy, and waits until it responds. */
export async function startProxy(...args: Parameters<typeof spawnProxy>): Promise<AuthProxy> {
  const proxy = await spawnProxy(...args);
  await eventually(() => send(proxy.port, 'GET /').catch(() => undefined));
  return proxy;
}

/** Starts a proxy for one test. */
export async function ownProxy(...args: Parameters<typeof startProxy>): Promise<AuthProxy> {
  const proxy = await startProxy(...args);
  onTestFinished(() => void proxy.child.kill());
  return proxy;
}

/** Ends before the 10 seconds after which the proxy drops a caller with unfinished headers. */
export const soon = { timeout: 8000 };

/** The default limit in auth.resources, in MiB. */
export const memoryLimit = 128;

export async function peakMebibytesOf({ pid }: ChildProcess): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) / 1024;
}

export type Headers = Readonly<Record<string, string | string[]>>;

/** Sends a request such as `GET /path` as it is written: fetch would tidy up the path. */
export async function send(
  port: number,
  line: string,
  headers: Headers = {},
  { host = '127.0.0.1', body = '' } = {},
) {
  const [method, path] = line.split(' ');
  const sent = request({ host, port, method, path, headers, agent: false }).end(body);
  const [response] = await once(sent, 'response');
  let text = '';
  for await (const chunk of response) text += chunk;
  return { status: response.statusCode as number, headers: response.headers as Headers, text };
}

/** The start of a request, up to its body. */
export const headOf = (line: string, ...headers: string[]): string =>
  [`${line} HTTP/1.1`, 'host: xerv', ...headers, '', ''].join('\r\n');

/** Writes a text to a new connection, which stays open until the proxy closes it or the test ends. */
export function openConnection(port: number, text: string) {
  const socket = connect(port, '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  let received = '';
  socket.on('data', (chunk) => {
    received += chunk;
  });
  // A reset is one of the ways in which the proxy closes a connection.
  socket.on('error', () => {}).write(text);
  return {
    socket,
    /** The status of each answer so far. */
    statuses: () => [...received.matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, code]) => Number(code)),
  };
}

/** How many answers have each status. */
export function countStatuses(answers: readonly { status: number }[]): Record<number, number> {
  const counts: Record<number, number> = {};
  for (const { status } of answers) counts[status] = (counts[status] ?? 0) + 1;
  return counts;
}
