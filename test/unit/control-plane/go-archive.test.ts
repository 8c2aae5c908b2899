import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ensureGo, MissingGo } from '../../../scripts/programs/go.mjs';
import { runOrThrow } from '../../../scripts/run.mjs';
import { foldersWith } from '../../support/folders.ts';
import { onWindows } from '../../support/platform.ts';

type Answer = (response: ServerResponse, archive: Buffer) => unknown;

const stall: Answer = (response, archive) => response.write(archive.subarray(0, 1_500_000));

/** A machine without Go and without a conda client, and a local server that has Go's archive. */
async function openLaptop(go = '#!/bin/sh\necho go1.26.7\n') {
  const { workingDirectory: folder } = await foldersWith();
  await mkdir(join(folder, 'go/bin'), { recursive: true });
  await writeFile(join(folder, 'go/bin/go'), go, { mode: 0o755 });
  await writeFile(join(folder, 'go/library'), randomBytes(2_000_000));
  await runOrThrow('tar', ['-czf', 'go.tar.gz', 'go'], { cwd: folder });
  const archive = await readFile(join(folder, 'go.tar.gz'));
  for (const client of ['micromamba', 'mamba', 'conda'])
    await writeFile(join(folder, client), '#!/bin/sh\nexit 127\n', { mode: 0o755 });

  const answer = vi.fn<Answer>((response) => response.end(archive));
  const server = createServer((_, response) => answer(response, archive)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close().closeAllConnections();
  });
  vi.stubEnv('PATH', `${folder}:${process.env.PATH}`);
  vi.stubEnv('MAMBA_EXE', '');
  vi.stubEnv('CONDA_EXE', '');
  vi.stubEnv('XERV_DEPLOY_GO_URL', `http://127.0.0.1:${(server.address() as AddressInfo).port}/go`);
  vi.stubEnv('XERV_DEPLOY_GO_SHA256', createHash('sha256').update(archive).digest('hex'));
  const cacheDirectory = join(folder, 'my cache');
  const options = { cacheDirectory, candidates: [], log: vi.fn(), showProgress: vi.fn() };
  return { options, answer, cached: () => readdir(join(cacheDirectory, 'go')) };
}

describe.skipIf(onWindows)('without Go and a conda client', () => {
  test('Go is downloaded once, and keeps its files in our cache folder', async () => {
    const { options, answer } = await openLaptop();
    const { path, env } = await ensureGo(options);
    await ensureGo(options);

    expect(answer).toHaveBeenCalledOnce();
    expect(options.showProgress).toHaveBeenCalledWith('Downloading Go: 1 of 2 MB');
    for (const place of [path, env.GOROOT, env.GOPATH, env.GOMODCACHE, env.GOCACHE])
      expect(place).toContain(options.cacheDirectory);
    expect(env.GOFLAGS).toContain('-modcacherw');
  });

  test.each<{ fault: string; send: Answer; says: RegExp; stallSeconds?: number }>([
    { fault: 'another archive', send: (response) => response.end('other'), says: /SHA-256/ },
    { fault: 'a missing file', send: (response) => response.writeHead(404).end(), says: /404/ },
    {
      fault: 'a cut download',
      send: (response) => response.write('start', () => response.destroy()),
      says: /the connection/,
    },
    { fault: 'a stalled download', send: stall, says: /no data came/, stallSeconds: 1 },
  ])('$fault is explained, and leaves nothing', async ({ send, says, stallSeconds = 60 }) => {
    const { options, answer, cached } = await openLaptop();
    answer.mockImplementation(send);

    const error = await ensureGo({ ...options, stallSeconds }).catch((error) => error);

    expect(error).toBeInstanceOf(MissingGo);
    expect(error.message).toMatch(says);
    expect(error.message).toMatch(/install Go .* or micromamba/);
    expect(await cached()).toEqual([]);
  });

  test('a mirror must have the pinned archive', async () => {
    const { options } = await openLaptop();
    vi.stubEnv('XERV_DEPLOY_GO_SHA256', '');
    await expect(ensureGo(options)).rejects.toThrow(/SHA-256 \w{64}, not \w{64}/);
  });

  test('a Go that cannot start is not kept', async () => {
    const { options, cached } = await openLaptop('\u007fELF');
    await expect(ensureGo(options)).rejects.toThrow('does not start');
    expect(await cached()).toEqual([]);
  });

  test('a cached Go that cannot start is replaced', async () => {
    const { options } = await openLaptop();
    await writeFile((await ensureGo(options)).path, '\u007fELF');
    expect(await runOrThrow((await ensureGo(options)).path, [])).toBe('go1.26.7\n');
  });

  test('after Ctrl+C, the next run starts afresh and cleans up', async () => {
    const { options, answer, cached } = await openLaptop();
    answer.mockImplementationOnce(stall);
    const script = `import { ensureGo } from './scripts/programs/go.mjs';
      await ensureGo({ ...${JSON.stringify(options)}, log() {}, showProgress: console.log });`;
    const child = spawn(process.execPath, ['--input-type=module', '-e', script]);
    await once(child.stdout, 'data');
    child.kill('SIGINT');
    await once(child, 'close');

    expect(await runOrThrow((await ensureGo(options)).path, [])).toBe('go1.26.7\n');
    expect(await cached()).toHaveLength(1);
  });
});
