// @module-tag slow
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ValuesDocument } from '../../../src/values/file/document.ts';
import { parseDocument } from '../../../src/values/file/parse-document.ts';
import { anyText, oddTexts } from '../../support/arbitrary-texts.ts';
import { fuzzRuns, type HelmValues, startHelms } from '../../support/helm-values.ts';

let helms: readonly HelmValues[];
let stop: () => void;
beforeAll(async () => {
  ({ helms, stop } = await startHelms());
});
afterAll(() => stop());

describe('a document', () => {
  const indent = fc.constantFrom('', '', '  ', '  ', '    ', ' ', '\t');
  const start = fc.constantFrom(
    'a: ',
    'b: ',
    'c:',
    'd: ',
    '- ',
    '-',
    '- a: ',
    '<<: ',
    '? ',
    ': ',
    '',
  );
  const rest = fc.constantFrom(
    ...[
      '',
      '',
      'x',
      '1',
      'yes',
      '0644',
      '|',
      '|-',
      '>',
      '>-',
      '|2',
      '&x 1',
      '*x',
      '&x',
      '&y {a: 1}',
      '*y',
    ],
    ...[
      '[a, b]',
      '[a,',
      'b]',
      '{a: 1}',
      '{a: 1, b}',
      '{',
      '}',
      '[*y]',
      "'it''s'",
      '"a\\n"',
      '"open',
      'end"',
    ],
    ...[
      'x # note',
      'x#y',
      '# note',
      'x: y',
      'http://x:1',
      '!!str 1',
      '!!int 1',
      '"\\u00e9\\x41"',
      "'a",
      "b'",
    ],
    ...[
      '- x',
      '- - x',
      '-x',
      '?x',
      ':x',
      '@x',
      '`x',
      '%x',
      'a\\',
      '"\\/"',
      '"a\\',
      '\u00a0x',
      '\ufeff',
      'é',
    ],
    ...[
      '...',
      '---',
      '--- ',
      '- # note',
      '[]',
      '{}',
      '[a: 1]',
      '{a: [b, {c: d}]}',
      '{a:1}',
      '["a":1]',
      ',',
    ],
  );
  const line = fc.tuple(indent, start, rest).map((parts) => parts.join(''));
  const text = fc
    .array(line, { minLength: 1, maxLength: 6 })
    .map((lines) => `${lines.join('\n')}\n`);

  /** Values in every style, as they may appear after a key, with the lines that follow it. */
  const styled = fc.constantFrom(
    ...[
      'x',
      '',
      ' ',
      '~',
      '0644',
      'yes',
      '"x" # note',
      "'it''s'",
      'a b  c',
      'a:b',
      'a#b',
      '-x',
      '?x',
    ],
    ...[
      '|\n  a\n   b\n\n  c',
      '|-\n  a\n',
      '|+\n  a\n\n',
      '|2\n   a\n  b',
      '>\n  a\n  b\n\n  c',
      '>-\n  a\n   b\n  c',
    ],
    ...[
      '|\n  # no comment\n  a',
      '|\n\n  a',
      '>+\n  a\n\n',
      '|\n  a\t\n  \tb',
      '| # note\n  a',
      '|-\n  - a\n  b: c',
    ],
    ...[
      "'two\n  lines'",
      '"two\n  lines"',
      '"two\\\n  lines"',
      '"a\n\n  b"',
      "'a\n\n\n  b'",
      'two\n  lines',
      'a\n\n  b',
    ],
    ...[
      '"\\t\\x41\\u00e9\\U0001F600\\e\\_\\N\\L"',
      '"\\\\"',
      '"\\""',
      "'\\n'",
      '"a\\ b"',
      '"😀é"',
      '😀é\u00a0x',
    ],
    ...[
      '[a, b,]',
      '[a, [b], {c: d}]',
      '[]',
      '{}',
      '{a: 1, b}',
      '{a: [1]}',
      '{"a":1, b: ""}',
      '[a\n  ,b]',
      '{a:\n  1}',
    ],
    ...[
      '\n  - a\n  - b',
      '\n- a\n-\n  b: 1\n-   c: 2\n    d: 3',
      '\n  - - a\n    - b\n  -',
      '\n  a: 1\n  b:\n    c: 2',
    ],
    ...[
      '&x 1',
      '&x {a: 1}',
      '\n  <<: *m\n  a: 0',
      '\n  a: 0\n  <<: *m',
      '\n  <<: [*m, *n]',
      '{<<: *m}',
      '*m',
      '[*m, *n]',
    ],
    ...[
      '!!str 1',
      '!!int 1',
      '!!map {a: 1}',
      '&y\n  a: 1',
      '&z !!str x',
      '# note\n  x',
      '\n# note\n  - a',
      '\n  # note\n  a: 1',
    ],
    ...[
      '1_000',
      '0b11',
      '1e3',
      '.5',
      '-.5',
      '+1',
      '1:30',
      '2001-01-01',
      '0x_F',
      '<<',
      '=',
      'null',
      'nULL',
      'on # x',
    ],
  );
  const whole = fc
    .array(fc.tuple(styled, fc.constantFrom('', '', '\n', '# note\n')), { maxLength: 5 })
    .map((values) =>
      ['m: &m {a: 1, c: x}\nn: &n {a: 2, d: y}\n']
        .concat(values.map(([value, after], index) => `k${index}: ${value}\n${after}`))
        .join(''),
    );

  it('is never read differently from helm 3 and helm 4', async () => {
    const broken = await fc.sample(text, { numRuns: fuzzRuns(500) });
    const texts = [...broken, ...(await fc.sample(whole, { numRuns: fuzzRuns(500) }))];
    const ours = texts.map((source) => {
      const parsed = parseDocument(source, 'f');
      return parsed.ok ? normalise(parsed.document.toTree()) : undefined;
    });
    for (const helm of helms) {
      const theirs = await helm.readAll(texts);
      const differences = texts.flatMap((source, index) => {
        const answer = theirs[index];
        // We deliberately refuse some input that helm reads: duplicates, tags, odd syntax. If helm
        // refuses input that we read, it tells the user itself.
        const leftToHelm = answer?.ok === false && index < broken.length;
        const same =
          ours[index] === undefined ||
          leftToHelm ||
          (answer?.ok && normalise(answer.values) === ours[index]);
        return same ? [] : [{ source, ours: ours[index], theirs: answer, helm: helm.major }];
      });
      expect(differences).toEqual([]);
      expect(ours.filter((values) => values !== undefined).length).toBeGreaterThan(
        texts.length / 4,
      );
    }
  });

  it('is written back so that helm 3 and helm 4 read the same', async () => {
    const documents = (await fc.sample(whole, { numRuns: fuzzRuns(300) })).flatMap((source) => {
      const parsed = parseDocument(source, 'f');
      if (!parsed.ok) return [];
      const values = { ...parsed.document.toTree(), k0: 'changed', added: { on: 'yes' } };
      return [{ source, text: parsed.document.with(values).toString(), values: normalise(values) }];
    });
    expect(documents.length).toBeGreaterThan(10);
    for (const helm of helms) {
      const answers = await helm.readAll(documents.map(({ text }) => text));
      const differences = documents.flatMap((document, index) => {
        const answer = answers[index];
        return answer?.ok && normalise(answer.values) === document.values
          ? []
          : [{ ...document, answer, helm: helm.major }];
      });
      expect(differences).toEqual([]);
    }
  });
});

