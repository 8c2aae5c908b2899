// @module-tag slow
import { describe, expect, test } from 'vitest';
import { type RenderOptions, render } from '../support/render.ts';
import { expectNoSecret } from '../support/secrets.ts';

const checksum = 'checksum/dispatch-url';

describe.each([
  ['redis', 'redis://:hunter2@redis:6379', 'XERV_DISPATCH_REDIS_URL'],
  ['nats', 'nats://xerv:hunter2@nats:4222', 'XERV_DISPATCH_NATS_URL'],
])('%s', (backend, url, variable) => {
  test.concurrent('a URL with a password is only in a Secret', async () => {
    const rendering = await render({ dispatch: { backend, [backend]: { url } } });
    expect(rendering.environment[variable]).toEqual({
      name: variable,
      valueFrom: { secretKeyRef: { name: 'xerv-dispatch', key: 'url' } },
    });
    expect(rendering.get('Secret', 'xerv-dispatch').stringData).toEqual({ url });
    expect(rendering.podTemplate.metadata.annotations?.[checksum]).toMatch(/^[a-f0-9]{64}$/);
    const others = rendering.objects.filter(({ kind }) => kind !== 'Secret');
    expectNoSecret(others, 'hunter2');
  });

  test.concurrent('existingSecret replaces the URL and the Secret', async () => {
    const server = { url, existingSecret: 'queue', existingSecretKey: 'address' };
    const rendering = await render({ dispatch: { backend, [backend]: server } });
    expect(rendering.environment[variable]).toEqual({
      name: variable,
      valueFrom: { secretKeyRef: { name: 'queue', key: 'address' } },
    });
    expect(rendering.find('Secret')).toBeUndefined();
    expectNoSecret(rendering.text, 'hunter2');
  });
});

test('the hash on the pods changes with the password and the namespace, but not with an upgrade', async () => {
  const hashOf = async (password: string, options: RenderOptions = {}) => {
    const dispatch = { backend: 'redis', redis: { url: `redis://:${password}@redis:6379` } };
    return (await render({ dispatch }, options)).podTemplate.metadata.annotations?.[checksum];
  };
  const first = await hashOf('hunter2');

  expect(await hashOf('hunter2', { args: ['--is-upgrade'] })).toBe(first);
  expect(await hashOf('hunter3')).not.toBe(first);
  expect(await hashOf('hunter2', { namespace: 'other' })).not.toBe(first);
});
