import { expect, test } from 'vitest';
import { labelColumns } from '../../../src/ui/label-columns.ts';
import { openScreens } from '../../support/screens.ts';

const short = (hint: string) => ({ label: 'Which host name?', hint });
const long = (hint: string) => ({ label: 'Which Secret holds the pull credentials?', hint });
const sentence = 'Callers with the API key, and nobody else';

test('hints that can wrap between words line up after the longest label', () => {
  expect(labelColumns([short(sentence), long('none')], 42, 76)).toEqual([42, 42]);
});

test('a host name moves left, and all other hints follow it', () => {
  const rows = [short('xerv.example.com'), short('none'), long('none')];
  expect(labelColumns(rows, 42, 56)).toEqual([40, 40, 40]);
});

test('a sentence moves left, so that it does not wrap in a narrow strip', () => {
  expect(labelColumns([short(sentence), long('none')], 42, 56)).toEqual([32, 32]);
});

test.each(['ghcr.io/ml-rust/xerv', sentence])(
  'the hint "%s" goes below a label that leaves it no room',
  (hint) => {
    expect(labelColumns([short('none'), long(hint)], 42, 56)).toEqual([42, undefined]);
  },
);

test('a label that is wider than the screen gets the whole row, and wraps in it', () => {
  expect(labelColumns([long('')], 42, 36)).toEqual([36]);
});

test.each([80, 60])('at %i columns, all answers of a list begin in one column', async (columns) => {
  const rows = [
    { label: 'Should a NetworkPolicy restrict who may connect to the pods?', hint: 'Never' },
    { label: 'How should the API be reached from outside the cluster?', hint: 'Ingress' },
    { label: 'A long label without an answer, which takes only one row', hint: '' },
    { label: 'Which host name?', hint: 'xerv.shop.example' },
    { label: 'Who may call?', hint: sentence },
  ];
  const { ui, untilDrawn, rowsDrawn } = openScreens(undefined, { columns });
  void ui.choose({ title: 'Access', options: rows.map((row) => ({ ...row, value: row.label })) });
  await untilDrawn('nobody else');

  const answer = /Never|Ingress|xerv\.shop\.example|Callers with/;
  const starts = rowsDrawn(answer).map((row) => row.search(answer));
  expect(starts).toEqual(Array(4).fill(starts[0]));
  expect(rowsDrawn(/.?/).join('\n')).toMatch(/only one row\n +Which host name/);
});