describe('written YAML', () => {
  const anyNode = fc.letrec((tie) => ({
    node: fc.oneof(
      { maxDepth: 3 },
      { arbitrary: anyText, weight: 4 },
      fc.constantFrom(null, true, false),
      fc.oneof(
        fc.integer(),
        fc.double({ noNaN: true, noDefaultInfinity: true }),
        fc.maxSafeInteger(),
      ),
      fc.array(tie('node'), { maxLength: 3 }),
      fc.dictionary(anyText, tie('node'), { maxKeys: 3 }),
    ),
  }));
  const anyTree = fc.dictionary(anyText, anyNode.node, { maxKeys: 4 });

  it('is read back by helm 3, helm 4 and us as the same values', async () => {
    const trees = [
      Object.fromEntries(oddTexts.map((text, index) => [`k${index}`, text])),
      Object.fromEntries(oddTexts.map((text) => [text, [text, { [text]: text }]])),
      ...(await fc.sample(anyTree, { numRuns: fuzzRuns(300) })),
    ] as Record<string, never>[];
    const texts = trees.map((tree) => ValuesDocument.of(tree).toString());
    trees.forEach((tree, index) => {
      const parsed = parseDocument(texts[index] ?? '', 'f');
      expect(parsed.ok ? normalise(parsed.document.toTree()) : parsed, texts[index]).toEqual(
        normalise(tree),
      );
    });
    for (const helm of helms) {
      const answers = await helm.readAll(texts);
      trees.forEach((tree, index) => {
        const answer = answers[index];
        expect(answer?.ok ? normalise(answer.values) : answer?.error, texts[index]).toBe(
          normalise(tree),
        );
      });
    }
  });
});

/** JSON with sorted keys, and without what JSON cannot express: -0, lone surrogates. */
function normalise(value: unknown): string {
  return Buffer.from(
    JSON.stringify(value, (_, node: unknown) => {
      if (typeof node === 'object' && node !== null && !Array.isArray(node))
        return Object.fromEntries(Object.entries(node).sort(([a], [b]) => (a < b ? -1 : 1)));
      return Object.is(node, -0) ? 0 : node;
    }),
  ).toString();
}
