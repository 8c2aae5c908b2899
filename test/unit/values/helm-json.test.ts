import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { helmJson } from '../../../src/values/yaml.ts';
import { fuzzRuns, startHelms } from '../../support/helm-values.ts';

/** Characters that YAML refuses, or reads as a line break or as something other than text. */
const odd = fc.constantFrom(
  ...'\u007f \u0085 \u009f \u00a0 \u2028 \u2029 \ufeff \ufffe \uffff \u0000 \u001b \t \n \r 😀 é'.split(
    ' ',
  ),
  ...'" \\ # : / yes 1e3 - {'.split(' '),
  ' ',
);
const text = fc.array(odd, { maxLength: 4 }).map((parts) => parts.join(''));
// Once JSON.parse of Node 26.10 has read a key with a backslash, it can return it for another key.
const key = text.filter((name) => !name.includes('\\'));
const number = fc.oneof(fc.integer(), fc.double({ noNaN: true, noDefaultInfinity: true }));
const { tree } = fc.letrec<{ tree: Record<string, unknown>; node: unknown }>((tie) => ({
  tree: fc.dictionary(key, tie('node'), { maxKeys: 4, noNullPrototype: true }),
  node: fc.oneof(
    { maxDepth: 3 },
    text,
    number,
    fc.boolean(),
    fc.constant(null),
    fc.array(tie('node'), { maxLength: 3 }),
    tie('tree'),
  ),
}));

test('values reach helm 3 and helm 4 as they are', async () => {
  const { helms, stop } = await startHelms();
  try {
    const values = [...(await fc.sample(tree, { numRuns: fuzzRuns(500) })), { 'back\\slash': 1 }];
    for (const helm of helms) {
      const read = await helm.readAll(values.map((one) => helmJson(one as never)));
      read.forEach((answer, index) => {
        // helm parses its own numbers again: -0 becomes 0.
        expect(answer).toEqual({ ok: true, values: JSON.parse(JSON.stringify(values[index])) });
      });
    }
  } finally {
    stop();
  }
});
