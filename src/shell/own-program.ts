import { existsSync, lstatSync, realpathSync } from 'node:fs';
import { basename, delimiter, dirname, join, relative, resolve, sep } from 'node:path';
import { type Command, cmd } from './command.ts';
import { findLauncher, packageName as name, readSource } from './launchers.ts';

/**
 * How the user starts this program again.
 * @param root the package's folder, without symbolic links
 * @returns undefined if its plain name does
 */
export function findOwnProgram(
  root: string,
  env: Readonly<Record<string, string | undefined>>,
): Command | undefined {
  // npm runs its scripts in the package's folder, wherever the user is.
  const here = env.INIT_CWD ?? '.';
  // Without -s, npm prints a banner to stdout, which would get into a pipe or a file.
  if (env.XERV_PLAYGROUND)
    return cmd`npm ${relative(root, here) === '' ? [] : ['--prefix', root]} start -s --`;

  const folders = (env.PATH ?? '').split(delimiter);
  const launcher = findLauncher(root, folders[0]);
  if (launcher) return launcher;

  const isInstalled = root.split(sep).includes('node_modules');
  if (isInstalled && /^(?:exec|init|run(?:-script)?)$/.test(env.npm_command ?? '')) {
    const source = findInProject(resolve(here)) === resolve(root) ? [name] : findNpxSource(root);
    if (source) return cmd`npx ${source}`;
  }

  const script = join(root, 'bin', `${name}.js`);
  const onPath = folders
    // Package managers add these for one run.
    .filter(
      (folder) => !folder.endsWith(join('node_modules', '.bin')) && folder !== env.BERRY_BIN_FOLDER,
    )
    .map((folder) => join(folder, name))
    .find((file) => existsSync(file));
  if (onPath && realpathSync(onPath) === script) return undefined;
  // Windows and pnpm install a small script instead of a link.
  if (onPath && isInstalled && !lstatSync(onPath).isSymbolicLink()) return undefined;
  const near = relative(here, script);
  return cmd`node ${(near.startsWith('..') ? script : near).replaceAll(sep, '/')}`;
}

/** Returns the copy that npx finds from a folder without asking the registry. */
function findInProject(folder: string): string | undefined {
  const copy = join(folder, 'node_modules', name);
  if (existsSync(copy)) return realpathSync(copy);
  return dirname(folder) === folder ? undefined : findInProject(dirname(folder));
}

/** A query, or any user name but SSH's `git`, may be a token. */
const gitWithoutLogin = /^(?:git\+ssh:\/\/git@|git(?:\+\w+)?:|github:|gitlab:|bitbucket:)[^@?]+$/;

/** Returns the arguments with which npx fetches a package again that it took from Git or from a file. */
function findNpxSource(root: string): readonly string[] | undefined {
  const entry = resolve(root, '../..');
  if (basename(dirname(entry)) !== '_npx') return undefined;

  const source = readSource(entry);
  if (gitWithoutLogin.test(source)) return ['--allow-git=all', source];
  if (!source.startsWith('file:')) return undefined;
  const tarball = resolve(entry, source.slice('file:'.length));
  // Without the prefix, npx takes an absolute path for a program.
  return existsSync(tarball) ? [`file:${tarball}`] : undefined;
}
