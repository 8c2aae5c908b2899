import { expect, test } from 'vitest';
import type { StepsInput } from '../../../../src/plan/steps/steps-input.ts';
import { noteKeys, unfinishedChange } from '../../../../src/release/record/unfinished-change.ts';
import { identified } from '../../../support/identified.ts';
import { openChange } from '../../../support/memory/change.ts';
import { raftSet } from '../../../support/memory/manifests.ts';
import { upgradeAsColleague } from '../../../support/memory/others.ts';

const objects: StepsInput['objects'] = [
  {
    ...identified('StatefulSet/xerv'),
    action: 'changed',
    changes: [{ kind: 'changed', path: 'spec.template.spec.affinity' }],
  },
];
const open = () =>
  openChange({ to: [raftSet({ replicas: 5 })], change: { values: { replicaCount: 5 } } });
const annotations = { [noteKeys.replicas]: '5 after revision 2' };

test('the first of two revisions keeps the number of pods, with the goal noted before and after', async () => {
  const { run, sent, marks, progress } = await open();
  expect(await run('still with 3 replicas', { objects })).toBeUndefined();
  const note = { request: 'PATCH statefulsets/xerv', body: { metadata: { annotations } } };
  expect(sent.slice(0, 3)).toMatchObject([note, { request: 'helm upgrade' }, note]);
  expect(JSON.parse(sent[1]?.body.values)).toEqual({ replicaCount: 3 });
  expect(marks()).toEqual([[], ['halfway']]);
  expect(progress).toMatchObject({ startedHelm: true, halfwayRevision: 2 });
});

test('the watch between two revisions marks nothing', async () => {
  const { run, main, marks, progress } = await open();
  const reviewed = main();
  await run('still with 3 replicas', { objects });
  expect(await run('watch these 3 pods', { objects, live: () => reviewed })).toBeUndefined();
  await progress.marking;
  expect(marks()).toEqual([[], ['halfway']]);
});

test('the note is removed if helm makes no revision', async () => {
  const { api, run, main, marks } = await open();
  api.refuse(/^helm/);
  expect(await run('still with 3 replicas', { objects })).toMatchObject({ kind: 'helm-failed' });
  expect(unfinishedChange(main(), 2)).toEqual({});
  expect(marks()).toEqual([[]]);
});

test.each([
  { fate: 'goes if its revision was never made', exists: false, first: 'PATCH statefulsets/xerv' },
  { fate: 'stays if its revision exists', exists: true, first: 'helm upgrade' },
])('before helm runs, an earlier note $fate', async ({ exists, first }) => {
  const { api, run, requests } = await openChange();
  if (exists) upgradeAsColleague(api);
  api.patch('StatefulSet', 'xerv', { metadata: { annotations } });
  await run('helm upgrade');
  expect(requests()[0]).toBe(first);
});
