import { describe, expect, test } from 'vitest';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
import { runCheck } from '../../../support/check-input.ts';
import { identified } from '../../../support/identified.ts';
import { makeWorkload, type WorkloadOptions } from '../../../support/workloads.ts';

const refused = (object: string, reason: string) => ({
  ...identified(object),
  outcome: 'refused' as const,
  reason,
  message: `${object} is refused`,
  warnings: [],
  elsewhere: false,
});
const accepted = ({ kind, metadata: { name } }: ManifestObject, live: readonly string[]) => ({
  ...identified(`${kind}/${name}`),
  outcome: 'accepted' as const,
  reason: '',
  message: '',
  warnings: [],
  elsewhere: false,
  ...(live.includes(name) ? {} : { isNew: true as const }),
});
const forbidden = ['Service/xerv', 'Deployment/xerv'].map((name) => refused(name, 'forbidden'));

test('XV-102 reports reasons that concern the whole namespace once', async () => {
  const dryRun = [...forbidden, refused('Ingress/xerv', 'admission')];
  const said = await runCheck('XV-102', { facts: { dryRun } });
  expect(said).toMatchObject([
    { status: 'fail', evidence: ['Ingress/xerv is refused'] },
    {
      status: 'fail',
      message: expect.stringMatching(/^You may not create or change 2 objects in namespace /),
      evidence: [
        'Service/xerv: Service/xerv is refused',
        'Deployment/xerv: Deployment/xerv is refused',
      ],
    },
  ]);
});

test('XV-102 skips what another check reports', async () => {
  const answers = { selfsubjectaccessreviews: { status: { allowed: false } } };
  expect(await runCheck('XV-102', { facts: { dryRun: forbidden }, answers })).toMatchObject([
    { status: 'skip', message: expect.stringContaining('refuses 2 objects') },
  ]);
});

test('XV-102 leaves a foreign object to XV-902, but not one whose name only starts alike', async () => {
  const metadata = { name: 'xerv-headless', labels: {}, annotations: {} };
  const said = await runCheck('XV-102', {
    objects: [{ apiVersion: 'v1', kind: 'Service', metadata }],
    answers: { '/services/xerv-headless': { metadata } },
    facts: {
      dryRun: ['Service/xerv', 'Service/xerv-headless'].map((one) => refused(one, 'conflict')),
    },
  });
  expect(said).toMatchObject([{ status: 'fail', evidence: ['Service/xerv is refused'] }]);
});

test('XV-102 leaves refused pods to other checks', async () => {
  const dryRun = [refused('Pod/xerv-*', 'pod-security')];
  expect(await runCheck('XV-102', { facts: { dryRun } })).toMatchObject([{ status: 'pass' }]);
});

test.each([
  ['Retain', true],
  ['Delete', false],
])(
  'with whenScaled %s, XV-102 offers to scale down with kubectl: %s',
  async (whenScaled, offers) => {
    const message =
      'conflict with "kubectl" with subresource "scale" using apps/v1: .spec.replicas';
    const set = {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'xerv', labels: {}, annotations: {} },
      spec: { replicas: 5, persistentVolumeClaimRetentionPolicy: { whenScaled } },
    };
    const counts = { replicas: 5, readyReplicas: 5 };
    const [result] = await runCheck('XV-102', {
      live: {},
      current: { releaseNamespace: 'xerv', running: [set], recorded: [] },
      values: { dispatch: { backend: 'raft' }, replicaCount: 3 },
      facts: {
        dryRun: [{ ...refused('StatefulSet/xerv', 'conflict'), message }],
        workload: {
          kind: set.kind,
          name: 'xerv',
          ...counts,
          podManagementPolicy: '',
          claimTemplates: [],
        },
      },
    });
    expect(result?.remedies?.[0]?.changes).toEqual([{ path: ['replicaCount'], value: 5 }]);
    expect(JSON.stringify(result).includes('--replicas=3')).toBe(offers);
  },
);

