import { hash } from 'node:crypto';
import { realpath, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { version } from '../../../package.json';
import { unpack } from '../../../src/shell/command.ts';
import { findLauncher } from '../../../src/shell/launchers.ts';
import { findOwnProgram } from '../../../src/shell/own-program.ts';
import { foldersWith } from '../../support/folders.ts';
import { printed } from '../../support/printed.ts';

const name = 'create-xerv-deploy';
const cache = '_npx/09f79b2f';
const byPath = expect.stringMatching(/^node .*bin\/create-xerv-deploy\.js$/);

/** Installs the package in a folder, and returns the command for a user who is in `project/deploy`. */
async function commandFor(folder: string, source: string | undefined): Promise<string> {
  const installed = `${folder}/node_modules/${name}`;
  const { workingDirectory } = await foldersWith(`${installed}/package.json`, 'ours.tgz');
  const top = await realpath(workingDirectory);
  if (source)
    await writeFile(
      join(top, folder, 'package.json'),
      JSON.stringify({ dependencies: { [name]: source } }),
    );

  const env = { npm_command: 'exec', INIT_CWD: join(top, 'project/deploy') };
  const { calls } = unpack(findOwnProgram(join(top, installed), env) ?? '');
  return calls
    .flatMap(({ program, args }) => [program, ...args])
    .join(' ')
    .replace(top, 'TOP')
    .replaceAll('\\', '/');
}

test.each([
  ['^0.16.0', `npx -y ${name}@${version}`],
  ['file:../../ours.tgz', 'npx file:TOP/ours.tgz'],
  ['file:../../deleted.tgz', byPath],
  ['github:team/ours#v1', 'npx --allow-git=all github:team/ours#v1'],
  ['git+ssh://git@git.invalid/a.git', 'npx --allow-git=all git+ssh://git@git.invalid/a.git'],
  ['git+https://git.invalid/a.git', 'npx --allow-git=all git+https://git.invalid/a.git'],
  ['git+https://ann:hunter2@git.invalid/a.git', byPath],
  ['git+https://hunter2@git.invalid/a.git', byPath],
  ['git+https://git.invalid/a.git?key=hunter2', byPath],
  ['https://files.invalid/hunter2/ours.tgz', byPath],
  ['npm:@team/ours@^1.0.0', byPath],
  [undefined, byPath],
])('the command leads to the package that npx took from %s', async (source, command) => {
  expect(await commandFor(cache, source)).toEqual(command);
});

test.each([
  ['project', `npx ${name}`],
  ['other-project', byPath],
  ['pnpm/dlx/5f3a', byPath],
])('the command leads to the package in %s', async (folder, command) => {
  expect(await commandFor(folder, 'file:../ours.tgz')).toEqual(command);
});

test.each([
  ['^0.16.0', `yarn dlx -q ${name}@${version}`],
  ['latest', `yarn dlx -q ${name}@${version}`],
  ['file:../../ours.tgz', byPath],
])('yarn dlx with the linker node-modules takes the package from %s', async (source, command) => {
  expect(await commandFor('xfs-5f0c2d1a/dlx-4120', source)).toEqual(command);
});

test('the bare name stays bare', async () => {
  const typed = hash('sha512', name).slice(0, 16);
  expect(await commandFor(`_npx/${typed}`, '^0.16.0')).toBe(`npx ${name}`);
});

test.each([
  ['cache/pnpm/dlx/31f5e45a/mygrll1g-eye', '^0.16.0', `pnpm dlx ${name}@${version}`],
  ['cache/pnpm/dlx/31f5e45a/mygrll1g-eye', 'file:../ours.tgz', undefined],
  ['project', '^0.16.0', undefined],
])('pnpm 11 runs the package from its store, for %s and %s', async (project, source, command) => {
  const { workingDirectory } = await foldersWith(`${project}/package.json`);
  const folder = join(workingDirectory, project);
  await writeFile(
    join(folder, 'package.json'),
    JSON.stringify({ dependencies: { [name]: source } }),
  );
  const root = `/home/ana/.local/share/pnpm/store/v11/links/@/${name}/0.16.0/2e121dfd/node_modules/${name}/`;
  const found = findLauncher(root, join(folder, 'node_modules/.bin'));
  expect(found && printed(found)).toBe(command);
});

// The folders on Linux are recorded, with shorter hashes. Those on macOS and Windows follow each launcher's docs and issues.
const pinned = `${name}@${version}`;
const installed = `node_modules/${name}/`;
const onWindows = (path: string) => `C:/Users/ana/AppData/Local/${path}`.replaceAll('/', '\\');
const inPnpm = (source: string) => `node_modules/.pnpm/${name}@${source}/${installed}`;
const inYarn = (source: string) => `.yarn/unplugged/${name}-${source}-3c1f0a9b2e/${installed}`;
const macTemporary = '/private/var/folders/vc/_lb14ht90zx6np/T';

test.each([
  [`pnpm dlx ${pinned}`, `/home/ana/.cache/pnpm/dlx/700af428/mygrln0m-f2y/${inPnpm('0.22.0')}`],
  [
    `pnpm dlx ${pinned}`,
    `/Users/ana/Library/Caches/pnpm/dlx/700af428/1a2dee-4ad5/${inPnpm('0.22.0')}`,
  ],
  [`pnpm dlx ${pinned}`, onWindows(`pnpm-cache/dlx/3luta7pb/1913ac-5f0/${inPnpm('0.22.0')}`)],
  [`pnpm dlx ${pinned}`, onWindows(`pnpm/store/v3/tmp/dlx-2596/${inPnpm('0.22.0')}`)],
  [undefined, `/home/ana/.cache/pnpm/dlx/700af428/mygrln0m-f2y/${inPnpm('file+..+ours.tgz')}`],
  [undefined, `/home/ana/shop/${inPnpm('0.22.0')}`],

  [`yarn dlx -q ${pinned}`, `/tmp/xfs-5f0c2d1a/dlx-4120/${inYarn('npm-0.22.0')}`],
  [`yarn dlx -q ${pinned}`, `${macTemporary}/xfs-5f0c2d1a/dlx-4120/${inYarn('npm-0.22.0')}`],
  [`yarn dlx -q ${pinned}`, onWindows(`Temp/xfs-5f0c2d1a/dlx-4120/${inYarn('npm-0.22.0')}`)],
  [undefined, `/tmp/xfs-5f0c2d1a/dlx-4120/${inYarn('file')}`],
  [`yarn ${name}`, `/home/ana/shop/${inYarn('npm-0.22.0')}`],
  [undefined, `/home/ana/.config/yarn/global/${installed}`],

  [`bunx ${pinned}`, `/home/ana/.bun/install/cache/.bunx-1000/${name}@latest/${installed}`],
  [`bunx ${pinned}`, `${macTemporary}/bunx-501-${name}@0.22.0/${installed}`],
  [`bunx ${pinned}`, onWindows(`Temp/bunx-1558969007-${name}@latest/${installed}`)],
  [undefined, `/home/ana/.bun/install/global/${installed}`],

  [`deno run -A npm:${pinned}`, `/home/ana/.cache/deno/npm/localhost_4873/${name}/0.22.0/`],
  [
    `deno run -A npm:${pinned}`,
    `/Users/ana/Library/Caches/deno/npm/registry.example/${name}/0.22.0/`,
  ],
  [`deno run -A npm:${pinned}`, onWindows(`deno/npm/registry.example/${name}/0.22.0/`)],
  [`deno run -A npm:${pinned}`, `/home/ana/shop/node_modules/.deno/${name}@0.22.0/${installed}`],
  [undefined, `/home/ana/src/npm/team/${name}/1-fork/`],
  [undefined, `C:\\Users\\ana\\AppData\\Roaming\\npm\\node_modules\\${name}\\`],
])('%s starts the package in %s', (command, root) => {
  const found = findLauncher(root);
  expect(found && printed(found)).toBe(command);
});
