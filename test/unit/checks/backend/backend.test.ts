import { describe, expect, test } from 'vitest';
import type { Tree } from '../../../../src/values/tree.ts';
import { fix, runCheck, statusesOf } from '../../../support/check-input.ts';
import { expectStatuses, type Row } from '../../../support/check-table.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

const backend = (name: string, more: Tree = {}): Tree => ({ dispatch: { backend: name }, ...more });
const nats = (url: string): Tree => ({ dispatch: { backend: 'nats', nats: { url } } });
const keda = (more: Tree): Tree => ({ keda: { enabled: true, ...more } });

const table: readonly Row[] = [
  ['XV-203', 'one replica', {}, ['pass']],
  ['XV-203', 'three replicas', { values: { replicaCount: 3 } }, ['fail']],
  ['XV-203', 'an autoscaler', { values: { autoscaling: { enabled: true } } }, ['fail']],
  ['XV-203', 'KEDA', { values: keda({ minReplicaCount: 1 }) }, ['fail']],
  [
    'XV-203',
    'an autoscaler that stays at one',
    { values: { autoscaling: { enabled: true, maxReplicas: 1 } } },
    ['pass'],
  ],
  ['XV-203', 'another backend', { values: backend('redis', { replicaCount: 3 }) }, []],
  ['XV-204', 'KEDA scales to zero', { values: keda({ minReplicaCount: 0 }) }, ['fail']],
  ['XV-204', 'KEDA keeps one replica', { values: keda({ minReplicaCount: 1 }) }, ['pass']],
  ['XV-204', 'without KEDA', {}, []],
  ['XV-204', 'another backend', { values: { ...keda({}), ...backend('redis') } }, []],
  ['XV-205', 'one replica', { values: backend('raft') }, ['warn']],
  ['XV-205', 'two replicas', { values: backend('raft', { replicaCount: 2 }) }, ['fail']],
  ['XV-205', 'three replicas', { values: backend('raft', { replicaCount: 3 }) }, ['pass']],
  ['XV-205', 'four replicas', { values: backend('raft', { replicaCount: 4 }) }, ['warn']],
  ['XV-205', 'zero replicas', { values: backend('raft', { replicaCount: 0 }) }, ['pass']],
  ['XV-206', 'raft stays raft', { live: backend('raft'), values: backend('raft') }, ['pass']],
  ['XV-206', 'from raft to Redis', { live: backend('raft'), values: backend('redis') }, ['warn']],
  ['XV-206', 'from the default', { live: {}, values: backend('raft') }, ['warn']],
  ['XV-206', 'a first install', { values: backend('raft') }, []],
  [
    'XV-207',
    'a harmless variable',
    { values: { extraEnv: [{ name: 'LEVEL', value: 'x' }] } },
    ['pass'],
  ],
  [
    'XV-207',
    'a password in a variable',
    { values: { extraEnv: [{ name: 'DB_PASSWORD', value: 'canary' }] } },
    ['warn'],
  ],
  ['XV-208', 'private authority', { values: nats('tls://nats:4222') }, ['warn']],
  ['XV-208', 'a scheme that XERV does not support', { values: nats('wss://nats') }, []],
  ['XV-208', 'NATS without TLS', { values: nats('nats://nats:4222') }, []],
  [
    'XV-208',
    'a mounted authority',
    {
      values: { ...nats('tls://nats:4222'), extraEnv: [{ name: 'SSL_CERT_FILE', value: '/ca' }] },
    },
    ['pass'],
  ],
  [
    'XV-208',
    'a folder of them mounted',
    {
      values: { ...nats('tls://nats:4222'), extraEnv: [{ name: 'SSL_CERT_DIR', value: '/ca' }] },
    },
    ['pass'],
  ],
  ['XV-209', 'a first install', { values: backend('raft', { replicaCount: 5 }) }, []],
  ['XV-209', 'another backend', { live: {}, values: backend('redis', { replicaCount: 5 }) }, []],
  ['XV-210', 'the public image', { values: backend('raft') }, ['warn']],
  [
    'XV-210',
    'a custom image, built from the same source',
    { values: backend('raft', { image: { repository: 'a/b', tag: 'with-raft' } }) },
    ['warn'],
  ],
  ['XV-210', 'the memory backend', {}, []],
];

expectStatuses(table);

describe('fixes', () => {
  test.each([
    ['XV-203', { replicaCount: 3 }],
    ['XV-203', { autoscaling: { enabled: true } }],
    ['XV-204', keda({ minReplicaCount: 0 })],
    ['XV-205', backend('raft', { replicaCount: 2 })],
    ['XV-205', backend('raft', { replicaCount: 4 })],
  ] as const)('%s has no complaint after its fix (row %$)', async (id, values) => {
    const fixed = fix((await runCheck(id, { values }))[0], values as Tree);
    expect(await statusesOf(id, { values: fixed })).toEqual(['pass']);
  });
});

