import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { clock } from '../../../../src/base/clock.ts';
import { createExec, streamLines } from '../../../../src/cluster/process/exec.ts';
import type { ExecOptions } from '../../../../src/cluster/types.ts';
import { eventually } from '../../../support/cluster.ts';
import { pretendWindows } from '../../../support/platform.ts';
import { isRunning } from '../../../support/processes.ts';

const exec = createExec();
const base: ExecOptions = { env: { PATH: process.env.PATH }, timeoutMilliseconds: 20_000 };
const shell = (script: string, options: Partial<ExecOptions> = {}) =>
  exec('/bin/sh', ['-c', script], { ...base, ...options });

describe.skipIf(process.platform === 'win32')('exec', () => {
  let directory: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'exec-test-'));
  });
  afterEach(() => rm(directory, { recursive: true }));

  test('returns exit code, stdout and stderr', async () => {
    const result = await shell('printf "out\\n"; printf "err\\n" >&2; exit 3');
    expect(result).toEqual({
      exitCode: 3,
      stdout: 'out\n',
      stderr: 'err\n',
      timedOut: false,
      cancelled: false,
    });
  });

  test('does not count sleep against the time limit', async ({ onTestFinished }) => {
    const asleep = vi.spyOn(clock, 'asleep').mockReturnValue(0);
    onTestFinished(() => asleep.mockRestore());
    const running = shell('sleep 0.3', { timeoutMilliseconds: 50 });
    asleep.mockReturnValue(60_000);

    expect(await running).toMatchObject({ exitCode: 0, timedOut: false });
  });

  test('writes the input and closes stdin', async () => {
    expect((await shell('cat', { input: 'kind: Secret\n' })).stdout).toBe('kind: Secret\n');
    expect((await shell('cat')).stdout).toBe('');
  });

  test('sets exactly the given environment', async () => {
    process.env.EXEC_TEST_LEAK = 'leak';
    try {
      const { stdout } = await exec('/usr/bin/env', [], {
        ...base,
        env: { ONE: '1', TWO: undefined },
      });
      expect(stdout).toBe('ONE=1\n');
    } finally {
      delete process.env.EXEC_TEST_LEAK;
    }
  });

  test('passes arguments without a shell', async () => {
    const args = ['%s|', '$HOME', '`id`', 'a b', '*', '"'];
    const { stdout } = await exec('/usr/bin/printf', args, base);
    expect(stdout).toBe('$HOME|`id`|a b|*|"|');
  });

  test('reports lines of stderr at once, and returns them at the end', async () => {
    const lines: string[] = [];
    // A character that comes in two pieces.
    const script = String.raw`printf 'one \303' >&2; sleep 0.1; printf '\244\r\n\ntwo' >&2`;
    const { stderr } = await shell(script, { onStderrLine: (line) => lines.push(line) });
    expect(lines).toEqual(['one \u00e4', '', 'two']);
    expect(stderr).toBe('one \u00e4\r\n\ntwo');
  });

  test('accepts a child that does not read its input', async () => {
    const result = await shell('exec 0<&-; echo done', { input: 'x'.repeat(1_000_000) });
    expect(result).toMatchObject({ exitCode: 0, stdout: 'done\n' });
  });

  test('returns a start failure for an argument that is too long', async () => {
    const result = await exec('/bin/echo', ['x'.repeat(10_000_000)], base);
    expect(result.startFailure?.code).toBe('E2BIG');
  });

  test.each([
    ['ENOENT', join(tmpdir(), 'no-such-program')],
    ['EACCES', '/etc/passwd'],
  ])('%s at the start is returned, not thrown', async (code, file) => {
    const result = await exec(file, [], base);
    expect(result.exitCode).toBeUndefined();
    expect(result.startFailure?.code).toBe(code);
  });

  test('an abort sends SIGTERM, and the result includes later output', async () => {
    const controller = new AbortController();
    const result = await shell(
      'trap "echo marked as failed >&2; exit 7" TERM; echo ready >&2; while :; do sleep 0.05; done',
      { signal: controller.signal, onStderrLine: (line) => line === 'ready' && controller.abort() },
    );
    expect(result).toMatchObject({ exitCode: 7, cancelled: true, timedOut: false });
    expect(result.stderr).toContain('marked as failed');
  });

  test('kills a child that ignores SIGTERM', async () => {
    const controller = new AbortController();
    const startedAt = Date.now();
    const result = await shell('trap "" TERM; echo ready >&2; while :; do sleep 0.05; done', {
      signal: controller.signal,
      killAfterMilliseconds: 300,
      onStderrLine: (line) => line === 'ready' && controller.abort(),
    });
    expect(result).toMatchObject({ exitCode: undefined, cancelled: true });
    expect(Date.now() - startedAt).toBeGreaterThanOrEqual(300);
  });

  test('starts nothing after an abort', async () => {
    const marker = join(directory, 'started');
    const result = await shell(`touch ${marker}`, { signal: AbortSignal.abort() });
    expect(result).toMatchObject({ exitCode: undefined, cancelled: true });
    await expect(readFile(marker)).rejects.toThrow('ENOENT');
  });

  test('ends the child at the time limit', async () => {
    const result = await shell('sleep 30', { timeoutMilliseconds: 200 });
    expect(result).toMatchObject({ exitCode: undefined, timedOut: true, cancelled: false });
  });

  test('ends the processes that the child leaves behind', async () => {
    const controller = new AbortController();
    // The grandchild holds stdout for longer than the test may take.
    const { stderr } = await shell('sleep 100 & echo $! >&2; wait', {
      signal: controller.signal,
      onStderrLine: () => controller.abort(),
    });
    expect(stderr).toMatch(/^\d+\n/);
    await eventually(async () => !isRunning(Number.parseInt(stderr, 10)) || undefined);
  });

  test.each([
    ['the time limit', 'timedOut'],
    ['an abort', 'cancelled'],
  ])(
    '%s also ends what outlives the child and holds its output open',
    { tags: 'slow' },
    async (_, how) => {
      const controller = new AbortController();
      // It speaks once the child has ended, and then stays for longer than the test may take.
      const orphan =
        'while kill -0 $$ 2>/dev/null; do sleep 0.05; done; echo alone >&2; exec sleep 100';
      const result = await shell(`(${orphan}) & echo done`, {
        // The child must end within the limit, which takes it a few milliseconds.
        timeoutMilliseconds: how === 'timedOut' ? 3_000 : 600_000,
        signal: controller.signal,
        onStderrLine: () => how === 'cancelled' && controller.abort(),
      });
      expect(result).toMatchObject({ exitCode: 0, stdout: 'done\n', [how]: true });
    },
  );

  test('starts the child in its own process group', async () => {
    const { stdout } = await shell('ps -o pgid= -p $$; echo $$');
    const [group, pid] = stdout.trim().split(/\s+/);
    expect(group).toBe(pid);
  });

  test('ends a child that writes too much', async () => {
    const result = await shell('yes', { maxOutputBytes: 100_000 });
    expect(result).toMatchObject({ exitCode: undefined, outputTooLong: true, timedOut: false });
    expect(result.stdout.length).toBeLessThanOrEqual(100_000);
  });
});

