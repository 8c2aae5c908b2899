import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createCleanup } from '../../../src/files/cleanup.ts';
import { writeFileAtomically } from '../../../src/files/write-file.ts';
import { foldersWith } from '../../support/folders.ts';

test('a file stays as it is if the disk has no room for its backup', async () => {
  const { workingDirectory: folder } = await foldersWith();
  const path = join(folder, 'values.yaml');
  writeFileSync(path, 'old');
  const handle = await open(path);
  await handle.close();
  // The new content is flushed first, and the backup second.
  const flush = vi
    .spyOn(Object.getPrototypeOf(handle), 'sync')
    .mockResolvedValueOnce(undefined)
    .mockRejectedValueOnce(Object.assign(new Error('full'), { code: 'ENOSPC' }));
  onTestFinished(() => flush.mockRestore());

  const options = { mode: 0o600, backup: true, cleanup: createCleanup() };
  await expect(writeFileAtomically(path, 'new', options)).rejects.toThrow('values.yaml');
  expect([readdirSync(folder), readFileSync(path, 'utf8')]).toEqual([['values.yaml'], 'old']);
});
