import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Folders } from '../../src/wizard/files/paths.ts';

/** Creates a temporary folder with these files and their texts. */
export async function folderWith(files: Readonly<Record<string, string>>): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'xerv-paths-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

/** Creates a working directory with empty files. Its subfolder `home` is the home directory. */
export async function foldersWith(...files: readonly string[]): Promise<Folders> {
  const workingDirectory = await folderWith(Object.fromEntries(files.map((file) => [file, ''])));
  return { workingDirectory, homeDirectory: join(workingDirectory, 'home') };
}

/** For screens that ask for no path. */
export const noFolders: Folders = { workingDirectory: '', homeDirectory: '' };
