import { stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { run } from '../run.mjs';

/** @type {Readonly<Record<string, readonly string[]>>} */
const VERSION_ARGUMENTS = { go: ['version'], helm: ['version'], kubectl: ['version', '--client'] };

/** Every test file asks for its tools, so a program that has started is not tried again. */
const started = new Set();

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
  if (started.has(state)) return true;
  const args = VERSION_ARGUMENTS[basename(file, '.exe')] ?? ['--version'];
  // No setting of the user, such as GOROOT or ETCD_VERSION, may make a sound program fail.
  const { code, stdout } = await run(file, args, { cwd: tmpdir(), env: {}, capture: true });
  // An empty file runs as an empty shell script.
  if (code === 0 && stdout !== '') started.add(state);
  return started.has(state);
}
