import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { UninstallChoices } from '../../../../src/apply/uninstall/messages.ts';
import type { UninstallPlan } from '../../../../src/apply/uninstall/uninstall-plan.ts';
import { uninstallRelease } from '../../../../src/apply/uninstall/uninstall-release.ts';
import { managedByUs } from '../../../../src/base/labels.ts';
import * as forgotten from '../../../../src/release/pipelines/forgotten.ts';
import * as manualCommands from '../../../../src/release/pipelines/manual-commands.ts';
import { readReleaseClaims } from '../../../../src/release/volumes/claims.ts';
import { foldersWith } from '../../../support/folders.ts';
import { memoryHelm } from '../../../support/memory/helm.ts';
import { openLab, raft } from '../../../support/memory/lab.ts';
import { postPipeline, upgradeAsColleague } from '../../../support/memory/others.ts';
import { run } from '../../../support/release.ts';
import { otherReservation, type StoredRelease, storeRelease, target } from '../stored-release.ts';

const labels = { 'app.kubernetes.io/name': 'xerv', 'app.kubernetes.io/instance': 'xerv' };
const statefulSet = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'xerv', labels },
  spec: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'xerv', image: 'xerv:1' }] } },
    volumeClaimTemplates: [
      { metadata: { name: 'data' }, spec: { resources: { requests: { storage: '1Gi' } } } },
    ],
  },
};
const helm = 'helm uninstall xerv';
const deleteClaim = 'DELETE persistentvolumeclaims/data-xerv-0';
const deleteSecret = 'DELETE secrets/url';
const stashed = [{ pod: 'xerv-0', process: '', pipeline: 'posted', definition: 'name: posted' }];

/** Plans the uninstall of one pod with a PVC and a Secret. */
async function review() {
  const stored = await storeRelease([JSON.stringify(statefulSet)]);
  const { api, signal } = stored;
  const { workingDirectory: folder } = await foldersWith();
  // Pipelines are saved in the working directory, which a test in a thread cannot change.
  vi.spyOn(manualCommands, 'fileOf').mockImplementation(({ pipeline }) =>
    join(folder, `${pipeline}.yaml`),
  );
  onTestFinished(() => void vi.restoreAllMocks());
  api.put({ kind: 'Secret', metadata: { name: 'url' } });
  const manifest = stored.change.manifest.objects;
  const claims = await readReleaseClaims(stored.deps.api, target, manifest);
  const plan: UninstallPlan = {
    target,
    release: stored.change.live,
    manifest,
    removes: manifest,
    holders: [],
    leaves: [],
    claims: claims.ok ? claims.value : [],
    secrets: ['url'],
    atRisk: undefined,
    stashed: [],
    ownPipelines: [],
    pods: [],
    namespaceEnds: false,
    warnings: [],
    problems: [],
  };
  const deps = {
    ...stored.deps,
    helm: memoryHelm(api, () => Promise.reject(new Error('An uninstall renders nothing.'))),
  };
  const toWrite = { path: join(folder, 'values.yaml'), shown: 'values.yaml', text: 'a: 1' };
  async function uninstall(
    more: Partial<UninstallPlan> = {},
    choices: Partial<UninstallChoices> = {},
  ) {
    const chosen = { deleteData: false, toWrite, ...choices };
    const { result, events } = await run(
      uninstallRelease(deps, { ...plan, ...more }, chosen, signal),
    );
    return { outcome: result.outcome, text: JSON.stringify(events), writes: api.writes };
  }
  return { ...stored, folder, uninstall, erase: () => uninstall({}, { deleteData: true }) };
}

test('PVCs and Secrets are deleted only after a slow pod has stopped', async () => {
  const { api, deps, sent, erase } = await review();
  const uid = api.find('PersistentVolumeClaim', 'data-xerv-0')?.metadata.uid;
  api.patch('Pod', 'xerv-0', {
    workload: null,
    metadata: { deletionTimestamp: new Date().toISOString() },
    spec: { terminationGracePeriodSeconds: 120 },
  });
  api.onRequest = () => {
    if (deps.now() < 150_000 || !api.find('Pod', 'xerv-0')) return;
    api.remove('Pod', 'xerv-0');
    api.writes.push('the pod stops');
  };
  expect(await erase()).toMatchObject({
    outcome: 'done',
    writes: [helm, 'the pod stops', deleteClaim, deleteSecret],
  });
  expect(sent[0]?.body.preconditions).toEqual({ uid });
});

