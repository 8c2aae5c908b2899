import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, mkdtempDisposable, readdir, rename, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { runOrThrow } from './run.mjs';

/**
 * Downloads an npm package with the user's npm configuration, verifies its pinned integrity and
 * unpacks it. Unlike `npm install`, it gets no peer dependencies and runs no scripts. Does nothing
 * if the folder exists: a rename creates it, so it is always complete.
 * @param {{name: string, version: string, integrity: string}} pin integrity as npm writes it
 * @param {string} folder where the package's content goes
 * @param {(unpacked: string) => Promise<void>} [finish] prepares the unpacked content before the rename
 * @returns {Promise<void>}
 * @throws if the download fails or has another integrity
 */
export async function unpackNpmPackage(pin, folder, finish) {
  if (await exists(folder)) return;
  await mkdir(dirname(folder), { recursive: true });
  await using work = await mkdtempDisposable(`${folder}.`);
  try {
    await runOrThrow('npm', ['pack', `${pin.name}@${pin.version}`, '--silent'], { cwd: work.path });
    const archive = (await readdir(work.path)).find((name) => name.endsWith('.tgz'));
    if (!archive) throw new Error(`npm pack left no archive of ${pin.name}@${pin.version}`);
    await verifyIntegrity(join(work.path, archive), pin);
    await runOrThrow('tar', ['-xzf', archive], { cwd: work.path });
    await finish?.(join(work.path, 'package'));
    await rename(join(work.path, 'package'), folder);
  } catch (error) {
    // Another process may have created the same folder first.
    if (!(await exists(folder))) throw error;
  }
}

/**
 * @param {string} file
 * @param {{name: string, version: string, integrity: string}} pin
 */
async function verifyIntegrity(file, { name, version, integrity }) {
  const hash = createHash('sha512');
  await pipeline(createReadStream(file), hash);
  const found = `sha512-${hash.digest('base64')}`;
  if (found !== integrity)
    throw new Error(`${name}@${version} is not the pinned one: ${found} instead of ${integrity}`);
}

/** @param {string} path */
async function exists(path) {
  return (await stat(path).catch(() => undefined)) !== undefined;
}
