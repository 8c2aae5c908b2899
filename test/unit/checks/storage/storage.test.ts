import { describe, expect, test } from 'vitest';
import type { CheckId } from '../../../../src/checks/types.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { type CheckSituation, fix, runCheck, statusesOf } from '../../../support/check-input.ts';
import { expectFixWorks, expectStatuses, type Row } from '../../../support/check-table.ts';
import { makeWorkload } from '../../../support/workloads.ts';

const raft = (accessMode: string) => ({ dispatch: { backend: 'raft' }, storage: { accessMode } });

describe('XV-302', () => {
  test.each([
    ['ReadWriteOnce', 'pass'],
    // It depends on the version of Kubernetes.
    ['ReadWriteOncePod', 'unknown'],
    ['ReadWriteMany', 'warn'],
    ['ReadOnlyMany', 'fail'],
  ])('%s: %s', async (mode, status) => {
    expect(await statusesOf('XV-302', { values: raft(mode) })).toEqual([status]);
  });

  test.each([
    [28, 'warn'],
    [29, 'pass'],
  ])('ReadWriteOncePod on 1.%s: %s', async (minor, status) => {
    const server = { gitVersion: `v1.${minor}.0`, minor, distribution: '' };
    const situation = { values: raft('ReadWriteOncePod'), facts: { server } };
    expect(await statusesOf('XV-302', situation)).toEqual([status]);
  });

  test('its fix works', async () => {
    const values = raft('ReadWriteMany');
    const [result] = await runCheck('XV-302', { values });
    expect(await statusesOf('XV-302', { values: fix(result, values) })).toEqual(['pass']);
  });

  test('does not apply to other backends', async () => {
    expect(
      await runCheck('XV-302', { values: { storage: { accessMode: 'ReadOnlyMany' } } }),
    ).toEqual([]);
  });
});

const kept = (more: Tree = {}, rest: Tree = {}): Tree => ({
  persistence: { enabled: true, ...more },
  ...rest,
});
const redis = (values: Tree): Tree => ({
  dispatch: { backend: 'redis', redis: { url: 'redis://redis:6379' } },
  ...values,
});
const production = { target: { namespace: 'xerv-prod' } };
const withClaim = (strategy: object) => [
  makeWorkload({
    pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'xerv-data' } }] },
    spec: { strategy },
  }),
];
const rolling = {
  values: kept({}, { updateStrategy: { type: 'RollingUpdate' } }),
  objects: withClaim({ type: 'RollingUpdate', rollingUpdate: { maxSurge: '25%' } }),
};
const storageClasses = ['standard', 'fixed'].map((name) => ({
  name,
  provisioner: 'test',
  isDefault: false,
  allowVolumeExpansion: name === 'standard',
  volumeBindingMode: 'Immediate',
  reclaimPolicy: 'Delete',
  zones: [],
}));
const claim = (name: string, storageClass: string, size = '10Gi') => ({
  name,
  phase: 'Bound',
  storageClass,
  size,
  accessModes: ['ReadWriteOnce'],
  zones: [],
  hosts: [],
});
const ownClaim = (size: string): CheckSituation => ({
  values: kept({ existingClaim: 'mine' }),
  facts: { claims: [claim('mine', 'fixed', size)] },
});
const grows = (storageClass: string, size: string): CheckSituation => ({
  live: {},
  values: { dispatch: { backend: 'raft' }, storage: { size } },
  facts: { claims: [claim('data-xerv-0', storageClass)], storageClasses },
});

const byDefault = (...defaults: string[]): CheckSituation => ({
  values: { dispatch: { backend: 'raft' } },
  facts: {
    storageClasses: storageClasses.map((one) => ({
      ...one,
      isDefault: defaults.includes(one.name),
    })),
  },
});