test.each([
  ['Service', 'services', true],
  ['PersistentVolumeClaim', 'persistentvolumeclaims', false],
])(
  'XV-902 offers to delete a foreign %s only if it holds no data',
  async (kind, plural, offers) => {
    const metadata = { name: 'mine', labels: {}, annotations: {} };
    const said = await runCheck('XV-902', {
      objects: [{ apiVersion: 'v1', kind, metadata }],
      answers: { [`/${plural}/mine`]: { metadata } },
    });
    expect(said).toMatchObject([{ status: 'fail' }]);
    expect(JSON.stringify(said).includes(' delete ')).toBe(offers);
  },
);

test('XV-102 suggests keeping the live number of replicas', async () => {
  const conflict = {
    ...refused('Deployment/xerv', 'conflict'),
    message: 'conflict with "kubectl" with subresource "scale" using apps/v1: .spec.replicas',
  };
  const judge = async (tried: typeof conflict, backend = 'redis') =>
    (
      await runCheck('XV-102', {
        live: {},
        values: { dispatch: { backend, redis: { url: 'redis://redis:6379' } }, replicaCount: 1 },
        facts: {
          dryRun: [tried],
          workload: {
            kind: 'Deployment',
            name: 'xerv',
            replicas: 4,
            readyReplicas: 4,
            podManagementPolicy: '',
            claimTemplates: [],
          },
        },
      })
    )[0]?.remedies;
  expect((await judge(conflict))?.[0]?.changes).toEqual([{ path: ['replicaCount'], value: 4 }]);
  // Several replicas with memory are refused, so the next fix would undo this one.
  expect((await judge(conflict, 'memory'))?.some(({ changes }) => changes)).toBe(false);
  expect((await judge(conflict, 'memory'))?.[0]?.command).toBe(
    'kubectl -n xerv scale deployment/xerv --replicas=1',
  );
  for (const other of [
    { ...conflict, ...identified('Deployment/other') },
    { ...conflict, message: 'conflict with "kubectl": .spec.template.spec.replicasOf' },
  ])
    expect((await judge(other))?.[0]?.changes).toBeUndefined();
});

describe('XV-104: object count quotas', () => {
  const service = (name: string, type = 'ClusterIP'): ManifestObject => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, labels: {}, annotations: {} },
    spec: { type },
  });
  const policy: ManifestObject = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'xerv', labels: {}, annotations: {} },
  };
  const judge = async (
    hard: Record<string, string>,
    used: Record<string, string> = {},
    objects = [service('xerv'), service('xerv-headless')],
    /** Names of the existing objects. */
    live: readonly string[] = [],
  ) =>
    (
      await runCheck('XV-104', {
        action: live.length > 0 ? 'upgrade' : 'install',
        objects,
        facts: {
          dryRun: objects.map((one) => accepted(one, live)),
          quotas: [{ name: 'team', hard, used, scopes: [] }],
        },
      })
    )[0];

  test.each<[Record<string, string>, Record<string, string>, string]>([
    [{ services: '2' }, {}, 'pass'],
    [{ services: '1' }, {}, 'fail'],
    [{ 'count/services': '3' }, { 'count/services': '2' }, 'fail'],
    [{ 'services.loadbalancers': '0', 'services.nodeports': '0' }, {}, 'pass'],
    [{ 'count/networkpolicies.networking.k8s.io': '0' }, {}, 'pass'],
    [{ pods: '0', 'requests.cpu': '0' }, {}, 'pass'],
  ])('%j, of which %j is used: %s', async (hard, used, status) => {
    expect((await judge(hard, used))?.status).toBe(status);
  });

  test('counts LoadBalancers, NodePorts and kinds by group', async () => {
    const exposure = [service('xerv', 'LoadBalancer')];
    expect((await judge({ 'services.loadbalancers': '0' }, {}, exposure))?.status).toBe('fail');
    expect((await judge({ 'services.nodeports': '0' }, {}, exposure))?.status).toBe('fail');
    const hard = { 'count/networkpolicies.networking.k8s.io': '0' };
    expect((await judge(hard, {}, [policy]))?.evidence).toEqual([
      'ResourceQuota team: count/networkpolicies.networking.k8s.io: 1 needed, 0 left',
    ]);
  });

  test('counts only the new objects of an upgrade', async () => {
    const used = { services: '1' };
    expect((await judge({ services: '2' }, used, undefined, ['xerv']))?.status).toBe('pass');
    const more = [service('xerv'), service('xerv-headless'), service('xerv-metrics')];
    expect((await judge({ services: '2' }, used, more, ['xerv']))?.evidence).toEqual([
      'ResourceQuota team: services: 2 needed, 1 left',
    ]);
    // A quota below the current usage does not matter if nothing is added.
    expect(
      (
        await judge(
          { services: '1' },
          { services: '3' },
          more,
          more.map(({ metadata }) => metadata.name),
        )
      )?.status,
    ).toBe('pass');
  });

  test('counts the Secret of helm’s next release record', async () => {
    const used = { 'count/secrets': '2' };
    expect((await judge({ 'count/secrets': '3' }, used))?.status).toBe('pass');
    expect((await judge({ 'count/secrets': '2' }, used))?.evidence).toEqual([
      'ResourceQuota team: count/secrets: 1 needed, 0 left',
    ]);
  });

  test('ignores objects in other namespaces', async () => {
    const there = { ...service('xerv').metadata, namespace: 'monitoring' };
    const objects = [service('a'), { ...service('b'), metadata: there }];
    expect((await judge({ services: '1' }, {}, objects))?.status).toBe('pass');
  });
});

