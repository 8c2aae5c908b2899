import { expect, test } from 'vitest';
import { toAscii, toTerminal } from '../../../src/base/printable.ts';

test('control characters are escaped, while text, tabs and line endings stay', () => {
  expect(toTerminal('a…\tb\r\nc\u001b[2Jd\u007fe\u009bf\u202eg')).toBe(
    'a…\tb\r\nc\\u001b[2Jd\\u007fe\\u009bf\\u202eg',
  );
});

test('without glyphs, colours, line ends and names stay', () => {
  expect(toAscii('\u001b[1m“a”\u001b[22m … 5 × 3\nZürich’s')).toBe(
    '\u001b[1m"a"\u001b[22m ... 5 x 3\nZürich\'s',
  );
});
