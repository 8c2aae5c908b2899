import { expect, test } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { diffTrees } from '../../../src/values/diff.ts';
import { describeDetails } from '../../../src/wizard/details.ts';

test('the details of a change begin with that change, and end with its command', () => {
  const plan = {
    live: {},
    changes: diffTrees({ replicaCount: 3 }, { replicaCount: 5 }),
    findings: [{ check: 'XV-210', status: 'warn', message: 'an old warning' }],
    notices: ['a notice'],
    preview: { objects: [], data: [], disruption: [], steps: [] },
    manifest: { text: 'kind: Service\n' },
  } as unknown as Plan;
  expect(describeDetails(plan, 'the command', { unicode: true })).toMatch(
    /^Values:\n.*replicaCount.*5\n\nPlan:[\s\S]*a notice[\s\S]*an old warning[\s\S]*the command$/,
  );
});
