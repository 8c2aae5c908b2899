import { existsSync, lstatSync, realpathSync } from 'node:fs';
import { delimiter, join, relative, sep } from 'node:path';
import { type Command, cmd } from './command.ts';

const name = 'create-xerv-deploy';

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
  const isInstalled = root.split(sep).includes('node_modules');
  if (isInstalled && /^(?:exec|init|run(?:-script)?)$/.test(env.npm_command ?? ''))
    return cmd`npx ${name}`;
  const script = join(root, 'bin', `${name}.js`);
  const onPath = (env.PATH ?? '')
    .split(delimiter)
    // Package managers add these for one run.
    .filter((folder) => !folder.endsWith(join('node_modules', '.bin')))
    .map((folder) => join(folder, name))
    .find((file) => existsSync(file));
  if (onPath && realpathSync(onPath) === script) return undefined;
  // Windows and pnpm install a small script instead of a link.
  if (onPath && isInstalled && !lstatSync(onPath).isSymbolicLink()) return undefined;
  const near = relative(here, script);
  return cmd`node ${(near.startsWith('..') ? script : near).replaceAll(sep, '/')}`;
}
