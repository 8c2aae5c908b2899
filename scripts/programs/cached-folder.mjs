import { mkdir, readdir, rename, rm, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { withLock } from '../control-plane/lock.mjs';
import { isAlive } from '../control-plane/processes.mjs';

/** Entries unused for this long are removed when a new one is created. */
const UNUSED_AFTER = 7 * 24 * 60 * 60 * 1000;

/**
 * The folder of that name, made and filled unless it exists. It appears complete or not at all,
 * and processes that want it at once wait for the first of them.
 * @param {string} parent
 * @param {string} name a hash of what the content is made from
 * @param {(folder: string) => Promise<void>} fill
 * @param {{onWait?: () => void, works?: (folder: string) => Promise<boolean>}} [options] onWait:
 *   called once, when another process is filling it; works: a folder that fails it is replaced
 * @returns {Promise<string>} its path
 */
export async function ensureFolder(parent, name, fill, { onWait, works = async () => true } = {}) {
  const folder = join(parent, name);
  const isReady = async () => (await markUsed(folder)) && works(folder);
  if (await isReady()) return folder;
  const make = async () => {
    if (await isReady()) return;
    const unfinished = join(parent, `${name}.${process.pid}.unfinished`);
    await rm(unfinished, { recursive: true, force: true });
    await mkdir(unfinished, { recursive: true });
    try {
      await fill(unfinished);
      if (!(await isReady())) await rm(folder, { recursive: true, force: true });
      await rename(unfinished, folder);
    } catch (error) {
      // If two processes took over a dead process's lock, keep the first one's result.
      if (!(await isReady())) throw error;
    } finally {
      await rm(unfinished, { recursive: true, force: true });
    }
    await removeUnused(parent);
  };
  await withLock(join(parent, `${name}.lock`), make, onWait);
  return folder;
}

/** @param {string} folder */
function markUsed(folder) {
  const now = new Date();
  return utimes(folder, now, now).then(
    () => true,
    () => false,
  );
}

/** @param {string} parent */
async function removeUnused(parent) {
  for (const name of await readdir(parent)) {
    const path = join(parent, name);
    const used = await stat(path).catch(() => undefined);
    const [, filler] = /\.(\d+)\.unfinished$/.exec(name) ?? [];
    const isAbandoned = filler !== undefined && !isAlive(Number(filler));
    if (isAbandoned || (used && Date.now() - used.mtimeMs > UNUSED_AFTER))
      await rm(path, { recursive: true, force: true });
  }
}
