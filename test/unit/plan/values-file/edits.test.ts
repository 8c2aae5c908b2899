import { expect, test } from 'vitest';
import { countEdits } from '../../../../src/plan/values-file/edits.ts';
import { questions } from '../../../../src/questions/catalogue.ts';
import { compareValues } from '../../../../src/values/file/drift.ts';
import { mergeTrees } from '../../../../src/values/merge.ts';
import type { Tree } from '../../../../src/values/tree.ts';

function valuesOf(id: string, answer: string): Tree {
  const written = questions.find((question) => question.id === id)?.write(answer);
  if (!written?.ok) throw new Error(`${id} does not take ${answer}.`);
  return written.values;
}

const count = (values: Tree) => countEdits({ shown: 'The file' }, compareValues({}, values));

test.each([
  ['log-level', 'debug'],
  ['memory', '1Gi:2Gi'],
  ['ingress-host', 'www.example.test'],
])('the values of the setting %s are one edit', (id, answer) => {
  const values = valuesOf(id, answer);

  expect(compareValues({}, values).length).toBeGreaterThan(1);
  expect(count(values)).toBe('The file has 1 edit that does not run yet');
});

test('each setting counts, and so does each other value', () => {
  const settings = mergeTrees(valuesOf('log-level', 'debug'), valuesOf('memory', '1Gi:2Gi'));

  expect(count({ ...settings, podLabels: { team: 'shop', tier: 'web' } })).toContain('4 edits');
});

test('a value of the wrong type counts', () => {
  expect(count({ monitoring: 'on', ingress: { hosts: 3 }, resources: null })).toContain('3 edits');
});
