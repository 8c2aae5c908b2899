import { realpath, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { unpack } from '../../../src/shell/command.ts';
import { findOwnProgram } from '../../../src/shell/own-program.ts';
import { foldersWith } from '../../support/folders.ts';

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
  ['^0.16.0', `npx ${name}`],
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
