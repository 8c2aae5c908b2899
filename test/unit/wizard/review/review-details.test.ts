import { expect, test } from 'vitest';
import type { Plan } from '../../../../src/plan/plan.ts';
import { diffTrees } from '../../../../src/values/diff.ts';
import { describeDetails } from '../../../../src/wizard/review/review-details.ts';

test('the details of a change begin with that change, and end with its command', () => {
  const plan = {
    change: { live: {}, manifest: { text: 'kind: Service\n' } },
    findings: [{ check: 'XV-210', status: 'warn', message: 'an old warning' }],
    review: {
      valueChanges: diffTrees({ replicaCount: 3 }, { replicaCount: 5 }),
      remarks: ['a notice'],
    },
    preview: { objects: [], data: [], disruption: [], steps: [] },
  } as unknown as Plan;
  expect(describeDetails(plan, 'the command', { unicode: true })).toMatch(
    /^Values:\n.*replicaCount.*5\n\nPlan:[\s\S]*a notice[\s\S]*an old warning[\s\S]*the command$/,
  );
});
