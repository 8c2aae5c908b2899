import { expect, test } from 'vitest';
import { describeRemedy } from '../../../src/checks/describe-remedy.ts';
import { withInherited } from '../../../src/checks/inherited.ts';
import type { Finding } from '../../../src/checks/types.ts';
import { printed } from '../../support/printed.ts';

const values = { priorityClassName: 'gold', affinity: { nodeAffinity: { terms: [] } } };
const inherited = [['priorityClassName'], ['affinity', 'nodeAffinity', 'terms']];
const judge = (finding: Partial<Finding>) =>
  withInherited({ status: 'fail', message: 'No.', ...finding } as Finding, inherited, values);

test.each<Partial<Finding>>([
  { message: 'There is no PriorityClass gold.' },
  { evidence: ['priorityClassName: unknown'] },
  { remedies: [{ text: 'Use another.', changes: [{ path: ['priorityClassName'], value: 'a' }] }] },
])('a failed check names the value that comes from the release: %j', (finding) => {
  expect(judge(finding).message).toMatch(
    / The value priorityClassName comes from the release, not from your files\.$/,
  );
});

test.each<Partial<Finding>>([
  { message: 'There is no StorageClass golden.' },
  { message: 'PriorityClass gold exists.', status: 'pass' },
])('another check keeps its message: %j', (finding) => {
  expect(judge(finding).message).toBe(finding.message);
});

test('a fix removes a value of the release with null, and a value of a file by an edit', () => {
  const remedies = [['affinity', 'nodeAffinity'], ['tolerations']].map((path) => ({
    text: 'Remove it.',
    changes: [{ path, value: undefined }],
  }));
  const fixes = judge({ remedies }).remedies?.map((remedy) =>
    describeRemedy(remedy).at(-1)?.trim(),
  );
  expect(printed(fixes)).toEqual([
    '--set affinity.nodeAffinity=null',
    'take tolerations out of the values',
  ]);
});

test('an item of a list comes from the release if the list does', () => {
  const { message } = judge({ message: 'The API server refuses affinity.nodeAffinity.terms[0].' });
  expect(message).toContain('The value affinity.nodeAffinity.terms comes from the release');
});
