import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Line } from '../../../src/plain/line.ts';
import { cmd } from '../../../src/shell/command.ts';
import { fitPanel } from '../../../src/ui/fit-panel.ts';
import type { Panel } from '../../../src/wizard/ui.ts';
import '../../support/seed.ts';

function panelWith(podCount: number, noteCount: number): Panel {
  return {
    pods: Array.from({ length: podCount }, (_, index) => ({
      text: `xerv-${index}`,
      sign: index === 6 ? 'failed' : 'done',
    })),
    facts: ['Address', 'Pipeline', 'Volumes'].map((label) => ({ label, text: 'none' })),
    notes: Array(noteCount).fill({ text: 'word '.repeat(20).trim(), sign: 'warning' }),
  };
}
const texts = (lines: readonly Line[]) => lines.map(({ text }) => text);

test('the reserve for an ASCII ellipsis takes no column from the pods', () => {
  const [usual, ascii] = [0, 2].map((reserve) =>
    fitPanel(panelWith(1, 0), 78, 8, 'posix', reserve),
  );
  expect(ascii).toEqual(usual);
});

test('a panel never takes more rows than it gets', () => {
  for (const pods of [1, 3, 7, 40])
    for (const notes of [1, 2, 9])
      for (const rows of [4, 6, 8, 29]) {
        const fitted = fitPanel(panelWith(pods, notes), 78, rows);
        const top = Math.max(fitted.pods.length, fitted.facts.length);
        expect(
          top + fitted.longFacts.length + Number(fitted.hasGap) + fitted.notes.length,
        ).toBeLessThanOrEqual(rows);
        expect(fitted.facts).toHaveLength(3);
      }
});

test('ready pods make room for warnings, and a failing pod stays', () => {
  const { pods, notes } = fitPanel(panelWith(7, 4), 78, 8);
  expect(texts(pods)).toEqual(['xerv-0', 'xerv-6', '5 more, all ready']);
  expect(notes).toHaveLength(5);
});

test('the only warning keeps its start, even in one row', () => {
  expect(texts(fitPanel(panelWith(7, 1), 78, 4).notes)).toEqual([
    expect.stringMatching(/^word .*…$/),
  ]);
});

test('warnings that do not fit are counted', () => {
  const panel = panelWith(7, 9);
  expect(texts(fitPanel(panel, 78, 8).notes).join(' ')).toBe(
    [...texts(panel.notes.slice(0, 2)), 'Press d for 7 more messages.'].join(' '),
  );
});

test('a warning that does not fit ends after a whole sentence', () => {
  const text =
    `The key is open. ${'Everyone can call the API of version 0.1.0. '.repeat(4)}`.trim();
  const { notes } = fitPanel({ ...panelWith(3, 0), notes: [{ text, sign: 'warning' }] }, 78, 5);
  expect(texts(notes)).toEqual([
    'The key is open. Everyone can call the API of version 0.1.0.',
    'Press d for the rest.',
  ]);
});

test('a large screen shows every pod and every word', () => {
  const panel = panelWith(7, 1);
  const { pods, notes } = fitPanel(panel, 78, 29);
  expect(pods).toEqual(panel.pods);
  expect(notes).toHaveLength(2);
  expect(texts(notes).join(' ')).toBe(panel.notes[0]?.text);
});

test('a command in a note is written for the user’s shell', () => {
  const notes = [{ text: `Try it: ${cmd`curl ${'a b'}`}` }];
  const fitted = fitPanel({ pods: [], facts: [], notes }, 78, 8, 'windows-powershell');
  expect(texts(fitted.notes)).toEqual(['Try it: curl.exe "a b"']);
});

test('the cause of a failure stays whole, however many warnings follow', () => {
  const panel = panelWith(3, 4);
  const causes: Line[] = [
    { text: 'xerv-2 crashes', sign: 'failed' },
    { text: '│ ERROR xerv: cannot open the data directory /data: Permission denied (os error 13)' },
    {
      text: `Revision 3 failed. ${'Revision 2 still serves. '.repeat(3)}Roll back.`,
      sign: 'failed',
    },
  ];
  const { notes } = fitPanel({ ...panel, notes: [...causes, ...panel.notes] }, 78, 7);
  expect(texts(notes).join(' ')).toBe([...texts(causes), 'Press d for 4 more messages.'].join(' '));
});