const table: readonly Row[] = [
  ['XV-303', 'one replica', { values: kept() }, ['pass']],
  ['XV-303', 'two replicas', { values: redis(kept({}, { replicaCount: 2 })) }, ['fail']],
  [
    'XV-303',
    'two replicas with ReadWriteMany',
    { values: redis(kept({ accessMode: 'ReadWriteMany' }, { replicaCount: 2 })) },
    ['fail'],
  ],
  [
    'XV-303',
    'one replica with ReadWriteMany',
    { values: kept({ accessMode: 'ReadWriteMany' }) },
    ['pass'],
  ],
  ['XV-303', 'nothing is to be kept', {}, []],
  ['XV-304', 'a rolling update', rolling, ['warn']],
  [
    'XV-304',
    'the strategy Recreate',
    { values: kept(), objects: withClaim({ type: 'Recreate' }) },
    ['pass'],
  ],
  [
    'XV-304',
    'maxSurge is 0',
    { ...rolling, objects: withClaim({ type: 'RollingUpdate', rollingUpdate: { maxSurge: 0 } }) },
    ['pass'],
  ],
  [
    'XV-304',
    'no claim',
    { values: kept(), objects: [makeWorkload({ spec: { strategy: { type: 'RollingUpdate' } } })] },
    [],
  ],
  ['XV-305', 'a trial', {}, ['pass']],
  ['XV-305', 'production', production, ['warn']],
  ['XV-305', 'a volume keeps no pipelines', { ...production, values: kept() }, ['warn']],
  ['XV-305', 'production with Redis', { ...production, values: redis({}) }, ['warn']],
  ['XV-306', 'no storage limit', {}, ['pass']],
  ['XV-306', 'on a large volume', { values: kept() }, ['pass']],
  ['XV-306', 'on a small volume', { values: kept({ size: '1Gi' }) }, ['warn']],
  [
    'XV-306',
    'it would be full to the last byte',
    { values: kept({ size: '1Gi' }, { executor: { maxConcurrentTraces: 64 } }) },
    ['warn'],
  ],
  [
    'XV-306',
    'one volume for two writers',
    { values: redis(kept({ accessMode: 'ReadWriteMany', size: '2Gi' }, { replicaCount: 2 })) },
    ['warn'],
  ],
  [
    'XV-306',
    'scratch space, where a claim cannot be shared',
    { values: redis(kept({ size: '1Gi' }, { replicaCount: 2 })) },
    ['pass'],
  ],
  [
    'XV-306',
    'a volume for each raft member',
    { values: { dispatch: { backend: 'raft' }, replicaCount: 3, storage: { size: '2Gi' } } },
    ['pass'],
  ],
  [
    'XV-306',
    'ephemeral storage',
    { values: { resources: { limits: { 'ephemeral-storage': '1Gi' } } } },
    ['warn'],
  ],
  ['XV-306', 'just too small', { values: kept({ size: '1600Mi' }) }, ['warn']],
  ['XV-306', 'just large enough', { values: kept({ size: '1601Mi' }) }, ['pass']],
  ['XV-306', 'the user’s own claim', ownClaim('10Gi'), ['pass']],
  ['XV-306', 'the user’s own small claim', ownClaim('1Gi'), ['warn']],
  [
    'XV-306',
    'unreadable PVCs',
    { ...ownClaim('1Gi'), facts: {}, unknown: ['claims'] },
    ['unknown'],
  ],
  [
    'XV-306',
    'the user’s own unused claim',
    { values: { persistence: { existingClaim: 'mine' } } },
    ['pass'],
  ],
  ['XV-308', 'one default', byDefault('standard'), ['pass']],
  ['XV-308', 'two defaults', byDefault('standard', 'fixed'), ['warn']],
  ['XV-308', 'no default', byDefault(), ['pass']],
  [
    'XV-308',
    'a named class',
    { values: { dispatch: { backend: 'raft' }, storage: { class: 'fixed' } } },
    [],
  ],
  ['XV-308', 'no volume', {}, []],
  ['XV-308', 'unreadable classes', { values: kept(), unknown: ['storageClasses'] }, ['unknown']],
  ['XV-310', 'a volume in bytes', { values: kept({ size: 100 }) }, ['fail']],
  ['XV-310', 'a volume that is not used', { values: { persistence: { size: 100 } } }, ['pass']],
  [
    'XV-310',
    'a volume that is there already',
    { values: kept({ size: 100 }), live: kept({ size: '100' }) },
    ['pass'],
  ],
  [
    'XV-310',
    'memory in bytes and many CPUs',
    { values: { resources: { limits: { cpu: 500, memory: '512m' } } } },
    ['fail', 'fail'],
  ],
  [
    'XV-310',
    'many CPUs that are meant',
    { values: { resources: { limits: { cpu: '128000m' } } } },
    ['pass'],
  ],
  ['XV-307', 'a class with expansion', grows('standard', '20Gi'), ['pass']],
  ['XV-307', 'an unchanged size', grows('fixed', '10Gi'), ['pass']],
  ['XV-307', 'a class without expansion', grows('fixed', '20Gi'), ['fail']],
  ['XV-307', 'of a class that is gone', grows('gone', '20Gi'), ['fail']],
  [
    'XV-307',
    'stays, and nobody may see the classes',
    {
      ...grows('fixed', '10Gi'),
      facts: { claims: [claim('data-xerv-0', 'fixed')] },
      unknown: ['storageClasses'],
    },
    ['pass'],
  ],
  [
    'XV-307',
    'grows, and nobody may see the classes',
    {
      ...grows('fixed', '20Gi'),
      facts: { claims: [claim('data-xerv-0', 'fixed')] },
      unknown: ['storageClasses'],
    },
    ['unknown'],
  ],
  ['XV-307', 'unreadable PVCs', { live: {}, unknown: ['claims', 'storageClasses'] }, ['unknown']],
];

