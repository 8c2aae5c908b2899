import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ValuesDocument } from '../../../src/values/file/document.ts';
import { parseDocument } from '../../../src/values/file/parse-document.ts';
import type { Tree } from '../../../src/values/tree.ts';

const parse = (text: string) => {
  const parsed = parseDocument(text, 'test.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.document;
};
const edit = (text: string, wanted: Tree) => parse(text).with(wanted).toString();

describe('the difference to the requested values', () => {
  it('keeps unchanged values as they were written', () => {
    const original = parse('# mine\nreplicaCount: 3 # odd\n\nserver: {apiPort: 0x1f90}\nold: 1\n');
    const wanted = { replicaCount: 5, server: { apiPort: 8080 }, image: { tag: 'yes' } };
    expect(original.with(wanted).toString()).toBe(
      '# mine\nreplicaCount: 5 # odd\n\nserver: {apiPort: 0x1f90}\nimage:\n  tag: "yes"\n',
    );
    expect(original.toString()).toContain('old: 1');
  });

  it('removes whole maps that are no longer needed', () => {
    expect(edit('a: 1\nkeda:\n  enabled: true # on\n', { a: 1 })).toBe('a: 1\n');
  });

  it('keeps the comments of the list items that stay', () => {
    const text = `extraEnv:
  # for tests
  - name: A
    value: "1" # first
  # gone soon
  - name: B
    value: "2"
  - name: C # third
    value: "3"
`;
    const wanted = {
      extraEnv: [
        { name: 'A', value: '1' },
        { name: 'C', value: 'three' },
      ],
    };
    expect(edit(text, wanted)).toBe(`extraEnv:
  # for tests
  - name: A
    value: "1" # first
  - name: C # third
    value: "three"
`);
  });

  it('keeps null, which deletes a default of the chart', () => {
    expect(edit('a:\n  b: 1\n', { a: { b: null }, c: null })).toBe('a:\n  b: null\nc: null\n');
  });

  it('rewrites no comment', () => {
    const text = '# Uses redis://cache:6379, ask ops@example.com\na: 1 # or nats://u:hunter2@n\n';
    expect(edit(text, { a: 2 })).toBe(text.replace('a: 1', 'a: 2'));
  });

  it.each<[string, Tree, string]>([
    ['a: 1\n# all\n\n# about b\nb: 2\nc: 3\n', { a: 1, c: 3 }, 'a: 1\n# all\n\nc: 3\n'],
    ['a:\n  # one\n  - 1\n  # two\n  - 2\n', { a: [2] }, 'a:\n  # two\n  - 2\n'],
    ['a: |\n  # text\nb: 2\n', { a: '# text\n' }, 'a: |\n  # text\n'],
    ['# Our values\na: 1\nb: 2\n', { b: 2 }, '# Our values\n\nb: 2\n'],
  ])('leaves no comment above an unrelated value: %j', (text, wanted, expected) => {
    expect(edit(text, wanted)).toBe(expected);
  });

  it('can edit any document to any values, and its text agrees', { tags: 'slow' }, async () => {
    const key = fc.constantFrom('a', 'b', 'yes', '1', 'x.y', '');
    const { node } = fc.letrec((tie) => ({
      node: fc.oneof(
        { maxDepth: 3 },
        fc.constantFrom<unknown>(null, true, 1, 2.5, '', 'text', 'yes', '0777', 'two\nlines\n'),
        fc.array(tie('node'), { maxLength: 4 }),
        fc.dictionary(key, tie('node'), { maxKeys: 4 }),
      ),
    }));
    const tree = fc.dictionary(key, node, { maxKeys: 4 }) as fc.Arbitrary<Tree>;
    await fc.assert(
      fc.property(tree, tree, (before, wanted) => {
        const document = ValuesDocument.of(before);
        expect(parse(document.toString()).toTree()).toEqual(before);
        const edited = parse(document.toString()).with(wanted);
        expect(edited.toTree()).toEqual(wanted);
        expect(parse(edited.toString()).toTree()).toEqual(wanted);
      }),
    );
  });
});
