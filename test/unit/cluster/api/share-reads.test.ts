import { expect, test } from 'vitest';
import * as z from 'zod/mini';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { checkPermissions } from '../../../../src/cluster/api/permissions.ts';
import { shareReads } from '../../../../src/cluster/api/share-reads.ts';
import { fakeTransport } from '../fake-transport.ts';

const anything = z.unknown();

function sharing(json: unknown) {
  const transport = fakeTransport(() => ({ json }));
  return { transport, api: shareReads(createApi(transport, 1_000)) };
}

test('sends the same read once', async () => {
  const { transport, api } = sharing({ items: [{ name: 'a' }] });
  const named = z.object({ name: z.string() });
  await Promise.all([api.list('/api/v1/nodes', anything), api.list('/api/v1/nodes', named)]);
  expect(await api.list('/api/v1/nodes', named)).toEqual({ ok: true, value: [{ name: 'a' }] });
  expect(transport.requests).toHaveLength(1);
});

test('sends the same access review once', async () => {
  const { transport, api } = sharing({ status: { allowed: true } });
  const create = { verb: 'create', group: '', resource: 'namespaces' };
  await checkPermissions(api, [create, { ...create, verb: 'get' }]);
  expect(await checkPermissions(api, [create])).toEqual([{ ok: true, value: true }]);
  expect(transport.requests).toHaveLength(2);
});
