import { describe, expect, test } from 'vitest';
import { DeployError } from '../../../src/base/errors.ts';
import { exitCodes } from '../../../src/base/exit-codes.ts';
import { parseInvocation } from '../../../src/cli/parse.ts';
import { createWrites } from '../../../src/cluster/writes.ts';
import { reportFailure } from '../../../src/commands/report-failure.ts';
import { AskCancelled } from '../../../src/plain/ask.ts';
import { createPalette } from '../../../src/plain/palette.ts';

const aborted = () => {
  const controller = new AbortController();
  controller.abort();
  return controller.signal.reason as unknown;
};

function tell(error: unknown, signalled?: 143, command = 'upgrade') {
  let said = '';
  let printed = '';
  const code = reportFailure(
    error,
    {
      showOnStderr: (text) => {
        said += text;
      },
      print: (text) => {
        printed += text;
      },
      palette: createPalette({ colors: false, unicode: true }),
      writes: createWrites(),
    },
    parseInvocation([command, '-o', 'json'], {}),
    signalled,
  );
  return { code, said, outcome: JSON.parse(printed) as { outcome: string; state: string } };
}

describe('after a signal', () => {
  test.each([
    ['a question that nobody answers', new AskCancelled()],
    ['what waited', aborted()],
    [
      'what could not be asked any more',
      new DeployError(exitCodes.notReady, { message: 'cut off' }),
    ],
  ])('%s ends as cancelled, and nothing was changed', (_, error) => {
    expect(tell(error, 143)).toMatchObject({
      code: 143,
      said: 'Cancelled. Nothing was changed.\n',
      outcome: { outcome: 'cancelled', state: 'Nothing was changed.' },
    });
  });

  test('a bug is reported as a bug, since it may have interrupted a change', () => {
    const { code, said, outcome } = tell(new TypeError('x is undefined'), 143);
    expect(code).toBe(exitCodes.bug);
    expect(said).toContain('may or may not have been changed');
    expect(said).toMatch(/^create-xerv-deploy \d+\.\d+\.\d+, node /m);
    expect(outcome).toMatchObject({ outcome: 'failed' });
  });
});

test('a bug is reported as a bug without a signal, too', () => {
  expect(tell(new TypeError('x is undefined')).code).toBe(exitCodes.bug);
});

test('the message for a bug names --debug', () => {
  expect(tell(new TypeError('x is undefined')).said).toContain('again with --debug');
});

test.each(['check', 'plan', 'status', 'explain', 'presets'])(
  '%s reports failures as JSON if JSON was requested',
  (command) => {
    const problem = { message: 'There is no such file.', next: 'Name another.' };
    const { outcome } = tell(new DeployError(exitCodes.usage, problem), undefined, command);
    expect(outcome).toMatchObject({
      type: 'outcome',
      outcome: 'failed',
      state: 'Nothing was changed.',
      problems: [problem],
    });
  },
);
