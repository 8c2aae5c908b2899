import { expect, test } from 'vitest';
import { exitCodes } from '../../../src/base/exit-codes.ts';
import { ownCommand } from '../../../src/cli/own-command.ts';
import type { Diagnosis } from '../../../src/release/events.ts';
import type { HeldOutcome, OutcomeEvent } from '../../../src/release/outcome.ts';
import { afterUndo } from '../../../src/review/rollback-outcome.ts';
import { kubectlCommand } from '../../../src/shell/cluster-commands.ts';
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

const crash: Diagnosis = {
  cause: 'crash-loop',
  object: 'Pod xerv-2',
  message: 'xerv-2 keeps restarting',
  evidence: ['log: starting', 'log: Permission denied', 'the same with xerv-1'],
  containerLog: { start: 0, lines: ['starting', 'Permission denied'] },
  next: '',
};
const restored = failure({ outcome: 'done', message: 'Revision 1 is restored.' });

test('the last lines repeat the cause, also where the headline lacks it', () => {
  const change = failure({ message: 'The rollout did not finish', diagnoses: [crash] });
  expect(afterUndo(change, restored, rollback, target).event.brief?.next).toEqual([
    'Cause: The rollout did not finish',
    '  xerv-2 keeps restarting',
    '  log: Permission denied',
  ]);
});

const describePod = kubectlCommand(target, 'describe', 'pod', 'xerv-2');
const again = 'Fix the cause, then run your command again.';
const volumes = `See them all: ${kubectlCommand(target, 'get', 'pv')}`;

test.for([
  ['its log', `See why it exited: ${ownCommand(target, 'logs', '--previous')}`, again],
  ['the pod', `See why: ${describePod}`, again],
  ['a fix and the pod', `Make room.\nSee more: ${describePod}`, 'Make room.'],
  ['the cluster', volumes, volumes],
] as const)('advice that names %s fits the state after the rollback', ([, next, expected]) => {
  const change = failure({ diagnoses: [{ ...crash, next }] });
  expect(afterUndo(change, restored, rollback, target).event.diagnoses[0]?.next).toBe(expected);
});
