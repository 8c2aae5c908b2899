import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createCleanup } from '../../../src/files/cleanup.ts';
import { writeFileAtomically } from '../../../src/files/write-file.ts';
import { expectMode } from '../../support/file-mode.ts';
import { spyOnFlush } from '../../support/flush.ts';
import { foldersWith } from '../../support/folders.ts';

async function openFile() {
  const { workingDirectory: folder } = await foldersWith();
  const path = join(folder, 'values.yaml');
  writeFileSync(path, 'old');
  // Node does not export the class of its file handles.
  const handle = await open(path);
  const handles: FileHandle = Object.getPrototypeOf(handle);
  await handle.close();
  onTestFinished(() => void vi.restoreAllMocks());
  const files = () =>
    readdirSync(folder)
      .sort()
      .map((name) => join(folder, name));
  const contents = () => files().map((file) => readFileSync(file, 'utf8'));
  const options = { mode: 0o600, backup: true, cleanup: createCleanup() };
  return {
    path,
    handles,
    files,
    contents,
    options,
    write: () => writeFileAtomically(path, 'new', options),
  };
}

test('the text is flushed to a private file beside the old one, which is then renamed', async () => {
  const { path, files, contents, write } = await openFile();
  let flushed = {};
  spyOnFlush().mockImplementationOnce((_, done) => {
    const [temporary = ''] = files();
    expectMode(temporary, 0o600);
    flushed = {
      inode: statSync(temporary).ino,
      texts: contents(),
      old: readFileSync(path, 'utf8'),
    };
    done(null);
  });
  await write();
  expect(flushed).toEqual({ inode: statSync(path).ino, texts: ['new', 'old'], old: 'old' });
});

test('the file is written where a handle cannot flush, as under Yarn 4', async () => {
  const { handles, contents, write } = await openFile();
  vi.spyOn(handles, 'sync').mockImplementation(() => {
    throw new Error('Method not implemented.');
  });
  await write();
  expect(contents()).toEqual(['new', 'old']);
});

test.each(['write', 'flush'])('a full disk at the %s leaves only the old file', async (step) => {
  const { handles, contents, write } = await openFile();
  const full = Object.assign(new Error('full'), { code: 'ENOSPC' });
  if (step === 'write') vi.spyOn(handles, 'writeFile').mockRejectedValue(full);
  else spyOnFlush().mockImplementation((_, done) => done(full));
  await expect(write()).rejects.toMatchObject({ exitCode: 1 });
  expect(contents()).toEqual(['old']);
});

test('an error names the private folder if the backup cannot go there', async () => {
  const { path, options } = await openFile();
  const folder = join(dirname(path), 'xerv-private');
  writeFileSync(folder, 'a file in its place');

  await expect(
    writeFileAtomically(path, 'new', { ...options, hidesBackup: () => true }),
  ).rejects.toMatchObject({
    problems: [
      {
        message: `Cannot write a copy of ${path} into ${folder}.`,
        why: 'A file has the name of that directory.',
      },
    ],
  });
  expect(readFileSync(path, 'utf8')).toBe('old');
});
