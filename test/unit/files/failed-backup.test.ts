import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createCleanup } from '../../../src/files/cleanup.ts';
import { writeFileAtomically } from '../../../src/files/write-file.ts';
import { spyOnFlush } from '../../support/flush.ts';
import { foldersWith } from '../../support/folders.ts';

test('a file stays as it is if the disk has no room for its backup', async () => {
  const { workingDirectory: folder } = await foldersWith();
  const path = join(folder, 'values.yaml');
  writeFileSync(path, 'old');
  // The new content is flushed first, and the backup second.
  spyOnFlush()
    .mockImplementationOnce((_, done) => done(null))
    .mockImplementationOnce((_, done) =>
      done(Object.assign(new Error('full'), { code: 'ENOSPC' })),
    );

  const options = { mode: 0o600, backup: true, cleanup: createCleanup() };
  await expect(writeFileAtomically(path, 'new', options)).rejects.toThrow('values.yaml');
  expect([readdirSync(folder), readFileSync(path, 'utf8')]).toEqual([['values.yaml'], 'old']);
});
