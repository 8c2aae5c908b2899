import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { ensurePrograms } from '../../../scripts/programs/programs.mjs';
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
    expect(said()).not.toMatch(/compil/i);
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

      expect(/no data came for 0.2 s.*XERV_DEPLOY_KUBERNETES_URL/s.test(said())).toBe(
        platform === 'linux',
      );
      expect(said()).toMatch(/MB of modules.*GB of disk space/);
      expect(said().includes('micromamba')).toBe(isCondaQuick);
    },
  );
});
