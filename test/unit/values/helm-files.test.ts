import { expect, test } from 'vitest';
import { fileText } from '../../../src/plan/values-file/file-text.ts';
import { parseValuesFile } from '../../../src/values/file/values-file.ts';
import { recognizeAddress } from '../../../src/values/other-file.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { validateValues } from '../../../src/values/validate.ts';
import { printed } from '../../support/printed.ts';
import { expectNoSecret } from '../../support/secrets.ts';

function read(text: string) {
  const parsed = parseValuesFile(text, 'mine.yaml', true);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return { ...parsed, notices: printed(parsed.warnings.map(({ message }) => message)) };
}

const labels = { podLabels: { a: 'b' } };

test.each<[string, Tree, RegExp?]>([
  ['x-labels: &l {a: b}\npodLabels: *l\n', labels],
  ['.base: &l {a: b}\n_unused: 1\npodLabels: {<<: *l}\n', labels],
  ['anchors:\n  - &l {a: b}\npodLabels: *l\n', labels],
  [
    'xerv:\n  enabled: true\n  shared: &l {a: b}\n  podLabels: *l\n',
    { enabled: true, ...labels },
    /parent/,
  ],
  ['labels: &l {a: b}\npodLabels: *l\n', labels, /Did you mean commonLabels/],
  [
    '_team: a\nextraObjects: ["{{ .Values._team }}"]\n',
    { _team: 'a', extraObjects: ['{{ .Values._team }}'] },
  ],
  ['USER-SUPPLIED VALUES:\nnull\n', {}, /heading/],
  ['---\npodLabels: {a: b}\n---\n', labels],
  [
    'podLabels: {a: c}\nreplicaCount: 2\n--- # prod\npodLabels: {a: b}\n',
    { ...labels, replicaCount: 2 },
  ],
  [
    'volumes: []\nkubeVersion: ""\ndiagnosticMode: {enabled: false, command: [sleep]}\n',
    {},
    /volumes, kubeVersion, diagnosticMode/,
  ],
  ['podSecurityContext: {enabled: true, fsGroup: 1}\n', { podSecurityContext: { fsGroup: 1 } }],
  [
    'securityContext: {enabled: false, runAsUser: 1}\n',
    { securityContext: { runAsUser: 1 } },
    /securityContext: null/,
  ],
  [
    'extraEnv: [{name: A, value: "ref+vault://a#/b"}]\n',
    { extraEnv: [{ name: 'A', value: 'ref+vault://a#/b' }] },
    /vals eval/,
  ],
])('reads %j', (text, values, notice) => {
  const { document, notices } = read(text);
  expect(document.toTree()).toEqual(values);
  expect(validateValues(values)).toEqual([]);
  expect(notices).toEqual(notice ? [expect.stringMatching(notice)] : []);
});

test.each([
  'shared: &unused {a: b}\n',
  'tolerationz: []\n',
  'pdb: {create: false}\n',
  'redis: {enabled: true}\n',
])('does not drop %j, which may be intended', (text) => {
  expect(validateValues(read(text).document.toTree())).toHaveLength(1);
});

test('names the line of a mistake in a later document', () => {
  expect(parseValuesFile('a: 1\n---\nb: 1\nb: 2\n', 'mine.yaml', true)).toMatchObject({
    problems: [{ where: 'mine.yaml, line 4, column 1' }],
  });
});

test('an edit keeps the anchors, and a copy has none of their passwords', () => {
  const text = 'x-url: &u redis://:hunter2@a\nx-l: &l {a: b}\npodLabels: *l\nreplicaCount: 1\n';
  const { document } = read(text);
  const values = { ...labels, replicaCount: 2 };
  expect(document.with(values).toString()).toBe(text.replace('Count: 1', 'Count: 2'));
  const copy = fileText(document, values, { isBundledChart: true });
  expect(copy).not.toContain('x-');
  expectNoSecret(copy, 'hunter2');
  expect(read(copy).document.toTree()).toEqual(values);
});

test.each([
  ['secrets://prod.yaml', 'sops -d prod.yaml'],
  ['secrets+age-import:///keys/key.txt?prod.yaml', 'sops -d prod.yaml'],
  ['https://example.com/values.yaml', 'curl -fsSL https://example.com/values.yaml'],
  ['C://values.yaml', undefined],
])('names the command that prints %s', (path, command) => {
  expect(printed(recognizeAddress(path)?.print)).toBe(command);
});
