// @module-tag slow
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { secretMask } from '../../../src/base/url-credentials.ts';
import { formatYaml, styleOf } from '../../../src/values/file/format.ts';
import { parseDocument } from '../../../src/values/file/parse-document.ts';
import { maskManifest } from '../../../src/values/masked-manifest.ts';
import { helmJson, readYaml } from '../../../src/values/yaml.ts';
import { anyText, nearNumbers, oddTexts } from '../../support/arbitrary-texts.ts';
import { fuzzRuns, startHelms } from '../../support/helm-values.ts';

const { helms, stop } = await startHelms();
afterAll(stop);

const texts = [
  ...oddTexts,
  'a\u2028b',
  '\u2029',
  ...(await fc.sample(anyText, { numRuns: fuzzRuns(400) })),
];
const trees = texts.flatMap((text) => [{ map: { text }, list: [text] }, { [text]: 'key' }]);

function readValues(yaml: string): unknown {
  const parsed = parseDocument(yaml, 'values.yaml');
  return parsed.ok ? parsed.document.toTree() : parsed.problems;
}

test('we read the texts that we write', () => {
  for (const values of [{ pasted: 'a\u00a0' }, ...trees])
    expect(readValues(formatYaml(values, styleOf('')))).toEqual(values);
});

describe.each(helms)('helm $major', (helm) => {
  /** Compares our reading with helm's, for each document that helm accepts. */
  async function expectSameReading(documents: string[], read: (yaml: string) => unknown) {
    const answers = await helm.readAll(documents);
    const readings = documents.flatMap((yaml, index) => {
      const answer = answers[index];
      return answer?.ok ? { yaml, ours: read(yaml), theirs: answer.values } : [];
    });
    expect(readings.filter(({ ours, theirs }) => !isDeepStrictEqual(ours, theirs))).toEqual([]);
    expect(readings.length).toBeGreaterThan(documents.length * 0.9);
  }

  test('writes texts with toYaml that we read as it does', async () => {
    // For a few control characters, toYaml fails and returns nothing.
    const documents = (await helm.writeAll(trees)).filter(Boolean).map((yaml) => `${yaml}\n`);
    await expectSameReading(documents, (yaml) => readYaml(yaml)[0]);
  });

  test('reads unquoted values and keys as we do', async () => {
    const documents = [...oddTexts, ...(await fc.sample(nearNumbers, { numRuns: fuzzRuns(400) }))]
      // As a key, helm prints `.Inf` as `.inf`, and we keep the text.
      .filter((text) => !/\.(?:inf|nan)$/i.test(text))
      .flatMap((text) => [`v: ${text}\n`, `${text}: v\n`]);
    await expectSameReading(documents, readValues);
  });

  test('reads the texts that we write', async () => {
    const written = trees.flatMap((values) =>
      [
        formatYaml(values, styleOf('')),
        formatYaml(values, styleOf(''), { flow: true }),
        helmJson(values),
      ].map((yaml) => ({ yaml, values })),
    );
    const answers = await helm.readAll(written.map(({ yaml }) => yaml));
    const misread = written.filter(
      ({ values }, index) => !isDeepStrictEqual(answers[index], { ok: true, values }),
    );
    expect(misread).toEqual([]);
  });

  test('reads the other texts of a masked object unchanged', async () => {
    const secret = (key: string) => ({ kind: 'Secret', data: { key }, texts: oddTexts });
    const [yaml = ''] = await helm.writeAll([secret('hunter2')]);
    expect(await helm.readAll([maskManifest(yaml)])).toEqual([
      { ok: true, values: secret(secretMask) },
    ]);
  });
});
