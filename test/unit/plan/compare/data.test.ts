import { expect, test } from 'vitest';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { planData } from '../../../../src/plan/compare/data.ts';
import type { Tree } from '../../../../src/values/tree.ts';

interface SetOptions {
  readonly replicas?: number;
  readonly size?: string;
  readonly whenScaled?: string;
  readonly whenDeleted?: string;
}

const raft = ({
  replicas = 5,
  size = '1Gi',
  whenScaled = 'Retain',
  whenDeleted = 'Retain',
}: SetOptions = {}) =>
  parseManifest(`
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: xerv }
spec:
  replicas: ${replicas}
  persistentVolumeClaimRetentionPolicy: { whenScaled: ${whenScaled}, whenDeleted: ${whenDeleted} }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { resources: { requests: { storage: ${size} } } }
`);

const releaseClaims = [0, 1, 2, 3, 4].map((ordinal) => ({
  name: `data-xerv-${ordinal}`,
  size: '1Gi',
  owner: 'stateful-set' as const,
  volume: { kind: 'none' } as const,
}));
const plan = (former: SetOptions, wanted: SetOptions | undefined, claims?: typeof releaseClaims) =>
  planData({
    running: raft(former),
    workloads: [{ object: 'StatefulSet/xerv', after: wanted && (raft(wanted)[0] as Tree) }],
    wanted: wanted ? raft(wanted) : [],
    claims,
    claimsToKeep: [],
  });
const deleted = (...[former, wanted]: [SetOptions, SetOptions?]) =>
  plan(former, wanted, releaseClaims)
    .filter(({ fate }) => fate === 'deleted')
    .map((one) => one.claim);

const lost = ['data-xerv-3', 'data-xerv-4'];
test.each([
  ['the policy stays Retain', {}, {}, []],
  ['the policy stays Delete', { whenScaled: 'Delete' }, { whenScaled: 'Delete' }, lost],
  ['the same change makes it Delete', {}, { whenScaled: 'Delete' }, lost],
  ['the same change makes it Retain', { whenScaled: 'Delete' }, {}, []],
  ['the whenDeleted policy does not apply', { whenDeleted: 'Delete' }, {}, []],
] as const)('claims of removed replicas: %s', (_, before, after, expected) => {
  expect(deleted(before, { ...after, replicas: 3 })).toEqual(expected);
});

test('claims of a removed StatefulSet', () => {
  expect(deleted({ whenScaled: 'Delete' })).toEqual([]);
  expect(deleted({ whenDeleted: 'Delete' })).toEqual(releaseClaims.map(({ name }) => name));
});

test('if claims cannot be read, the expected ones are reported', () => {
  const fates = plan({ replicas: 4 }, { whenScaled: 'Delete', replicas: 3 }).map(
    ({ claim, fate }) => `${claim} ${fate}`,
  );
  expect(fates).toEqual([
    'data-xerv-3 deleted',
    'data-xerv-0 used',
    'data-xerv-1 used',
    'data-xerv-2 used',
  ]);
});

test.each<[string, SetOptions, SetOptions, string, string]>([
  ['in use', {}, {}, '1Gi', 'stays in use, with its data'],
  ['left by a removed replica', { replicas: 3 }, {}, '1Gi', 'is used again, with its old data'],
  [
    'in use, and smaller',
    {},
    {},
    '500Mi',
    'stays in use, with its data; grows to 1Gi, and cannot shrink again',
  ],
  [
    'in use, and larger',
    {},
    {},
    '3Gi',
    'stays in use, with its data; keeps its 3Gi, as volumes cannot shrink',
  ],
])('a claim that is %s', (_, former, wanted, size, message) => {
  const claims = releaseClaims.map((entry) => ({ ...entry, size }));
  const found = plan(former, wanted, claims).find(({ claim }) => claim === 'data-xerv-4');
  expect(found).toMatchObject({ fate: 'used', message });
});

test('the chart’s claim grows with the size in the values', () => {
  const claim = (size: string) =>
    parseManifest(`
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: xerv-data }
spec: { resources: { requests: { storage: ${size} } } }
`);
  const [found] = planData({
    workloads: [],
    running: claim('1Gi'),
    wanted: claim('2Gi'),
    claims: [{ name: 'xerv-data', size: '1Gi', owner: 'chart', volume: { kind: 'none' } }],
    claimsToKeep: [],
  });
  expect(found?.message).toBe('stays in use, with its data; grows to 2Gi, and cannot shrink again');
});

