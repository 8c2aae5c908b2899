import { readdir, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

/**
 * Replaces a file in one step, so that a reader sees either the old or the new content.
 * @param {string} path
 * @param {string | Uint8Array} content
 */
export async function replaceFile(path, content) {
  // The draft lies beside the file's folder, where neither `npm pack` nor another build looks.
  const draft = `${dirname(path)}.${basename(path)}.${process.pid}.tmp`;
  await writeFile(draft, content);
  await rename(draft, path);
}

/**
 * Replaces the files of a folder one by one, in the given order, and then removes all others.
 * @param {string} folder
 * @param {ReadonlyMap<string, string | Uint8Array>} files content by name
 */
export async function replaceFiles(folder, files) {
  for (const [name, content] of files) await replaceFile(join(folder, name), content);
  for (const name of await readdir(folder))
    if (!files.has(name)) await rm(join(folder, name), { recursive: true, force: true });
}