describe('what several pods offer today', () => {
  test.each([
    [backend('raft', { replicaCount: 5 }), /^Each pod has its own queue and pipelines\. .* raft /],
    [backend('redis', { replicaCount: 1 }), /^The queue is in the pod\. .* Redis /],
    [backend('raft', { image: { tag: '0.1.1' } }), /may ignore raft .* Read its release notes/],
  ])('XV-210 gives no advice against the choice of %j', async (values, message) => {
    const [result] = await runCheck('XV-210', { values });
    expect(result?.message).toMatch(message);
    expect(result?.remedies).toBeUndefined();
  });

  test('KEDA sees no work, and can scale on CPU usage', async () => {
    const values = { ...backend('redis'), ...keda({ minReplicaCount: 1 }) };
    const [result] = await runCheck('XV-210', { values });
    expect(result?.message).toMatch(/reports no work to KEDA, so one replica stays/);
    const [fixed] = await runCheck('XV-210', { values: fix(result, values as Tree) });
    expect(fixed?.status).toBe('warn');
    expect(fixed?.message).not.toMatch(/KEDA/);
  });
});

test('a password is never quoted', async () => {
  const values = { extraEnv: [{ name: 'API_TOKEN', value: 'canary' }] };
  const [result] = await runCheck('XV-207', { values });
  expectNoSecret(result, 'canary');
  expect(result?.evidence).toEqual(['extraEnv[0].value (API_TOKEN)']);
});

test.each([3, 5])(
  'XV-205 promises no fault tolerance for %i raft replicas',
  async (replicaCount) => {
    expect(
      (await runCheck('XV-205', { values: backend('raft', { replicaCount }) }))[0]?.message,
    ).toBe(`There are ${replicaCount} raft replicas.`);
  },
);

test('suggests odd numbers', async () => {
  const [result] = await runCheck('XV-205', { values: backend('raft', { replicaCount: 4 }) });
  expect(result).toMatchObject({
    message: '4 raft replicas are an even number, which only adds cost.',
    remedies: [
      { text: 'Run 5 replicas.', changes: [{ path: ['replicaCount'], value: 5 }] },
      { text: 'Or 3.', changes: [{ path: ['replicaCount'], value: 3 }] },
    ],
  });
});

test('suggests no number that removes a running member', async () => {
  const four = backend('raft', { replicaCount: 4 });
  const [result] = await runCheck('XV-205', { values: four, live: four });
  expect(result?.remedies).toMatchObject([{ text: 'Run 5 replicas.' }]);
});

describe('XV-209: members of a live raft cluster', () => {
  const change = async (before: number, after: number, claims: readonly string[] = []) =>
    await runCheck('XV-209', {
      live: backend('raft'),
      values: backend('raft', { replicaCount: after }),
      facts: {
        workload: {
          kind: 'StatefulSet',
          name: 'xerv',
          replicas: before,
          readyReplicas: before,
          podManagementPolicy: 'Parallel',
          claimTemplates: [],
        },
        claims: claims.map((name) => ({
          name,
          phase: 'Bound',
          storageClass: '',
          size: '1Gi',
          accessModes: [],
          zones: [],
          hosts: [],
        })),
      },
    });

  test.each([
    [3, 3, 'pass'],
    [0, 3, 'pass'],
    [3, 4, 'pass'],
    [3, 7, 'pass'],
    [3, 2, 'warn'],
    [5, 3, 'warn'],
  ])('%i to %i: %s', async (before, after, status) => {
    expect((await change(before, after)).map((result) => result.status)).toEqual([status]);
  });

  test('suggests deleting leftover PVCs before raft grows', async () => {
    expect((await change(5, 3))[0]?.remedies?.at(-1)?.command).toMatch(
      /^kubectl .*delete pvc data-xerv-3 data-xerv-4$/,
    );
    const left = ['data-xerv-0', 'data-xerv-3', 'data-other-4'];
    expect(await change(3, 5, left)).toMatchObject([
      { status: 'pass', message: 'Raft grows from 3 to 5 members.' },
      {
        status: 'warn',
        message: 'New members would start with the data of earlier ones.',
        remedies: [{ command: expect.stringMatching(/delete pvc data-xerv-3$/) }],
      },
    ]);
    expect((await change(3, 4, ['data-xerv-3'])).map(({ status }) => status)).toEqual([
      'pass',
      'warn',
    ]);
  });

  test('keeps the PVCs of a cluster that is scaled to zero', async () => {
    const all = ['data-xerv-0', 'data-xerv-1', 'data-xerv-2'];
    expect(await change(0, 3, all)).toMatchObject([{ status: 'pass' }]);
    expect(await change(3, 0, all)).toMatchObject([{ status: 'warn' }]);
    expect(JSON.stringify([await change(0, 3, all), await change(3, 0, all)])).not.toContain(
      'delete pvc',
    );
  });

  test('suggests no smaller step if only one member leaves', async () => {
    expect((await change(3, 2))[0]?.remedies?.map(({ changes }) => changes)).toEqual([undefined]);
  });

  test('is unknown if the workload cannot be read', async () => {
    const values = backend('raft', { replicaCount: 5 });
    expect(await statusesOf('XV-209', { live: values, values, unknown: ['workload'] })).toEqual([
      'unknown',
    ]);
  });
});

test('XV-206 mentions queued work once, and data only if there is a volume', async () => {
  const from = async (name: string) =>
    JSON.stringify(await runCheck('XV-206', { live: backend(name), values: backend('nats') }));
  const redis = await from('redis');
  expect(redis.match(/queued work/gi)).toHaveLength(1);
  expect(redis).not.toMatch(/PVC|back up/i);
  expect(await from('raft')).toMatch(/back up.*volumes\.md#backing-up-a-volume/i);
});
