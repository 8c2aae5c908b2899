import { mkdir, mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import * as z from 'zod/mini';
import { type ConnectionDependencies, openApi } from '../../../../src/cluster/api/connection.ts';
import { createDebugLog } from '../../../../src/cluster/debug-log.ts';
import { createExec } from '../../../../src/cluster/process/exec.ts';
import type { Api, ClusterAccess } from '../../../../src/cluster/types.ts';
import { stopTimers } from '../../../support/clock.ts';
import { eventually } from '../../../support/cluster.ts';
import { noSocket } from '../../../support/no-socket.ts';
import { findProcesses } from '../../../support/processes.ts';
import { writeFakeKubectl, writeFakeProxy } from '../fake-kubectl.ts';

const anything = z.looseObject({});
const limit = 30_000;
const access: ClusterAccess = {
  kubeconfig: undefined,
  context: 'work',
  server: 'https://office:6443',
  impersonateUser: undefined,
  impersonateGroups: [],
  requestTimeoutMilliseconds: limit,
};

describe.skipIf(process.platform === 'win32')('the connection', () => {
  let directory: string;
  let temporaryDirectory: string;
  const open: Api[] = [];
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'connection-'));
    temporaryDirectory = join(directory, 't');
    await mkdir(temporaryDirectory);
  });
  afterEach(async () => {
    vi.useRealTimers();
    await Promise.all(open.splice(0).map((api) => api.close()));
    await rm(directory, { recursive: true });
  });

  const connect = async (
    kubectl: string,
    more: Partial<ClusterAccess & ConnectionDependencies> = {},
  ): Promise<Api> => {
    const api = openApi(
      { ...access, ...more },
      { kubectl, exec: createExec(), env: { PATH: process.env.PATH }, temporaryDirectory, ...more },
    );
    open.push(api);
    return api;
  };

  test('puts its socket into a private directory, and removes it', async () => {
    const kubectl = await writeFakeProxy(directory, 'answer({ socket })');
    const api = await connect(kubectl);
    const answer = await api.get('/version', z.object({ socket: z.string() }));
    if (!answer.ok) throw new Error(answer.failure.message);
    expect((await stat(dirname(answer.value.socket))).mode & 0o777).toBe(0o700);
    await api.close();
    await api.close();
    expect(await readdir(temporaryDirectory)).toEqual([]);
    await eventually(async () => findProcesses(kubectl).length === 0 || undefined);
    expect(await api.get('/version', anything)).toMatchObject({ failure: { kind: 'cancelled' } });
  });

  test('passes context and identity to kubectl, and sends Host: localhost', async () => {
    const body = 'answer({ args: process.argv.slice(2), host: request.headers.host })';
    const api = await connect(await writeFakeProxy(directory, body), {
      impersonateUser: 'jane',
      impersonateGroups: ['ops', 'dev'],
    });
    const answer = await api.get(
      '/version',
      z.object({ args: z.array(z.string()), host: z.string() }),
    );
    expect(answer).toMatchObject({
      value: {
        args: [
          'proxy',
          expect.stringMatching(/^--unix-socket=/),
          expect.stringMatching(/^--reject-paths=/),
          '--context=work',
          '--as=jane',
          '--as-group=ops',
          '--as-group=dev',
        ],
        host: 'localhost',
      },
    });
  });

  test('a truncated answer is a failure', async () => {
    const body =
      'response.writeHead(200, { "content-length": 100 }); response.write("{}"); response.destroy()';
    const api = await connect(await writeFakeProxy(directory, body));
    expect(await api.get('/version', anything)).toMatchObject({
      ok: false,
      failure: { kind: 'unreachable' },
    });
  });

  test("adds the path of the server's address, which kubectl's proxy drops", async () => {
    const kubectl = await writeFakeProxy(directory, 'answer({ url: request.url })');
    const api = await connect(kubectl, { server: 'https://rancher/k8s/clusters/c-1/' });
    expect(await api.get('/api/v1/pods?limit=1', anything)).toMatchObject({
      value: { url: '/k8s/clusters/c-1/api/v1/pods?limit=1' },
    });
  });

  test.each([
    ['puts', '$server$3'],
    ['leaves out', '$3'],
  ])('adds the path in per-request mode, too, with a kubectl that %s it', async (_, url) => {
    const kubectl = await writeFakeKubectl(
      directory,
      `server=/k8s/clusters/c-1
      case ${url} in
        /k8s/clusters/c-1/k8s*) echo "Error from server (NotFound): nothing there" >&2; exit 1 ;;
        /k8s/clusters/c-1/*) echo '{"url": "'${url}'"}' ;;
        *) echo "Error from server (NotFound): nothing there" >&2; exit 1 ;;
      esac`,
    );
    const api = await connect(kubectl, {
      server: 'https://rancher/k8s/clusters/c-1',
      temporaryDirectory: noSocket,
    });
    expect(await api.get('/api/v1/pods', anything)).toMatchObject({
      value: { url: '/k8s/clusters/c-1/api/v1/pods' },
    });
  });

  test('if kubectl does not start, every request fails with its message', async () => {
    const kubectl = await writeFakeKubectl(directory, 'echo "error: bad config" >&2; exit 1');
    const shown: string[] = [];
    const api = await connect(kubectl, { onStderrLine: (line: string) => shown.push(line) });
    const failure = { ok: false, failure: { kind: 'other', message: 'bad config' } };
    expect(await api.get('/version', anything)).toEqual(failure);
    expect(await api.post('/x', {}, anything)).toEqual(failure);
    expect(shown).toEqual([]);
    expect(await readdir(temporaryDirectory)).toEqual([]);
  });

  test('a request that times out does not affect the next one', async () => {
    // The clock ticks between any two readings, which must not show in the message.
    let now = Date.now();
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now++);
    onTestFinished(() => clock.mockRestore());
    const pass = stopTimers();
    const api = await connect(
      await writeFakeProxy(directory, `if (request.url !== '/a') answer({})`),
    );
    const unanswered = api.get('/a', anything);
    // Once a later request has its answer, the first one is under way.
    await api.get('/later', anything);
    pass(limit);
    expect(await unanswered).toEqual({
      ok: false,
      failure: { kind: 'timeout', message: 'no answer within 30 s', isHiccup: true },
    });
    expect(await api.get('/b', anything)).toMatchObject({ ok: true });
  });

  test('the prompt of a login that has worked is not quoted in a later failure', async () => {
    const message = 'getting credentials: exec: executable sso failed';
    const body = `if (request.url === '/a') console.error('and enter CODE-1');
    if (request.url === '/fails') response.writeHead(500).end('${message}');
    else answer({});`;
    const shown: string[] = [];
    const api = await connect(await writeFakeProxy(directory, body), {
      onStderrLine: (line: string) => shown.push(line),
    });
    await api.get('/a', anything);
    await eventually(async () => shown[0]);
    await api.get('/b', anything);
    expect(await api.get('/fails', anything)).toMatchObject({ failure: { message } });
  });

  test('a login prompt of a plugin extends the time limit', async () => {
    const body = `if (request.url === '/a') {
      console.error('Open https://example.com and enter ABC');
      globalThis.logIn = answer;
    } else if (request.url === '/log-in') logIn({});
    if (request.url === '/log-in' || request.url === '/later') answer({});`;
    const pass = stopTimers();
    const shown: string[] = [];
    const api = await connect(await writeFakeProxy(directory, body), {
      onStderrLine: (line: string) => shown.push(line),
    });
    // A session may expire long after the first answer.
    await api.get('/later', anything);
    const duringLogin = api.get('/a', anything);
    await eventually(async () => shown[0]);
    pass(2 * limit);
    await api.get('/log-in', anything);
    expect(await duringLogin).toMatchObject({ ok: true });
    expect(shown).toEqual(['Open https://example.com and enter ABC']);

    // After the login, the time limit applies again.
    const afterLogin = api.get('/b', anything);
    await api.get('/later', anything);
    pass(limit);
    expect(await afterLogin).toMatchObject({ failure: { kind: 'timeout' } });
  });

  test('kubectl’s complaint about a cut answer goes to the debug log', async () => {
    const complaint = 'httputil: ReverseProxy read error during body copy: unexpected EOF';
    const body = `console.error('2026/12/31 07:00:00 ${complaint}'); answer({});`;
    const shown: string[] = [];
    const logged: string[] = [];
    const api = await connect(await writeFakeProxy(directory, body), {
      onStderrLine: (line: string) => shown.push(line),
      debug: createDebugLog((line) => logged.push(line)),
    });
    await api.get('/a', anything);
    await eventually(async () => shown[0] ?? logged.find((line) => line.includes(complaint)));
    expect(shown).toEqual([]);
  });

  test('an abort ends the request, but not the connection', async () => {
    const kubectl = await writeFakeProxy(directory, `if (request.url !== '/a') answer({})`);
    // Longer than the test's own limit, so only the abort can end the request.
    const api = await connect(kubectl, { requestTimeoutMilliseconds: 600_000 });
    const controller = new AbortController();
    const unanswered = api.get('/a', anything, controller.signal);
    // Once a later request has its answer, the first one is under way.
    await api.get('/later', anything);
    controller.abort();
    expect(await unanswered).toMatchObject({ failure: { kind: 'cancelled' } });
    expect(await api.get('/b', anything, AbortSignal.abort())).toMatchObject({
      failure: { kind: 'cancelled' },
    });
    expect(await api.get('/c', anything)).toMatchObject({ ok: true });
  });

  describe('when kubectl dies', () => {
    const dies = 'if (request.url === "/die") process.exit(1); else answer({ pid: process.pid })';
    const pid = z.object({ pid: z.number() });

    test('a read restarts it, and leaves no old process or directory', async () => {
      const kubectl = await writeFakeProxy(directory, dies);
      const api = await connect(kubectl);
      const before = await api.get('/pid', pid);
      if (!before.ok) throw new Error(before.failure.message);
      process.kill(before.value.pid, 'SIGKILL');
      const after = await Promise.all([api.get('/pid', pid), api.get('/pid', pid)]);
      expect(after).toMatchObject([{ ok: true }, { ok: true }]);
      expect(await readdir(temporaryDirectory)).toHaveLength(1);
      await api.close();
      await eventually(async () => findProcesses(kubectl).length === 0 || undefined);
    });

    test('a write is not repeated', async () => {
      const api = await connect(await writeFakeProxy(directory, dies));
      expect(await api.post('/die', {}, anything)).toMatchObject({
        failure: { kind: 'unreachable' },
      });
      expect(await api.get('/pid', pid)).toMatchObject({ ok: true });
    });

    test('too often, requests fail', async () => {
      const api = await connect(await writeFakeProxy(directory, dies));
      expect(await api.get('/die', anything)).toMatchObject({ failure: { kind: 'unreachable' } });
    });
  });

  test('SIGTERM to its shell ends kubectl, too', async () => {
    const kubectl = await writeFakeProxy(directory, 'answer({ shell: process.ppid })');
    const api = await connect(kubectl);
    const answer = await api.get('/', z.object({ shell: z.number() }));
    if (!answer.ok) throw new Error(answer.failure.message);
    process.kill(answer.value.shell, 'SIGTERM');
    await eventually(async () => findProcesses(kubectl).length === 0 || undefined);
    await eventually(async () => (await readdir(temporaryDirectory)).length === 0 || undefined);
  });

  test('close ends a plugin that still waits for a login', async () => {
    const kubectl = await writeFakeKubectl(
      directory,
      `echo Starting to serve on a socket; ${process.execPath} -e 'setTimeout(() => {}, 60_000)' plugin-of-${process.pid} & wait`,
    );
    const plugin = `plugin-of-${process.pid}`;
    const api = await connect(kubectl);
    await eventually(
      async () => findProcesses(`60_000)' ${plugin}`)[0] ?? findProcesses(plugin)[0],
    );
    await api.close();
    await eventually(async () => findProcesses(plugin).length === 0 || undefined);
  });

  test.each([
    ['the path is too long for a socket', process.platform, 'x'.repeat(100)],
    ['the platform has none that kubectl takes', 'win32' as const, ''],
  ])('if %s, each request starts its own kubectl', async (_, platform, folder) => {
    const original = vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
    onTestFinished(() => original.mockRestore());
    const log = join(directory, 'log');
    const kubectl = await writeFakeKubectl(directory, `echo "$@" >> ${log}; echo '{"ok": true}'`);
    const parent = join(temporaryDirectory, folder);
    await mkdir(parent, { recursive: true });
    const api = await connect(kubectl, { temporaryDirectory: parent });
    // The connection has chosen its mode by now. On Windows, execa would start the script through cmd.exe.
    original.mockRestore();
    expect(await api.get('/version', anything)).toMatchObject({ value: { ok: true } });
    expect(await readFile(log, 'utf8')).toBe('get --raw /version -v=9 --context=work\n');
    expect(await readdir(parent)).toEqual([]);
  });
});
