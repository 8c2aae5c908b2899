import { expect, test } from 'vitest';
import { formatHistory } from '../../../src/plain/history-lines.ts';
import type { HistoryEntry } from '../../../src/release/record/history-entry.ts';
import { noColors } from '../../../src/wizard/failure/evidence.ts';
import { openLab } from '../../support/memory/lab.ts';

const exposed = 'Ingress on xerv.shop.example, NetworkPolicy on, API key required';

function rowsOf(columns: number | undefined, fields: Partial<HistoryEntry>): string[] {
  const entry: HistoryEntry = {
    revision: 2,
    updated: '2020-06-15T12:00:00Z',
    state: 'unknown',
    halfway: true,
    status: 'deployed',
    chartVersion: '0.20.0',
    change: exposed,
    description: null,
    ...fields,
  };
  return formatHistory([entry], noColors, columns).trimEnd().split('\n');
}

test('a long change wraps within its column', () => {
  expect(rowsOf(78, {})).toEqual([
    'REVISION  DATE         STATE        CHANGE',
    '2         15 Jun 2020  step 1 of 2  Ingress on xerv.shop.example,',
    '                                    NetworkPolicy on, API key required',
  ]);
});

test('a description that does not fit beside the change goes below it', () => {
  expect(
    rowsOf(78, { change: 'replicas 3 → 5', description: 'More room for the spring sale' }),
  ).toEqual([
    'REVISION  DATE         STATE        CHANGE',
    '2         15 Jun 2020  step 1 of 2  replicas 3 → 5',
    '                                    Description: More room for the spring sale',
  ]);
});

test('in a narrow window, the change goes below its revision', () => {
  expect(rowsOf(58, {})).toEqual([
    'REVISION  DATE         STATE',
    '2         15 Jun 2020  step 1 of 2',
    '  Ingress on xerv.shop.example, NetworkPolicy on, API key',
    '  required',
  ]);
});

test('so does a change with a name that its column would break', () => {
  const image = 'registry.shop.example/platform/workflows/xerv:0.1.1';
  expect(rowsOf(78, { change: `image ${image}` }).at(-1)).toBe(`  image ${image}`);
});

test.each([undefined, 200])('with %s columns, a revision has one row', (columns) => {
  expect(rowsOf(columns, { description: 'Sale' })).toEqual([
    expect.stringMatching(/CHANGE +DESCRIPTION$/),
    `2         15 Jun 2020  step 1 of 2  ${exposed}  Sale`,
  ]);
});

test.each([
  ['', true],
  ['--plain', false],
])('the wizard with the flags "%s" fits the history to the window: %s', async (flags, fits) => {
  const lab = await openLab(`install --description ${'a,'.repeat(20)}`);
  lab.streams.columns = 60;
  const { pages } = await lab.wizard(['History'], `--context lab ${flags}`);
  const rows = pages.join('\n').split('\n');
  expect(rows).toContainEqual(expect.stringContaining('REVISION'));
  expect(rows.every(({ length }) => length <= 58)).toBe(fits);
});