expectStatuses(table);

test('names the numbers', async () => {
  const result = (await runCheck('XV-306', { values: kept({ size: '1Gi' }) }))[0];
  expect(result?.evidence).toEqual([
    'executor.maxConcurrentTraces: 100 × 16Mi = 1600Mi',
    'persistence.size: 1Gi',
  ]);
});

test('XV-306 counts the replicas that share a volume', async () => {
  const values = redis(kept({ accessMode: 'ReadWriteMany', size: '2Gi' }, { replicaCount: 3 }));
  const [result] = await runCheck('XV-306', { values });
  expect(result?.message).toContain('100 workflow runs on each of 3 replicas take 4800Mi');
  expect(result?.evidence?.[0]).toContain('100 × 16Mi × 3 replicas = 4800Mi');
});

test.each([
  ['fixed', 'StorageClass fixed: allowVolumeExpansion: false'],
  ['gone', 'StorageClass gone: not there'],
  ['', 'StorageClass (none): not there'],
])('XV-307 names the class "%s" that does not allow expansion', async (storageClass, words) => {
  const [result] = await runCheck('XV-307', grows(storageClass, '20Gi'));
  expect(result?.evidence).toEqual([`PVC data-xerv-0: 10Gi, ${words}`]);
});

describe('XV-307 with a volume that three replicas cannot share', () => {
  const values = kept({ size: '20Gi' }, { replicaCount: 3 });
  const situation = { ...grows('fixed', '20Gi'), values };

  test('fails with the memory backend, which must return to one replica', async () => {
    expect(await statusesOf('XV-307', situation)).toEqual(['fail']);
  });
  test('passes if the replicas stay, because they use scratch space', async () => {
    expect(await statusesOf('XV-307', { ...situation, skipped: ['XV-203'] })).toEqual(['pass']);
    expect(await statusesOf('XV-307', { ...situation, values: redis(values) })).toEqual(['pass']);
  });
});

describe('fixes', () => {
  test.each<[CheckId, CheckSituation]>([
    ['XV-306', { values: kept({ size: '1Gi' }) }],
    ['XV-306', { values: { resources: { limits: { 'ephemeral-storage': '1Gi' } } } }],
    ['XV-306', ownClaim('1Gi')],
    ['XV-307', grows('fixed', '20Gi')],
  ])('%s has no complaint after its fix (row %$)', async (id, situation) => {
    const values = fix((await runCheck(id, situation))[0], situation.values ?? {});
    expect(await statusesOf(id, { ...situation, values })).toEqual(['pass']);
  });
  test('XV-308 no longer applies', async () => {
    const situation = byDefault('standard', 'fixed');
    const values = await expectFixWorks('XV-308', situation);
    expect(values).toMatchObject({ storage: { class: 'standard' } });
    expect(await statusesOf('XV-308', { ...situation, values })).toEqual([]);
  });
  test('XV-303 and XV-304 pass or no longer apply', async () => {
    const several = redis(kept({}, { replicaCount: 2 }));
    expect(
      await statusesOf('XV-303', {
        values: fix((await runCheck('XV-303', { values: several }))[0], several),
      }),
    ).toEqual(['pass']);
    expect((await runCheck('XV-304', rolling))[0]?.remedies?.[0]?.changes).toEqual([
      { path: ['updateStrategy'], value: undefined },
    ]);
  });
});
