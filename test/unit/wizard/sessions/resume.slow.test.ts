// @module-tag slow
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { readSessions } from '../../../../src/files/session-files.ts';
import { withoutLogin } from '../../../../src/wizard/sessions/unsaved.ts';
import { foldersWith } from '../../../support/folders.ts';
import { type Lab, openLab } from '../../../support/memory/lab.ts';

const here = '--context lab';
const resume = `${here} --resume`;
/** Esc leads to the backend, which the preset has answered. */
const toServer = ['Redis backend', 'esc', 'tab'];
const ownRedis = [...toServer, 'Type its host…', 'cache.test', 'p@ss/word'];
const sessionsOf = ({ env }: Lab) => readSessions({ env, homeDirectory: env.HOME ?? '' });

test.each([
  ['redis', 'redis://:p/w#@a:1/2', 'redis://a:1/2', 'password'],
  ['redis', 'rediss://me:pw@a', 'rediss://a', 'login'],
  ['redis', 'redis://a?password=pw', 'redis://a', 'url'],
  ['nats', 'nats://token@a,nats://token@b', 'nats://a,nats://b', 'url'],
] as const)('%s: of %s a session keeps %s', (server, url, address, lacks) => {
  expect(withoutLogin(server, url)).toEqual({ address, lacks });
});

test('a resume insists on the password', async () => {
  const { wizard } = await openLab();
  await wizard(ownRedis, here);
  const { screens, last } = await wizard(['p@ss/word', 'esc', 'enter'], resume);
  expect(screens[0]?.title).toBe('What is the password of redis://cache.test?');
  expect(screens[0]?.check?.('')).toBeDefined();
  expect(screens[1]?.text).not.toContain('not saved');
  expect(last?.value).toBe('redis://:p%40ss%2Fword@cache.test');
});

test('an old session without its URL does not start on the bundled server', async () => {
  const lab = await openLab();
  await lab.wizard(ownRedis, here);
  for (const { path, savedAt, version, draft } of await sessionsOf(lab))
    await writeFile(path, JSON.stringify({ savedAt, session: { version, draft } }));
  expect((await lab.wizard([], resume)).last?.cursor).toBe('Type its URL…');
});

test('every later review names an unsaved list, until it is set again', async () => {
  const lab = await openLab();
  const set = '--set extraEnv[0].name=DB_PASSWORD,extraEnv[0].value=hunter2';
  await lab.wizard(['Evaluation'], `${here} ${set}`);
  expect(JSON.stringify(await sessionsOf(lab))).not.toContain('hunter2');
  expect((await lab.wizard(['enter'], here)).last?.text).toMatch(/Not saved.*extraEnv/);
  expect((await lab.wizard([], resume)).last?.text).toMatch(/Not saved.*extraEnv/);
  expect((await lab.wizard([], `${resume} ${set}`)).last?.text).not.toContain('Not saved');
});

test('the home screen offers an unfinished change, until the user discards it', async () => {
  const { wizard } = await openLab('install --backend redis --redis-url redis://old.test');
  const change = ['Change settings', 'Any value', 'podLabels.team=shop'];
  await wizard(change, `${here} XERV_DEPLOY_REDIS_URL=redis://:hunter2@new.test`);
  const { screens, last } = await wizard(['enter', 'enter', 'hunter2'], here);
  expect(screens[2]?.title).toContain('password of redis://new.test');
  expect(last?.text).toContain('shop');
  await wizard(['Resume', 'x'], here);
  expect((await wizard([], here)).last?.cursor).toBe('Upgrade');
});

test('a change whose release has gone does not become an install', async () => {
  const { wizard, api } = await openLab('install');
  await wizard(['Change settings', 'Any value', 'podLabels.team=shop'], here);
  api.objects = api.objects.filter(({ metadata }) => metadata.namespace === undefined);
  expect((await wizard([], here)).last?.cursor).toBe('Evaluation');
  expect((await wizard(['Evaluation'], resume)).last?.text).toContain('saved change is not used');
});

test('a folder offers and drops its own sessions of other namespaces', async () => {
  const lab = await openLab();
  const cursor = async (line: string) => (await lab.wizard([], line)).last?.cursor;
  expect((await lab.wizard(toServer, `${here} -n team`)).text).toContain('--resume -n team');
  expect(await cursor(here)).toBe('Resume in namespace team');
  for (const line of [`${here} -n xerv`, '--context prod'])
    expect(await cursor(line), line).toBe('Evaluation');
  lab.moveTo((await foldersWith()).workingDirectory);
  await lab.wizard(toServer, `${here} -n shop`);
  expect(await cursor(`${here} --fresh`)).toBe('Evaluation');
  expect(await sessionsOf(lab)).toMatchObject([{ draft: { namespace: 'team' } }]);
});

test.runIf(isMainThread)('--resume reads the file in the folder of its session', async () => {
  const { wizard, moveTo, directory } = await openLab();
  await wizard(['Production Raft cluster', 'tab', 'w', 'y'], here);
  await wizard(['enter'], here);
  const { workingDirectory } = await foldersWith();
  moveTo(workingDirectory);
  expect((await wizard([], resume)).last?.verb).toBe('install');
  await writeFile(join(workingDirectory, 'xerv-values.yaml'), 'replicaCount: 1');
  const { last } = await wizard([], resume);
  expect(last?.text).toMatch(/Backend +Raft/);
  expect(last?.text).toContain(directory);
});

test('without a cluster, a server with a password becomes a Secret to create', async () => {
  const { wizard, env, directory } = await openLab();
  env.KUBECONFIG = join(directory, 'missing');
  const { text } = await wizard([
    'Continue without a cluster',
    ...toServer,
    'Type its host…',
    'Yes',
    'y',
  ]);
  expect(text).toMatch(/read -rs URL.*create secret generic xerv-redis/s);
  expect(await readFile(join(directory, 'xerv-values.yaml'), 'utf8')).toContain('xerv-redis');
});

test('the field warns of rediss:// once', async () => {
  const { wizard } = await openLab();
  const { screens, last } = await wizard(
    [...toServer, 'Type its URL…', 'rediss://a.test', 'enter'],
    here,
  );
  expect(screens.at(-2)?.problem?.message).toContain('cannot connect to rediss://');
  expect(last?.verb).toBe('install');
});
