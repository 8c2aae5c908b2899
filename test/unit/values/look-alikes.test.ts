import { expect, test } from 'vitest';
import type { Problem } from '../../../src/base/errors.ts';
import { parseValuesFile } from '../../../src/values/file/values-file.ts';
import { validateLayers } from '../../../src/values/validate.ts';

/** The problems that YAML or the schema finds in a values file. */
function problemsOf(text: string): readonly Problem[] {
  const parsed = parseValuesFile(text, 'mine.yaml', true);
  if (!parsed.ok) return parsed.problems;
  const origin = { kind: 'file', path: 'mine.yaml' } as const;
  return validateLayers([{ origin, values: parsed.document.toTree() }]);
}

const colon = ['a full-width ： (U+FF1A)', 'colon and a space'] as const;

test.each<[string, string, string]>([
  ['image:\n  tag：0.1.1\n', ...colon],
  ['image:\n  tag：0.1.1\n  pullPolicy: Always\n', ...colon],
  ['image:\r\n  pullPolicy: Always\r\n  tag： 0.1.1\r\n', ...colon],
  ['replicaCount：3', ...colon],
  ['replicaCount：3\nimage：\n  tag：0.1.1\n', ...colon],
  ['replicaCount: 3\nnameOverride：“a” # 注意，名字\n', ...colon],
  ['replicaCount: 3\n---\nreplicaCount：5\n', ...colon],
  ['image:\n  tag: “0.1.1”\n', 'a typographic “ (U+201C)', '"'],
  ['podAnnotations:\n  note: "你好，世界”\nreplicaCount: 3\n', 'a typographic ” (U+201D)', '"'],
  ['podAnnotations:\n  note: ‘a: b’\n', 'a typographic ‘ (U+2018)', "'"],
  ['replicaCount: ３\n', 'a full-width ３ (U+FF13)', '3'],
  ['replicaCount: 3 ＃ three\n', 'a full-width ＃ (U+FF03)', '#'],
  ['ｒeplicaCount: 3\n', 'a full-width ｒ (U+FF52)', 'r'],
  ['dispatch:\n  backend: ｒａｆｔ\n', 'a full-width ｒ (U+FF52)', 'r'],
  ['image:\n  tag: 0。1。1\n', 'a full-width 。 (U+3002)', 'dot'],
  ['nameOverride: myーapp\n', 'a full-width ー (U+30FC)', 'hyphen'],
  ['imagePullSecrets:\n  – name: a\n', 'a typographic – (U+2013)', 'hyphen'],
  ['extraEnv:\n  — name: A\n    value: b\n', 'a typographic — (U+2014)', 'hyphen'],
  ['extraEnv: [{name: A， value: b}]\n', 'a full-width ， (U+FF0C)', 'comma'],
  ['extraEnv: ［］\n', 'a full-width ［ (U+FF3B)', '['],
  ['extraArgs: [a, b】\nreplicaCount: 3\n', 'a full-width 】 (U+3011)', ']'],
  ['storage:\n  size: 5\u00a0Gi\n', 'a no-break space (U+00A0)', 'space'],
])('%j is refused with the name of its sign', (text, name, ascii) => {
  expect(problemsOf(text)).toMatchObject([
    {
      message: expect.stringContaining(name),
      next: expect.stringContaining(`Type an ASCII ${ascii} instead.`),
    },
  ]);
});

test('a full-width space and a full-width colon each get their place', () => {
  expect(problemsOf('image:\n\u3000tag: a\nreplicaCount：3\n')).toMatchObject([
    {
      message: expect.stringContaining('a full-width space'),
      where: 'mine.yaml, line 2, column 1',
    },
    { message: expect.stringContaining(colon[0]), where: 'mine.yaml, line 3, column 13' },
  ]);
});

test.each([
  'auth:\n  apiKey：hunter2\n',
  'auth:\n  enabled: true\n  apiKey：hunter2\n',
  'auth:\n  apiKey：hunter2: hunter2\n',
  'auth:\n  apiKey: “hunter2: hunter2”\n',
  'dispatch:\n  backend: ｘhunter2\n',
])('the refusal of %j names the file and the sign, and shows no more of the value', (text) => {
  const said = JSON.stringify(problemsOf(text));
  expect(said).toContain('mine.yaml');
  expect(said).toContain('(U+');
  expect(said).not.toContain('hunter');
});

const freeText = '# 注意：“生产”\npodAnnotations:\n  note: 你好，世界：（３）– “a”\u3000b\n';

test('free text and comments may have such signs', () => {
  expect(problemsOf(freeText)).toEqual([]);
});

test.each([
  'podAnnotations:\n  note: a\n  note: 你好，世界\n',
  'podAnnotations:\n  a: “b”\n\tnote: 你好，世界\n',
  '# 注意：“生产”\nreplicaCount: a: b # 注意：\n',
  'nameOverride: サーバー\n',
  `${freeText}replicaCount: three\n`,
])('no sign is blamed for another mistake: %j', (text) => {
  const problems = problemsOf(text);
  expect(problems).not.toEqual([]);
  expect(JSON.stringify(problems)).not.toContain('U+');
});

test.each([
  '’90s style\n  team: a\n   tier: b\n  zone: c\n',
  '”as is\n  team: a\n   tier: b\n  zone: c\n  size: 5"\n',
  '【draft\n   tier: b\n  zone: c\n',
])('a sign whose ASCII form would only swallow the mistake is not blamed: %j', (rest) => {
  const problems = problemsOf(`podAnnotations:\n  note: ${rest}`);
  expect(problems).not.toEqual([]);
  expect(JSON.stringify(problems)).not.toContain('(U+');
});

test.each([
  '{\n  "a"： 1,\n  "b"： 2,\n  "c": "x"，\n  "d": "y"，\n  "e": 3\n}\n',
  'podLabels: ｛a: b,\n  c: d}\n',
])('a sign is blamed in brackets that close in a later line: %j', (text) => {
  expect(problemsOf(text)).toMatchObject([{ message: expect.stringContaining('(U+FF') }]);
});
