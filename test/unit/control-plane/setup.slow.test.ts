// @module-tag slow
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { run } from '../../../scripts/run.mjs';
import { foldersWith } from '../../support/folders.ts';
import { fakeGo, laptopWith, script, serveOfficialArchives } from '../../support/laptop.ts';

/** A clone whose npm and build do nothing, and a function that sets it up as some Node version. */
async function openClone(go = fakeGo) {
  const { cacheDirectory } = await laptopWith({ go, npm: script('mkdir -p node_modules') });
  vi.stubEnv('XERV_DEPLOY_CACHE', cacheDirectory);
  const { workingDirectory: cwd } = await foldersWith('package-lock.json', 'scripts/build.mjs');
  await cp('scripts', join(cwd, 'scripts'), { recursive: true, force: false });
  const setUp = (node: string, forTests = false) => {
    const code = `Object.defineProperty(process.versions, 'node', { value: '${node}' });
      import('./scripts/setup.mjs').then(({ setUp }) => setUp({ forTests: ${forTests} }));`;
    return run(process.execPath, ['-e', code], { cwd, capture: true });
  };
  return { setUp, ...(await serveOfficialArchives()) };
}

describe.runIf(process.platform === 'linux')('the set-up', () => {
  test('installs the npm packages again for another Node', async () => {
    const { setUp } = await openClone();
    const installed = { code: 0, stderr: expect.stringContaining('Installing the npm packages') };
    expect(await setUp('26.0.0')).toMatchObject(installed);
    expect(await setUp('26.1.0', true)).toMatchObject(installed);
    expect(await setUp('26.1.0', true)).toMatchObject({
      code: 0,
      stderr: '[setup] Building the program\n',
    });
  });

  test.each(['list', 'build'])('explains a failed `go %s` without a stack trace', async (step) => {
    const fail = `[ "$1" = ${step} ] && echo 'https://me:hunter2@mirror: x509' >&2 && exit 1`;
    const { setUp, etcd } = await openClone(script(`${fail}\necho go1.26.0`));
    etcd.answer.mockImplementation((response) => response.writeHead(404).end());
    const { code, stderr } = await setUp('26.0.0');
    expect(code).toBe(1);
    expect(stderr).toMatch(/x509\n.*try again/);
    expect(stderr).not.toMatch(/^\s+at |hunter2/m);
  });
});
