import { beforeEach, expect, test } from 'vitest';
import type { ServerName } from '../../../../src/base/backends.ts';
import { adviseUrlSecret } from '../../../../src/checks/backend/url-secret.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { onWindows } from '../../../support/platform.ts';
import { printed } from '../../../support/printed.ts';
import { expectNoSecret } from '../../../support/secrets.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

beforeEach(({ skip }) => skip(onWindows, 'the advice on Windows uses a file, not a pipe'));

const target = { context: 'eu', namespace: 'jobs', release: 'xerv', flags: undefined };

/** The result for Secret `login`, in which the values expect the key `url`. */
async function advise(server: ServerName, stored: Readonly<Record<string, string>>) {
  const data = Object.fromEntries(
    Object.entries(stored).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
  );
  const transport = fakeTransport(({ path }) =>
    path.includes('/secrets/')
      ? { json: { metadata: { name: 'login' }, data } }
      : { json: { items: [] } },
  );
  const api = createApi(transport, 1_000);
  const advice = printed(await adviseUrlSecret(api, target, server, { name: 'login', key: 'url' }));
  expectNoSecret(advice, 'hunter2');
  return advice;
}

test('points to a URL under another key', async () => {
  const advice = await advise('redis', { uri: 'redis://:hunter2@cache', password: 'hunter2' });
  expect(advice).toEqual({
    next: 'Name the key that holds it: create-xerv-deploy install --redis-secret login/uri --context eu -n jobs',
  });
});

test('a bare password becomes a URL, and the host is requested if no Service is known', async () => {
  const { message, next } = await advise('redis', { 'redis-password': 'hunter2' });
  expect(message).toBe('Secret login holds only the password of Redis, not its URL.');
  expect(next).toContain('with the address of your Redis for HOST:\n');
  expect(next).toContain('@HOST:6379');
});

test('a URL that cannot be read is not called a password', async () => {
  const { message } = await advise('redis', {
    url: 'redis://:hunter2/#@cache',
    password: 'hunter2',
  });
  expect(message).toBeUndefined();
});

test.each([
  ['nats', { password: 'hunter2' }],
  ['redis', { password: 'hunter2 two' }],
  ['redis', { host: 'cache' }],
  ['redis', {}],
] as const)('%s: otherwise the URL is typed (%j)', async (server, stored) => {
  const { message, next } = await advise(server, stored);
  expect(message).toBeUndefined();
  expect(next?.split('\n')).toEqual([
    `Create another Secret with the URL (such as ${server}://${server}:${server === 'redis' ? 6379 : 4222}). The command waits until you type the URL, which stays hidden.`,
    `bash -c 'read -rs URL; test "$URL" && printf %s "$URL" | "$@"' - kubectl --context eu -n jobs create secret generic xerv-${server}-url --from-file=url=/dev/stdin`,
    `Then name it: create-xerv-deploy install --${server}-secret xerv-${server}-url --context eu -n jobs`,
  ]);
});
