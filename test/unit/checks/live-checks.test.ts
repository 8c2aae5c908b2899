import { describe, expect, test } from 'vitest';
import { catalogue } from '../../../src/checks/catalogue.ts';
import type { CheckId } from '../../../src/checks/types.ts';
import { identityLabels, parseManifest } from '../../../src/cluster/objects/manifest.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { type CheckSituation, runCheck, statusesOf } from '../../support/check-input.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const claimSpec = {
  storageClassName: 'gold',
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage: '1Gi' } },
};
const statefulSet = (claim: object = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'xerv' },
  spec: {
    template: {
      spec: { containers: [{ name: 'xerv', envFrom: [{ secretRef: { name: 'login' } }] }] },
    },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: { ...claimSpec, ...claim } }],
  },
});
const manifest = (...all: object[]) => all.flatMap((one) => parseManifest(JSON.stringify(one)));
const objects = manifest(
  statefulSet(),
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'xerv' },
    spec: { ports: [{ port: 80, nodePort: 30080 }] },
  },
  { apiVersion: 'keda.sh/v1alpha1', kind: 'ScaledObject', metadata: { name: 'xerv' } },
);

const kedaKinds = {
  '/scaledobjects/': 404,
  '/keda.sh/': { resources: [{ name: 'scaledobjects', kind: 'ScaledObject', namespaced: true }] },
};

describe('a request without an answer', () => {
  const values = { dispatch: { backend: 'redis', redis: { existingSecret: 'login' } } };
  const healthy = {
    ...kedaKinds,
    selfsubjectaccessreviews: { status: { allowed: true } },
    '/secrets/login': { metadata: {}, data: { url: btoa('redis://:hunter2@hidden') } },
    '/services/hidden': { metadata: {} },
    '/storageclasses': { items: [{ metadata: { name: 'gold' }, provisioner: 'ebs.csi.aws.com' }] },
    '/csidrivers/': { metadata: {} },
    '/v1/services': { items: [] },
  };
  const facts = { runningXerv: {} };

  test.each([
    ['XV-101', '/namespaces/xerv'],
    ['XV-101', 'selfsubjectaccessreviews'],
    ['XV-105', 'selfsubjectaccessreviews'],
    ['XV-201', '/secrets/login'],
    ['XV-201', '/services/hidden'],
    ['XV-202', '/secrets/login'],
    ['XV-301', '/storageclasses'],
    ['XV-301', '/csidrivers/'],
    ['XV-301', '/persistentvolumeclaims/'],
    ['XV-717', '/v1/services'],
    ['XV-902', '/services/xerv'],
    ['XV-902', '/keda.sh/'],
    ['XV-903', '/statefulsets/xerv'],
    ['XV-906', '/services/xerv'],
  ] as const)('makes %s unknown: %s', async (id, path) => {
    expect(await statusesOf(id, { values, objects, facts, answers: healthy })).toEqual(['pass']);
    const said = await runCheck(id, {
      values,
      objects,
      facts,
      answers: { ...healthy, [path]: 403 },
    });
    expect(said).toMatchObject([
      { status: 'unknown', message: expect.stringMatching(/^Could not/) },
    ]);
    expectNoSecret(said, 'hunter2', 'hidden');
  });

  test.each(['XV-902', 'XV-905', 'XV-906'] as const)(
    'makes %s unknown: the workloads',
    async (id) => {
      expect(await statusesOf(id, { objects, facts, answers: healthy })).toEqual(['pass']);
      const situation = { objects, unknown: ['runningXerv'], answers: healthy } as const;
      expect(await statusesOf(id, situation)).toEqual(['unknown']);
    },
  );

  test('does not hide what other requests found', async () => {
    const answers = { '/statefulsets/': 403, '/services/xerv': { metadata: { name: 'xerv' } } };
    expect(await statusesOf('XV-902', { objects, answers })).toEqual(['fail', 'unknown']);
  });

  test('does not matter to XV-301 if every PVC has its volume', async () => {
    const bound = { metadata: {}, spec: claimSpec, status: { phase: 'Bound' } };
    const answers = { '/storageclasses': 403, '/persistentvolumeclaims/': bound };
    expect(await statusesOf('XV-301', { objects, answers })).toEqual(['pass']);
  });
});

