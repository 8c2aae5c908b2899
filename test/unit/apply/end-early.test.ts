import { describe, expect, test } from 'vitest';
import { type EarlyEnd, endEarly } from '../../../src/apply/end-early.ts';
import type { Progress } from '../../../src/apply/steps/step.ts';
import { addRevision } from '../../support/memory/helm.ts';
import { run } from '../../support/release.ts';
import { ownReservation, release, storeRelease } from './stored-release.ts';

const problem = { message: 'It failed.' };
const stepFailure: EarlyEnd = { kind: 'step-failed', problem };
const helmFailure: EarlyEnd = {
  kind: 'helm-failed',
  failure: { kind: 'other', ...problem, detail: '', next: '' },
};
const usingSecret = '# The pods read new-url.';

/** Begins a change that has created one Secret and reserved another. */
async function begin(manifest = '') {
  const stored = await storeRelease([manifest]);
  for (const name of ['new-url', 'old-url']) {
    stored.api.put({ kind: 'Secret', metadata: { name, annotations: { [ownReservation]: '1' } } });
    stored.progress.reservedSecrets.add(name);
  }
  stored.progress.createdSecrets = ['new-url'];
  return stored;
}

test.each<EarlyEnd>([
  stepFailure,
  helmFailure,
  { kind: 'cancelled-before-helm' },
  { kind: 'secret-missing', problem },
  { kind: 'trial-failed', diagnoses: [] },
  { kind: 'conflict-after-trial', conflict: { why: 'someone upgraded it', problem } },
])('$kind restores the StatefulSet, and deletes only the new Secret', async (end) => {
  const { api, attempt, progress } = await begin();
  const spec = { selector: { matchLabels: {} }, template: { spec: { containers: [] } } };
  progress.removedStatefulSets = [{ kind: 'StatefulSet', metadata: { name: 'xerv' }, spec }];
  await run(endEarly(attempt, end));
  expect(api.writes.filter((write) => !write.startsWith('PATCH'))).toEqual([
    'POST statefulsets/xerv',
    'DELETE secrets/new-url',
  ]);
});

describe('the new Secret stays', () => {
  test.each<{ when: string; end: EarlyEnd; done?: Partial<Progress>; manifest?: string }>([
    { when: 'a step fails after helm', end: stepFailure, done: { startedHelm: true } },
    { when: 'a step has started pods', end: stepFailure, done: { podsNeedCreatedSecrets: true } },
    { when: 'the user cancels halfway', end: { kind: 'cancelled-halfway' } },
    { when: 'helm may have restarted its users', end: helmFailure, manifest: usingSecret },
  ])('if $when', async ({ end, done, manifest }) => {
    const { api, attempt, progress } = await begin(manifest);
    Object.assign(progress, done);
    await run(endEarly(attempt, end));
    expect(api.writes).toEqual([]);
  });

  test.each([helmFailure, stepFailure])('after $kind if a newer revision uses it', async (end) => {
    const { api, attempt, progress } = await begin();
    addRevision(api, { ...release, config: {}, manifest: usingSecret });
    await run(endEarly(attempt, end));
    expect(api.writes).toEqual([]);
    expect(progress.helmChangedNothing).toBeUndefined();
  });

  test('if helm fails and its record cannot be read', async () => {
    const { api, attempt, progress } = await begin();
    api.refuse(/^GET secrets$/);
    const { events } = await run(endEarly(attempt, helmFailure));
    expect(api.writes).toEqual([]);
    expect(progress.helmChangedNothing).toBeUndefined();
    expect(JSON.stringify(events)).toContain('pods may need them: new-url');
  });
});