test('a crash’s message gives way to its error only where the room is short', () => {
  const message = `Container xerv of xerv-0 exits with code 1 ${'again and '.repeat(12)}again`;
  const notes = [{ text: message, sign: 'failed', givesWay: true } as const, { text: '│ ERROR' }];
  const shown = (columns: number, rows: number) =>
    texts(fitPanel({ ...panelWith(1, 0), notes }, columns, rows).notes);
  expect(shown(78, 3)).toEqual([`${message.slice(0, 75)}…`, '│ ERROR']);
  expect(shown(78, 8).join(' ')).toBe(`${message} │ ERROR`);
  expect(shown(200, 3)).toEqual([message, '│ ERROR']);
});

test('the first warning comes before the last facts', () => {
  const panel = panelWith(5, 3);
  const facts = [...panel.facts, ...panel.facts];
  const { notes } = fitPanel({ ...panel, facts }, 78, 6);
  expect(texts(notes).join(' ')).toBe(`${panel.notes[0]?.text} Press d for 2 more messages.`);
});

test('a long address stands below the pods, even beside warnings', () => {
  const panel = panelWith(3, 3);
  const outside = { label: 'Outside', text: 'https://workflows.platform.eu-west.example.com/xerv' };
  const fitted = fitPanel({ ...panel, facts: [...panel.facts, outside] }, 78, 8);
  expect(fitted).toMatchObject({ facts: panel.facts, longFacts: [outside] });
});

test('a pod keeps its reason, and its node gives way to the facts', () => {
  const pod = {
    name: 'xerv-7d9f8b6c5d-abcde',
    state: 'failing',
    reason: 'CrashLoopBackOff',
    node: 'node-1',
    restarts: 0,
    ageSeconds: 9,
  } as const;
  const facts = [{ label: 'Pipeline', text: 'orders-of-the-last-day' }];
  const fitted = fitPanel({ pods: [{ pod, text: '', sign: 'failed' }], facts, notes: [] }, 78, 8);
  expect(texts(fitted.pods)).toEqual(['xerv-7d9f8b6c5d-abcde  CrashLoopBackOff']);
});

test('facts that do not fit are counted, and a long one ends in an ellipsis', () => {
  const panel = panelWith(11, 1);
  const long = ['Outside', 'Callers'].map((label) => ({ label, text: 'word '.repeat(20).trim() }));
  const facts = [...panel.facts, { label: 'Tool', text: 'kubectl' }, ...long];
  const fitted = fitPanel({ ...panel, facts }, 78, 7);
  expect(fitted.facts).toEqual([...facts.slice(0, 2), { label: '2 more', text: 'press d' }]);
  expect(fitted.longFacts).toEqual(
    long.map(({ label }) => ({ label, text: expect.stringMatching(/^word .*…$/) })),
  );
});

test('a failure whose first sentence is too long still shows its start', () => {
  const notes = [{ text: `xerv-0 ${'word '.repeat(80)}fails.`, sign: 'failed' } as const];
  const fitted = fitPanel({ ...panelWith(3, 0), notes }, 78, 4);
  expect(fitted.notes).toMatchObject([
    { text: expect.stringMatching(/^xerv-0/), sign: 'failed' },
    { text: expect.stringMatching(/…$/) },
    { text: 'Press d for the rest.' },
  ]);
  expect(fitted.facts).toEqual([{ label: 'Details', text: 'press d' }]);
});

const word = fc.oneof(
  { weight: 30, arbitrary: fc.constantFrom('a', 'word', 'certificate', 'ends.') },
  { weight: 1, arbitrary: fc.constant('long'.repeat(25)) },
);
const words = (maxLength: number) =>
  fc.array(word, { minLength: 1, maxLength, size: 'max' }).map((all) => all.join(' '));
