// @module-tag slow
import { once } from 'node:events';
import { type RequestListener, request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  close,
  countStatuses,
  hasHaproxy,
  headOf,
  listen,
  memoryLimit,
  openConnection,
  ownProxy,
  peakMebibytesOf,
  portOf,
  soon,
} from './support/auth-proxy.ts';

type Caller = ReturnType<typeof openConnection>;

const KEY = '0123456789abcdefXYZ';
const keyHeader = `x-api-key: ${KEY}`;
const withKey = headOf('GET /api/v1/status', keyHeader);
const stalled = `GET / HTTP/1.1\r\ncookie: ${'x'.repeat(15_000)}`;
/** Fills both of the proxy's buffers. */
const upload = headOf('POST /', keyHeader, 'content-length: 99999') + 'x'.repeat(50_000);
/** More connections than the proxy holds. */
const tooMany = 3000;
/** Stands for the status of a caller that gets no answer. */
const dropped = 0;

const answerAtOnce: RequestListener = (sent, response) =>
  sent.resume().on('end', () => response.end());

const isDone = ({ statuses, socket }: Caller) => statuses().length > 0 || socket.closed;

/** Waits until each caller has an answer or is dropped, and counts the statuses. */
async function outcomeOf(callers: readonly Caller[]): Promise<Record<number, number>> {
  await expect.poll(() => callers.every(isDone), { timeout: 40_000 }).toBe(true);
  return countStatuses(callers.map(({ statuses }) => ({ status: statuses()[0] ?? dropped })));
}

/** Starts the proxy before a stand-in for XERV, which always answers the probe. */
async function startPod(handle = answerAtOnce) {
  const xerv = await listen((sent, response) =>
    sent.url === '/api/v1/health' ? response.end() : handle(sent, response),
  );
  onTestFinished(() => close(xerv));
  const { port, child } = await ownProxy(KEY, portOf(xerv));
  const open = (count: number, text: string) =>
    Array.from({ length: count }, () => openConnection(port, text));

  return {
    xerv,
    port,
    open,
    /** Callers with the key that pause for longer than a crowded proxy waits. */
    async callSlowly(count: number, { start = 10, pause = 800 } = {}) {
      const callers = open(count, withKey.slice(0, start));
      await sleep(pause);
      for (const { socket } of callers) socket.write(withKey.slice(start));
      return outcomeOf(callers);
    },
    async expectHealthy() {
      const probe = openConnection(port, headOf('GET /api/v1/health'));
      await expect.poll(probe.statuses, soon).toEqual([200]);
      expect(await peakMebibytesOf(child)).toBeLessThan(memoryLimit);
    },
  };
}

