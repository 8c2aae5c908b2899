import { expect, test } from 'vitest';
import { asUs, failed, openChange } from '../../../support/memory/change.ts';
import { plannedSecret } from '../../../support/memory/manifests.ts';

async function open() {
  const change = await openChange({
    change: { secrets: [{ ...plannedSecret('api', true), isReplaced: true }] },
  });
  change.api.put({ kind: 'Secret', metadata: { name: 'api' }, stringData: { key: 'old-key' } });
  return change;
}

test('one write replaces the key and nothing else', async () => {
  const { run, sent, progress } = await open();
  expect(await run('replace the API key')).toBeUndefined();
  expect(sent).toEqual([
    {
      request: 'PATCH secrets/api',
      query: asUs,
      second: 0,
      body: { data: { key: btoa('new-key') } },
    },
  ]);
  expect(progress.replacedApiKey).toBe(true);
});

test('a refused key ends the change, and does not count as replaced', async () => {
  const { api, run, progress } = await open();
  api.refuse(/^PATCH/);
  expect(await run('replace the API key')).toMatchObject(failed);
  expect(progress.replacedApiKey).toBeUndefined();
});
