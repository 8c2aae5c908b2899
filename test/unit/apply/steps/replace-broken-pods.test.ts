import { expect, test } from 'vitest';
import { unfinished } from '../../../../src/apply/steps/step.ts';
import { type Change, openChange, setReady } from '../../../support/memory/change.ts';

/** The StatefulSet has a new revision, and the review has seen that xerv-1 is broken. */
async function open() {
  const change = await openChange();
  const { api, pod, run } = change;
  api.patch('StatefulSet', 'xerv', { status: { updateRevision: 'new', updatedReplicas: 0 } });
  setReady(api, 'xerv-1', false);
  const stops = { outdated: api.names('Pod').map(pod), surplus: [], growing: [] };
  return { ...change, unblock: () => run('delete the unready', { stops }) };
}

test('only the reviewed pod is deleted, once the StatefulSet has stood still', async () => {
  const { api, pod, unblock, sent } = await open();
  const { uid } = pod('xerv-1').metadata;
  setReady(api, 'xerv-0', false);
  expect(await unblock()).toBeUndefined();
  expect(sent).toMatchObject([{ request: 'DELETE pods/xerv-1', body: { preconditions: { uid } } }]);
  expect(sent[0]?.second).toBeGreaterThanOrEqual(2);
});

test.each<{ when: string; arrange: (change: Change) => unknown }>([
  { when: 'it recovers', arrange: ({ api, at }) => at(1, () => setReady(api, 'xerv-1', true)) },
  {
    when: 'it is new since the review',
    arrange: ({ api }) => api.patch('Pod', 'xerv-1', { metadata: { uid: 'new' } }),
  },
  {
    when: 'another pod is stopping',
    arrange: ({ api }) =>
      api.patch('Pod', 'xerv-2', { metadata: { deletionTimestamp: new Date().toISOString() } }),
  },
])('the pod stays if $when', async ({ arrange }) => {
  const change = await open();
  arrange(change);
  await change.unblock();
  expect(change.sent).toEqual([]);
});

test.each([
  { eviction: 'succeeds', refused: /^DELETE/, result: undefined },
  { eviction: 'only warns if it fails', refused: /^(DELETE|POST)/, result: unfinished },
])('a refused deletion leads to an eviction, which $eviction', async ({ refused, result }) => {
  const { api, unblock, requests, warnings } = await open();
  api.refuse(refused);
  expect(await unblock()).toBe(result);
  expect(requests()).toEqual(['DELETE pods/xerv-1', 'POST pods/xerv-1/eviction']);
  expect(warnings).toHaveLength(result ? 1 : 0);
});

test('a pod that the review saw ready between two crashes is deleted once it is down', async () => {
  const { api, at, now, pod, run, sent } = await open();
  const startedAt = new Date(now()).toISOString();
  const lastState = { terminated: { exitCode: 1, startedAt, finishedAt: startedAt } };
  const status = { name: 'xerv', restartCount: 3, state: { running: { startedAt } }, lastState };
  api.patch('Pod', 'xerv-1', { status: { containerStatuses: [status] } });
  setReady(api, 'xerv-1', true);
  at(8, () => setReady(api, 'xerv-1', false));

  await run('delete the unready', {
    stops: { outdated: [pod('xerv-1')], surplus: [], growing: [] },
  });

  expect(sent).toMatchObject([{ request: 'DELETE pods/xerv-1', second: 10 }]);
});
