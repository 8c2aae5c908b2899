import { describe, expect, test } from 'vitest';
import type { StepsInput } from '../../../../src/plan/steps/steps-input.ts';
import { identified } from '../../../support/identified.ts';
import { type Change, failed, onlyHelm, openChange } from '../../../support/memory/change.ts';
import { claim, deployment, plannedSecret, raftSet } from '../../../support/memory/manifests.ts';

test('a namespace counts as ours only if this change has created it', async () => {
  const { api, run, progress } = await openChange({ change: { createNamespace: true } });
  expect([await run('create namespace'), progress.createdNamespace]).toEqual([undefined, true]);
  expect(api.names('Namespace')).toEqual(['xerv']);
  expect([await run('create namespace'), progress.createdNamespace]).toEqual([undefined, false]);
  api.refuse(/^POST/);
  expect(await run('create namespace')).toMatchObject(failed);
});

describe('Secrets', () => {
  const open = () =>
    openChange({ change: { secrets: [plannedSecret('old', true), plannedSecret('new')] } });

  test('are created only if they are missing, and only once', async () => {
    const { run, sent, progress } = await open();
    await run('create Secret');
    expect(await run('create Secret')).toBeUndefined();
    expect(sent).toMatchObject([{ request: 'POST secrets', body: { metadata: { name: 'new' } } }]);
    expect([...progress.reservedSecrets]).toEqual(['new']);
  });

  test.each<{ trouble: string; arrange: (change: Change) => unknown; ours: string[] }>([
    { trouble: 'a refusal', arrange: ({ api }) => api.refuse(/^POST/), ours: [] },
    {
      trouble: 'a lost race',
      arrange: ({ api }) => api.put({ kind: 'Secret', metadata: { name: 'new' } }),
      ours: [],
    },
    {
      trouble: 'a lost answer',
      arrange: ({ server }) => {
        server.losesAnswerTo = /^POST/;
      },
      ours: ['new'],
    },
  ])('end the change after $trouble, with $ours to clean up', async ({ arrange, ours }) => {
    const change = await open();
    arrange(change);
    expect(await change.run('create Secret')).toMatchObject(failed);
    expect(change.progress.createdSecrets).toEqual(ours);
  });
});

describe('the switch to Recreate', () => {
  const objects: StepsInput['objects'] = [
    {
      ...identified('Deployment/xerv'),
      action: 'changed',
      changes: [{ kind: 'changed', path: 'spec.strategy.type', after: 'Recreate' }],
    },
  ];
  const open = () =>
    openChange({
      from: [deployment({ strategy: { rollingUpdate: { maxSurge: 1 } } })],
      to: [deployment({ strategy: { type: 'Recreate' } })],
    });

  test('removes the rolling-update settings once, and leaves the fields to helm', async () => {
    const { run, sent, owners } = await open();
    await run('to Recreate', { objects });
    expect(await run('to Recreate', { objects })).toBeUndefined();
    expect(sent.map(({ body }) => body)).toEqual([
      { spec: { strategy: { type: 'Recreate', rollingUpdate: null } } },
    ]);
    expect(owners()).toEqual(onlyHelm);
  });

  test('keeps helm from running if it is refused', async () => {
    const { api, runAll, requests } = await open();
    api.refuse(/^PATCH/);
    await runAll({ objects });
    expect(requests()).toEqual(['PATCH deployments/xerv']);
  });
});

test('a rollback adds only the kept objects to the live record, or fails', async () => {
  const { api, run, record } = await openChange({
    to: [raftSet(), claim('kept'), claim('gone')],
    change: { action: 'rollback' },
  });
  const objects: StepsInput['objects'] = [
    { ...identified('StatefulSet/xerv'), action: 'unchanged', changes: [] },
    { ...identified('PersistentVolumeClaim/kept'), action: 'unchanged', changes: [] },
    { ...identified('PersistentVolumeClaim/gone'), action: 'created', changes: [] },
  ];
  api.refuse(/^PATCH/);
  expect(await run('to helm’s record', { objects })).toMatchObject(failed);
  api.refuse(/nothing/);
  expect(await run('to helm’s record', { objects })).toBeUndefined();
  expect((await record(1)).manifest.objects.map(({ metadata }) => metadata.name)).toEqual([
    'xerv',
    'kept',
  ]);
});

test('a copied record is removed here and not where it came from, or the change fails', async () => {
  const copy = { ...(await (await openChange()).record(1)), namespace: 'origin' };
  const { api, run } = await openChange({ change: { copy } });
  api.refuse(/^DELETE/);
  expect(await run('remove helm’s record')).toMatchObject(failed);
  api.refuse(/nothing/);
  expect(await run('remove helm’s record')).toBeUndefined();
  expect(api.writes).toEqual(['DELETE secrets/sh.helm.release.v1.xerv.v1']);
});
