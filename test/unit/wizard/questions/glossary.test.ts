import { expect, test } from 'vitest';
import { catalogue } from '../../../../src/checks/catalogue.ts';
import { explainWords } from '../../../../src/wizard/questions/glossary.ts';

test('a screen explains the terms that it uses, and no others', () => {
  const labels = (text: string) => explainWords(text).map(({ label }) => label);
  expect(labels('How many replicas?\nRaft needs three.')).toEqual(['replica', 'raft']);
  expect(labels('a (hotfix), b (both changed)')).toEqual(['hotfix', 'both changed']);
  expect(labels('Which cluster?')).toEqual([]);
  expect(labels('The cluster has no StorageClass x. (XV-301)')).toEqual(['StorageClass', 'XV-301']);
});

test('a term gets its own meaning, and a check the reason why it matters', () => {
  expect(explainWords('No replica has a StorageClass. (XV-301)')).toEqual([
    { label: 'replica', text: expect.stringContaining('one copy of XERV') },
    { label: 'StorageClass', text: expect.stringContaining('a kind of disk') },
    { label: 'XV-301', text: catalogue.find(({ id }) => id === 'XV-301')?.why },
  ]);
});
