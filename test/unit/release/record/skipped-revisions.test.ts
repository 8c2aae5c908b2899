import { expect, test } from 'vitest';
import {
  skippedByUndo,
  skippedRevisions,
  withSkipped,
} from '../../../../src/release/record/skipped-revisions.ts';
import { type Revisions, ranBefore } from '../../../../src/release/record/working-revisions.ts';

/** `status` is helm's status of revision 3. */
type Known = Partial<Revisions> & { readonly status?: string };

/** Four revisions. By default, only the first is known to have run. */
function historyWith({ status = 'superseded', ...known }: Known): Revisions {
  const revisions = ['deployed', status, 'superseded', 'superseded'].map((status, index) => ({
    revision: 4 - index,
    status,
  }));
  const marks = { ranRevisions: [1], failedRevisions: [], unwritableRevisions: [] };
  return { newest: revisions[0], revisions, ...marks, ...known } as Revisions;
}

test.each<[string, Known, number[]]>([
  ['plain helm made healthy revisions', { ranRevisions: [4, 1] }, [3, 2]],
  ['the newest failed, and no pod shows what ran', { failedRevisions: [4] }, [3, 2]],
  ['helm kept an uninstalled revision', { status: 'uninstalled' }, [3, 2]],
  ['helm failed', { status: 'failed' }, [2]],
  ['helm was killed', { status: 'pending-upgrade' }, [2]],
  ['XERV could not write', { unwritableRevisions: [3] }, [2]],
  ['an upgrade took two revisions', { halfwayRevisions: [3] }, [2]],
  ['a record mixes two revisions', { mixedRevisions: [3] }, [2]],
  ['some pods of an unmarked revision serve', { serving: 2 }, [2]],
  ['two revisions are marked failed', { failedRevisions: [3, 2] }, []],
  ['a cancelled job made the newest revision', { ranRevisions: [3], isUnfinished: true }, []],
  ['the predecessor of a cancelled job still serves', { ranRevisions: [2], serving: 2 }, []],
])('the skipped revisions that may have run, if %s', (_, known, skipped) => {
  const history = historyWith(known);
  expect(skippedRevisions(history, ranBefore(history))).toEqual(skipped);
});

test.each([
  { ranRevisions: [1], makesRevision: true, skipped: [4, 3, 2] },
  { ranRevisions: [1], makesRevision: false, skipped: [3, 2] },
  { ranRevisions: [4, 1], makesRevision: true, skipped: [] },
  { ranRevisions: [], makesRevision: true, skipped: [] },
])(
  'undoing a change skips $skipped if $ranRevisions ran (new revision: $makesRevision)',
  ({ ranRevisions, makesRevision, skipped }) => {
    expect(skippedByUndo(historyWith({ ranRevisions }), makesRevision)).toEqual(skipped);
  },
);

test.each([
  [[], 'Undo'],
  [[2], 'Undo (skips revision 2, which may have run)'],
  [[7, 6, 5, 4, 3, 2], 'Undo (skips revisions 2, 3, 4, 5 and 2 more, which may have run)'],
])('advice that skips %j reads "%s"', (skipped, text) => {
  expect(withSkipped('Undo', skipped)).toBe(text);
});
