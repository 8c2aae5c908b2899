import { expect, test } from 'vitest';
import type { ServerName } from '../../../../src/base/backends.ts';
import { secretText } from '../../../../src/cluster/api/read-secret.ts';
import { parseKnownUrl, withNewPassword } from '../../../../src/wizard/questions/new-password.ts';
import { openLab } from '../../../support/memory/lab.ts';
import type { Seen } from '../../../support/memory/user.ts';

const toConnection = ['Change settings', 'Connection'];
const labelsOf = (screen: Seen | undefined) => screen?.options?.map(({ label }) => label);
const installWith = (url: string) => `install --backend redis XERV_DEPLOY_REDIS_URL=${url}`;

test('a new password keeps the rest of the URL, and no screen shows a login', {
  tags: 'slow',
}, async () => {
  const { wizard, api } = await openLab(installWith('redis://alice:hunter2@cache.internal:6380/2'));

  const keys = [...toConnection, 'New password…', 'swordfish', 'y'];
  const { screens, text } = await wizard(keys, '--context lab');

  const urls = api.objects.flatMap(({ kind, data }) => (kind === 'Secret' && data?.url) || []);
  expect(urls.map(secretText)).toContain('redis://alice:swordfish@cache.internal:6380/2');
  expect(screens[3]).toMatchObject({
    title: 'What is the new password of redis://cache.internal:6380/2?',
    isSecret: true,
  });
  expect(screens[3]?.check?.('')).toBeDefined();
  expect(JSON.stringify(screens) + text).not.toMatch(/alice|hunter2|swordfish/);
});

test.each<[ServerName, string, string, string]>([
  ['redis', 'rediss://:old@cache', 'a:b/$&%41', 'rediss://:a%3Ab%2F%24%26%2541@cache'],
  ['redis', 'redis://cache/1', 'new', 'redis://:new@cache/1'],
  ['redis', 'redis://old!token@cache', 'new', 'redis://:new@cache'],
  ['nats', 'tls://alice:old@queue', 'a:b', 'tls://alice:a%3Ab@queue'],
  ['nats', 'nats://old@queue', 'new', 'nats://new@queue'],
  ['nats', 'nats://queue', 'alice:new', 'nats://alice:new@queue'],
])('the %s URL %s takes the password %s', (server, url, typed, expected) => {
  const known = parseKnownUrl(server, url);
  expect(known && withNewPassword(server, known, typed)).toBe(expected);
});

test.each(['redis://cache?password=old', 'redis://:old@a,redis://:old@b', 'old@cache'])(
  '%s must be typed again, because more than its login may be secret',
  (url) => expect(parseKnownUrl('redis', url)).toBeUndefined(),
);

test("the user's own Secret is not replaced for a new password, but its host is prefilled", async () => {
  const { wizard, api, run } = await openLab();
  const url = Buffer.from('redis://:hunter2@cache.internal:6380').toString('base64');
  api.put({ kind: 'Secret', metadata: { name: 'mine', namespace: 'xerv' }, data: { url } });
  await run('install --backend redis --redis-secret mine --yes');

  const { screens, last } = await wizard([...toConnection, 'Type its host…'], '--context lab');

  expect(labelsOf(screens[2])).not.toContain('New password…');
  expect(last?.value).toBe('cache.internal:6380');
});
