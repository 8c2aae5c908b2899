// @module-tag slow
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { claim, ownedBy, workerSet } from '../../support/holders.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { bindClaim } from '../../support/memory/workloads.ts';

const pvc = 'PersistentVolumeClaim';
const keep = 'uninstall --keep-data --confirm=xerv';
const erase = 'uninstall --delete-data --confirm=xerv';
const stays = 'PVC work-worker-0 stays even with --delete-data.';
const deletion = 'kubectl --context lab -n xerv delete persistentvolumeclaim/work-worker-0';
const labels = workerSet.spec.selector.matchLabels;
const worker = {
  ...workerSet,
  spec: { ...workerSet.spec, persistentVolumeClaimRetentionPolicy: undefined },
};

async function deploy(extraObjects: readonly object[] = [worker], install = raft) {
  const lab = await openLab(install);
  await writeFile(join(lab.directory, 'extra.json'), JSON.stringify({ extraObjects }));
  const { code, text } = await lab.run('upgrade -f extra.json --yes');
  expect(code, text).toBe(0);
  return lab;
}

test.each([
  [raft, erase, 1, 'Deleted 3 PVCs.'],
  [raft, keep, 4, 'The data is kept in 4 volumes.'],
  [raft, `${erase} -o json`, 1, '"onDelete":"kept even with --delete-data'],
  ['install', erase, 1, 'The data is kept in 1 volume.'],
])('after %s, %s names the PVC of an extra StatefulSet', async (install, line, left, state) => {
  const { api, run } = await deploy([worker], install);
  const { code, text } = await run(line);
  expect(code).toBe(0);
  expect(api.names(pvc)).toHaveLength(left);
  for (const part of ['kept even with --delete-data', state, stays, deletion])
    expect(text).toContain(part);
  expect(text).not.toMatch(/all data|whenDeleted/);
});

test('the prompt and the wizard say which PVC stays either way', async () => {
  const { run, wizard } = await deploy();
  const either = 'PVC work-worker-0 stays either way.';
  expect((await run('uninstall', ['1', 'n'])).asked).toContain(either);

  const { screens, text } = await wizard(['Uninstall', 'Delete 3 volumes', 'xerv']);
  expect(screens[1]?.text).toContain(either);
  expect(text).toContain(stays);
  expect(text).toContain(deletion);
});

test('the command covers a PVC from before a scale-down, but not that of another release', async () => {
  const { api, run } = await deploy();
  const instance = 'app.kubernetes.io/instance';
  bindClaim(api, claim('work-worker-1', { labels: { ...labels, [instance]: 'xerv' } }));
  bindClaim(api, claim('work-worker-2', { labels: { [instance]: 'other' } }));
  const { text } = await run(erase);
  expect(text).toContain(`${deletion} persistentvolumeclaim/work-worker-1`);
  expect(text).not.toContain('work-worker-2');
});

test.each([
  [true, '-n jobs delete persistentvolumeclaim/work-worker-1'],
  [false, 'Could not list the PVCs of StatefulSet worker in namespace jobs.'],
])('PVCs in another namespace count, too (readable: %s)', async (isReadable, expected) => {
  const { api, run } = await deploy([
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'jobs' } },
    { ...worker, metadata: { name: 'worker', namespace: 'jobs' } },
  ]);
  bindClaim(api, claim('work-worker-1', { namespace: 'jobs', labels }));
  api.onRequest = (request, namespace) =>
    !isReadable && request === 'GET persistentvolumeclaims' && namespace === 'jobs' && 403;
  const { text } = await run(erase);
  expect(text).toContain(expected);
  expect(text).not.toContain('all data');
});

const volumes = [{ name: 'work', persistentVolumeClaim: { claimName: 'work-worker-0' } }];
const template = { spec: { ...worker.spec.template.spec, restartPolicy: 'Never', volumes } };
const backup = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'backup' },
  spec: { template },
};
const annotations = { 'helm.sh/resource-policy': 'keep' };

test.each([
  ['the values name', [worker, backup]],
  ['a kept StatefulSet still uses', [{ ...worker, metadata: { name: 'worker', annotations } }]],
])('no command deletes a PVC that %s', async (_, objects) => {
  const { text } = await (await deploy(objects)).run(erase);
  expect(text).toContain(stays);
  expect(text).not.toMatch(/kubectl.* delete|all data/);
});

test('the outcome leaves out a PVC that a hook has deleted', async () => {
  const { api, run } = await deploy();
  api.before(/^helm/, () => api.remove(pvc, 'work-worker-0'));
  const { code, text } = await run(erase);
  expect(code).toBe(0);
  expect(text).not.toContain(stays);
  expect(text).not.toContain(deletion);
});

test('without helm’s record, the review cannot know that it deletes all data', async () => {
  const { run } = await deploy();
  await run(keep);
  expect((await run(erase)).text).toMatch(/Deletes +the data of 3 volumes/);
});

const overruled =
  'has whenDeleted: Delete, but its volumes stay. Deleting them needs --delete-data.';

test.each([
  [keep, true],
  [`${keep} -o json`, true],
  [erase, false],
])('%s says that it overrules whenDeleted: %s', async (line, warns) => {
  const { run } = await openLab(`${raft} --set storage.retentionPolicy.whenDeleted=Delete`);
  expect((await run(line)).text.includes(`StatefulSet xerv ${overruled}`)).toBe(warns);
});

test('an extra StatefulSet that owns its PVC gets that warning, too', async () => {
  const { api, run } = await deploy([workerSet, backup]);
  api.patch(pvc, 'work-worker-0', { metadata: ownedBy(api.find('StatefulSet', 'worker') ?? {}) });
  const { text } = await run(keep);
  expect(text).toContain(`StatefulSet worker ${overruled}`);
  expect(text).not.toContain(stays);
  expect(text).not.toContain(deletion);
});