describe.skipIf(process.platform === 'win32')('as on Windows', () => {
  let root: string;
  let grandchild: number;
  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'exec-test-'));
    await mkdir(join(root, 'System32'));
    // It ends nothing, so the grandchild keeps the pipes open. It finds children only by a living parent.
    const isAlive = 'ps -o stat= -p "$4" | grep -qv Z';
    const taskkill = `#!/bin/sh\n${isAlive} && echo "$1 $2 $3" >> '${root}/calls'\n`;
    await writeFile(join(root, 'System32/taskkill.exe'), taskkill, { mode: 0o755 });
    vi.stubEnv('SystemRoot', root);
    await symlink('/bin/sh', sh());
    return async () => {
      vi.unstubAllEnvs();
      process.kill(grandchild);
      await rm(root, { recursive: true });
    };
  });

  /** On Windows, execa starts any program but an `.exe` through cmd.exe. */
  const sh = () => join(root, 'sh.exe');
  const args = ['-c', 'sleep 100 & echo $!; echo $! >&2; wait'];
  const start = (options: Partial<ExecOptions>) => exec(sh(), args, { ...base, ...options });
  type Run = (signal: AbortSignal, onLine: (line: string) => void) => Promise<unknown>;

  test.each<[string, Run]>([
    ['an abort', (signal, onStderrLine) => start({ signal, onStderrLine })],
    ['the time limit', (_, onStderrLine) => start({ timeoutMilliseconds: 2_000, onStderrLine })],
    [
      'the abort of a stream',
      (signal, onLine) => streamLines(sh(), args, { ...base, signal, onLine, onStderr: () => {} }),
    ],
    [
      'our own exit',
      (signal, onStderrLine) => {
        const others = process.listeners('exit');
        const running = start({ onStderrLine });
        const ours = process.listeners('exit').find((listener) => !others.includes(listener));
        signal.addEventListener('abort', () => ours?.(0));
        return running;
      },
    ],
  ])('%s ends the process tree, and does not wait for its pipes', async (_, run) => {
    pretendWindows();
    const controller = new AbortController();
    await run(controller.signal, (line) => {
      grandchild = Number(line);
      controller.abort();
    });
    expect(isRunning(grandchild)).toBe(true);
    expect(await readFile(join(root, 'calls'), 'utf8')).toBe('/T /F /PID\n');
  });
});
