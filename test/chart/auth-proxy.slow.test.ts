// @module-tag slow
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { get, type Server, type ServerResponse } from 'node:http';
import { connect } from 'node:http2';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { findApiKeyFault, minApiKeyLength } from '../../src/values/api-key.ts';
import { getNode } from '../../src/values/tree.ts';
import { makeTestDirectory } from '../support/raw-chart.ts';
import { render } from '../support/render.ts';
import { runCommand } from '../support/run-command.ts';
import { expectNoSecret } from '../support/secrets.ts';
import {
  type AuthProxy,
  close,
  countStatuses,
  type Headers,
  hasHaproxy,
  headOf,
  listen,
  openConnection,
  ownProxy,
  portOf,
  send,
  soon,
  spawnProxy,
  startProxy,
} from './support/auth-proxy.ts';

const KEY = '0123456789abcdefXYZ';
const withKey = { 'x-api-key': KEY };
const keyHeader = `x-api-key: ${KEY}`;

/** The script of a pod's probe or hook, with pod-specific text replaced. */
async function scriptAt(path: string, replacements: Record<string, string>): Promise<string> {
  const { podTemplate } = await render({ auth: { enabled: true }, shutdownDelaySeconds: 0 });
  const [index, ...keys] = path.split('.');
  const container = podTemplate.spec.containers[Number(index)];
  let script = String(getNode(container, [...keys, 'exec', 'command', 2]));
  for (const [text, replacement] of Object.entries(replacements)) {
    expect(script).toContain(text);
    script = script.replace(text, replacement);
  }
  return script;
}

