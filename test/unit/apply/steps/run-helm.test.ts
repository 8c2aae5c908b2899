import { expect, test } from 'vitest';
import { openChange } from '../../../support/memory/change.ts';
import { editRecord } from '../../../support/memory/helm.ts';
import { upgradeAsColleague } from '../../../support/memory/others.ts';

test.each([true, false])(
  'helm gets the reviewed input, with forceConflicts: %s',
  async (forceConflicts) => {
    const chart = { reference: 'repo/xerv', version: '1.2.3' };
    const { run, sent, progress, pressCtrlC } = await openChange({
      change: {
        chart: { ...chart, bundled: false },
        values: { replicaCount: 3 },
        description: 'why',
        forceConflicts,
      },
    });
    expect(await run('helm upgrade')).toBeUndefined();
    expect(sent).toMatchObject([
      { body: { release: 'xerv', namespace: 'xerv', chart, description: 'why', forceConflicts } },
    ]);
    expect(JSON.parse(sent[0]?.body.values)).toEqual({ replicaCount: 3 });
    expect(progress).toMatchObject({ startedHelm: true, createdRevision: { revision: 2 } });
    pressCtrlC();
    expect(sent[0]?.body.signal.aborted).toBe(true);
  },
);

test('the running revision is marked before helm replaces its pods', async () => {
  const { run, requests, marks } = await openChange({ change: { workingRevision: 1 } });
  await run('helm upgrade');
  expect(requests().indexOf('helm upgrade')).toBe(1);
  expect(marks()).toEqual([['ran', 'inherited'], []]);
});

test('a mark that helm drops is put back', async () => {
  const { api, run, marks } = await openChange({ change: { workingRevision: 1 } });
  const labels = { 'create-xerv-deploy/ran-revision': null };
  api.before(/^helm/, () =>
    api.patch('Secret', 'sh.helm.release.v1.xerv.v1', { metadata: { labels } }),
  );
  await run('helm upgrade');
  expect(marks()).toEqual([['inherited', 'ran'], []]);
});

test.each([
  { what: 'a failed revision with our values', status: 'failed', config: {}, ours: 2 },
  { what: 'no revision with other values', status: 'failed', config: { other: true } },
  { what: 'no deployed revision', status: 'deployed', config: {} },
])('a failed run of helm claims $what', async ({ status, config, ours }) => {
  const { api, run, progress } = await openChange();
  api.onRequest = (request) => {
    if (request !== 'helm upgrade') return false;
    upgradeAsColleague(api);
    editRecord(api, 2, (record) =>
      Object.assign(record, { config, info: { ...record.info, status } }),
    );
    return true;
  };
  expect(await run('helm upgrade')).toMatchObject({ kind: 'helm-failed' });
  expect(progress.createdRevision?.revision).toBe(ours);
});

test('a colleague’s revision just before ours counts as a conflict', async () => {
  const { api, run, progress } = await openChange();
  upgradeAsColleague(api);
  await run('helm upgrade');
  expect(progress).toMatchObject({ foundConflict: true, createdRevision: { revision: 3 } });
});

test('a rollback describes only the revision that it creates', async () => {
  const { runAll, sent, record } = await openChange({
    change: { action: 'rollback', revision: 1, description: 'too slow' },
  });
  expect(await runAll()).toMatchObject({ exitCode: 0 });
  expect(sent[0]).toMatchObject({ request: 'helm rollback', body: { revision: 1 } });
  expect((await record(1)).description).not.toContain('too slow');
  expect((await record(2)).description).toContain('too slow');
});

test('a rollback with changed values runs as an upgrade', async () => {
  const changed = { chart: { reference: 'old.tgz', bundled: false }, values: {} };
  const { run, sent } = await openChange({ change: { action: 'rollback', revision: 1, changed } });
  await run('helm rollback');
  expect(sent).toMatchObject([
    { request: 'helm upgrade', body: { chart: { reference: 'old.tgz' } } },
  ]);
});
