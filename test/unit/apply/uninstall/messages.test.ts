import { expect, test } from 'vitest';
import { finalState, nextSteps } from '../../../../src/apply/uninstall/messages.ts';
import type { UninstallPlan } from '../../../../src/apply/uninstall/uninstall-plan.ts';
import { printed } from '../../../support/printed.ts';

const entry = (name: string, kind: 'none' | 'known') => ({
  name,
  owner: 'chart',
  storageClass: 'standard',
  size: '1Gi',
  volume: { kind },
});
const planOf = (...claims: object[]) =>
  ({
    target: { context: 'lab', namespace: 'flows', release: 'xerv', flags: undefined },
    namespaceEnds: false,
    claims,
    secrets: [],
    holders: [],
  }) as unknown as UninstallPlan;

test('a claim that never got a volume is not reported as data', () => {
  const options = { deleteData: false } as Parameters<typeof finalState>[1];
  const empty = planOf(entry('data-xerv-0', 'none'));
  expect(finalState(empty, options)).toBe(
    'data-xerv-0 never got a volume and holds no data. Namespace flows stays.',
  );
  expect(printed(nextSteps(empty, options))).toEqual([
    expect.stringMatching(/kubectl .*-n flows delete pvc data-xerv-0$/),
  ]);
  const both = planOf(entry('data-xerv-0', 'known'), entry('data-xerv-1', 'none'));
  expect(finalState(both, options)).toContain('The data is kept in data-xerv-0. data-xerv-1 never');
  expect(nextSteps(both, options)).toHaveLength(3);
});