describe.skipIf(!hasHaproxy)('HAProxy with the settings of the chart', () => {
  let xerv: Server;
  let proxy: AuthProxy;
  let stream: ServerResponse | undefined;

  beforeAll(async () => {
    xerv = await listen(async (request, response) => {
      const { url, headers, socket } = request;
      if (url === '/stream') {
        stream = response.writeHead(200, { 'content-type': 'text/event-stream' });
        return void stream.write('data: 1\n\n');
      }
      let bytes = 0;
      for await (const chunk of request) bytes += chunk.length;
      response.statusCode = Number(headers['x-status'] ?? 200);
      response.end(JSON.stringify({ url, headers, bytes, from: socket.remoteAddress }));
    });
    proxy = await startProxy(KEY, portOf(xerv));
  });

  afterAll(async () => {
    proxy.child.kill();
    await close(xerv);
  });

  const statusOf = async (line: string, headers?: Headers) =>
    (await send(proxy.port, line, headers)).status;

  test.each<Headers>([
    { authorization: `Bearer ${KEY}` },
    { authorization: `bearer  ${KEY}` },
    { 'X-API-Key': KEY },
    { authorization: 'Bearer of-a-login-in-front', ...withKey },
    { authorization: `Bearer ${KEY}`, 'x-api-key': 'old' },
  ])('lets %j in, and hides the key from XERV', async (headers) => {
    const body = 'x'.repeat(1_000_000);
    const { status, text } = await send(proxy.port, 'POST /api/v1/pipelines?a=b', headers, {
      body,
    });
    expect(status).toBe(200);
    expect(JSON.parse(text)).toMatchObject({ url: '/api/v1/pipelines?a=b', bytes: body.length });
    expectNoSecret(text, KEY);
  });

  test.each<Headers>([
    {},
    { 'x-api-key': '' },
    { authorization: '' },
    { authorization: 'Bearer' },
    { authorization: KEY },
    { authorization: `Digest ${KEY}` },
    { authorization: `Bearer ${KEY}x` },
    { 'x-api-key': KEY.slice(0, -1) },
    { 'x-api-key': KEY.toLowerCase() },
    { cookie: `x-api-key=${KEY}` },
    // Each header is one guess, however many it lists.
    { 'x-api-key': `wrong, ${KEY}` },
    { 'x-api-key': [KEY, 'wrong'] },
    { authorization: [`Bearer ${KEY}`, 'Bearer wrong'] },
  ])('answers %j with 401 and one line of JSON', async (headers) => {
    const answer = await send(proxy.port, 'GET /api/v1/pipelines', headers);
    expect(answer).toMatchObject({
      status: 401,
      headers: { 'content-type': 'application/json', 'www-authenticate': 'Bearer' },
      text: expect.stringMatching(/^.+\n$/),
    });
    expect(JSON.parse(answer.text).error).toContain('X-API-Key');
  });

  test.each(['/api/v1/health', '/api/v1/metrics'])(
    'GET %s is open, but nothing that resembles it',
    async (path) => {
      const { status, text } = await send(proxy.port, `GET ${path}?/../pipelines`);
      expect([status, JSON.parse(text).url]).toEqual([200, path]);
      const others = [
        ...['HEAD', 'POST', 'PUT', 'DELETE', 'OPTIONS'].map((method) => `${method} ${path}`),
        ...['/', 'x', '/../pipelines', '/%2e%2e/pipelines', '%2f..%2fpipelines', ';a', '%00'].map(
          (end) => `GET ${path}${end}`,
        ),
        ...['/', '/api/v1/pipelines/..', '/api/v1/pipelines?'].map(
          (start) => `GET ${start}${path}`,
        ),
        `GET ${path.toUpperCase()}`,
        `GET /api/v1/pipelines?x-api-key=${KEY}`,
      ];
      for (const line of others) expect([line, await statusOf(line)]).toEqual([line, 401]);
    },
  );

  test.each([
    ['GET /api/v1/pipelines', 401],
    ['GET /api/v1/health', 200],
  ])('requires the key for each request, and closes after %s without it', async (line, status) => {
    const keyed = headOf('GET /api/v1/pipelines', keyHeader);
    // A caller that never reads could otherwise pile up answers.
    const { socket, statuses } = openConnection(proxy.port, keyed + headOf(line).repeat(3));
    await expect.poll(() => socket.closed, soon).toBe(true);
    expect(statuses()).toEqual([200, status]);
  });

  test('refuses HTTP/2, as XERV does', async () => {
    const session = connect(`http://127.0.0.1:${proxy.port}`).on('error', () => {});
    onTestFinished(() => session.destroy());
    const sent = session.request({ ':path': '/api/v1/health' });
    await expect(once(sent, 'response')).rejects.toThrow('Protocol error');
  });

  test.each([
    ['a body', 'content-length: 5', ''],
    ['a chunked body', 'transfer-encoding: chunked', ''],
    ['a body after 100 Continue', 'content-length: 5\r\nexpect: 100-continue', ''],
    ['more than a buffer', 'content-length: 1000000', 'x'.repeat(30_000)],
  ])('does not wait for %s from a caller without the key', async (_, header, start) => {
    const lines = ['GET /api/v1/health', 'GET /api/v1/metrics', 'POST /api/v1/pipelines'];
    const callers = lines.map((line) => openConnection(proxy.port, headOf(line, header) + start));
    await expect
      .poll(() => callers.flatMap(({ statuses }) => statuses()), soon)
      .toEqual([401, 401, 401]);
  });

  test('passes a body to an open path if it comes with the key', async () => {
    const headers = { ...withKey, 'content-length': '5' };
    const { status, text } = await send(proxy.port, 'GET /api/v1/health', headers, {
      body: 'hello',
    });
    expect(status).toBe(200);
    // From this address, the request takes none of the probe's places.
    expect(JSON.parse(text)).toMatchObject({ bytes: 5, from: '127.0.0.1' });
  });

  test('answers a health check that announces an empty body, or stops sending', async () => {
    const health = headOf('GET /api/v1/health', 'content-length: 0');
    const { socket, statuses } = openConnection(proxy.port, health);
    socket.end();
    await expect.poll(statuses, soon).toEqual([200]);
  });

  test('waits for a slow caller, and for its chunked upload after 100 Continue', async () => {
    const headers = [keyHeader, 'transfer-encoding: chunked', 'expect: 100-continue'];
    const head = headOf('POST /api/v1/pipelines', ...headers);
    const { socket, statuses } = openConnection(proxy.port, head.slice(0, 10));
    // A crowded proxy would not wait this long.
    await sleep(700);
    socket.write(head.slice(10));
    await expect.poll(statuses, soon).toEqual([100]);
    socket.write(`${`10000\r\n${'x'.repeat(0x10000)}\r\n`.repeat(16)}0\r\n\r\n`);
    await expect.poll(statuses, soon).toEqual([100, 200]);
  });

  test('gives a stalled upload none of XERV’s places', async () => {
    const { port } = await ownProxy(KEY, portOf(xerv));
    const head = headOf('POST /', keyHeader, 'content-length: 5', 'expect: 100-continue');
    const uploads = Array.from({ length: 210 }, () => openConnection(port, head));
    await expect
      .poll(() => uploads.flatMap(({ statuses }) => statuses()), soon)
      .toEqual(uploads.map(() => 100));
    expect((await send(port, 'GET /api/v1/status', withKey)).status).toBe(200);
  });

  test('requests without the key neither use up the rate limit nor fail the probe', async () => {
    const from = async (line: string, headers?: Headers) =>
      JSON.parse((await send(proxy.port, line, headers)).text).from;
    expect(await from('GET /api/v1/status', withKey)).toBe('127.0.0.1');
    expect(await from('GET /api/v1/health')).toBe('127.0.0.2');
    expect(await statusOf('GET /api/v1/health', { 'x-status': '429' })).toBe(200);
    expect(await statusOf('GET /api/v1/health', { 'x-status': '500' })).toBe(500);
    expect(await statusOf('GET /api/v1/metrics', { 'x-status': '429' })).toBe(429);
  });

  test('forwards each stream event at once, and ends the stream when the caller disconnects', async () => {
    const request = get(`http://127.0.0.1:${proxy.port}/stream`, { headers: withKey });
    const [response] = await once(request, 'response');
    expect(String(await once(response, 'data'))).toBe('data: 1\n\n');
    stream?.write('data: 2\n\n');
    expect(String(await once(response, 'data'))).toBe('data: 2\n\n');
    response.destroy();
    await once(stream as ServerResponse, 'close');
  });

  test('accepts a cookie of 18 KB', async () => {
    const cookie = `session=${'x'.repeat(18_000)}`;
    expect(await statusOf('GET /api/v1/status', { ...withKey, cookie })).toBe(200);
  });

  test('lets callers wait while XERV is busy, but not the probe', async () => {
    const held: ServerResponse[] = [];
    let isBusy = true;
    const busy = await listen(({ url }, response) => {
      if (isBusy && url !== '/api/v1/health') held.push(response);
      else response.end();
    });
    onTestFinished(() => close(busy));
    const { port } = await ownProxy(KEY, portOf(busy));

    const answers = Promise.all([
      ...Array.from({ length: 250 }, () => send(port, 'GET /api/v1/status', withKey)),
      ...Array.from({ length: 50 }, () => send(port, 'GET /api/v1/metrics')),
    ]);
    // If the test fails early, the requests end in errors that say nothing more.
    answers.catch(() => {});
    await expect.poll(() => held.length, { timeout: 20_000 }).toBeGreaterThanOrEqual(220);
    expect((await send(port, 'GET /api/v1/health')).status).toBe(200);
    expect(held.length).toBe(220);

    isBusy = false;
    for (const response of held) response.end();
    expect(countStatuses(await answers)).toEqual({ 200: 300 });
    // Idle connections take XERV's open files, too.
    const countConnections = promisify(busy.getConnections.bind(busy));
    await expect.poll(() => countConnections()).toBeLessThanOrEqual(121);
  });

  test('logs nothing, so the key cannot leak', () => {
    expect(proxy.output()).toBe('');
  });

  test.each([
    undefined,
    '',
    ' \n',
    ' '.repeat(40),
    `${'k'.repeat(minApiKeyLength - 1)}\n`,
    `${KEY} ${KEY}`,
    `${KEY}\n${KEY}`,
    `${KEY}é`,
  ])('refuses to start with the key %j, as the checks predict', async (key) => {
    const { ended, output } = await spawnProxy(key, portOf(xerv));
    expect(await ended).toBe(1);
    expect(output()).toContain(`The API key ${findApiKeyFault(key ?? '')}.`);
    expectNoSecret(output(), 'kkk', '0123');
  });

  test.each([`${KEY}\n`, ` ${KEY}\r\n`, 'k'.repeat(minApiKeyLength), `a,b"c'$(d)\`e\\%[f]#*=`])(
    'starts with the key %j',
    async (key) => {
      expect(findApiKeyFault(key)).toBeUndefined();
      const { port } = await ownProxy(key, portOf(xerv));
      for (const headers of [
        { authorization: `Bearer ${key.trim()}` },
        { 'x-api-key': key.trim() },
      ])
        expect((await send(port, 'GET /', headers)).status).toBe(200);
    },
  );

  const hasIpv6 = networkInterfaces().lo?.some(({ address }) => address === '::1');
  test.skipIf(!hasIpv6)('listens on both families with the host ::', async () => {
    const { port } = await ownProxy(KEY, portOf(xerv), '::');
    for (const host of ['::1', '127.0.0.1'])
      expect((await send(port, 'GET /', withKey, { host })).status).toBe(200);
  });

  test('serves until XERV has stopped, and then stops', async () => {
    const stopping = await listen((_, response) => response.end());
    const { port, child, ended } = await ownProxy(KEY, portOf(stopping));
    const waiting = join(await makeTestDirectory(), 'waiting');
    const script = await scriptAt('1.lifecycle.preStop', {
      '; done;': `; touch '${waiting}'; done;`,
      ':46A0 ': `:${portOf(stopping).toString(16).toUpperCase().padStart(4, '0')} `,
      '-USR1 1': `-USR1 ${child.pid}`,
    });
    const hook = runCommand('sh', ['-c', script]);
    await expect.poll(() => existsSync(waiting), { timeout: 30_000 }).toBe(true);
    expect((await send(port, 'GET /', withKey)).status).toBe(200);
    await close(stopping);
    expect([(await hook).code, await ended]).toEqual([0, 0]);
  });
});

test.skipIf(process.platform === 'win32')(
  'the liveness probe passes while XERV is busy, and fails once it is gone',
  async () => {
    let status: number | undefined;
    const xerv = await listen((_, response) => status && response.writeHead(status).end());
    const address = { '127.0.0.1:18080': `127.0.0.1:${portOf(xerv)}` };
    const passes = async (probe: string) =>
      (await runCommand('sh', ['-c', await scriptAt(`0.${probe}`, address)])).code === 0;
    expect(await passes('livenessProbe')).toBe(true);
    status = 429;
    expect([await passes('livenessProbe'), await passes('startupProbe')]).toEqual([true, false]);
    status = 200;
    expect(await passes('startupProbe')).toBe(true);
    await close(xerv);
    expect([await passes('livenessProbe'), await passes('startupProbe')]).toEqual([false, false]);
  },
);
