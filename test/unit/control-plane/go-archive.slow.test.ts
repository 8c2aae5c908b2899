// @module-tag slow
import { spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ensureGo, MissingGo } from '../../../scripts/programs/go.mjs';
import { runOrThrow } from '../../../scripts/run.mjs';
import { type Answer, laptopWith, script, serveArchive } from '../../support/laptop.ts';
import { onWindows } from '../../support/platform.ts';

const stall: Answer = (response, archive) => response.write(archive.subarray(0, 1_500_000));

const hasCurl = !onWindows && spawnSync('curl', ['--version']).status === 0;
const withoutCurl = { curl: script('exit 127') };

/** A machine without Go and without a conda client, and a local server that has Go's archive. */
async function openLaptop(go = script('echo go1.26.7'), programs = {}) {
  const options = { ...(await laptopWith(programs)), candidates: [] };
  const server = await serveArchive('GO', {
    'go/bin/go': go,
    'go/library': randomBytes(2_000_000),
  });
  return { options, ...server, cached: () => readdir(join(options.cacheDirectory, 'go')) };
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
    { fault: 'a stalled download', send: stall, says: /no data came for 1 s/, stallSeconds: 1 },
  ])('$fault is explained, and leaves nothing', async ({ send, says, stallSeconds = 60 }) => {
    const { options, answer, cached } = await openLaptop(undefined, withoutCurl);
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

  test.each(['http://me:hunter2@', 'me:hunter2@', 'http://me:hunter2/@'])(
    'the address %s… is refused, and never shown',
    async (start) => {
      const { options, host } = await openLaptop();
      vi.stubEnv('XERV_DEPLOY_GO_URL', start + host);
      const { message } = await ensureGo(options).catch((error) => error);
      expect(message).toContain('without a login');
      expect(message + options.log.mock.calls).not.toContain('hunter2');
    },
  );

  test.runIf(process.platform === 'linux')(
    'Go gets Node’s certificates if it has no others',
    async () => {
      const { options } = await openLaptop();
      const company = join(options.cacheDirectory, '../company.pem');
      await writeFile(company, 'our company');
      vi.stubEnv('NODE_EXTRA_CA_CERTS', company);
      vi.stubEnv('SSL_CERT_DIR', '');
      vi.stubEnv('SSL_CERT_FILE', '');
      const fileWith = async (systemCertificates: string[]) =>
        (await ensureGo({ ...options, systemCertificates })).env.SSL_CERT_FILE ?? '';

      expect(await readFile(await fileWith([]), 'utf8')).toContain(
        `${rootCertificates.at(-1)}\nour company`,
      );
      expect(await fileWith([company])).toBe('');
      vi.stubEnv('SSL_CERT_FILE', 'own.pem');
      expect(await fileWith([])).toBe('own.pem');
    },
  );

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
    const code = `import { ensureGo } from './scripts/programs/go.mjs';
      await ensureGo({ ...${JSON.stringify(options)}, log() {}, showProgress: console.log });`;
    const child = spawn(process.execPath, ['--input-type=module', '-e', code]);
    await once(child.stdout, 'data');
    child.kill('SIGINT');
    await once(child, 'close');

    expect(await runOrThrow((await ensureGo(options)).path, [])).toBe('go1.26.7\n');
    expect(await cached()).toHaveLength(1);
  });
});

describe.runIf(hasCurl)('after a failed download', () => {
  test('curl starts again from the first byte', async () => {
    const { options, answer } = await openLaptop();
    answer.mockImplementationOnce((response) => response.write('start', () => response.destroy()));

    expect(await runOrThrow((await ensureGo(options)).path, [])).toBe('go1.26.7\n');
    expect(options.log).toHaveBeenLastCalledWith(expect.stringMatching(/connection.*with curl/));
  });

  test('curl gets past a certificate that only Node distrusts', async () => {
    const { options } = await openLaptop();
    const cause = { code: 'SELF_SIGNED_CERT_IN_CHAIN' };
    const refusal = vi.spyOn(globalThis, 'fetch');
    refusal.mockRejectedValue(new TypeError('fetch failed', { cause }));
    onTestFinished(() => refusal.mockRestore());

    expect(await runOrThrow((await ensureGo(options)).path, [])).toBe('go1.26.7\n');
    expect(options.log).toHaveBeenLastCalledWith(expect.stringContaining('NODE_EXTRA_CA_CERTS'));
  });

  test('a second failure is final, and leaves nothing', async () => {
    const { options, answer, cached } = await openLaptop();
    answer.mockImplementation((response) => response.writeHead(503).end());

    await expect(ensureGo(options)).rejects.toThrow(/curl.*503/);
    expect(answer).toHaveBeenCalledTimes(2);
    expect(await cached()).toEqual([]);
  });
});

describe.runIf(hasCurl)('behind a proxy', () => {
  async function openOffice(login = 'http://me:hunter2@', programs = {}) {
    const laptop = await openLaptop(undefined, programs);
    const proxy = await serveArchive('GO', { 'go/bin/go': script('echo proxied') });
    vi.stubEnv('XERV_DEPLOY_GO_URL', `http://${laptop.host}/archive`);
    vi.stubEnv('http_proxy', login + proxy.host);
    laptop.answer.mockImplementation((response) => response.writeHead(403).end());
    return { ...laptop, proxy };
  }

  test('the download takes the proxy, and follows a redirect', async () => {
    const { options, proxy } = await openOffice();
    proxy.answer.mockImplementationOnce((response) =>
      response.writeHead(302, { location: '/moved' }).end(),
    );
    expect(await runOrThrow((await ensureGo(options)).path, [])).toBe('proxied\n');
  });

  test('a silent proxy is given up', async () => {
    const { options, proxy } = await openOffice();
    proxy.answer.mockImplementation(() => {});
    await expect(ensureGo({ ...options, answerSeconds: 0.3 })).rejects.toThrow('no data came');
  });

  test.each([
    { says: '407' },
    { says: 'cannot read the address', login: 'htp://me:hunter2@' },
    { says: 'install curl', programs: withoutCurl },
  ])('"$says" comes with the variables, but no password', async ({ says, login, programs }) => {
    const { options, proxy } = await openOffice(login, programs);
    proxy.answer.mockImplementation((response) => response.writeHead(407).end());
    const { message } = await ensureGo(options).catch((error) => error);
    for (const part of [says, 'http_proxy', 'XERV_DEPLOY_GO_URL']) expect(message).toContain(part);
    expect(message).not.toContain('hunter2');
  });
});
