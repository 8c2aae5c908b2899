// @module-tag slow
import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { ensurePrograms, ensureTestedPrograms } from '../../../scripts/programs/programs.mjs';
import {
  fakeGo,
  laptopWith,
  script,
  serveArchive,
  serveOfficialArchives,
} from '../../support/laptop.ts';
import { onWindows } from '../../support/platform.ts';

afterEach(() => void vi.restoreAllMocks());

async function openLaptop(platform: NodeJS.Platform, arch: NodeJS.Architecture, programs = {}) {
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
  vi.spyOn(process, 'arch', 'get').mockReturnValue(arch);
  const options = await laptopWith({ go: fakeGo, ...programs });
  return {
    options,
    said: () => options.log.mock.calls.join('\n'),
    ...(await serveOfficialArchives()),
  };
}

test.each(['GO', 'KUBERNETES', 'ETCD', 'HELM4', 'HELM3'])(
  'tests replace the address of %s',
  (name) => {
    expect(process.env[`XERV_DEPLOY_${name}_URL`]).toBeTruthy();
  },
);

describe.skipIf(onWindows)('the makers’ archives', () => {
  test.each(['x64', 'arm64'] as const)('leave nothing to compile on Linux %s', async (arch) => {
    const { options, said, kubernetes } = await openLaptop('linux', arch);
    const playground = await ensurePrograms('playground', options);
    const helm3 = await ensurePrograms('helm3', options);
    await ensurePrograms('playground', options);

    expect(await readdir(playground)).toHaveLength(6);
    expect(await readFile(join(playground, 'helm'), 'utf8')).toContain('HELM4');
    expect(await readFile(join(helm3, 'helm'), 'utf8')).toContain('HELM3');
    expect(kubernetes.answer).toHaveBeenCalledOnce();
    expect(said()).toMatch(/Downloading Kubernetes .*about 400 MB/);
    expect(said()).not.toMatch(/compil/i);
    expect(basename(playground)).toBe(
      `linux-${arch}+kubernetes-server-1.34.3+etcd-3.4.16+kubernetes-client-1.34.3+kubernetes-helm-4.2.0`,
    );
  });

  test.each(['x64', 'arm64'] as const)('leave only the servers on macOS %s', async (arch) => {
    const { options, said } = await openLaptop('darwin', arch);
    const playground = await ensurePrograms('playground', options);
    const helm3 = await ensurePrograms('helm3', options);

    const archiveOf = { kubectl: 'KUBERNETES', etcd: 'ETCD', helm: 'HELM4' };
    for (const [program, archive] of Object.entries(archiveOf))
      expect(await readFile(join(playground, program), 'utf8')).toContain(archive);
    expect(await readFile(join(helm3, 'helm'), 'utf8')).toContain('HELM3');
    expect(said().match(/^Compiling .*, once/gm)).toEqual([
      'Compiling kube-apiserver, kube-controller-manager, kube-scheduler, once',
    ]);
  });

  test('XERV_REQUIRE_ARCHIVES forbids compiling a failed archive, but not the servers of a Mac', async () => {
    const { options, helm3 } = await openLaptop('darwin', 'arm64');
    vi.stubEnv('XERV_REQUIRE_ARCHIVES', '1');
    helm3.answer.mockImplementation((response) => response.writeHead(404).end());

    expect(await readdir(await ensurePrograms('playground', options))).toContain('kubectl');
    await expect(ensurePrograms('helm3', options)).rejects.toThrow('XERV_REQUIRE_ARCHIVES');
  });

  test('test:quick installs no servers, and reuses an installed playground', async () => {
    const { options, said } = await openLaptop('darwin', 'arm64');
    vi.stubEnv('XERV_DEPLOY_TEST_QUICK', '1');
    expect((await readdir(await ensureTestedPrograms(options))).sort()).toEqual([
      'helm',
      'kubectl',
    ]);
    expect(said()).not.toMatch(/compil/i);

    const playground = await ensurePrograms('playground', options);
    expect(await ensureTestedPrograms(options)).toBe(playground);
  });

  test('supply what conda-forge lacks', async () => {
    const micromamba = script('[ "$1" = --version ]');
    const { options, said } = await openLaptop('linux', 'arm64', { micromamba });
    expect(await readdir(await ensurePrograms('playground', options))).toHaveLength(6);
    expect(said()).not.toMatch(/compil/i);
  });

  test.each([
    { says: 'SHA-256', spoil: () => vi.stubEnv('XERV_DEPLOY_ETCD_SHA256', '') },
    { says: 'tar cannot unpack', spoil: () => serveArchive('ETCD', { elsewhere: '' }) },
    {
      says: 'does not start',
      spoil: () => serveArchive('ETCD', { 'etcd-v3.6.4-linux-amd64/etcd': '\u007fELF' }),
    },
  ])('after "$says", Go compiles only that program', async ({ says, spoil }) => {
    const { options, said } = await openLaptop('linux', 'x64');
    await spoil();
    const folder = await ensurePrograms('playground', options);

    expect(await readFile(join(folder, 'etcd'), 'utf8')).toBe('go.etcd.io/etcd/server/v3\n');
    expect(await readdir(folder)).toHaveLength(6);
    expect(said()).toContain(says);
  });

  test.each([
    ['linux', 'x64', true],
    ['linux', 'arm64', false],
    ['darwin', 'x64', false],
  ] as const)(
    'on %s %s, silent servers lead to compiling, whose cost is announced',
    async (platform, arch, isCondaQuick) => {
      const { options, said, kubernetes, etcd, helm4 } = await openLaptop(platform, arch);
      for (const { answer } of [kubernetes, etcd, helm4]) answer.mockImplementation(() => {});
      await ensurePrograms('playground', { ...options, answerSeconds: 0.2 });

      expect(said()).toMatch(/no data came for 0.2 s.*XERV_DEPLOY_KUBERNETES_URL/s);
      expect(said()).toMatch(/MB of modules.*GB of disk space/);
      expect(said().includes('micromamba')).toBe(isCondaQuick);
    },
  );
});