const sign = fc.constantFrom('done', 'failed', 'warning', 'running' as const);
const randomPanel = fc
  .record({
    pods: fc.array(fc.tuple(sign, fc.nat(50), fc.nat(3)), { minLength: 1, maxLength: 12 }),
    facts: fc.array(fc.oneof(words(3), words(30)), { maxLength: 7 }),
    notes: fc.array(fc.record({ text: words(40), sign, givesWay: fc.boolean() }), { maxLength: 6 }),
  })
  .map(
    ({ pods, facts, notes }): Panel => ({
      pods: pods.map(([sign, length, details], index) => ({
        sign,
        text: [`pod${index}-${'x'.repeat(length)}`, ...Array(details).fill('detail')].join('  '),
      })),
      facts: facts.map((text, index) => ({ label: `Fact ${index}`, text })),
      notes: notes.map((note, index) => ({ ...note, text: `note${index} ${note.text}` })),
    }),
  );

/** Joins each row that starts a text with the rows that continue it. */
function joined(rows: readonly Line[], starts: (row: Line) => boolean): Line[] {
  const all: Line[] = [];
  for (const row of rows) {
    const start = starts(row) ? undefined : all.pop();
    all.push(start ? { ...start, text: `${start.text} ${row.text}` } : row);
  }
  return all;
}
const isWholeOrMarked = (shown: string, whole = '') => shown === whole || shown.includes('…');
const numberIn = (text = '') => Number(/(\d+) (?:more|pods)/.exec(text)?.[1] ?? 0);

test('every pod, fact and note is whole, ends in an ellipsis, or is counted', async () => {
  const sizes = [fc.integer({ min: 58, max: 140 }), fc.integer({ min: 4, max: 24 })] as const;
  const property = fc.property(randomPanel, ...sizes, (panel, columns, rows) => {
    const { pods, facts, longFacts, notes, podColumns, hasGap } = fitPanel(panel, columns, rows);
    const height = Math.max(pods.length, facts.length) + longFacts.length + notes.length;
    expect(height + Number(hasGap)).toBeLessThanOrEqual(rows);
    const widths = [
      [pods, podColumns - 2],
      [facts, columns - podColumns - 13],
      [longFacts, columns - 10],
      [notes, columns - 2],
    ] as const;
    for (const [lines, width] of widths)
      expect(texts(lines).filter((text) => text.length > width)).toEqual([]);

    const podOf = ({ text }: Line) => panel.pods[Number(/^pod(\d+)/.exec(text)?.[1])];
    const folded = panel.pods.filter((pod) => !pods.map(podOf).includes(pod));
    const foldRow = pods.find((row) => !podOf(row));
    expect(numberIn(foldRow?.text)).toBe(folded.length);
    if (foldRow) expect(foldRow.sign === 'done').toBe(folded.every((pod) => pod.sign === 'done'));
    expect(
      pods.filter(podOf).filter((row) => !isWholeOrMarked(row.text, podOf(row)?.text)),
    ).toEqual([]);

    const factOf = ({ label }: Line) => panel.facts.find((fact) => fact.label === label);
    const shownFacts = [...facts, ...joined(longFacts, ({ label }) => label !== '')].filter(factOf);
    if (facts[0]?.label !== 'Details')
      expect(shownFacts.length + numberIn(facts.at(-1)?.label)).toBe(panel.facts.length);
    expect(shownFacts.filter((row) => !isWholeOrMarked(row.text, factOf(row)?.text))).toEqual([]);

    const countRow = notes.find(({ text }) => text.startsWith('Press d'));
    const shownNotes = joined(notes, (row) => row.sign !== undefined).filter((n) => n !== countRow);
    expect(shownNotes.length + numberIn(countRow?.text)).toBe(panel.notes.length);
    expect(countRow?.sign).not.toBe('done');
    for (const [index, { text }] of shownNotes.entries()) {
      const isContinued = index === shownNotes.length - 1 && countRow?.text.includes('the rest');
      expect(isContinued || isWholeOrMarked(text, panel.notes[index]?.text), text).toBe(true);
    }
  });
  await fc.assert(property, { numRuns: 1000 });
});
