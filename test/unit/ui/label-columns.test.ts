import { expect, test } from 'vitest';
import { labelColumns } from '../../../src/ui/label-columns.ts';

const short = (hint: string) => ({ label: 'Which host name?', hint });
const long = (hint: string) => ({ label: 'Which Secret holds the pull credentials?', hint });
const sentence = 'Callers with the API key, and nobody else';

test('hints that can wrap between words line up after the longest label', () => {
  expect(labelColumns([short(sentence), long('none')], 42, 76)).toEqual([42, 42]);
});

test('a host name moves left, with the other hints that can follow it', () => {
  const rows = [short('xerv.example.com'), short('none'), long('none')];
  expect(labelColumns(rows, 42, 56)).toEqual([40, 40, 42]);
});

test('a sentence moves left, so that it does not wrap in a narrow strip', () => {
  expect(labelColumns([short(sentence), long('none')], 42, 56)).toEqual([32, 42]);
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