test.each(['XV-905', 'XV-906'] as const)('%s is a warning, and blocks nothing', async (id) => {
  const facts = { runningXerv: { owner: { name: 'Flux (HelmRelease flux/xerv)' } } };
  const answers = {
    ...kedaKinds,
    '/services/xerv': { metadata: { labels: identityLabels('xerv', undefined) } },
  };
  expect(await statusesOf(id, { objects, facts, answers })).toEqual(['warn']);
});

describe('fixes for problems', () => {
  const classes = (usual?: string) =>
    ['local', 'ssd'].map((name) => ({
      metadata: {
        name,
        annotations: { 'storageclass.kubernetes.io/is-default-class': String(name === usual) },
      },
      provisioner: 'test',
      allowVolumeExpansion: name === 'ssd',
    }));
  const raft = (storage: Tree) => ({ dispatch: { backend: 'raft' }, storage });
  const changesOf = async (id: CheckId, situation: CheckSituation) =>
    (await runCheck(id, situation))[0]?.remedies?.flatMap(({ changes = [] }) => changes);

  test('XV-301 suggests the default StorageClass, or an existing one', async () => {
    const values = raft({ class: 'gold' });
    const changes = async (storageClasses: ReturnType<typeof classes>) =>
      await changesOf('XV-301', {
        values,
        objects,
        answers: { '/storageclasses': { items: storageClasses } },
      });
    expect(await changes(classes('local'))).toEqual([
      { path: ['storage', 'class'], value: undefined },
    ]);
    expect(await changes(classes())).toEqual([{ path: ['storage', 'class'], value: 'ssd' }]);
    expect(await changes([])).toEqual([]);
    expect(
      await changesOf('XV-301', {
        values: { persistence: { enabled: true, storageClass: 'gold' } },
        objects,
        answers: { '/storageclasses': { items: classes('ssd') } },
      }),
    ).toEqual([{ path: ['persistence', 'storageClass'], value: undefined }]);
  });

  test.each([
    [{ resources: { requests: { storage: '1Mi' } } }, ['storage', 'size'], '1Gi'],
    [{ storageClassName: 'ssd' }, ['storage', 'class'], 'gold'],
    [{ accessModes: ['ReadWriteMany'] }, ['storage', 'accessMode'], 'ReadWriteOnce'],
  ])('XV-903 sets %j back to the live value', async (change, path, value) => {
    const workload = {
      kind: 'StatefulSet',
      name: 'xerv',
      replicas: 3,
      readyReplicas: 3,
      podManagementPolicy: 'Parallel',
      claimTemplates: [
        { name: 'data', storageClass: 'gold', size: '1Gi', accessModes: ['ReadWriteOnce'] },
      ],
    };
    const situation = {
      values: raft({}),
      live: raft({}),
      objects: manifest(statefulSet(change)),
      answers: { '/statefulsets/xerv': statefulSet() },
      facts: { workload },
      unknown: ['claims'] as const,
    };
    expect(await changesOf('XV-903', situation)).toEqual([{ path, value }]);
  });
});

test('without a cluster, none of these checks passes', async () => {
  const situation = { live: {}, values: { auth: { enabled: true } } };
  // XV-212 applies only if helm's record shows an object that leaves.
  for (const { id, stopsHelm } of catalogue)
    if (stopsHelm && id !== 'XV-212') expect(await statusesOf(id, situation)).toEqual(['unknown']);
});

test('ids are unique', () => {
  expect(new Set(catalogue.map(({ id }) => id)).size).toBe(catalogue.length);
});
