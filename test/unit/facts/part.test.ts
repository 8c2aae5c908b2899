import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { awaitAll } from '../../../src/facts/reads.ts';

const fail = async (milliseconds: number, message: string): Promise<never> => {
  await sleep(milliseconds);
  throw new Error(message);
};

test('throws the first error of the list, not the earliest', async () => {
  await expect(awaitAll([fail(20, 'first'), fail(0, 'second')])).rejects.toThrow('first');
});

test('keeps the order of the answers', async () => {
  expect(await awaitAll([sleep(5, 'a'), Promise.resolve(1)])).toEqual(['a', 1]);
});
