import { execFileSync } from 'node:child_process';
import { chmodSync, chownSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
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

test('the text is flushed to a private file that Git cannot see, which is then renamed', async () => {
  const { path, files, write } = await openFile();
  const git = (...args: string[]) =>
    execFileSync('git', args, { cwd: dirname(path), encoding: 'utf8', stdio: 'pipe' });
  git('init');
  writeFileSync(join(dirname(path), '.git/info/exclude'), '/values.yaml\n/home\n');

  let flushed = {};
  spyOnFlush().mockImplementationOnce((_, done) => {
    const temporary = join(files().find((file) => file.includes('.xerv-deploy-')) ?? '', 'new');
    // SIGKILL would leave the folder as it is now.
    flushed = {
      seen: git('status', '--porcelain'),
      inode: statSync(temporary).ino,
      texts: [temporary, path].map((file) => readFileSync(file, 'utf8')),
    };
    expectMode(temporary, 0o600);
    done(null);
  });
  await write();
  expect(flushed).toEqual({ seen: '', inode: statSync(path).ino, texts: ['new', 'old'] });
});

describe.runIf(process.getuid?.() === 0)('as root', () => {
  const ownerOf = (path: string) => `${statSync(path).uid}:${statSync(path).gid}`;

  test('a replaced file and its copy keep the owner and the group', async () => {
    const { path, options } = await openFile();
    chownSync(path, 4242, 4243);
    chmodSync(path, 0o640);
    const { backup = '' } = await writeFileAtomically(path, 'new', { ...options, keepsMode: true });
    expect([path, backup].map(ownerOf)).toEqual(['4242:4243', '4242:4243']);
    expectMode(path, 0o640);
  });

  test.each([
    { sudo: '4242', owner: '4242:4243' },
    { sudo: '4244', owner: '0:0' },
    { sudo: undefined, owner: '0:0' },
  ])('with SUDO_UID $sudo, what is new in a folder of 4242 gets $owner', async (row) => {
    const { path, options } = await openFile();
    chownSync(dirname(path), 4242, 4243);
    vi.stubEnv('SUDO_UID', row.sudo);
    onTestFinished(() => void vi.unstubAllEnvs());

    const created = ['a', 'a/xerv-private', 'a/xerv-private/.gitignore', 'a/xerv-private/v.yaml'];
    const paths = created.map((name) => join(dirname(path), name));
    await writeFileAtomically(paths.at(-1) ?? '', 'new', { ...options, isPrivate: true });
    expect(paths.map(ownerOf)).toEqual(created.map(() => row.owner));
  });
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
