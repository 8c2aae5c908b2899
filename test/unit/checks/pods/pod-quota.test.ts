import { describe, expect, test } from 'vitest';
import type { Tree } from '../../../../src/values/tree.ts';
import { fix, runCheck } from '../../../support/check-input.ts';
import {
  type Amounts,
  fixed,
  half,
  judge,
  quota,
  range,
  type Situation,
  scope,
} from '../../../support/limit-situations.ts';
import {
  allNodes,
  makeNamespaceFact,
  makeNode,
  makeWorkload,
  type WorkloadOptions,
} from '../../../support/workloads.ts';

const liveWorkload = {
  kind: 'StatefulSet',
  name: 'xerv',
  replicas: 3,
  readyReplicas: 3,
  podManagementPolicy: 'Parallel',
  claimTemplates: [],
};

describe('XV-802: the quota', () => {
  const three = { ...half, replicas: 3 };
  test.each<[string, Situation, string]>([
    ['no quota', {}, 'pass'],
    ['room', { quotas: [quota({ 'requests.cpu': '2', pods: '5' })], workload: three }, 'pass'],
    ['too little CPU', { quotas: [quota({ 'requests.cpu': '1' })], workload: three }, 'fail'],
    ['used up', { quotas: [quota({ cpu: '2' }, { cpu: '1' })], workload: three }, 'fail'],
    ['limits', { quotas: [quota({ 'limits.memory': '2Gi' })], workload: three }, 'fail'],
    ['too few pods', { quotas: [quota({ pods: '2' })], workload: three }, 'fail'],
    [
      'just room',
      { quotas: [quota({ 'requests.cpu': '1500m', pods: '3' })], workload: three },
      'pass',
    ],
    ...(
      [
        [scope('Terminating'), {}, 'pass'],
        [scope('NotTerminating'), {}, 'fail'],
        [scope('BestEffort'), {}, 'pass'],
        [scope('NotBestEffort'), {}, 'fail'],
        [scope('PriorityClass', 'In', 'high'), { pod: { priorityClassName: 'high' } }, 'fail'],
        [scope('PriorityClass', 'In', 'high'), { pod: { priorityClassName: 'low' } }, 'pass'],
        [scope('PriorityClass', 'NotIn', 'high'), { pod: { priorityClassName: 'low' } }, 'fail'],
        [scope('PriorityClass', 'In', 'high'), {}, 'pass'],
        [scope('CrossNamespacePodAffinity'), {}, 'pass'],
      ] as const
    ).map(([one, workload, status]): [string, Situation, string] => [
      `of pods with ${one.scope} ${one.operator} ${one.values}, ${JSON.stringify(workload)}`,
      { quotas: [quota({ pods: '0' }, {}, one)], workload: { ...half, ...workload } },
      status,
    ]),
    [
      'a BestEffort quota with BestEffort pods',
      {
        quotas: [quota({ pods: '0' }, {}, scope('BestEffort'))],
        workload: { requests: {}, limits: {} },
      },
      'fail',
    ],
    [
      'a container without the resource',
      { quotas: [quota({ 'limits.cpu': '9' })], workload: { requests: { cpu: '1' } } },
      'fail',
    ],
    [
      'a LimitRange sets the default',
      {
        quotas: [quota({ 'limits.cpu': '9' })],
        ranges: [range('Container', { default: { cpu: '1' } })],
        workload: { requests: { cpu: '1' } },
      },
      'pass',
    ],
    [
      'no room for an upgrade’s extra pod',
      { quotas: [quota({ pods: '1' })], workload: { ...half, spec: { strategy: {} } } },
      'warn',
    ],
  ])('gives $2: %s', async (_, situation, status) => {
    expect((await judge('XV-802', situation))?.status).toBe(status);
  });

  test('counts running pods only once', async () => {
    const live = liveWorkload;
    const quotas = [quota({ cpu: '1500m', pods: '3' }, { cpu: '1500m', pods: '3' })];
    const workload = { ...three, kind: 'StatefulSet' as const };
    expect((await judge('XV-802', { quotas, workload, live }))?.status).toBe('pass');
    expect(
      (await judge('XV-802', { quotas, workload: { ...workload, replicas: 4 }, live }))?.status,
    ).toBe('fail');
  });

  test.each([
    [1, 'pass'],
    [0, 'fail'],
  ])('counts %i running canary pods only once, and gives %s', async (replicas, status) => {
    const stable = makeWorkload({ kind: 'StatefulSet', replicas: 3 });
    const canary = makeWorkload({ ...half });
    const objects = [stable, { ...canary, metadata: { ...canary.metadata, name: 'xerv-canary' } }];
    const [result] = await runCheck('XV-802', {
      live: {},
      objects,
      facts: {
        // Somebody else uses the part of the quota that the canary does not.
        quotas: [quota({ pods: '4' }, { pods: '4' })],
        limitRanges: [],
        namespace: makeNamespaceFact(),
        workload: liveWorkload,
        nodes: allNodes(makeNode('n1')),
        rollouts: { 'Deployment/xerv-canary': { replicas, restarts: false } },
      },
    });
    expect(result?.status).toBe(status);
  });

  test.each([
    ['whose template changes', { 'Deployment/xerv': { replicas: 1, restarts: true } }, 'fail'],
    ['whose template stays', { 'Deployment/xerv': { replicas: 1, restarts: false } }, 'pass'],
    ['of which nobody can tell', {}, 'fail'],
    ['where nobody looked', undefined, 'fail'],
  ])('gives $2 for an upgrade of a Deployment %s', async (_, rollouts, status) => {
    const situation = {
      quotas: [quota({ pods: '1' }, { pods: '1' })],
      workload: { ...half, spec: { strategy: {} } },
      live: { ...liveWorkload, kind: 'Deployment', replicas: 1, readyReplicas: 1 },
      ...(rollouts ? { rollouts } : {}),
    };
    expect((await judge('XV-802', situation))?.status).toBe(status);
  });

  test('a RuntimeClass may add overhead', async () => {
    const workload = { ...half, pod: { runtimeClassName: 'sandbox' } };
    const quotas = [quota({ 'requests.cpu': '1' })];
    expect(await judge('XV-802', { quotas, workload })).toMatchObject({
      status: 'unknown',
      evidence: ['xerv: runtimeClassName sandbox'],
    });
  });

  test('shows what is needed and what is left', async () => {
    const quotas = [quota({ 'requests.memory': '2Gi' }, { 'requests.memory': '1Gi' })];
    expect((await judge('XV-802', { quotas, workload: three }))?.evidence).toEqual([
      'ResourceQuota team: requests.memory: 1536Mi needed, 1Gi left',
    ]);
  });

  test.each<[string, Amounts, WorkloadOptions, Tree]>([
    ['fewer replicas', { pods: '2' }, three, { replicaCount: 3 }],
    ['smaller requests', { 'requests.cpu': '300m', 'limits.cpu': '600m' }, half, {}],
    ['a limit below the request', { 'limits.cpu': '200m' }, half, {}],
    ['what nobody said', { 'limits.cpu': '9', 'requests.memory': '9Gi' }, { requests: {} }, {}],
  ])('the suggested fix works: %s', async (_, hard, workload, values) => {
    const quotas = [quota(hard)];
    const result = await judge('XV-802', { quotas, workload, values });
    expect(result?.status).toBe('fail');
    expect((await judge('XV-802', { quotas, workload: fixed(workload, result) }))?.status).toBe(
      'pass',
    );
  });

  test.each([
    ['redis', '4', 4],
    ['redis', '1', 1],
    ['raft', '4', 3],
    ['raft', '2', 1],
  ])('the most replicas that fit, of %s in %s places: %i', async (backend, pods, replicaCount) => {
    const result = await judge('XV-802', {
      quotas: [quota({ pods })],
      workload: { ...half, replicas: 5 },
      values: { dispatch: { backend }, replicaCount: 5 },
    });
    expect(result?.remedies?.[0]?.changes).toEqual([
      { path: ['replicaCount'], value: replicaCount },
    ]);
  });

  test('suggests no replica count if none fits or an autoscaler sets it', async () => {
    const workload = { ...half, replicas: 5 };
    for (const [pods, replicaCount] of [
      ['0', 5],
      ['4', 1],
    ] as const) {
      const result = await judge('XV-802', {
        quotas: [quota({ pods })],
        workload,
        values: { replicaCount },
      });
      expect(result?.remedies?.flatMap(({ changes = [] }) => changes)).toEqual([]);
    }
  });
});

