import { describe, expect, test } from 'vitest';
import type { CheckId } from '../../../../src/checks/types.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { type CheckSituation, fix, runCheck, statusesOf } from '../../../support/check-input.ts';
import { expectFixWorks, expectStatuses, type Row } from '../../../support/check-table.ts';
import { allNodes, makeNode, makeWorkload } from '../../../support/workloads.ts';

const budget = (more: Tree, rest: Tree = {}): CheckSituation => ({
  values: { podDisruptionBudget: { enabled: true, ...more }, ...rest },
});
const raft = (replicaCount: number, more: Tree) =>
  budget(more, { dispatch: { backend: 'raft' }, replicaCount });
const server = (minor: number, distribution = '') => ({
  facts: { server: { gitVersion: `v1.${minor}.0`, minor, distribution } },
});
const withIds = (securityContext: Tree, distribution: string): CheckSituation => ({
  ...server(33, distribution),
  values: { podSecurityContext: securityContext },
  objects: [makeWorkload({ pod: { securityContext } })],
});
const objects = [makeWorkload()];
const arch = (...names: string[]) => ({
  nodes: allNodes(
    ...names.map((name, index) =>
      makeNode(`n${index}`, { labels: { 'kubernetes.io/arch': name } }),
    ),
  ),
});
const windows = {
  nodes: allNodes(
    makeNode('n0', { labels: { 'kubernetes.io/os': 'windows' } }),
    makeNode('n1', { labels: { 'kubernetes.io/os': 'linux' } }),
  ),
};
const pullSecret: Tree = { imagePullSecrets: [{ name: 'registry' }], image: { repository: 'r/x' } };
const secret = (exists: boolean, type: string) => ({
  ...arch('amd64'),
  secrets: { registry: { exists, type, keys: [] } },
});

const sample = {
  nodes: {
    total: 900,
    seen: [makeNode('n1', { labels: { 'kubernetes.io/os': 'linux' } })],
    complete: false,
  },
};

const table: readonly Row[] = [
  ['XV-106', 'Kubernetes 1.25', server(25), ['pass']],
  ['XV-106', 'Kubernetes 1.24', server(24), ['fail']],
  ['XV-106', 'an unreadable version', { unknown: ['server'] }, ['unknown']],
  ['XV-108', 'helm 4', {}, ['pass']],
  ['XV-108', 'the first helm that deletes objects', { helm: '4.0.0' }, ['warn']],
  ['XV-108', 'the last helm that deletes objects', { helm: '4.1.0' }, ['warn']],
  ['XV-108', 'the helm with the fix', { helm: '4.1.1' }, ['pass']],
  ['XV-108', 'helm 3', { helm: '3.17.3' }, ['warn']],
  ['XV-108', 'no answer', { helm: '' }, ['unknown']],
  ['XV-805', 'the default budget', raft(3, {}), ['pass']],
  ['XV-805', 'three of five must stay', raft(5, { minAvailable: 3 }), ['pass']],
  ['XV-805', 'two of five must stay', raft(5, { minAvailable: 2 }), ['warn']],
  ['XV-805', 'too many may go', raft(3, { maxUnavailable: 2 }), ['warn']],
  ['XV-805', 'all three must stay', raft(3, { minAvailable: 3 }), ['warn']],
  ['XV-805', 'rounded up, none may go', raft(3, { minAvailable: '90%' }), ['warn']],
  ['XV-805', 'not raft', budget({}), []],
  ['XV-806', 'the default budget', budget({}), ['pass']],
  ['XV-806', 'the only pod must stay', budget({ minAvailable: 1 }), ['warn']],
  ['XV-806', 'all pods must stay', budget({ minAvailable: '100%' }), ['warn']],
  ['XV-806', 'maxUnavailable is 0', budget({ maxUnavailable: 0 }), ['warn']],
  ['XV-806', 'one of two must stay', budget({ minAvailable: 1 }, { replicaCount: 2 }), ['pass']],
  ['XV-809', 'a fixed user on OpenShift', withIds({ runAsUser: 2000 }, 'openshift'), ['warn']],
  ['XV-809', 'OpenShift picks the user', withIds({}, 'openshift'), ['pass']],
  ['XV-809', 'a fixed user on GKE', withIds({ runAsUser: 1000 }, 'gke'), ['pass']],
  ['XV-809', 'an unknown distribution', { objects, unknown: ['server'] }, ['unknown']],
  ['XV-809', 'no pods', {}, []],
  ['XV-810', 'amd64', { objects, facts: arch('amd64') }, ['pass', 'skip']],
  ['XV-810', 'Windows beside Linux', { objects, facts: windows }, ['warn', 'skip']],
  [
    'XV-810',
    'Windows, and an image of his own',
    { objects, facts: windows, values: { image: { repository: 'r/x' } } },
    ['warn', 'skip'],
  ],
  [
    'XV-810',
    'Linux by selector',
    {
      objects: [makeWorkload({ pod: { nodeSelector: { 'kubernetes.io/os': 'linux' } } })],
      facts: windows,
    },
    ['pass', 'skip'],
  ],
  [
    'XV-810',
    'arm64: the image’s architectures are unknown',
    { objects, facts: arch('arm64') },
    ['pass', 'skip'],
  ],
  [
    'XV-810',
    'a global pull secret is missing',
    { objects, values: { global: { imagePullSecrets: ['registry'] } }, facts: secret(false, '') },
    ['pass', 'fail', 'skip'],
  ],
  ['XV-810', 'a sample of the nodes', { objects, facts: sample }, ['unknown', 'skip']],
  [
    'XV-810',
    'a sample of the nodes, and Linux by selector',
    {
      objects: [makeWorkload({ pod: { nodeSelector: { 'kubernetes.io/os': 'linux' } } })],
      facts: sample,
    },
    ['pass', 'skip'],
  ],
  ['XV-810', 'unreadable nodes', { objects, unknown: ['nodes'] }, ['unknown', 'skip']],
  [
    'XV-810',
    'the pull secret is there',
    { objects, values: pullSecret, facts: secret(true, 'kubernetes.io/dockerconfigjson') },
    ['pass', 'pass', 'skip'],
  ],
  [
    'XV-810',
    'a missing pull secret',
    { objects, values: pullSecret, facts: secret(false, '') },
    ['pass', 'fail', 'skip'],
  ],
  [
    'XV-810',
    'it is another kind',
    { objects, values: pullSecret, facts: secret(true, 'Opaque') },
    ['pass', 'fail', 'skip'],
  ],
];

