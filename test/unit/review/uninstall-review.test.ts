import { expect, test } from 'vitest';
import type { UninstallPlan } from '../../../src/apply/uninstall/uninstall-plan.ts';
import { uninstallLines } from '../../../src/review/uninstall-review.ts';

test('an uninstall promises no new API key if the release does not use the generated one', () => {
  const plan: Partial<UninstallPlan> = {
    holders: [],
    target: { release: 'xerv' } as UninstallPlan['target'],
    secrets: ['xerv-api-key'],
    manifest: [],
    removes: [],
    claims: [],
    warnings: [],
    ownPipelines: [],
  };
  expect(uninstallLines(plan as UninstallPlan, false)).toContainEqual({
    label: 'API key',
    text: 'the key that was generated earlier is deleted',
  });
});
