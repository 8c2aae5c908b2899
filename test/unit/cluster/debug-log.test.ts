import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as z from 'zod/mini';
import { openApi } from '../../../src/cluster/api/connection.ts';
import { createDebugLog } from '../../../src/cluster/debug-log.ts';
import { createExec, streamLines } from '../../../src/cluster/process/exec.ts';
import { onWindows } from '../../support/platform.ts';
import { writeFakeProxy } from './fake-kubectl.ts';

function openLog() {
  const lines: string[] = [];
  const debug = createDebugLog((line) => lines.push(line));
  /** The lines of finished calls, without their times. */
  const calls = () =>
    lines
      .filter((line) => !line.endsWith('still running\n'))
      .map((line) => line.replace(/^debug +\d+\.\d{3}s +\d+ms {2}(.*)\n$/, '$1'));
  return { debug, lines, calls };
}

test('a line has the start, the duration and the result; a long call shows while it runs', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { debug, lines } = openLog();
  vi.advanceTimersByTime(250);
  const slow = debug.start(['helm', 'a b\nc']);
  const quick = debug.start(['GET', '/apis']);
  vi.advanceTimersByTime(100);
  quick('200 ok');
  vi.advanceTimersByTime(5_000);
  slow('exit 0');
  expect(lines).toEqual([
    'debug   0.250s   100ms  GET /apis -> 200 ok\n',
    'debug   0.250s  2000ms  helm "a b\\nc" -> still running\n',
    'debug   0.250s  5100ms  helm "a b\\nc" -> exit 0\n',
  ]);
});

test.each([
  ['oci://ci:can/ary@charts.example/xerv', 'oci://[secret]@charts.example/xerv'],
  ['https://canary@charts.example/x.tgz', 'https://[secret]@charts.example/x.tgz'],
  ['https://charts.example/x.tgz?sv=1&sig=canary', 'https://charts.example/x.tgz?[secret]'],
  ['--description=redis://:can?ary@redis:6379', '--description=redis://[secret]@redis:6379'],
  ['/api/v1/pods?labelSelector=a%3Db&limit=500', '/api/v1/pods?labelSelector=a%3Db&limit=500'],
])('%s shows as %s', (word, shown) => {
  const { debug, calls } = openLog();
  debug.start([word])('exit 0');
  expect(calls()).toEqual([`${shown} -> exit 0`]);
});

// It runs /bin/sh.
test.skipIf(onWindows)(
  'a program is logged with its exit status, but without input, output or environment',
  async () => {
    const { debug, calls } = openLog();
    const exec = createExec(debug);
    const options = { env: { TOKEN: 'canary' }, input: 'canary\n' };
    const script = 'read a; echo $a; echo $TOKEN >&2; exit 3';
    expect(await exec('/bin/sh', ['-c', script], options)).toMatchObject({ stdout: 'canary\n' });
    await exec('/missing/helm', [], options);
    await exec('/bin/sleep', ['9'], { ...options, timeoutMilliseconds: 10 });
    const stop = new AbortController();
    await streamLines('/bin/sh', ['-c', 'echo $TOKEN; exec /bin/sleep 9'], {
      ...options,
      debug,
      signal: stop.signal,
      onLine: () => stop.abort(),
      onStderr: () => {},
    });
    expect(calls()).toEqual([
      `/bin/sh -c "${script}" -> exit 3`,
      '/missing/helm -> not started: ENOENT',
      '/bin/sleep 9 -> timeout',
      '/bin/sh -c "echo $TOKEN; exec /bin/sleep 9" -> cancelled',
    ]);
  },
);

// Windows has no socket for kubectl proxy.
test.skipIf(onWindows)(
  'each attempt of a request is logged, without its body or the answer',
  async () => {
    const directory = await mkdtemp(join(tmpdir(), 'debug-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    const kubectl = await writeFakeProxy(
      directory,
      `response.statusCode = [503, 200, 422][count];
    answer({ kind: 'Status', reason: 'canary', message: 'Invalid value: "canary"' });`,
    );
    const { debug, calls } = openLog();
    const access = {
      kubeconfig: undefined,
      context: 'lab',
      server: undefined,
      impersonateUser: undefined,
      impersonateGroups: [],
      requestTimeoutMilliseconds: 15_000,
    };
    const api = openApi(access, { kubectl, exec: createExec(debug), env: {}, debug });
    onTestFinished(() => api.close());
    await api.get('/version', z.unknown());
    await api.post('/api/v1/secrets', { stringData: { url: 'canary' } }, z.unknown());
    expect(calls()).toEqual([
      expect.stringMatching(/kubectl proxy .* --context=lab -> serving$/),
      'GET /version -> 503 failed',
      'GET /version -> 200 ok',
      'POST /api/v1/secrets -> 422 invalid',
    ]);
  },
);
