import { expect, test } from 'vitest';
import { createPalette } from '../../../src/plain/palette.ts';
import { notice } from '../../../src/release/outcome.ts';
import { completeEnding } from '../../../src/wizard/follow.ts';
import { quit } from '../../../src/wizard/results.ts';
import type { WizardState } from '../../../src/wizard/state.ts';

const palette = createPalette({ colors: false, unicode: true });

function change(message: string, notes: readonly string[] = [], addresses: readonly string[] = []) {
  const event = {
    type: 'outcome',
    outcome: 'done',
    message,
    state: 'It is deployed. Callers need the API key.',
    diagnoses: [],
    problems: [],
    next: [...notes, 'current address'],
    brief: { state: 'It is deployed.', next: [...notes, ...addresses], addresses },
  };
  return { outcome: { outcome: 'done', exitCode: 0 }, event };
}

const linesAfter = (...ended: readonly object[]) =>
  completeEnding({ context: { palette, env: {} }, ended } as unknown as WizardState, quit).lines;

test('quitting prints one line for each earlier change, and the addresses and a hint once', () => {
  expect(
    linesAfter(
      change('Scaled.', ['a hint'], ['old address']),
      change('Upgraded.', ['a hint'], ['old address']),
      change('Restarted.', ['a hint'], ['current address']),
    ),
  ).toEqual([
    ...['', '✓ Scaled.', '✓ Upgraded.'],
    ...['', '✓ Restarted.', '  It is deployed.', '', '  a hint', '  current address'],
  ]);
});

test('quitting keeps what only an earlier change has said', () => {
  expect(linesAfter(change('Scaled.', ['prod.yaml lacks it']), change('Restarted.'))).toEqual([
    ...['', '✓ Scaled.', '  prod.yaml lacks it'],
    ...['', '✓ Restarted.', '  It is deployed.'],
  ]);
});

test('quitting prints the current addresses if an earlier change has moved them', () => {
  const lines = linesAfter(change('Exposed.', [], ['old address']), change('Restarted.'));
  expect(lines.filter((line) => line.includes('address'))).toEqual(['  current address']);
});

test.each([
  { later: 'the same release', more: {}, isKept: false },
  { later: 'another release', more: { place: 'lab/xerv/two' }, isKept: true },
  { later: 'nothing', more: { outcome: { exitCode: 3 } }, isKept: true },
])('after a change of $later, a warning about the pods is kept: $isKept', ({ more, isKept }) => {
  const notices = [notice('A probe fails.', 'warning', 'until-next-change')];
  const lines = linesAfter({ ...change('Scaled.'), notices }, { ...change('Next.'), ...more });
  expect(lines.includes('! A probe fails.')).toBe(isKept);
});
