import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { awaitAll } from '../../../src/facts/reads.ts';

test('throws the first error of the list, not the earliest', async () => {
  const later = nextTurn().then(() => Promise.reject(new Error('first')));
  await expect(awaitAll([later, Promise.reject(new Error('second'))])).rejects.toThrow('first');
});

test('keeps the order of the answers', async () => {
  expect(await awaitAll([nextTurn('a'), Promise.resolve(1)])).toEqual(['a', 1]);
});
