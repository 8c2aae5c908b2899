import { expect, test } from 'vitest';
import { orElse } from '../../../../src/checks/results.ts';
import { skipIfLater } from '../../../../src/checks/shared/coming-later.ts';
import type { Finding } from '../../../../src/checks/types.ts';
import { findingProblems, withSkipHint } from '../../../../src/plan/findings/finding-problems.ts';
import { withoutValueFixes } from '../../../../src/plan/findings/without-values.ts';
import { printed } from '../../../support/printed.ts';

test('a rollback, which takes no values, is not told to set one', () => {
  const remedies = [
    { text: 'Use fewer replicas.', changes: [{ path: ['replicaCount'], value: 3 }] },
    { text: 'Use another image.', flags: '--image REPOSITORY:TAG' },
    orElse('add a node.'),
  ];
  const finding: Finding = {
    check: 'XV-301',
    category: 'storage',
    title: 'There is room',
    status: 'fail',
    message: 'No room.',
    remedies,
  };
  expect(printed(findingProblems([finding])[0]?.next)).toContain('--set replicaCount=3');
  expect(findingProblems([finding])[0]?.next).toContain('image.\n  --image REPOSITORY:TAG');
  expect(findingProblems([withoutValueFixes(finding)])[0]?.next).toBe('Add a node.');
});

test('failed checks end with the way to skip one, unless a fix offers it or skipping would harm', () => {
  const problems = [{ message: 'No KEDA.' }, { message: 'No room.', next: 'Add a node.' }];
  const failure = (more: Partial<Finding>) => ({ status: 'fail', ...more }) as Finding;
  const hinted = withSkipHint(problems, [failure({ category: 'pods' })]);
  expect(hinted[0]).toEqual(problems[0]);
  expect(hinted[1]?.next).toMatch(/^Add a node\.\n.*--skip-check ID=REASON/);
  const offered = failure({ remedies: [skipIfLater('XV-301')] });
  expect(withSkipHint(problems, [offered])).toEqual(problems);
  expect(withSkipHint(problems, [failure({ category: 'release' })])).toEqual(problems);
  expect(withSkipHint([], [])).toEqual([]);
});
