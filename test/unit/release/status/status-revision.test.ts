import { expect, test } from 'vitest';
import type { Revisions } from '../../../../src/release/record/working-revisions.ts';
import { judgeRevision } from '../../../../src/release/status/status-revision.ts';
import type { Target } from '../../../../src/release/target.ts';
import { printCommands } from '../../../../src/shell/print.ts';

const target = { context: 'lab', namespace: 'flows', release: 'xerv' } as Target;

/** The job that made revision 3 was killed, so it has no mark. No older pod is left. */
const unmarked = (ranRevisions: readonly number[]) =>
  ({
    newest: { revision: 3, status: 'deployed' },
    revisions: [{ revision: 3, status: 'deployed' }],
    ranRevisions,
    failedRevisions: [],
    unwritableRevisions: [],
    isUnfinished: true,
  }) as unknown as Revisions;

test('offers a rollback if the pods of an unmarked revision fail and nothing serves', () => {
  const { notices, rollout } = judgeRevision(unmarked([1]), 'failing', target);

  expect(rollout.state).toBe('unknown');
  expect(notices.map((notice) => printCommands(notice))).toEqual([
    'Revision 3 is not known to have run.\n' +
      'Roll back to revision 1, which ran: create-xerv-deploy rollback 1 --context lab -n flows',
  ]);
});

test.each([
  ['its pods are still starting', [1], 'progressing'],
  ['no earlier revision ran', [], 'failing'],
] as const)('offers no rollback if %s', (_, ran, health) => {
  expect(judgeRevision(unmarked(ran), health, target).notices).toEqual([]);
});
