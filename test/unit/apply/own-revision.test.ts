import { expect, test } from 'vitest';
import { isOnlyChange } from '../../../src/apply/own-revision.ts';
import type { Attempt } from '../../../src/apply/steps/step.ts';

const made = { revision: 3, updated: 'noon' };
const history = (newest: object, ranRevisions = [1]) => ({
  ok: true,
  value: { newest: { ...made, status: 'deployed', ...newest }, ranRevisions },
});

test.each([
  ['its own revision', history({}), {}, true],
  ['a newer revision', history({ revision: 4 }), {}, false],
  ['a reinstall', history({ updated: 'night' }), {}, false],
  ['a rollout that has succeeded since the review', history({}, [2, 1]), {}, false],
  ['a change that it met on its way', history({}), { foundConflict: true }, false],
  ['a revision that helm may not have made', history({}), { createdRevision: undefined }, false],
  ['records that cannot be read', { ok: false }, {}, false],
])('an automatic rollback over %s', async (_, read, progress, isAllowed) => {
  const attempt = {
    deps: { releases: { history: async () => read } },
    change: { target: { namespace: 'xerv', release: 'xerv' }, live: { revision: 2 } },
    progress: { startedHelm: true, createdRevision: made, ...progress },
  } as unknown as Attempt;
  expect(await isOnlyChange(attempt, 1)).toBe(isAllowed);
});
