import { hash } from 'node:crypto';
import { chmod, cp, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureFolder } from '../programs/cached-folder.mjs';
import { ensureGo, runGo } from '../programs/go.mjs';

const SOURCE = join(import.meta.dirname, 'crds');

/**
 * A folder with the CRDs of an add-on within a Go module.
 * @typedef {{name: string, module: string, version: string, sum: string, path: string,
 *   only?: string[]}} Pin sum: as in a go.sum; only: parts of the names of the files that are
 *   wanted
 */

/**
 * The CRDs of add-ons: those in the Go modules that modules.json pins, and our own. The first call
 * fetches them into the cache folder.
 * @param {{cacheDirectory: string, log: (line: string) => void}} options
 * @returns {Promise<string>} a folder with a folder for each add-on, for startControlPlane
 * @throws if a module is unavailable or differs from the pinned one, or Go is missing
 */
export async function ensureCrds({ cacheDirectory, log }) {
  return ensureFolder(join(cacheDirectory, 'crds'), await hashFiles(SOURCE), async (folder) => {
    const go = await ensureGo({ cacheDirectory, log });
    /** @type {Pin[]} */
    const pins = JSON.parse(await readFile(join(SOURCE, 'modules.json'), 'utf8'));
    log(`Fetching the CRDs of ${pins.map((pin) => pin.name).join(', ')}.`);
    await Promise.all([
      ...pins.map((pin) => collect(go, pin, join(folder, pin.name))),
      cp(join(SOURCE, 'linkerd'), join(folder, 'linkerd'), { recursive: true }),
    ]);
  });
}

/**
 * @param {import('../programs/go.mjs').Go} go
 * @param {Pin} pin
 * @param {string} to
 */
async function collect(go, { module, version, sum, path, only }, to) {
  const answer = await runGo(go, SOURCE, ['mod', 'download', '-json', `${module}@${version}`]);
  const { Dir: directory, Sum: found } = JSON.parse(answer);
  if (found !== sum)
    throw new Error(`${module}@${version} has the sum ${found}; ${sum} was expected`);
  const from = join(directory, path);
  const isFile = (await stat(from)).isFile();
  await cp(from, isFile ? join(to, 'crds.yaml') : to, {
    recursive: true,
    filter: (file) => file === from || !only || only.some((part) => file.includes(`_${part}.`)),
  });
  await makeWritable(to);
}

/**
 * Files in the module cache are read-only, and so are copies of them, which nobody could remove.
 * @param {string} folder
 */
async function makeWritable(folder) {
  await chmod(folder, 0o755);
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true }))
    await chmod(join(entry.parentPath, entry.name), entry.isDirectory() ? 0o755 : 0o644);
}

/** @param {string} folder */
async function hashFiles(folder) {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile());
  const paths = files.map((file) => join(file.parentPath, file.name)).sort();
  const texts = await Promise.all(paths.map((path) => readFile(path, 'utf8')));
  // Line endings differ between checkouts on different systems.
  const normal = texts.join('\0').replaceAll('\r\n', '\n');
  return hash('sha256', normal).slice(0, 16);
}
