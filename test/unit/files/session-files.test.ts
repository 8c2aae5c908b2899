import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createCleanup } from '../../../src/files/cleanup.ts';
import {
  deleteSavedAnswers,
  readSessions,
  writeSession,
} from '../../../src/files/session-files.ts';
import { expectMode } from '../../support/file-mode.ts';
import { foldersWith } from '../../support/folders.ts';

const owner = { context: 'lab', namespace: 'xerv', release: 'xerv' };
const choices = { presets: [], files: [], resetValues: false, answers: {}, edits: {}, skips: {} };

async function openHome() {
  const { workingDirectory: state } = await foldersWith();
  const env = { XDG_STATE_HOME: state, LOCALAPPDATA: state };
  const home = { env, homeDirectory: state, cleanup: createCleanup() };
  const save = (more: object = {}) =>
    writeSession(home, { version: 1, draft: { intent: 'install', ...owner, ...choices, ...more } });
  return { home, save, folder: join(state, 'create-xerv-deploy') };
}

test('a release has one private session file, in a private folder', async () => {
  const { save, folder } = await openHome();
  await save();
  await save({ resetValues: true });
  expect(readdirSync(folder)).toEqual(['session.json']);
  expectMode(folder, 0o700);
  expectMode(join(folder, 'session.json'), 0o600);
});

test.each(Object.keys(owner))(
  'sessions of another %s are neither replaced nor ended',
  async (key) => {
    const { home, save } = await openHome();
    await save({ [key]: 'other-1' });
    await save({ [key]: 'other-2' });
    await save();
    await deleteSavedAnswers(home, owner);
    const other = { draft: { [key]: expect.stringContaining('other') } };
    expect(await readSessions(home)).toMatchObject([other, other]);
  },
);

test('ending all sessions deletes no other file', async () => {
  const { home, save, folder } = await openHome();
  await save({ release: 'other' });
  await save();
  const others = ['debug.log', 'my-session.json', 'session.json.copy'];
  for (const name of others) writeFileSync(join(folder, name), '');
  for (const release of ['other', owner.release])
    await deleteSavedAnswers(home, { ...owner, release });
  expect(readdirSync(folder).sort()).toEqual(others);
});

test('a session that cannot be saved does not stop the wizard', async () => {
  const { save, folder } = await openHome();
  writeFileSync(folder, '');
  await expect(save()).resolves.toBeUndefined();
});
