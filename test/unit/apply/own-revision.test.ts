import { expect, test } from 'vitest';
import { findUndoRisk } from '../../../src/apply/own-revision.ts';
import type { Attempt } from '../../../src/apply/steps/step.ts';

const made = { revision: 3, updated: 'noon' };
const history = (newest: object, ranRevisions = [1]) => ({
  ok: true,
  value: { newest: { ...made, status: 'deployed', ...newest }, ranRevisions },
});

test.each([
  ['its own revision', history({}), {}, /^none$/],
  ['a newer revision', history({ revision: 4 }), {}, /someone else/],
  ['a reinstall', history({ updated: 'night' }), {}, /someone else/],
  ['a rollout that has succeeded since the review', history({}, [2, 1]), {}, /someone else/],
  ['a change that it met on its way', history({}), { foundConflict: true }, /someone else/],
  [
    'a revision that helm may not have made',
    history({}),
    { createdRevision: undefined },
    /someone else/,
  ],
  ['records that cannot be read', { ok: false, failure: {} }, {}, /cannot be read/],
  ['an outage', { ok: false, failure: { isHiccup: true } }, {}, /does not answer/],
  ['a refused login', { ok: false, failure: { kind: 'unauthorized' } }, {}, /credentials/],
])('an automatic rollback over %s', async (_, read, progress, risk) => {
  const attempt = {
    deps: { releases: { history: async () => read } },
    change: { target: { namespace: 'xerv', release: 'xerv' }, live: { revision: 2 } },
    progress: { startedHelm: true, createdRevision: made, ...progress },
  } as unknown as Attempt;
  expect((await findUndoRisk(attempt, 1)) ?? 'none').toMatch(risk);
});
