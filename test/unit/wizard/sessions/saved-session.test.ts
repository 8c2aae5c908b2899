import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { CommandContext } from '../../../../src/command-context.ts';
import { createCleanup } from '../../../../src/files/cleanup.ts';
import { deleteSavedAnswers, readSessions } from '../../../../src/files/session-files.ts';
import { stateDirectory } from '../../../../src/files/state-directory.ts';
import type { Choices } from '../../../../src/wizard/choices/choices.ts';
import { saveSession } from '../../../../src/wizard/sessions/saved-session.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

const choices: Choices = {
  intent: 'install',
  context: 'production',
  namespace: 'team',
  release: 'xerv',
  presets: ['production-raft'],
  files: [],
  resetValues: false,
  answers: { replicas: '5' },
  edits: {},
  skips: {},
};

/** A user without saved sessions. */
async function newUser() {
  const home = await mkdtemp(join(tmpdir(), 'xerv-session-'));
  onTestFinished(() => rm(home, { recursive: true, force: true }));
  const paths = { env: { HOME: home, LOCALAPPDATA: home }, homeDirectory: home };
  const context = { ...paths, cleanup: createCleanup() } as unknown as CommandContext;
  const directory = stateDirectory({ ...paths, platform: process.platform });
  return { context, directory };
}

const readSession = async (context: CommandContext) => (await readSessions(context))[0]?.draft;

test('opens a session of release 0.2.0 until a newer one is saved', async () => {
  const { context, directory } = await newUser();
  await mkdir(directory, { recursive: true });
  const session = { version: 1, step: 'start', draft: { ...choices, data: 'keep' } };
  const saved = { pid: 4711, host: 'laptop', savedAt: Date.now() - 1000, session };
  await writeFile(join(directory, 'session-4711-mxskjr0k.json'), JSON.stringify(saved));
  expect(await readSession(context)).toEqual(choices);

  await saveSession({ context, secrets: {}, choices: { ...choices, release: 'newer' } });
  expect(await readSession(context)).toMatchObject({ release: 'newer' });

  for (const release of ['xerv', 'newer'])
    await deleteSavedAnswers(context, { ...choices, release });
  expect(await readdir(directory)).toEqual([]);
});

test('keeps one session of a release, and no secret in it', async () => {
  const { context, directory } = await newUser();
  await saveSession({ context, secrets: {}, choices: { ...choices, presets: [] } });
  await saveSession({
    context,
    secrets: {},
    choices: {
      ...choices,
      answers: { replicas: '5', 'redis-url': 'redis://user:s3cret@redis:6379' },
      edits: { 'api.password': '"s3cret"', 'monitoring.logging.level': '"warn"' },
    },
  });

  expect(await readdir(directory)).toEqual(['session.json']);
  expectNoSecret(await readFile(join(directory, 'session.json'), 'utf8'), 's3cret');
  expect(await readSession(context)).toEqual({
    ...choices,
    edits: { 'monitoring.logging.level': '"warn"' },
  });
});

test.each<Record<string, string>>([
  { 'extraEnv[0].name': '"API_TOKEN"', 'extraEnv[0].value': '"s3cret"' },
  { 'extraEnv[0].value': '"s3cret"' },
  { 'extraObjects[0].kind': '"Secret"', 'extraObjects[0].stringData.login': '"s3cret"' },
  { extraObjects: '[{"kind":"Secret","data":{"login":"s3cret"}}]' },
])('leaves out a list with a secret: %j', async (edits) => {
  const { context } = await newUser();
  const harmless = {
    'initContainers[0].env[0].name': '"A"',
    'initContainers[0].env[0].value': '"b"',
  };
  await saveSession({
    context,
    secrets: {},
    choices: { ...choices, edits: { ...edits, ...harmless } },
  });
  expect((await readSession(context))?.edits).toEqual(harmless);
});

test('ignores a session that cannot be read, or is older than a month', async () => {
  const { context, directory } = await newUser();
  await saveSession({ context, secrets: {}, choices });
  const path = join(directory, 'session.json');
  const saved = JSON.parse(await readFile(path, 'utf8'));
  for (const text of ['{', JSON.stringify({ ...saved, savedAt: Date.now() - 31 * 86_400_000 })]) {
    await writeFile(path, text);
    expect(await readSession(context)).toBeUndefined();
  }
});