test.each<{ when: string; arrange: (stored: StoredRelease) => unknown; writes: string[] }>([
  { when: 'a colleague has upgraded', arrange: ({ api }) => upgradeAsColleague(api), writes: [] },
  {
    when: 'PVCs may not be deleted',
    arrange: ({ api }) => api.refuse(/^DELETE persistent/),
    writes: [],
  },
  {
    when: 'someone has posted a new pipeline',
    arrange: () =>
      vi.spyOn(forgotten, 'findNewPipeline').mockResolvedValue({ message: 'It is new.' }),
    writes: [],
  },
  { when: 'Ctrl+C comes before helm', arrange: ({ pressCtrlC }) => pressCtrlC(), writes: [] },
  { when: 'helm fails', arrange: ({ api }) => api.refuse(/^helm/), writes: [] },
  {
    when: 'the pods cannot be read',
    arrange: ({ api }) => api.refuse(/^GET pods/),
    writes: [helm],
  },
  {
    when: 'a pod does not stop',
    arrange: ({ api }) => api.patch('Pod', 'xerv-0', { workload: null }),
    writes: [helm],
  },
  {
    when: 'Ctrl+C comes during the deletion',
    arrange: ({ api, pressCtrlC }) => api.before(/^DELETE .*data-xerv/, pressCtrlC),
    writes: [helm, deleteClaim],
  },
])('an uninstall goes no further if $when', async ({ arrange, writes }) => {
  const stored = await review();
  arrange(stored);
  expect(await stored.erase()).toMatchObject({
    outcome: expect.stringMatching(/failed|cancelled/),
    writes,
  });
});

test.each([
  { milliseconds: 5_000, outcome: 'done' },
  { milliseconds: 60_000, outcome: 'failed' },
])('an object that lingers for $milliseconds ms ends it as $outcome', async (row) => {
  const { api, deps, uninstall } = await review();
  api.onRequest = () => {
    if (deps.now() < row.milliseconds) api.put(statefulSet);
    else api.remove('StatefulSet', 'xerv');
  };
  expect((await uninstall()).outcome).toBe(row.outcome);
});

test('a trial pod that was left behind is deleted', async () => {
  const { api, uninstall } = await review();
  api.put({ kind: 'Pod', metadata: { name: 'trial' } });
  const { writes } = await uninstall({ trialPods: ['trial'] });
  expect(writes).toEqual(['DELETE pods/trial', helm, deleteSecret]);
});

test.each([
  { does: 'an uninstall deletes', keepsOtherSecrets: false, left: [] },
  { does: 'undoing an install keeps', keepsOtherSecrets: true, left: ['later', 'url'] },
])('$does the Secrets of other commands', async ({ keepsOtherSecrets, left }) => {
  const { api, uninstall } = await review();
  const ours = { ...labels, [managedByUs.key]: managedByUs.value };
  api.put({ kind: 'Secret', metadata: { name: 'later', labels: ours } });
  api.patch('Secret', 'url', { metadata: { annotations: { [otherReservation]: '1' } } });
  await uninstall(
    { reservations: [otherReservation] },
    keepsOtherSecrets ? { keepsOtherSecrets } : {},
  );
  expect(api.names('Secret')).toEqual(left);
});

describe('if the data is kept', () => {
  const ownPipelines = [{ name: 'own', secret: 'url', definition: 'name: own' }];

  test('the pipelines and the values are in files before helm starts', async () => {
    const { api, folder, uninstall } = await review();
    let texts: string[] = [];
    api.before(/^helm/, () => {
      texts = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'));
    });
    // This file does not hold the release's pipeline, so it cannot stand in for a copy.
    await uninstall({ stashed, ownPipelines }, { pipelineFile: join(folder, 'posted.yaml') });
    expect(texts.sort()).toEqual(['*\n', 'a: 1', 'name: own', 'name: posted']);
  });

  test.each([
    { file: 'posted.yaml', says: 'Nothing was removed', writes: [] },
    { file: 'own-pipeline.yaml', says: 'Not saved: own', writes: [helm, deleteSecret] },
    { file: 'values.yaml', says: 'The values are not saved', writes: [] },
  ])('a failure to write $file is reported with $says', async ({ file, says, writes }) => {
    const { folder, uninstall } = await review();
    mkdirSync(join(folder, file));
    expect(await uninstall({ stashed, ownPipelines })).toMatchObject({
      text: expect.stringContaining(says),
      writes,
    });
  });

  test('a pipeline that can no longer be read stops the uninstall', async () => {
    const { api, run } = await openLab(raft);
    postPipeline(api);
    api.refuse(/^GET pods\/xerv-0$/);
    const text = expect.stringContaining('could not be saved');
    expect(await run('uninstall --yes')).toMatchObject({ code: 3, text, writes: [] });
  });
});
