import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { createExec } from '../../cluster/process/exec.ts';
import { findOnPath } from '../../cluster/process/find-program.ts';
import type { CommandContext } from '../../command-context.ts';
import { type DeployedFile, isHere } from './deployed-files.ts';

export interface GitFile extends DeployedFile {
  /** The absolute path behind any links. */
  readonly real: string;
  /** It is `unknown` if the file is in a repository, but Git is missing or fails. */
  readonly git: 'sees' | 'ignores' | 'outside' | 'unknown';
}

/** Git also answers for a file that is not here. It never ignores a file that it tracks. */
export async function askGit<File extends Pick<DeployedFile, 'path' | 'text'>>(
  context: CommandContext,
  file: File,
): Promise<File & Pick<GitFile, 'real' | 'git'>> {
  const { workingDirectory } = context;
  const path = resolve(workingDirectory, file.path);
  const real = isHere(file) ? realpathSync(path) : path;
  const [folder, name] = isHere(file)
    ? [dirname(real), basename(real)]
    : [workingDirectory, file.path];
  // A link that leads out of the repository keeps its content out of Git.
  if (!isInRepository(folder))
    return { ...file, real, git: isInRepository(dirname(path)) ? 'ignores' : 'outside' };

  const exitCode = await runGit(context, folder, ['check-ignore', '--quiet', '--', name]);
  return { ...file, real, git: (['ignores', 'sees'] as const)[exitCode ?? 2] ?? 'unknown' };
}

/** A job may write a file of passwords into its checkout, without a line in `.gitignore`. */
export async function isTracked(context: CommandContext, { git, real }: GitFile): Promise<boolean> {
  const args = ['--literal-pathspecs', 'ls-files', '--error-unmatch', '--', basename(real)];
  return git === 'sees' && (await runGit(context, dirname(real), args)) === 0;
}

async function runGit(
  { env, signal, debug }: CommandContext,
  folder: string,
  args: readonly string[],
) {
  const git = findOnPath('git', env);
  // A repository's settings could otherwise start a program.
  const all = ['-C', folder, '-c', 'core.fsmonitor=', ...args];
  const options = { env, timeoutMilliseconds: 5000, signal };
  return git ? (await createExec(debug)(git, all, options)).exitCode : undefined;
}

/** Whether the user keeps this file out of Git, so that any of its values may be a password. */
export const isKeptFromGit = ({ git, isSaved }: GitFile, all: readonly GitFile[]): boolean =>
  git === 'ignores' || (git === 'outside' && !isSaved && all.some((one) => one.git !== 'outside'));

const isInRepository = (folder: string): boolean =>
  existsSync(join(folder, '.git')) ||
  (dirname(folder) !== folder && isInRepository(dirname(folder)));
