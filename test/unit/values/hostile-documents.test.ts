import { expect, test } from 'vitest';
import { parseDocument } from '../../../src/values/file/parse-document.ts';
import { parseValuesFile } from '../../../src/values/file/values-file.ts';
import { parsePipeline } from '../../../src/values/parse-pipeline.ts';
import { validateValues } from '../../../src/values/validate.ts';

const problemOf = (text: string) => {
  const parsed = parseDocument(text, 'values.yaml');
  return parsed.ok ? undefined : parsed.problems[0];
};

const tooLarge = 'The aliases expand to more than 4096 KiB.';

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
  expect(problemOf(bomb)?.message).toBe(tooLarge);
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

const aliasesOf = (text: string, count: number) =>
  `name: &a ${text}\nlist: [${Array<string>(count).fill('*a').join(', ')}]\n`;
const large = 'x'.repeat(500_000);

test('aliases count by their bytes', { tags: 'slow' }, () => {
  expect(problemOf(aliasesOf(large, 7))).toBeUndefined();
  expect(problemOf(aliasesOf(large, 8))?.message).toBe(tooLarge);
  expect(problemOf(aliasesOf('small', 5_000))).toBeUndefined();
});

test('the limit holds for all documents of a values file together', () => {
  expect(parseValuesFile(`---\n${aliasesOf(large, 5)}`.repeat(2), 'a.yaml', true)).toMatchObject({
    problems: [{ message: tooLarge, where: 'a.yaml' }],
  });
});

test('the aliases of a pipeline have the same limit', () => {
  expect(() => parsePipeline(aliasesOf(large, 8), 'p.yaml')).toThrow(tooLarge);
  expect(parsePipeline(aliasesOf('orders', 50), 'p.yaml').name).toBe('orders');
});

test('a file with 10,000 keys is read at once, and a repeated one is still found', () => {
  const started = process.cpuUsage();
  const text = Array.from({ length: 10_000 }, (_, index) => `key${index}: 1\n`).join('');
  expect(problemOf(`${text}key7: 2\n`)?.where).toBe('values.yaml, line 10001, column 1');
  expect(process.cpuUsage(started).user / 1e6).toBeLessThan(3);
});

test.each([
  [10, []],
  [11, ['The values have 1 more unknown key.']],
  [10_000, ['The values have 9990 more unknown keys.']],
])('of %i unknown keys, ten are listed beside the other problems', (count, rest) => {
  const keys = (length: number) =>
    Object.fromEntries(Array.from({ length }, (_, index) => [`key${index}`, 1]));
  const values = { image: keys(4), replicaCount: 'many', ...keys(count - 4) };
  const messages = validateValues(values).map(({ message }) => message);
  expect(messages.filter((one) => one.startsWith('Unknown value'))).toHaveLength(10);
  expect(messages.filter((one) => one.startsWith('replicaCount'))).toHaveLength(1);
  expect(messages.slice(11)).toEqual(rest);
});
