import { expect, test } from 'vitest';
import { toAscii, toPrintable } from '../../../src/base/printable.ts';

test('a text with nothing to fix stays as it is', () => {
  expect(toPrintable('A plain text ~', false)).toBe('A plain text ~');
  expect(toPrintable('Looking… → “done”', true)).toBe('Looking… → “done”');
});

test('control characters are spelled out, and a text of the screen stays on its line', () => {
  for (const unicode of [true, false])
    expect(toPrintable('a\tb\r\nc\u001b[2Jd\u007fe\u009bf\u202eg', unicode)).toBe(
      String.raw`a  b c\u001b[2Jd\u007fe\u009bf\u202eg`,
    );
});

test('where only ASCII is shown, glyphs of ours become their twins and names stay', () => {
  expect(toPrintable('Looking… → “done” ✓ Zürich', false)).toBe('Looking... -> "done" + Zürich');
});

test('without glyphs, colours, line ends and names stay', () => {
  expect(toAscii('\u001b[1m“a”\u001b[22m … 5 × 3\nZürich’s')).toBe(
    '\u001b[1m"a"\u001b[22m ... 5 x 3\nZürich\'s',
  );
});
