import { expect, test } from 'vitest';
import type { Stored } from '../../../support/memory/api.ts';
import {
  type Change,
  dryRunOf,
  failed,
  onlyHelm,
  openChange,
} from '../../../support/memory/change.ts';
import { raftSet } from '../../../support/memory/manifests.ts';

const input = { dryRuns: [dryRunOf('StatefulSet/xerv', 'replacement')] };
const deletion = 'DELETE statefulsets/xerv';
const replace = ({ run }: Change) => run('replace StatefulSet', input);
const open = (policy?: Stored) =>
  openChange({
    from: [raftSet({ persistentVolumeClaimRetentionPolicy: policy })],
    to: [raftSet({ size: '2Gi' })],
  });
const setOwner = ({ api }: Change, name: string) =>
  api.patch('PersistentVolumeClaim', 'data-xerv-1', {
    metadata: { ownerReferences: [{ kind: 'StatefulSet', name, uid: name }] },
  });

test('the deletion orphans the pods, and names the exact StatefulSet', async () => {
  const change = await open();
  const { uid, resourceVersion } = change.main().metadata;
  expect(await replace(change)).toBeUndefined();
  expect(change.sent).toMatchObject([
    {
      request: deletion,
      body: { propagationPolicy: 'Orphan', preconditions: { uid, resourceVersion } },
    },
  ]);
});

test('a StatefulSet that already has the new fields stays', async () => {
  const change = await openChange();
  expect(await replace(change)).toBeUndefined();
  expect(change.sent).toEqual([]);
});

test.each(['whenDeleted', 'whenScaled'])(
  'with %s: Delete, the PVCs are released before the deletion',
  async (field) => {
    const change = await open({ [field]: 'Delete' });
    setOwner(change, 'xerv');
    change.at(6, () => setOwner(change, 'another'));
    expect(await replace(change)).toBeUndefined();
    const policy = { whenDeleted: 'Retain', whenScaled: 'Retain' };
    expect(change.sent).toMatchObject([
      { second: 0, body: { spec: { persistentVolumeClaimRetentionPolicy: policy } } },
      { second: 6, request: deletion },
    ]);
  },
);

test.each([
  { trouble: 'it cannot be read', refused: /^GET statefulsets/ },
  { trouble: 'its policy cannot be changed', refused: /^PATCH/ },
  { trouble: 'its PVCs cannot be read', refused: /^GET persistent/ },
])('the StatefulSet stays if $trouble', async ({ refused }) => {
  const change = await open({ whenDeleted: 'Delete' });
  change.api.refuse(refused);
  expect(await replace(change)).toMatchObject(failed);
  expect(change.requests()).not.toContain(deletion);
  expect(change.owners()).toEqual(onlyHelm);
});

test('the StatefulSet stays while it owns a PVC, whatever its policy says', async () => {
  const change = await open();
  setOwner(change, 'xerv');
  expect(await replace(change)).toMatchObject(failed);
  expect(change.sent).toEqual([]);
});

test('a status update during the deletion leads to another attempt', async () => {
  const change = await open();
  change.api.before(/^DELETE/, () => change.api.patch('StatefulSet', 'xerv', {}));
  expect(await replace(change)).toBeUndefined();
  expect(change.requests()).toEqual([deletion, deletion]);
});

test('a new StatefulSet with the same name is spared', async () => {
  const change = await open();
  change.api.before(/^DELETE/, () =>
    change.api.patch('StatefulSet', 'xerv', { metadata: { uid: 'new' } }),
  );
  expect(await replace(change)).toMatchObject(failed);
  expect(change.main().metadata.uid).toBe('new');
});

test.each([
  { when: 'once the StatefulSet is gone', goneAt: 5, helmRuns: [5] },
  { when: 'never if the StatefulSet lingers', goneAt: 600, helmRuns: [] },
])('helm runs $when', async ({ goneAt, helmRuns }) => {
  const { api, at, runAll, sent } = await open();
  api.patch('StatefulSet', 'xerv', { metadata: { finalizers: ['orphan'] } });
  // A failed read does not show that the StatefulSet is gone.
  at(1, () => api.refuse(/^GET statefulsets/));
  at(2, () => api.refuse(/nothing/));
  at(goneAt, () => api.remove('StatefulSet', 'xerv'));
  await runAll(input);
  expect(
    sent.filter(({ request }) => /^(helm|POST)/.test(request)).map(({ second }) => second),
  ).toEqual(helmRuns);
});

test.each<{ trouble: string; arrange: (change: Change) => unknown }>([
  { trouble: 'helm fails', arrange: ({ api }) => api.refuse(/^helm/) },
  {
    trouble: 'the user presses Ctrl+C',
    arrange: ({ api, pressCtrlC }) => api.before(/^DELETE/, pressCtrlC),
  },
  {
    trouble: 'the deletion gets no answer',
    arrange: ({ server }) => {
      server.losesAnswerTo = /^DELETE/;
    },
  },
])('the StatefulSet returns as it was if $trouble', async ({ arrange }) => {
  const change = await open({ whenDeleted: 'Delete' });
  const { metadata, spec } = structuredClone(change.api.all('StatefulSet')[0] ?? {});
  const { name, labels, annotations, managedFields } = metadata;
  arrange(change);
  expect((await change.runAll(input)).exitCode).not.toBe(0);
  expect(change.sent.find(({ request }) => request === 'POST statefulsets')?.body).toEqual({
    ...raftSet(),
    spec,
    metadata: { name, labels, annotations, managedFields },
  });
  expect(change.owners()).toEqual(onlyHelm);
});
