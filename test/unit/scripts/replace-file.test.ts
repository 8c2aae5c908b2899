import { mkdir, open, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { replaceFiles } from '../../../scripts/replace-file.mjs';
import { foldersWith } from '../../support/folders.ts';
import { onWindows } from '../../support/platform.ts';

// Windows cannot replace an open file.
test.skipIf(onWindows)('a rebuild disturbs no reader, and leaves no old file', async () => {
  const { workingDirectory: clone } = await foldersWith();
  const dist = join(clone, 'dist');
  await mkdir(dist);
  for (const name of ['main.js', 'stale.js']) await writeFile(join(dist, name), 'old');
  const reader = await open(join(dist, 'main.js'));
  onTestFinished(() => reader.close());

  await replaceFiles(dist, new Map([['main.js', 'new']]));

  expect(await reader.readFile('utf8')).toBe('old');
  expect(await readFile(join(dist, 'main.js'), 'utf8')).toBe('new');
  expect(await readdir(clone, { recursive: true })).toEqual(['dist', 'dist/main.js']);
});