test.each([
  ['20Gi', true, '50Gi'],
  ['20Gi', false, '20Gi'],
  ['80Gi', true, '80Gi'],
])('from 50Gi to %s (members first: %s), new volumes have %s', (size, addsMembersFirst, made) => {
  const data = planData({
    workloads: [],
    running: raft({ replicas: 3, size: '50Gi' }),
    wanted: raft({ size }),
    claims: undefined,
    claimsToKeep: [],
    addsMembersFirst,
  });
  expect(data.filter(({ fate }) => fate === 'created').map((one) => one.size)).toEqual([
    made,
    made,
  ]);
});

/** Plans the removal of a StatefulSet with two PVC templates, beside other workloads that keep their PVCs. */
function planRemoval(claim: object, claimsToKeep: string[] = []) {
  const set = (name: string, policy: string) => `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${name} }
spec:
  ${policy}
  volumeClaimTemplates: [{ metadata: { name: log }, spec: {} }, { metadata: { name: data }, spec: {} }]
`;
  const running = parseManifest(
    [
      '{ apiVersion: apps/v1, kind: Deployment, metadata: { name: canary }, spec: {} }',
      set('other', ''),
      set('xerv-2', 'persistentVolumeClaimRetentionPolicy: { whenDeleted: Delete }'),
    ].join('\n---\n'),
  );
  const workloads = [
    { object: 'StatefulSet/other', after: running[1] as Tree },
    { object: 'StatefulSet/xerv-2', after: undefined },
  ];
  const claims = releaseClaims
    .slice(0, 1)
    .map((one) => ({ ...one, name: 'data-xerv-2-10', ...claim }));
  return planData({ running, workloads, wanted: [], claims, claimsToKeep })[0];
}

test.each([
  { what: 'of its eleventh pod', claim: {}, fate: 'deleted' },
  { what: 'of another StatefulSet', claim: { name: 'data-other-0' }, fate: 'kept' },
  { what: 'of no StatefulSet', claim: { name: 'data-gone-0' }, fate: 'kept' },
  { what: 'that the user made for that pod', claim: { owner: 'user' }, fate: 'deleted' },
  { what: 'of the user', claim: { name: 'own', owner: 'user' }, fate: 'untouched' },
  { what: 'of the chart', claim: { name: 'xerv-data', owner: 'chart' }, fate: 'kept' },
  { what: 'that a step protects', claim: {}, kept: ['data-xerv-2-10'], fate: 'kept' },
])('under a policy that deletes, a PVC $what is $fate', ({ claim, kept, fate }) => {
  expect(planRemoval(claim, kept)?.fate).toBe(fate);
});

test.each([
  { volume: { kind: 'known', reclaimPolicy: 'Delete' }, says: 'lost' },
  { volume: { kind: 'known', reclaimPolicy: 'Retain' }, says: 'retained' },
  { volume: { kind: 'unknown' }, says: 'cannot be read' },
  { volume: { kind: 'none' }, says: 'none' },
])('the plan tells what happens to the volume of a deleted PVC: $says', ({ volume, says }) => {
  expect(planRemoval({ volume })?.message).toContain(says);
});

const mounting = (claim: string) =>
  parseManifest(`
apiVersion: apps/v1
kind: Deployment
metadata: { name: xerv }
spec: { template: { spec: { volumes: [{ name: data, persistentVolumeClaim: { claimName: ${claim} } }] } } }
`);

test.each([
  { whenDeleted: 'Retain', fate: 'used', says: 'stays in use' },
  { whenDeleted: 'Delete', fate: 'deleted', says: 'retention policy' },
])('a PVC that the new pods mount is $fate under $whenDeleted', ({ whenDeleted, fate, says }) => {
  const data = planData({
    running: raft({ replicas: 1, whenDeleted }),
    workloads: [{ object: 'StatefulSet/xerv', after: undefined }],
    wanted: mounting('data-xerv-0'),
    claims: undefined,
    claimsToKeep: [],
  });
  expect(data).toMatchObject([{ fate, message: expect.stringContaining(says) }]);
});
