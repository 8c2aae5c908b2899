import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { runOrThrow } from './run.mjs';
import { root } from './setup.mjs';

/**
 * Unpacks a commit of this repository into a folder, and builds its program there.
 * @param {string} commit
 * @param {string} folder
 */
export async function buildCommit(commit, folder) {
  await mkdir(folder, { recursive: true });
  await runOrThrow('git', ['archive', '-o', join(folder, 'source.tar'), commit], { cwd: root });
  await runOrThrow('tar', ['-xf', 'source.tar'], { cwd: folder });
  // Its `prepare` script builds the program.
  await runOrThrow('npm', ['ci', '--prefer-offline', '--no-audit'], { cwd: folder });
}
