import { expect, test } from 'vitest';
import { createWrites } from '../../../src/cluster/writes.ts';
import { createPalette } from '../../../src/plain/palette.ts';
import { notice, progressNews, step } from '../../../src/release/outcome.ts';
import { completeEnding, follow } from '../../../src/wizard/follow.ts';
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

const linesAfter = async (...ended: readonly object[]) =>
  (
    await completeEnding(
      { context: { palette, env: {} }, ended, fileNews: [] } as unknown as WizardState,
      quit,
    )
  ).lines;

test('quitting prints one line for each earlier change, and the addresses and a hint once', async () => {
  expect(
    await linesAfter(
      change('Scaled.', ['a hint'], ['old address']),
      change('Upgraded.', ['a hint'], ['old address']),
      change('Restarted.', ['a hint'], ['current address']),
    ),
  ).toEqual([
    ...['', '✓ Scaled.', '✓ Upgraded.'],
    ...['', '✓ Restarted.', '  It is deployed.', '', '  a hint', '  current address'],
  ]);
});

test('quitting keeps what only an earlier change has said', async () => {
  expect(
    await linesAfter(change('Scaled.', ['A pipeline is saved']), change('Restarted.')),
  ).toEqual([
    ...['', '✓ Scaled.', '  A pipeline is saved'],
    ...['', '✓ Restarted.', '  It is deployed.'],
  ]);
});

test('quitting prints the current addresses if an earlier change has moved them', async () => {
  const lines = await linesAfter(change('Exposed.', [], ['old address']), change('Restarted.'));
  expect(lines.filter((line) => line.includes('address'))).toEqual(['  current address']);
});

test.each([
  { later: 'the same release', more: {}, isKept: false },
  { later: 'another release', more: { place: 'lab/xerv/two' }, isKept: true },
  { later: 'nothing', more: { outcome: { exitCode: 3 } }, isKept: true },
])(
  'after a change of $later, a warning about the pods is kept: $isKept',
  async ({ more, isKept }) => {
    const notices = [notice('A probe fails.', 'warning', 'until-next-change')];
    const lines = await linesAfter(
      { ...change('Scaled.'), notices },
      { ...change('Next.'), ...more },
    );
    expect(lines.includes('! A probe fails.')).toBe(isKept);
  },
);

test('a later change ends the advice that holds until then', async () => {
  const advice = ['A Secret changed.', 'Restart the pods.'];
  const scaled = change('Scaled.', advice);
  Object.assign(scaled.event.brief, { untilNextChange: [advice.join('\n')] });
  expect(await linesAfter(scaled)).toContain('  Restart the pods.');
  expect(await linesAfter(scaled, change('Restarted.'))).not.toContain('  Restart the pods.');
});

test('Ctrl+C keeps the note about helm’s hooks', async () => {
  const ctrlC = new AbortController();
  async function* events() {
    yield step('helm uninstall', 'started');
    yield progressNews({ note: { text: 'helm waits for its hook.', isNews: true } });
    ctrlC.abort();
    yield { type: 'outcome', outcome: 'cancelled', state: 'It is partly removed.' };
  }
  const { signal } = ctrlC;
  const cleanup = { add: () => () => {} };
  const writes = createWrites();
  const context = { signal, cleanup, writes, terminal: { draws: true }, concluded: () => {} };
  let last: unknown;
  const ui = {
    follow: async (_: string, shown: AsyncIterable<unknown>) => {
      for await (const event of shown) last = event;
      return { outcome: { exitCode: 130 }, event: last };
    },
  };
  const cluster = { session: { target: {} } };
  await follow(
    { ui, context, cluster, ended: [], choices: {} } as never,
    'Uninstalling',
    events() as never,
  );
  expect(last).toMatchObject({ state: 'It is partly removed.\nhelm waits for its hook.' });
});
