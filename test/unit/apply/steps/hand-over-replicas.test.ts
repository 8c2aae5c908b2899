import { describe, expect, test } from 'vitest';
import { type Change, failed, openChange } from '../../../support/memory/change.ts';
import { editRecord } from '../../../support/memory/helm.ts';
import { autoscaler, deployment, scaledObject } from '../../../support/memory/manifests.ts';
import { upgradeAsColleague } from '../../../support/memory/others.ts';

const fixed = [deployment({ replicas: 3 })];
const scaled = [deployment(), autoscaler];
const withKeda = [deployment(), scaledObject];
const handOver = 'leave the number of pods';
const recordedReplicas = async ({ record }: Change, revision: number) =>
  /replicas: (\d+)/.exec((await record(revision)).manifest.text)?.[1];

test('for an autoscaler, the number of pods loses its owner and leaves the record, but stays', async () => {
  const change = await openChange({ from: fixed, to: scaled });
  expect(await change.run(handOver)).toBeUndefined();
  expect(change.owners()).toEqual(['helm: template']);
  expect(await recordedReplicas(change, 1)).toBeUndefined();
  expect(change.main().spec.replicas).toBe(3);
});

test.each([
  { action: 'upgrade', left: [undefined, '3'] },
  { action: 'rollback', left: ['3', undefined] },
] as const)(
  'after a failed revision, the $action edits the record that helm compares with',
  async ({ action, left }) => {
    const installed = await openChange({ from: fixed });
    const live = { ...(await installed.record(1)), revision: 2 };
    const change = await openChange({ from: fixed, to: scaled, change: { action, live } });
    upgradeAsColleague(change.api);
    editRecord(change.api, 1, ({ info }) => Object.assign(info, { status: 'deployed' }));
    editRecord(change.api, 2, ({ info }) => Object.assign(info, { status: 'failed' }));
    await change.run(handOver);
    expect([await recordedReplicas(change, 1), await recordedReplicas(change, 2)]).toEqual(left);
  },
);

test('for helm, the number of pods only loses its owner', async () => {
  const { api, run, owners, sent } = await openChange({ from: scaled, to: fixed });
  api.patch('Deployment', 'xerv', { spec: { replicas: 5 } });
  expect(await run(handOver)).toBeUndefined();
  expect(owners()).toEqual(['helm: template']);
  expect(sent).toEqual([]);
});

test.each(['GET secrets', 'PATCH deployments', 'PATCH secrets'])(
  'the hand-over fails if %s is refused',
  async (request) => {
    const { api, run } = await openChange({ from: fixed, to: scaled });
    api.refuse(new RegExp(request));
    expect(await run(handOver)).toMatchObject(failed);
  },
);

test('a rollback puts the number back into the revision that it restores, or fails', async () => {
  const change = await openChange({
    from: scaled,
    to: fixed,
    change: { action: 'rollback', revision: 2, lacksReplicas: true },
  });
  upgradeAsColleague(change.api);
  change.api.refuse(/^PATCH/);
  expect(await change.run('add the number of pods')).toMatchObject(failed);
  change.api.onRequest = () => {};
  expect(await change.run('add the number of pods')).toBeUndefined();
  expect([await recordedReplicas(change, 1), await recordedReplicas(change, 2)]).toEqual([
    undefined,
    '3',
  ]);
});

test('the old autoscaler is annotated for KEDA, and a refusal ends the change', async () => {
  const { api, run, sent } = await openChange({ from: scaled, to: withKeda });
  expect(await run('let KEDA')).toBeUndefined();
  const annotations = { 'validations.keda.sh/hpa-ownership': 'false' };
  expect(sent).toMatchObject([
    { request: 'PATCH horizontalpodautoscalers/xerv', body: { metadata: { annotations } } },
  ]);
  api.refuse(/^PATCH/);
  expect(await run('let KEDA')).toMatchObject(failed);
});

describe('after KEDA has scaled to zero', () => {
  async function open() {
    const change = await openChange({ from: withKeda, to: scaled });
    change.api.patch('Deployment', 'xerv', { spec: { replicas: 0 } });
    return change;
  }

  test('one pod starts, and nobody owns the number', async () => {
    const { run, main, owners } = await open();
    expect(await run('start the first pod')).toBeUndefined();
    expect(main().spec.replicas).toBe(1);
    expect(owners()).toEqual(['helm: template']);
  });

  test('pods that have started since the review stay', async () => {
    const { api, run, sent } = await open();
    api.before(/^GET/, () => api.patch('Deployment', 'xerv', { spec: { replicas: 4 } }));
    await run('start the first pod');
    expect(sent).toEqual([]);
  });

  test('a refused start ends the change', async () => {
    const { api, run } = await open();
    api.refuse(/^PATCH/);
    expect(await run('start the first pod')).toMatchObject(failed);
  });
});
