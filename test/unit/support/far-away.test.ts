import { scrypt } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { MemoryApi } from '../../support/memory/api.ts';
import { recordRoundTrips } from '../../support/memory/far-away.ts';

test('no round trip passes while a command waits for a file', async () => {
  const api = new MemoryApi();
  const afterSlowRead = async () => {
    // Node has four threads for such work, so the read has to queue.
    for (const salt of 'abcd') scrypt('', salt, 1, () => {});
    await readFile(import.meta.filename);
    await api.travel?.('second');
  };
  const run = () => Promise.all([api.travel?.('first'), afterSlowRead()]);
  expect(await recordRoundTrips(api, run)).toEqual([['first', 'second']]);
});
