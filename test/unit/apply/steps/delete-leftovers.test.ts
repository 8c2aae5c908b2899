import { expect, test } from 'vitest';
import { openChange } from '../../../support/memory/change.ts';
import { openLab } from '../../../support/memory/lab.ts';

test('each reviewed pod is deleted by its uid, even if an earlier one is already gone', async () => {
  const { api, pod, run, sent } = await openChange();
  const leftovers = ['xerv-0', 'xerv-1'].map(pod);
  api.remove('Pod', 'xerv-0');
  expect(await run('delete the old pods', { leftovers })).toBeUndefined();
  expect(sent.map(({ body }) => body.preconditions)).toEqual(
    leftovers.map(({ metadata: { uid } }) => ({ uid })),
  );
  expect(api.names('Pod')).toEqual(['xerv-2']);
});

test.each([
  { line: 'upgrade --log-level warn', next: 'helm upgrade xerv' },
  { line: 'restart', next: 'PATCH deployments/xerv' },
])('$line first deletes the ended pod that would stall Recreate', async ({ line, next }) => {
  const { api, run } = await openLab('install --persistence');
  const [running = {}] = api.all('Pod');
  const metadata = { ...running.metadata, name: 'ended', uid: 'ended' };
  api.put({ ...running, metadata, status: { phase: 'Failed', reason: 'Evicted' } });
  const { writes } = await run(`${line} --yes`);
  const order = writes.filter((write) => !write.startsWith('PATCH secrets/'));
  expect(order.slice(0, 2)).toEqual(['DELETE pods/ended', next]);
});
