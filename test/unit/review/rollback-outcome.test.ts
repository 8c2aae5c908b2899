import { expect, test } from 'vitest';
import { exitCodes } from '../../../src/base/exit-codes.ts';
import type { HeldOutcome, OutcomeEvent } from '../../../src/release/outcome.ts';
import { afterUndo } from '../../../src/review/rollback-outcome.ts';
import { printed } from '../../support/printed.ts';

const target = { context: 'lab', namespace: 'shop', release: 'xerv', flags: undefined };
const rollback = { action: 'rollback', revision: 1, kept: undefined, text: '' } as const;

const failure = (parts: Partial<OutcomeEvent>): HeldOutcome => ({
  exitCode: exitCodes.applyFailed,
  event: {
    ...{ type: 'outcome', outcome: 'failed', message: '', state: '' },
    ...{ diagnoses: [], problems: [], next: [], ...parts },
  },
});

test('a rollback that stops before helm keeps both causes, and names a next step', () => {
  const change = failure({ message: 'The upgrade failed.', problems: [{ message: 'first' }] });
  const undo = failure({
    message: 'The rollback stopped before helm was started.',
    state: 'Release xerv is still at revision 2.',
    problems: [{ message: 'second' }],
  });

  expect(printed(afterUndo(change, undo, rollback, target))).toMatchObject({
    exitCode: 4,
    event: {
      outcome: 'failed',
      message: 'The upgrade failed.',
      state:
        'The change failed, and so did the rollback. The rollback stopped before helm was started. Release xerv is still at revision 2.',
      problems: [{ message: 'first' }, { message: 'second' }],
      next: ['See the state: create-xerv-deploy status --context lab -n shop'],
      rollback: { result: 'failed', revision: 1 },
    },
  });
});
