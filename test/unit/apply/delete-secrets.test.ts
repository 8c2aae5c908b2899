import { expect, test } from 'vitest';
import { deleteUnusedSecrets, findSupersededSecrets } from '../../../src/apply/delete-secrets.ts';
import { otherReservation, ownReservation, storeRelease, target } from './stored-release.ts';

/** Revision N uses Secret `url-N`, and the change uses `url-new`. */
function find(ours: readonly string[], historyLimit: number, isReadable = true) {
  const revisions = [1, 2, 3].map((revision) => ({ revision, status: 'deployed' }));
  const live = revisions.at(-1);
  const releases = {
    history: async () => ({ ok: isReadable, value: { revisions, newest: live } }),
    revision: async ({ revision }: { revision: number }) => ({
      ok: true,
      value: { manifest: { text: `url-${revision}` } },
    }),
  };
  const change = { target: { namespace: 'a', release: 'b' }, manifest: { text: 'url-new' }, live };
  return findSupersededSecrets(releases as never, change as never, ours, historyLimit);
}

const used = ['url-1', 'url-2', 'url-3', 'url-new'];

test('a Secret that a rollback needs is not announced for deletion', async () => {
  expect(await find(used, 10)).toEqual([]);
  expect(await find([...used, 'url-unused'], Number.POSITIVE_INFINITY)).toEqual(['url-unused']);
});

test('the Secrets of revisions that helm may prune are announced', async () => {
  expect(await find(used, 4)).toEqual(['url-1']);
  expect(await find(used, 1)).toEqual(['url-1', 'url-2', 'url-3']);
});

test('if the revisions cannot be read, every former Secret is announced', async () => {
  expect(await find(used, 10, false)).toEqual(['url-1', 'url-2', 'url-3']);
});

const options = { ignoredReservations: [ownReservation] };

test('a Secret is read before the revisions, and deleted only in the version that was read', async () => {
  const { api, deps, sent } = await storeRelease();
  const { resourceVersion } = api.put({ kind: 'Secret', metadata: { name: 'url' } }).metadata;
  const requests: string[] = [];
  api.onRequest = (request) => void requests.push(request);
  await deleteUnusedSecrets(deps, target, ['url'], options);
  expect(requests.slice(0, 2)).toEqual(['GET secrets/url', 'GET secrets']);
  expect(sent).toMatchObject([{ method: 'DELETE', body: { preconditions: { resourceVersion } } }]);
});

test.each([
  { when: 'by this command', key: ownReservation, revision: '5', fate: 'removed' },
  { when: 'three revisions ago', key: otherReservation, revision: '2', fate: 'reserved' },
  { when: 'four revisions ago', key: otherReservation, revision: '1', fate: 'removed' },
  { when: 'before a reinstall', key: otherReservation, revision: '9', fate: 'removed' },
])('a Secret that was reserved $when is $fate', async ({ key, revision, fate }) => {
  const { api, deps } = await storeRelease(Array(5).fill(''));
  api.put({ kind: 'Secret', metadata: { name: 'url', annotations: { [key]: revision } } });
  expect(await deleteUnusedSecrets(deps, target, ['url'], options)).toHaveProperty(fate, ['url']);
  expect(api.names('Secret').includes('url')).toBe(fate === 'reserved');
});
