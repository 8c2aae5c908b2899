import { expect, test } from 'vitest';
import { parseDocument } from '../../../src/values/file/parse-document.ts';

const problemOf = (text: string) => {
  const parsed = parseDocument(text, 'values.yaml');
  return parsed.ok ? undefined : parsed.problems[0];
};

/** Each key refers to the previous one nine times. */
const bomb = [
  'a: &a [l, l, l, l, l, l, l, l, l]',
  ...[...'bcdefghi'].map((key, index) => {
    const before = 'abcdefgh'[index];
    return `${key}: &${key} [${Array<string>(9).fill(`*${before}`).join(', ')}]`;
  }),
].join('\n');

test('refuses multiplying aliases without expanding them', () => {
  const started = process.cpuUsage();
  expect(problemOf(bomb)?.message).toBe('The aliases expand to too many values.');
  const { user } = process.cpuUsage(started);
  // It took seven seconds when each alias was looked for in the whole document.
  expect(user / 1e6).toBeLessThan(3);
});

test('an alias refers to the last anchor of that name before it', () => {
  const parsed = parseDocument('a: &x 1\nb: *x\nc: &x 2\nd: *x\n', 'values.yaml');
  expect(parsed.ok && parsed.document.toTree()).toEqual({ a: 1, b: 1, c: 2, d: 2 });
});

test.each([400, 20_000])('nesting of %i levels does not overflow the stack', (levels) => {
  const text = `a: ${'{a: '.repeat(levels)}1${'}'.repeat(levels)}\n`;
  const problem = problemOf(text);
  if (levels < 500) expect(problem).toBeUndefined();
  else expect(problem).toMatchObject({ message: expect.stringMatching(/nested too deeply/) });
});

test('says what to do, without parser terms', () => {
  expect(problemOf('a: 1\n---\na: 2\n')).toEqual({
    message: 'It contains more than one document (---).',
    next: 'Keep one, or split it into files and name them in order with -f.',
    where: 'values.yaml, line 2, column 1',
  });
});

test('refuses a large file with a mistake at once', () => {
  const started = process.cpuUsage();
  const text = `a: |\n${'  a line of a long certificate\n'.repeat(6_000)}b: "open\n`;
  expect(problemOf(text)?.message).toMatch(/^A character is missing/);
  expect(process.cpuUsage(started).user / 1e6).toBeLessThan(3);
});
