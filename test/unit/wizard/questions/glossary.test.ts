import { expect, test } from 'vitest';
import { explainWords } from '../../../../src/wizard/questions/glossary.ts';

test('a screen explains the terms that it uses, and no others', () => {
  const labels = (text: string) => explainWords(text).map(({ label }) => label);
  expect(labels('How many replicas?\nRaft needs three.')).toEqual(['replica', 'raft']);
  expect(labels('Which cluster?')).toEqual([]);
  expect(labels('The cluster has no StorageClass x. (XV-301)')).toEqual(['StorageClass', 'XV-301']);
});
