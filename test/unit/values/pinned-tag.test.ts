import { expect, test } from 'vitest';
import { limitsNote, unknownVersion } from '../../../src/base/xerv-features.ts';
import { imageQuestions } from '../../../src/questions/image.ts';
import { correctSets } from '../../../src/values/correct-sets.ts';
import { joinImage } from '../../../src/values/image-name.ts';
import { mergeTrees } from '../../../src/values/merge.ts';
import { validateValues } from '../../../src/values/validate.ts';

const digest = `sha256:${'a'.repeat(64)}`;
const image = { repository: 'r.io/xerv', tag: `0.2.0@${digest}`, digest: '' };

test('a tag may end with a digest, which image.digest overrides', () => {
  const other = `sha256:${'b'.repeat(64)}`;
  expect(validateValues({ image })).toEqual([]);
  expect(joinImage(image)).toBe(`r.io/xerv:0.2.0@${digest}`);
  expect(joinImage({ ...image, digest: other })).toBe(`r.io/xerv:0.2.0@${other}`);
});

test('the version is the tag without its digest', () => {
  expect(unknownVersion({ tag: `0.1.0@${digest}` })).toBeUndefined();
  expect(limitsNote({ image, pipeline: { existingSecret: '' } })).toMatch(/XERV 0.2.0 may have/);
});

test.each([
  ['xerv-version', '0.3.0'],
  ['image', '0.3.0'],
  ['image', 'r.io/xerv:0.3.0'],
])('--%s %s drops the digest', (flag, answer) => {
  const written = imageQuestions.find(({ id }) => id === flag)?.write(answer);
  expect(written?.ok && mergeTrees({ image }, written.values)).toEqual({
    image: { ...image, tag: '0.3.0' },
  });
});

test('the correction of --set image=… keeps the digest with its tag', () => {
  expect(correctSets({}, [{ kind: 'set', expression: `image=${joinImage(image)}` }])).toEqual([
    { kind: 'set', expression: `image.repository=r.io/xerv,image.tag=${image.tag}` },
  ]);
});
