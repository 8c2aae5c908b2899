import { expect, test } from 'vitest';
import { applyRelease } from '../../../src/apply/apply.ts';
import {
  endReservations,
  newReservation,
  reserveSecrets,
} from '../../../src/apply/reserve-secrets.ts';
import { type Step, stepFailed } from '../../../src/apply/steps/step.ts';
import { reservationManager } from '../../../src/cluster/objects/field-managers.ts';
import { run } from '../../support/release.ts';
import { ownReservation, storeRelease } from './stored-release.ts';

const secret = { kind: 'Secret', metadata: { name: 'url' } };

test('a command sets and removes only its own annotation, under a separate field manager', async () => {
  const { api, attempt, sent } = await storeRelease();
  api.put(secret);
  await reserveSecrets(attempt, ['url']);
  await endReservations(attempt);
  expect(sent).toEqual(
    ['2', null].map((revision) => ({
      method: 'PATCH',
      path: `/api/v1/namespaces/xerv/secrets/url?fieldManager=${reservationManager}`,
      body: { metadata: { annotations: { [ownReservation]: revision } } },
    })),
  );
});

test('two commands do not share a reservation', () => {
  expect(newReservation()).not.toBe(newReservation());
});

test('a user who may not patch Secrets continues without a reservation', async () => {
  const { api, attempt, progress } = await storeRelease();
  api.refuse(/^PATCH/);
  expect(await reserveSecrets(attempt, ['url'])).toBeUndefined();
  expect([...progress.reservedSecrets]).toEqual([]);
});

test.each([
  { when: 'the step fails', reserves: ['url'], says: 'The step ran.' },
  { when: 'a missing Secret stops the step', reserves: ['url', 'key'], says: 'key was deleted' },
])('the reservation ends if $when', async ({ reserves, says }) => {
  const { api, deps, change, signal } = await storeRelease();
  api.put(secret);
  const step: Step = {
    kind: 'restart-pods',
    name: 'restart',
    why: '',
    writes: true,
    reserves,
    run: async () => stepFailed({ message: 'The step ran.' }),
  };
  const { events } = await run(applyRelease(deps, { ...change, steps: [step] }, signal));
  expect(JSON.stringify(events.at(-1))).toContain(says);
  expect(api.find('Secret', 'url')?.metadata.annotations).toEqual({});
});
