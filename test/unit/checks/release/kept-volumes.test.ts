import { expect, test } from 'vitest';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { runCheck } from '../../../support/check-input.ts';

const statefulSet = (claim: object = {}, replicas = 3) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'xerv' },
  spec: {
    replicas,
    volumeClaimTemplates: [
      { metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'], ...claim } },
    ],
  },
});
const fast = { storageClassName: 'fast-ssd' };

/** Three PVCs exist, and the default class is `standard`. */
const judge = (wanted: object, live?: object, storageClass = 'standard') =>
  runCheck('XV-903', {
    values: { dispatch: { backend: 'raft' } },
    objects: parseManifest(JSON.stringify(wanted)),
    answers: live ? { '/statefulsets/xerv': live } : {},
    facts: {
      claims: [0, 1, 2].map((ordinal) => ({
        name: `data-xerv-${ordinal}`,
        phase: 'Bound',
        storageClass,
        size: '1Gi',
        accessModes: ['ReadWriteOnce'],
        zones: [],
        hosts: [],
      })),
      storageClasses: ['standard', 'fast-ssd'].map((name) => ({
        name,
        provisioner: 'test',
        isDefault: name === 'standard',
        allowVolumeExpansion: true,
        reclaimPolicy: 'Delete',
        volumeBindingMode: 'Immediate',
        zones: [],
      })),
    },
  });

test.each([
  [
    'without their StatefulSet',
    [statefulSet(fast)],
    '3 existing volumes keep class standard. Only new volumes get fast-ssd.',
  ],
  [
    'beside new members',
    [statefulSet(fast, 5), statefulSet(fast)],
    '3 existing volumes keep class standard. Only the 2 new volumes get fast-ssd.',
  ],
  [
    'under the default class',
    [statefulSet(), undefined, 'fast-ssd'],
    '3 existing volumes keep class fast-ssd. Only new volumes get standard.',
  ],
  [
    'under another access mode',
    [statefulSet({ accessModes: ['ReadWriteOncePod'] })],
    '3 existing volumes keep access mode ReadWriteOnce. Only new volumes get ReadWriteOncePod.',
  ],
] as [string, Parameters<typeof judge>, string][])(
  'XV-903 warns of PVCs %s',
  async (_, situation, message) => {
    expect(await judge(...situation)).toMatchObject([{ status: 'warn', message }]);
  },
);

test('is silent if the PVCs match, or if only the default class has moved', async () => {
  expect(await judge(statefulSet())).toMatchObject([{ status: 'pass' }]);
  expect(await judge(statefulSet(), statefulSet(), 'old')).toMatchObject([{ status: 'pass' }]);
});

test('offers their class only if no StatefulSet would refuse it', async () => {
  const changesOf = async (live?: object) =>
    (await judge(statefulSet(fast), live))[0]?.remedies?.flatMap(({ changes = [] }) => changes);
  expect(await changesOf()).toEqual([{ path: ['storage', 'class'], value: 'standard' }]);
  expect(await changesOf(statefulSet(fast))).toEqual([]);
});

test('the refusal says what a new StatefulSet does to the PVCs', async () => {
  const [there, ...more] = await judge(statefulSet(fast), statefulSet());
  expect([there?.status, more]).toEqual(['fail', []]);
  expect(there?.remedies?.[0]?.text).toMatch(
    /keep class standard.*new PVCs and a copy of the data.*only new volumes.*--cascade=orphan/,
  );
  const [back] = await judge(statefulSet(), statefulSet(fast));
  expect(back?.status).toBe('fail');
  expect(back?.remedies?.[0]?.text).not.toContain('copy of the data');
});
