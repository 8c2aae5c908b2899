import { expect, test } from 'vitest';
import { planUninstall } from '../../../../src/plan/uninstall/plan-uninstall.ts';
import type { Target } from '../../../../src/release/target.ts';
import type { ReleaseReader } from '../../../../src/release/types.ts';
import { emptyApi } from '../../../support/empty-api.ts';

test.each([
  ['it runs in the namespace of the context', 'shop', 'team', true, undefined],
  ['the user has named the namespace', 'shop', 'team', false, true],
  ['the namespace of the context has another release', 'other', 'team', true, true],
  ['it runs in a third namespace', 'shop', 'third', true, true],
])('whether a release is absent if %s', async (_, name, namespace, isLikely, isAbsent) => {
  const deps = {
    api: emptyApi,
    now: Date.now,
    contextNamespace: { namespace: 'team', isLikely },
    releases: {
      history: async () => ({ ok: true, value: undefined }),
      list: async () => ({
        ok: true,
        value: [{ name, namespace, status: 'deployed', revision: 1 }],
      }),
      revision: async () => ({
        ok: true,
        value: { name, namespace, chartName: 'xerv', manifest: { objects: [] } },
      }),
    },
  } as unknown as ReleaseReader;
  const target = { context: 'lab', namespace: 'xerv', release: 'shop' } as Target;
  const plan = await planUninstall(deps, target);
  expect(plan.problems).toMatchObject([
    { message: expect.stringContaining('Nothing is installed') },
  ]);
  expect(plan.isAbsent).toBe(isAbsent);
});
