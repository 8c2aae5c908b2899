// @module-tag slow
// @module-tag extended
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ensureCrateServer } from '../nodes/support/crate-server.ts';
import { eventually } from '../support/cluster.ts';
import { makeTestDirectory } from '../support/raw-chart.ts';
import {
  countStatuses,
  findFreePort,
  hasHaproxy,
  memoryLimit,
  peakMebibytesOf,
  send,
  startProxy,
} from './support/auth-proxy.ts';

const KEY = '0123456789abcdefXYZ';
const callers = 1900;
/** What containers get since containerd 2.0. XERV stops listening for good if it runs out. */
const openFiles = 1024;

describe.skipIf(!hasHaproxy)('the real XERV behind HAProxy, with 1,024 open files', () => {
  let program: string;
  beforeAll(async () => {
    program = await ensureCrateServer(console.log);
  }, 1_800_000);

  async function startPod() {
    const innerPort = await findFreePort();
    const script = `ulimit -n ${openFiles} && exec "$0" serve --host 127.0.0.1 --port ${innerPort}`;
    const cwd = await makeTestDirectory();
    const xerv = spawn('sh', ['-c', script, program], { cwd, stdio: 'ignore' });
    onTestFinished(() => void xerv.kill('SIGKILL'));
    const askXerv = () => send(innerPort, 'GET /api/v1/health');
    await eventually(() => askXerv().catch(() => undefined));

    const { port, child } = await startProxy(KEY, innerPort);
    // Each caller has a connection of its own, and keeps it.
    const agent = new Agent({ keepAlive: true, maxFreeSockets: callers });
    onTestFinished(() => {
      agent.destroy();
      child.kill();
    });

    /** Starts a request, which the test must end. The status 0 means that no answer came. */
    const call = (method: string, path: string) => {
      const options = { host: '127.0.0.1', port, agent, headers: { 'x-api-key': KEY } };
      const sent = request({ ...options, method, path, signal: AbortSignal.timeout(60_000) });
      const answer = once(sent, 'response').then(
        ([response]) => ({ status: response.resume().statusCode as number }),
        () => ({ status: 0 }),
      );
      return { sent: sent.on('error', () => {}), answer };
    };
    return { port, child, call, askXerv };
  }

  test('answers 1,900 callers at once, on guarded and open paths', async () => {
    const { call, askXerv } = await startPod();
    const paths = ['/api/v1/status', '/api/v1/health'];

    const calls = Array.from({ length: callers }, (_, index) =>
      call('GET', paths[index % 2] ?? ''),
    );
    for (const { sent } of calls) sent.end();

    const answers = await Promise.all(calls.map(({ answer }) => answer));
    expect(countStatuses(answers)).toEqual({ 200: callers });
    expect((await askXerv()).status).toBe(200);
  });

  test('passes its probes while 1,900 callers upload slowly, within the proxy’s memory', async () => {
    const { port, child, call, askXerv } = await startPod();

    const calls = Array.from({ length: callers }, () => call('POST', '/api/v1/pipelines'));
    // This fills the proxy's buffers of each caller.
    const noText = Buffer.alloc(50_000, 0xff);
    await Promise.all(calls.map(({ sent }) => new Promise((done) => sent.write(noText, done))));
    for (let probe = 0; probe < 3; probe += 1) {
      await sleep(1000);
      expect((await send(port, 'GET /api/v1/health')).status).toBe(200);
      expect((await askXerv()).status).toBe(200);
    }
    for (const { sent } of calls) sent.end();

    // XERV reads each upload, and refuses it because it is no text.
    const answers = await Promise.all(calls.map(({ answer }) => answer));
    expect(countStatuses(answers)).toEqual({ 400: callers });
    expect(await peakMebibytesOf(child)).toBeLessThan(memoryLimit);
  });
});
