import { stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { run } from '../run.mjs';

/** @type {Readonly<Record<string, readonly string[]>>} */
const VERSION_ARGUMENTS = { go: ['version'], helm: ['version'], kubectl: ['version', '--client'] };

/**
 * Hundreds of renderings in a test ask for their helm at once, so they share one try.
 * @type {Map<string, Promise<boolean>>}
 */
const tries = new Map();

/**
 * Whether a program exists and prints its version. A package can hold a program for another
 * processor, and a cache can move to another machine.
 * @param {string} file
 * @returns {Promise<boolean>}
 */
export async function canStart(file) {
  const stats = await stat(file).catch(() => undefined);
  if (!stats) return false;
  const state = `${file} ${stats.size} ${stats.ctimeMs}`;
  const starts = tries.getOrInsertComputed(state, () => printsVersion(file));
  if (!(await starts)) tries.delete(state);
  return starts;
}

/** @param {string} file */
async function printsVersion(file) {
  const args = VERSION_ARGUMENTS[basename(file, '.exe')] ?? ['--version'];
  // No setting of the user, such as GOROOT or ETCD_VERSION, may make a sound program fail.
  const { code, stdout } = await run(file, args, { cwd: tmpdir(), env: {}, capture: true });
  // An empty file runs as an empty shell script.
  return code === 0 && stdout !== '';
}
