import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Folders } from '../../src/wizard/files/paths.ts';

/** Creates a working directory with empty files. Its subfolder `home` is the home directory. */
export async function foldersWith(...files: readonly string[]): Promise<Folders> {
  const workingDirectory = await mkdtemp(join(tmpdir(), 'xerv-paths-'));
  onTestFinished(() => rm(workingDirectory, { recursive: true }));
  for (const path of files.map((file) => join(workingDirectory, file))) {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, '');
  }
  return { workingDirectory, homeDirectory: join(workingDirectory, 'home') };
}

/** For screens that ask for no path. */
export const noFolders: Folders = { workingDirectory: '', homeDirectory: '' };