expectStatuses(table);

test.each([
  [
    'ghcr.io/ml-rust/xerv',
    'Whether the nodes can pull ghcr.io/ml-rust/xerv, and for which architectures it is built, was not checked.',
  ],
  [
    'r/x',
    'Whether the nodes can pull r/x, and for which architectures it is built, was not checked.',
  ],
])('XV-810 says which part of %s was not looked up', async (repository, message) => {
  const results = await runCheck('XV-810', { objects, values: { image: { repository } } });
  expect(results.at(-1)).toMatchObject({ status: 'skip', message });
});

describe('fixes', () => {
  test.each<[CheckId, CheckSituation]>([
    ['XV-805', raft(5, { minAvailable: 2 })],
    ['XV-806', budget({ maxUnavailable: 0 })],
  ])('%s has no complaint after its fix (row %$)', async (id, situation) => {
    await expectFixWorks(id, situation);
  });
  test('XV-810 keeps the pods off Windows', async () => {
    const { nodeSelector } = fix((await runCheck('XV-810', { objects, facts: windows }))[0], {});
    const there = [makeWorkload({ pod: { nodeSelector } })];
    expect(await statusesOf('XV-810', { objects: there, facts: windows })).toEqual([
      'pass',
      'skip',
    ]);
  });
  test('XV-809 removes the IDs that the user set', async () => {
    const [result] = await runCheck('XV-809', withIds({ runAsUser: 2000 }, 'openshift'));
    expect(result?.remedies?.[0]?.changes).toEqual([
      { path: ['podSecurityContext', 'runAsUser'], value: undefined },
    ]);
  });
});

test.each([
  { answer: 403, status: 'warn' },
  { answer: 404, status: 'fail' },
])(
  'a missing pull secret makes XV-810 $status if its SecretProviderClass answers $answer',
  async ({ answer, status }) => {
    const csi = {
      driver: 'secrets-store.csi.k8s.io',
      volumeAttributes: { secretProviderClass: 'vault' },
    };
    const pod = {
      containers: [{ name: 'xerv', volumeMounts: [{ name: 'store' }] }],
      volumes: [{ name: 'store', csi }],
    };

    const [, result] = await runCheck('XV-810', {
      objects: [makeWorkload({ pod })],
      values: pullSecret,
      facts: secret(false, ''),
      answers: { 'secretproviderclasses/vault': answer },
    });

    expect(result?.status).toBe(status);
  },
);
