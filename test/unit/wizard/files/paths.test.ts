import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { completeFilePath } from '../../../../src/wizard/files/paths.ts';
import { foldersWith } from '../../../support/folders.ts';

const files = [
  '.env.yaml',
  'base.yaml',
  'home/mine.yaml',
  'my team/prod-eu.yaml',
  'my team/prod-us.yaml',
  'smile/😀.yaml',
  'smile/😁.yaml',
];

test.each([
  ['b', 'base.yaml', ''],
  ['./b', './base.yaml', ''],
  ['my', 'my team/', ''],
  ['my team/', 'my team/prod-', 'prod-eu.yaml  prod-us.yaml'],
  ['my team/..', 'my team/../', ''],
  ['', '', 'base.yaml  home/  my team/  smile/'],
  ['base.yaml .env.yaml ~/m', 'base.yaml .env.yaml ~/mine.yaml', ''],
  ['.', '.env.yaml', ''],
  ['~', '~/', ''],
  ['~/m', '~/mine.yaml', ''],
  ['smile/', 'smile/', '😀.yaml  😁.yaml'],
  ['B', 'B', 'No file matches.'],
  ['gone/', 'gone/', 'Cannot list gone/. It does not exist.'],
])('Tab completes %j to %j', async (typed, text, note) => {
  expect(completeFilePath(typed, await foldersWith(...files))).toEqual({ text, note });
});

test('Tab counts the matches that it does not show', async () => {
  const folders = await foldersWith(...Array.from({ length: 40 }, (_, at) => `f${at}`));
  expect(completeFilePath('f', folders).note).toMatch(/^f0 {2}f1 .* and 28 more$/);
});

test.skipIf(process.platform === 'win32')(
  'Tab follows links, and leaves out names with control characters',
  async () => {
    const folders = await foldersWith('real/a', 'two\nlines', '\u001b[2Jclear');
    await symlink('real', join(folders.workingDirectory, 'link'));
    await symlink('loop', join(folders.workingDirectory, 'loop'));
    expect(completeFilePath('', folders).note).toBe('link/  loop  real/');
  },
);