describe.skipIf(!hasHaproxy)('HAProxy with room for its callers', () => {
  test('serves 1,900 callers at once', { tags: 'extended' }, async () => {
    const { open, expectHealthy } = await startPod();
    const callers = open(1900, withKey);
    await expectHealthy();
    expect(await outcomeOf(callers)).toEqual({ 200: 1900 });
  });

  test('serves 1,900 callers that connect long before they send', {
    tags: 'extended',
  }, async () => {
    const { callSlowly, expectHealthy } = await startPod();
    expect(await callSlowly(1900, { start: 0, pause: 3000 })).toEqual({ 200: 1900 });
    await expectHealthy();
  });

  test('serves slow callers while 1,500 without the key stall', async () => {
    const { open, callSlowly, expectHealthy } = await startPod();
    open(1500, stalled);
    await expectHealthy();
    expect(await callSlowly(40)).toEqual({ 200: 40 });
  });

  test('serves slow callers and a WebSocket after 3,000 that keep their connection', async () => {
    const { xerv, port, open, callSlowly, expectHealthy } = await startPod();
    // Load balancers fill their pools bit by bit.
    for (let count = 0; count < tooMany; count += 500)
      expect(await outcomeOf(open(500, withKey))).toEqual({ 200: 500 });
    // These lift the count above the number of connections that may idle.
    open(600, stalled);
    await expectHealthy();

    const upgrade = { connection: 'upgrade', upgrade: 'websocket' };
    // HAProxy verifies the handshake. This is the example from RFC 6455.
    const [challenge, proof] = ['dGhlIHNhbXBsZSBub25jZQ==', 's3pPLMBiTxaQ9kYGzzhZRbK+xOo='];
    const accepted = [
      'HTTP/1.1 101 Switching Protocols',
      'connection: upgrade',
      'upgrade: websocket',
      `sec-websocket-accept: ${proof}`,
    ];
    xerv.on('upgrade', (_, socket) => socket.end(`${accepted.join('\r\n')}\r\n\r\n`));
    const headers = { ...upgrade, 'sec-websocket-key': challenge, 'x-api-key': KEY };
    const sent = request({ host: '127.0.0.1', port, headers, agent: false }).end();
    onTestFinished(() => void sent.destroy());
    const [answer] = await Promise.race([once(sent, 'upgrade'), once(sent, 'response')]);
    expect([answer.statusCode, answer.headers.connection]).toEqual([101, 'upgrade']);
    expect(await callSlowly(40)).toEqual({ 200: 40 });
  });

  test('waits longer for an upload than for headers', async () => {
    const { port } = await startPod();
    const uploads = [
      { header: 'content-length: 2', start: 'x', rest: 'x' },
      { header: 'transfer-encoding: chunked', start: '1\r\nx\r\n', rest: '0\r\n\r\n' },
    ].map(({ header, start, rest }) => ({
      ...openConnection(port, headOf('POST /', keyHeader, header) + start),
      rest,
    }));
    await sleep(1000);
    expect(await outcomeOf([openConnection(port, stalled)])).toEqual({ 408: 1 });

    for (const { socket, rest } of uploads) socket.write(rest);
    expect(await outcomeOf(uploads)).toEqual({ 200: 2 });
  });
});

describe.skipIf(!hasHaproxy)('HAProxy with more callers than its memory holds', () => {
  test.each([
    ['send nothing', ''],
    ['stop within their headers', stalled],
    ['hold back a body', headOf('POST /', 'content-length: 5')],
    ['stay after an answer', headOf('GET /')],
  ])('answers the probe and the key after callers without it that %s', async (_, text) => {
    const { open, expectHealthy } = await startPod();
    const crowd = open(tooMany, text);

    // A busy machine needs seconds to send all of that. A 408 would show only that the usual time limit works.
    const countClosed = () =>
      crowd.filter(({ socket, statuses }) => socket.closed && !statuses().includes(408)).length;
    await expect.poll(countClosed, { timeout: 40_000 }).toBeGreaterThan(0);
    await expectHealthy();
    expect(await outcomeOf(open(40, withKey))).toEqual({ 200: 40 });
  });

  test.each([
    ['wait for XERV', withKey, 503],
    ['hold back a body', headOf('POST /', keyHeader, 'content-length: 5'), dropped],
  ])('keeps the probe’s connection from callers that %s', async (_, text, refusal) => {
    const { open, expectHealthy } = await startPod(() => {});
    const crowd = open(tooMany, text);

    await expect.poll(() => crowd.some(isDone), soon).toBe(true);
    await expectHealthy();
    const refused = crowd.filter(isDone);
    expect(await outcomeOf(refused)).toEqual({ [refusal]: refused.length });
  });

  test('stays within its memory while uploads wait and others stall', async () => {
    const { open, expectHealthy } = await startPod(() => {});
    const uploads = open(tooMany, upload);
    await expect.poll(() => uploads.filter(isDone).length, soon).toBeGreaterThanOrEqual(1000);
    await outcomeOf(open(400, stalled));
    await expectHealthy();
  });

  test('serves the callers that fit, and answers the rest', { tags: 'extended' }, async () => {
    const { open, expectHealthy } = await startPod((_, response) => {
      setTimeout(() => response.end(), 200);
    });
    const callers = open(tooMany, withKey);
    await expectHealthy();

    const { 200: served = 0, 503: refused = 0 } = await outcomeOf(callers);
    expect(served).toBeGreaterThan(2000);
    expect(served + refused).toBe(tooMany);
  });
});
