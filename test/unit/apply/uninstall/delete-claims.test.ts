import { expect, test } from 'vitest';
import { deleteClaims } from '../../../../src/apply/uninstall/delete-claims.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import type { Api, ApiFailure } from '../../../../src/cluster/types.ts';
import type { ReleaseClaim } from '../../../../src/release/volumes/claims.ts';
import { MemoryApi } from '../../../support/memory/api.ts';
import { run } from '../../../support/release.ts';

const deleteAll = async (...input: Parameters<typeof deleteClaims>) =>
  (await run(deleteClaims(...input))).result;

test('a claim that can no longer be read is not reported as mounted', async () => {
  const unreachable = { kind: 'unreachable', message: 'connection refused' } as const;
  const api = {
    delete: async () => ({ ok: true, value: undefined }),
    get: async () => ({ ok: false, failure: unreachable }),
  } as unknown as Api;
  let time = 0;
  const sleep = async () => {
    time += 1_000;
  };
  const deps = { api, now: () => time, sleep };
  const target = {
    context: 'c',
    server: 's',
    identity: 'i',
    namespace: 'n',
    release: 'xerv',
    flags: undefined,
  };
  const entry = { name: 'data-xerv-0', uid: 'u' } as ReleaseClaim;

  const [deletion] = await deleteAll(deps, target, [entry], 3);

  expect(deletion).toMatchObject({
    fate: 'unknown',
    problem: {
      message: 'PVC data-xerv-0 is marked for deletion; could not read whether it is gone.',
      why: 'connection refused',
    },
  });
});

test.each<[string, ApiFailure, string]>([
  ['no answer', { kind: 'unreachable', message: 'EOF' }, 'unknown'],
  ['an answer too late', { kind: 'timeout', message: 'no answer within 15 s' }, 'unknown'],
  ['not allowed', { kind: 'forbidden', status: 403, message: 'may not delete' }, 'there'],
  ['gone already', { kind: 'not-found', message: 'not found' }, 'gone'],
])('after %s, only what is known about the claim is reported', async (_, failure, fate) => {
  const lost = { kind: 'unreachable', message: 'connection refused' } as const;
  const api = {
    delete: async () => ({ ok: false, failure }),
    get: async () => ({ ok: false, failure: lost }),
  } as unknown as Api;
  const deps = { api, now: () => 0, sleep: async () => {} };
  const target = {
    context: 'c',
    server: 's',
    identity: 'i',
    namespace: 'n',
    release: 'xerv',
    flags: undefined,
  };
  const entry = { name: 'data-xerv-0', uid: 'u' } as ReleaseClaim;

  expect(await deleteAll(deps, target, [entry], 3)).toMatchObject([{ fate }]);
});

test.each([
  { uid: 'reviewed', left: [] },
  { uid: 'newer', left: ['data-xerv-0'] },
])('deleting the reviewed PVC leaves $left if the uid is $uid', async ({ uid, left }) => {
  const server = new MemoryApi();
  server.put({ kind: 'PersistentVolumeClaim', metadata: { name: 'data-xerv-0', uid } });
  const deps = { api: createApi(server, 1_000), now: () => 0, sleep: async () => {} };
  const claim = { name: 'data-xerv-0', uid: 'reviewed' } as ReleaseClaim;
  expect(await deleteAll(deps, { namespace: 'xerv' } as never, [claim])).toMatchObject([
    { fate: 'gone' },
  ]);
  expect(server.names('PersistentVolumeClaim')).toEqual(left);
});

test('a PVC that goes within the time limit counts as gone', async () => {
  const server = new MemoryApi();
  const metadata = { name: 'data-xerv-0', uid: 'u', finalizers: ['kubernetes.io/pvc-protection'] };
  server.put({ kind: 'PersistentVolumeClaim', metadata });
  let time = 0;
  const sleep = async () => {
    time += 1_000;
    if (time === 5_000) server.remove('PersistentVolumeClaim', metadata.name);
  };
  const deps = { api: createApi(server, 1_000), now: () => time, sleep };
  const deletions = await deleteAll(deps, { namespace: 'xerv' } as never, [metadata as never], 10);
  expect(deletions).toMatchObject([{ fate: 'gone' }]);
});
