import { expect, test, vi } from 'vitest';
import { type Change, openChange } from '../../support/memory/change.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { podTemplate, raftSet } from '../../support/memory/manifests.ts';
import { upgradeAsColleague } from '../../support/memory/others.ts';

test.each([
  { pods: 'become ready', image: 'xerv:2', mark: 'ran' },
  { pods: 'never start', image: 'unpullable', mark: 'failed' },
])('a revision whose pods $pods gets the mark $mark', async ({ image, mark }) => {
  const { runAll, marks } = await openChange({ to: [raftSet({ template: podTemplate(image) })] });
  await runAll();
  expect(marks()).toEqual([[], [mark]]);
});

test.each<{ when: string; act: (change: Change) => unknown }>([
  { when: 'the user presses Ctrl+C', act: ({ pressCtrlC }) => pressCtrlC() },
  { when: 'a colleague upgrades', act: ({ api }) => upgradeAsColleague(api) },
  { when: 'the pods cannot be read', act: ({ api }) => api.refuse(/^GET (pods|statefulsets)/) },
])('no revision is marked if $when during the watch', async ({ act }) => {
  const change = await openChange({ to: [raftSet({ template: podTemplate('unpullable') })] });
  await change.run('helm upgrade');
  act(change);
  expect(await change.run('watch the pods')).toMatchObject({ kind: 'concluded' });
  expect(change.marks().flat()).toEqual([]);
});

test('a command that changes nothing marks nothing', async () => {
  const { runAll, sent } = await openChange();
  expect(await runAll({ runsHelm: false })).toMatchObject({ exitCode: 0 });
  expect(sent).toEqual([]);
});

test('a restart marks nothing, because its pods keep manual changes', async () => {
  const { api, run } = await openLab(raft);
  api.patch('Secret', 'sh.helm.release.v1.xerv.v1', {
    metadata: { labels: { 'create-xerv-deploy/ran-revision': null } },
  });
  expect(await run('restart --yes')).toMatchObject({
    code: 0,
    writes: ['PATCH statefulsets/xerv'],
  });
});

test('ready pods that cannot write their data do not count as a revision that ran', async () => {
  const env = [{ name: 'XERV_DATA_DIR', value: '/data' }];
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  const containers = [{ name: 'xerv', image: 'xerv:2', env, volumeMounts }];
  const template = { ...podTemplate(), spec: { containers } };
  const { deps, runAll, marks } = await openChange({ to: [raftSet({ template })] });
  vi.spyOn(deps, 'runInPod').mockResolvedValue({ ran: true, exitCode: 1, stdout: '' });
  expect(await runAll()).toMatchObject({ outcome: 'failed' });
  expect(marks()).toEqual([[], ['unwritable']]);
});