describe('XV-104: the dry run’s pod in addition to the running ones', () => {
  const judge = async (
    workload: WorkloadOptions,
    replicas: number,
    { restarts = true, message = 'requested: pods=1, used: pods=1, limited: pods=1' } = {},
  ) =>
    (
      await runCheck('XV-104', {
        live: {},
        objects: [makeWorkload(workload)],
        facts: {
          quotas: [],
          dryRun: [
            { ...refused('Pod/xerv-*', 'quota'), message: `exceeded quota: team, ${message}` },
          ],
          rollouts: { [`${workload.kind ?? 'Deployment'}/xerv`]: { replicas, restarts } },
        },
      })
    )[0]?.status;
  const rolling = { spec: { strategy: {} } };
  const set = { kind: 'StatefulSet' } as const;

  test('is ignored if no pod is replaced, or an old one stops first', async () => {
    expect(await judge(rolling, 1, { restarts: false })).toBe('pass');
    expect(await judge(set, 1)).toBe('pass');
    expect(await judge({}, 1)).toBe('pass');
  });
  test('counts if it starts first, if replicas are added, or if it alone is too large', async () => {
    expect(await judge(rolling, 1)).toBe('fail');
    expect(await judge({ ...set, replicas: 2 }, 1)).toBe('fail');
    expect(await judge(set, 0)).toBe('fail');
    const message =
      'requested: limits.cpu=2,pods=1, used: limits.cpu=500m,pods=1, limited: limits.cpu=1,pods=9';
    expect(await judge(set, 1, { message })).toBe('fail');
    expect(await judge(set, 1, { message: 'in words of its own' })).toBe('fail');
  });
});

test.each([
  ['pods "xerv-" is forbidden: no PriorityClass with name nope was found', 'PriorityClass nope'],
  ['pods "x" is forbidden: pod rejected: RuntimeClass "nope" not found', 'RuntimeClass nope'],
])('XV-102 reports a missing class as missing: %s', async (message, what) => {
  const dryRun = [{ ...refused('Pod/xerv-*', 'admission'), message }];
  expect(await runCheck('XV-102', { facts: { dryRun } })).toMatchObject([
    {
      status: 'fail',
      message: `Pod/xerv-*: there is no ${what}.`,
      remedies: [{ command: expect.stringMatching(/^kubectl get \w+class$/) }],
    },
  ]);
});

test('XV-102: a pod refused with another ServiceAccount is unknown', async () => {
  const dryRun = [{ ...refused('Pod/xerv-*', 'policy'), outcome: 'unknown' as const }];
  expect(await runCheck('XV-102', { facts: { dryRun } })).toMatchObject([
    { status: 'unknown', message: expect.stringContaining('refused with a substitute') },
  ]);
});
