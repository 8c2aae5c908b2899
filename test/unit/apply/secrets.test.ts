import { expect, test, vi } from 'vitest';
import { createSecret } from '../../../src/apply/secrets.ts';
import { managedByUs } from '../../../src/base/labels.ts';
import { SecretMaterial } from '../../../src/values/secret-material.ts';
import type { PlannedSecret } from '../../../src/values/secrets.ts';
import { ownReservation, storeRelease } from './stored-release.ts';

const url = 'redis://:password@redis.example.com:6379';
const material = new SecretMaterial(url);
const given: PlannedSecret = {
  name: 'new',
  exists: false,
  pending: { backend: 'redis', name: 'new', key: 'url', material },
};
const generated: PlannedSecret = {
  ...given,
  pending: { backend: 'redis', name: 'new', key: 'url', material, isGenerated: true },
};

test.each([
  { what: 'a given URL is immutable', secret: given, immutable: true },
  { what: 'a generated password is mutable', secret: generated, immutable: false },
])('the Secret of $what, and is reserved from the start', async ({ secret, immutable }) => {
  const { attempt, sent } = await storeRelease();
  await createSecret(attempt, secret);
  expect(sent).toMatchObject([{ method: 'POST', body: { immutable, stringData: { url } } }]);
  expect(sent[0]?.body.metadata).toEqual({
    name: 'new',
    namespace: 'xerv',
    labels: { [managedByUs.key]: managedByUs.value, 'app.kubernetes.io/instance': 'xerv' },
    annotations: { [ownReservation]: '2' },
  });
});

test('an existing Secret of the same name is not overwritten', async () => {
  const { api, attempt } = await storeRelease();
  api.put({ kind: 'Secret', metadata: { name: 'new' } });
  expect((await createSecret(attempt, generated)).ok).toBe(false);
  expect(api.writes).toEqual([]);
});

test('the request is repeated if it collides with another write to the quota', async () => {
  const { api, attempt } = await storeRelease();
  const message =
    'Operation cannot be fulfilled on resourcequotas "team": the object has been modified; please apply your changes to the latest version and try again';
  const body = JSON.stringify({ kind: 'Status', code: 409, reason: 'Conflict', message });
  const answer = { status: 409, contentType: 'application/json', body };
  vi.spyOn(api, 'send').mockResolvedValueOnce({ answered: true, answer });
  await createSecret(attempt, given);
  expect(api.writes).toEqual(['POST secrets/new']);
});
