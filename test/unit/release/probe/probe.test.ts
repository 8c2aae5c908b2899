import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { explainFault } from '../../../../src/release/probe/explain-fault.ts';
import { probeAddresses } from '../../../../src/release/probe/probe.ts';
import { stopTimers } from '../../../support/clock.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };

type Answer = readonly [status: number, body?: object | string, location?: string];

const healthy: Answer = [200, { service: 'xerv', status: 'healthy' }];
const running: Answer = [200, { status: 'running', uptime_seconds: 1, pipelines: { ids: [] } }];
const needsKey: Answer = [401, { error: 'Send the API key in the header X-API-Key.' }];
const unknownPath: Answer = [404, { error: { code: 'E000', message: 'Not found', status: 404 } }];

/** Starts a server on this machine. */
async function listen(handle: (request: IncomingMessage, response: ServerResponse) => void) {
  const requests: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    requests.push(request);
    handle(request, response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => void server.close().closeAllConnections();
  onTestFinished(close);
  const { port } = server.address() as AddressInfo;
  return { url: `http://localhost:${port}`, port, requests, close };
}

const serve = (health: Answer, status = health) =>
  listen(({ url }, response) => {
    const [code, body = '', location] = url?.endsWith('/health') ? health : status;
    response.writeHead(code, location ? { location } : {});
    response.end(typeof body === 'string' ? body : JSON.stringify(body));
  });

const probe = (urls: readonly string[], requiresApiKey = false, hasReadyPod = true) =>
  probeAddresses(
    { urls, withoutAddress: [], requiresApiKey, hasReadyPod },
    target,
    new AbortController().signal,
  );

const resultOf = async (url: string, requiresApiKey = false) =>
  (await probe([url], requiresApiKey)).results[0];

test('sends two GET requests below the address’s path, without credentials', async () => {
  const { url, requests } = await serve(healthy, needsKey);

  const result = await resultOf(`${url}/xerv`, true);

  expect(result).toMatchObject({ xerv: 'answers', access: 'key', isFault: false });
  expect(requests.map((one) => `${one.method} ${one.url}`).sort()).toEqual([
    'GET /xerv/api/v1/health',
    'GET /xerv/api/v1/status',
  ]);
  for (const { headers } of requests)
    expect(Object.keys(headers).sort()).toEqual(['accept', 'connection', 'host', 'user-agent']);
});

test('gives each address of a host more than Node’s 250 ms to connect', async () => {
  const connect = vi.spyOn(Socket.prototype, 'connect');
  onTestFinished(() => connect.mockRestore());
  await resultOf((await serve(healthy)).url);
  expect(connect.mock.calls.flat(2)[0]).toMatchObject({ autoSelectFamilyAttemptTimeout: 2000 });
});

test.each<[Answer]>([[[403]], [healthy]])('a 403 is only called refused: %j', async (health) => {
  const result = await resultOf((await serve(health, [403])).url);
  expect(result).toMatchObject({ access: 'login', isFault: false });
  expect(result?.message).toContain('this request was refused');
  expect(result?.message).not.toMatch(/login|nobody/);
});

test.each([
  ['/oauth2/start', 'login'],
  ['/Account/LogOn', 'login'],
  ['/start?SAMLRequest=a', 'login'],
  ['http://sso.localhost/', 'login'],
  ['/welcome', 'unknown'],
  ['/authors', 'unknown'],
  ['/lessons/blog-index', 'unknown'],
])('a redirect to %s means the access %s', async (location, access) => {
  const result = await resultOf((await serve([302, '', location])).url);
  expect(result).toMatchObject({ access, isFault: access !== 'login' });
});

test('an open API is a fault only if the pods require the key', async () => {
  const { url } = await serve(healthy, running);
  expect(await resultOf(url, false)).toMatchObject({ access: 'open', isFault: false });
  expect(await resultOf(url, true)).toMatchObject({ access: 'open', isFault: true });
});

test.each<[string, Answer, Answer, object]>([
  ['a password prompt', [401], [401], { xerv: 'unknown', access: 'login' }],
  ['an access rule', [403], [403], { xerv: 'unknown', access: 'login' }],
  ['a login page', [302, '', '/sign_in'], [302, '', '/sign_in'], { access: 'login' }],
  ['a login that spares the health path', healthy, [401], { xerv: 'answers', access: 'login' }],
  ['a route for the health path alone', healthy, [404], { xerv: 'answers', access: 'unknown' }],
])('%s is a result, not a fault', async (_, health, status, expected) => {
  const { url } = await serve(health, status);
  expect(await resultOf(url, true)).toMatchObject({ ...expected, isFault: false });
});

test.each<[string, Answer, string]>([
  ['the load balancer’s 404', [404, '404 page not found'], 'not-routed'],
  ['the load balancer’s 503', [503, 'no available server'], 'no-pod'],
  ['a gateway’s 500', [500], 'no-pod'],
  ['XERV’s own 404', unknownPath, 'path'],
  ['a request for the key at the health path', needsKey, 'path'],
  ['a web page', [200, '<html></html>'], 'other-application'],
  ['another health endpoint', [200, { status: 'healthy' }], 'other-application'],
  ['a site that has moved', [301, '', '/shop?token=a'], 'other-application'],
])('%s is a fault with its cause', async (_, answer, cause) => {
  const result = await resultOf(`${(await serve(answer)).url}/xerv`);
  expect(result).toMatchObject({ xerv: 'unreachable', cause, isFault: true });
  expect(JSON.stringify(result)).not.toContain('token');
});

test.each([404, 503])('without a ready pod, a %i is blamed on the pods', async (status) => {
  const { results } = await probe([(await serve([status])).url], false, false);
  expect(results).toMatchObject([
    { cause: 'no-pod', message: expect.stringContaining('no pod of XERV is ready') },
  ]);
});

test('follows a redirect to another port, but not to another host', async () => {
  const xerv = await serve(healthy, running);
  const redirectTo = (host: string) =>
    listen(({ url }, response) => {
      response
        .writeHead(302, { location: `http://user:password@${host}:${xerv.port}${url}` })
        .end();
    });

  expect(await resultOf((await redirectTo('127.0.0.1')).url)).toMatchObject({
    xerv: 'unknown',
    access: 'unknown',
    isFault: false,
  });
  expect(xerv.requests).toEqual([]);
  expect(await resultOf((await redirectTo('localhost')).url)).toMatchObject({ access: 'open' });
  expect(xerv.requests.map(({ headers }) => headers.authorization)).toEqual([undefined, undefined]);
});

test.each([
  ['kind-dev', /port-forward/],
  ['prod', /VPN/],
])('on %s, the advice for a closed port is %s', async (context, advice) => {
  const { url, close } = await serve(healthy);
  await close();
  const outside = { urls: [url], withoutAddress: [], requiresApiKey: false, hasReadyPod: true };

  const probed = await probeAddresses(
    outside,
    { ...target, context },
    new AbortController().signal,
  );

  expect(probed.results[0]?.next).toMatch(advice);
});

test('a closed port, and TLS on a port without it, give no connection', async () => {
  const { url, close } = await serve(healthy);
  const withoutTls = await resultOf(url.replace('http', 'https'));
  expect(withoutTls).toMatchObject({
    cause: 'connection',
    message: expect.stringContaining('TLS'),
  });
  close();
  expect(await resultOf(url)).toMatchObject({ cause: 'connection', isFault: true });
});

test('a silent server ends the probe after five seconds', async () => {
  const { url, requests } = await listen(() => {});
  const letPass = stopTimers();
  const result = resultOf(url);
  await vi.waitFor(() => expect(requests).toHaveLength(2), 30_000);
  letPass(5000);
  expect(await result).toMatchObject({
    cause: 'connection',
    message: expect.stringMatching(/in time/),
  });
});

test('an answer without an end is cut off', async () => {
  const { url } = await listen((_, response) => response.write('a'.repeat(100_000)));
  expect(await resultOf(url)).toMatchObject({ cause: 'other-application' });
});

test('a wildcard host, and no outside address, each give a note', async () => {
  expect(await probe(['https://*.localhost'])).toEqual({
    results: [],
    notes: [expect.stringContaining('names no single host')],
  });
  expect(await probe([])).toEqual({ results: [], notes: ['XERV has no outside address to test.'] });
});

// These errors are given, because a test asks no name server.
test.each([
  ['ENOTFOUND', 'name', 'does not resolve'],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'certificate', 'is not for localhost'],
  ['CERT_HAS_EXPIRED', 'certificate', 'has expired'],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', 'certificate', 'is not trusted'],
  ['CERT_NOT_YET_VALID', 'certificate', 'is not valid'],
])('%s is explained', (code, cause, words) => {
  const fault = explainFault(
    new URL('https://localhost'),
    { kind: 'error', code, message: '' },
    target,
    true,
  );
  expect(fault).toMatchObject({ cause, message: expect.stringContaining(words) });
});
