import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { giveKedaAccess } from '../../../../src/plan/values/keda-access.ts';
import { chartDefaults } from '../../../../src/values/chart-values.ts';
import { userValues } from '../../../../src/values/layers.ts';
import { SecretMaterial } from '../../../../src/values/secret-material.ts';
import { getNode, type Tree } from '../../../../src/values/tree.ts';
import { expectNoSecret } from '../../../support/secrets.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const url = 'redis://:hunter2@redis:6379';
const target = { namespace: 'flows', release: 'xerv' };
const authenticationPath = ['keda', 'triggers', 'redisStreams', 'authentication'];
const keys = { address: 'address', password: 'password' };

/** @param stored what is in Secret `login` of the cluster */
async function draft(values: Tree, stored: Readonly<Record<string, string>>, isPlanned = false) {
  const data = Object.fromEntries(
    Object.entries(stored).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
  );
  const api = createApi(
    fakeTransport(({ path }) =>
      path.endsWith('/secrets/login')
        ? { json: { metadata: { name: 'login' }, data } }
        : { status: 404, json: { kind: 'Status', reason: 'NotFound' } },
    ),
    1_000,
  );
  const dispatch = { backend: 'redis', redis: { existingSecret: 'login' } };
  const pending = {
    backend: 'redis',
    name: 'login',
    key: 'url',
    material: new SecretMaterial(url),
  };
  const { signal } = new AbortController();
  const drafted = {
    layers: [{ origin: { kind: 'file', path: 'mine.yaml' }, values: { dispatch, ...values } }],
    secrets: isPlanned ? [{ name: 'login', pending, exists: false }] : [],
  } as const;
  const { layers, secrets } = await giveKedaAccess(
    api,
    target,
    drafted as never,
    chartDefaults,
    signal,
  );
  expectNoSecret({ layers, secrets }, 'hunter2');
  const given = userValues(layers);
  return {
    authentication: getNode(given, authenticationPath),
    database: getNode(given, ['keda', 'triggers', 'redisStreams', 'metadata', 'databaseIndex']),
    secrets,
  };
}

const keda = { keda: { enabled: true } };

test('KEDA uses the Secret that is created for the URL', async () => {
  const { authentication, secrets } = await draft(keda, {}, true);
  expect(authentication).toEqual({ existingSecret: 'login', secretKeys: keys });
  expect(secrets).toHaveLength(1);
});

test('KEDA uses the user’s Secret if it has separate keys for address and password', async () => {
  const stored = { url, address: 'redis.flows.svc:6379', password: 'hunter2' };
  const { authentication, secrets } = await draft(keda, stored);
  expect(authentication).toEqual({ existingSecret: 'login', secretKeys: keys });
  expect(secrets).toEqual([]);
});

test('if a Secret has only the URL, KEDA gets its parts in another Secret', async () => {
  const { authentication, secrets } = await draft(keda, { url });
  expect(secrets).toMatchObject([{ exists: false, pending: { backend: 'redis', key: 'url' } }]);
  expect(secrets[0]?.name).toMatch(/^xerv-redis-[0-9a-f]{8}$/);
  expect(authentication).toEqual({ existingSecret: secrets[0]?.name, secretKeys: keys });
});

test('KEDA gets no password if it does not query the server', async () => {
  const redisStreams = { enabled: false };
  const after = { keda: { enabled: true, triggers: { redisStreams, cpu: { enabled: true } } } };
  expect(await draft(after, { url })).toMatchObject({ authentication: undefined, secrets: [] });
});

test('the user’s KEDA settings stay, and nothing changes without KEDA', async () => {
  const redisStreams = { address: 'redis.data:6379' };
  const own = await draft({ keda: { enabled: true, triggers: { redisStreams } } }, { url });
  expect(own).toMatchObject({ authentication: undefined, secrets: [] });
  expect(await draft({}, { url })).toMatchObject({ authentication: undefined, secrets: [] });
});

test('KEDA watches the database in the URL, even after the URL changes', async () => {
  const redisStreams = { metadata: { databaseIndex: '3' } };
  const after = { keda: { enabled: true, triggers: { redisStreams } } };
  expect((await draft(keda, { url })).database).toBeUndefined();
  expect((await draft(keda, { url: `${url}/2` })).database).toBe('2');
  expect((await draft(after, { url: `${url}/2` })).database).toBe('2');
  expect((await draft(after, { url })).database).toBe('0');
});