describe('XV-802: the extra pods of a rolling update', () => {
  interface Update {
    readonly replicas: number;
    readonly room: number;
    /** The replicas before the update. */
    readonly running?: number;
    readonly pods?: number;
    readonly restarts?: boolean;
    readonly strategy?: Tree;
    readonly maxReplicas?: number;
    readonly isInstall?: boolean;
  }

  function judgeUpdate({ replicas, room, maxReplicas, isInstall, ...update }: Update) {
    const { running = isInstall ? 0 : replicas, restarts = true, strategy = {} } = update;
    const { pods = running } = update;
    const autoscaler = {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'xerv', labels: {}, annotations: {} },
      spec: { scaleTargetRef: { name: 'xerv' }, minReplicas: replicas, maxReplicas },
    };
    return runCheck('XV-802', {
      ...(!isInstall && { live: {} }),
      values: { replicaCount: replicas },
      objects: [
        makeWorkload({ ...half, replicas, spec: { strategy } }),
        ...(maxReplicas ? [autoscaler] : []),
      ],
      facts: {
        quotas: [quota({ pods: `${room}` }, { pods: `${pods}` })],
        limitRanges: [],
        namespace: makeNamespaceFact(),
        ...(!isInstall && {
          workload: { ...liveWorkload, kind: 'Deployment', replicas: running },
          nodes: allNodes(makeNode('n1')),
          rollouts: {
            'Deployment/xerv': {
              replicas: running,
              restarts,
              pods: { cleared: [], others: Array(pods).fill({}) },
            },
          },
        }),
      },
    });
  }
  const surge = (maxSurge: number | string) => ({ rollingUpdate: { maxSurge } });

  test.each<[Update, string]>([
    [{ replicas: 10, room: 12 }, 'warn'],
    [{ replicas: 10, room: 13 }, 'pass'],
    [{ replicas: 10, room: 13, pods: 13 }, 'pass'],
    [{ replicas: 10, room: 12, pods: 12 }, 'warn'],
    [{ replicas: 4, room: 4 }, 'warn'],
    [{ replicas: 3, room: 3 }, 'fail'],
    [{ replicas: 3, room: 4 }, 'pass'],
    [{ replicas: 3, room: 4, strategy: surge(2) }, 'warn'],
    [{ replicas: 2, room: 4, strategy: surge(5) }, 'pass'],
    [{ replicas: 10, room: 10, strategy: surge('0%') }, 'pass'],
    [{ replicas: 10, room: 10, strategy: { type: 'Recreate' } }, 'pass'],
    [{ replicas: 10, room: 10, restarts: false }, 'pass'],
    [{ replicas: 10, room: 10, running: 0 }, 'pass'],
    [{ replicas: 4, room: 10, running: 10 }, 'pass'],
    [{ replicas: 10, room: 12, isInstall: true }, 'warn'],
    [{ replicas: 10, room: 13, isInstall: true }, 'pass'],
    [{ replicas: 2, maxReplicas: 10, room: 10, running: 8 }, 'pass'],
    [{ replicas: 2, maxReplicas: 10, room: 10, running: 9 }, 'warn'],
    [{ replicas: 2, maxReplicas: 20, room: 10, running: 9 }, 'warn,warn'],
  ])('%j gives %s', async (update, statuses) => {
    expect((await judgeUpdate(update)).map(({ status }) => status).join()).toBe(statuses);
  });

  test.each([12, 8])('the fix for 10 replicas in %i places leaves no warning', async (room) => {
    const update = { replicas: 10, running: 8, room };
    const [result] = await judgeUpdate(update);
    const { replicaCount = 10, updateStrategy } = fix(result, {});
    const changed = { replicas: Number(replicaCount), strategy: updateStrategy as Tree };
    expect(await judgeUpdate({ ...update, ...changed })).toMatchObject([{ status: 'pass' }]);
  });

  test.each<[Update, boolean]>([
    [{ replicas: 1, room: 1 }, true],
    [{ replicas: 2, room: 1, running: 1 }, true],
    [{ replicas: 2, room: 2 }, false],
  ])('the fix for %j names a downtime: %s', async (update, isDown) => {
    const [result] = await judgeUpdate(update);
    expect(result?.remedies?.[0]?.text.includes('XERV is down meanwhile')).toBe(isDown);
  });
});
