import { describe, expect, test } from 'vitest';
import type { Tree } from '../../../../src/values/tree.ts';
import {
  hpaValues as hpa,
  kedaValues as keda,
  bareObject as object,
  redisValues as redis,
  scaledBy,
} from '../../../support/check-facts.ts';
import {
  type CheckSituation,
  fix,
  type KnownFacts,
  runCheck,
  statusesOf,
} from '../../../support/check-input.ts';
import { expectFixWorks, expectStatuses, type Row } from '../../../support/check-table.ts';
import type { FactValue } from '../../../support/reads.ts';
import { makeNamespaceFact, makeWorkload } from '../../../support/workloads.ts';

const range = { minReplicas: 2, maxReplicas: 4 };
const raft = (more: Tree): Tree => ({ dispatch: { backend: 'raft' }, ...more });

const toZero = keda({ minReplicaCount: 0 });

const scaled = (minReplicaCount: number, ...types: string[]) =>
  scaledBy('ScaledObject', { minReplicaCount, triggers: types.map((type) => ({ type })) });

interface Pod {
  readonly values?: Tree;
  readonly limits?: Record<string, string>;
  readonly range?: Partial<FactValue<'limitRanges'>[number]['limits'][number]>;
  readonly beside?: object;
  readonly before?: object;
}
/** A pod whose server requests this, as XV-404 looks at it. */
const requesting = (
  requests: Record<string, string>,
  { values = hpa(), limits = {}, range, beside, before }: Pod = {},
): CheckSituation => ({
  values,
  objects: [
    makeWorkload({
      pod: {
        containers: [
          { name: 'xerv', resources: { requests, limits } },
          ...(beside ? [beside] : []),
        ],
        ...(before ? { initContainers: [before] } : {}),
      },
    }),
  ],
  facts: {
    namespace: makeNamespaceFact(),
    limitRanges: range
      ? [
          {
            name: 'bounds',
            limits: [
              {
                type: 'Container',
                min: {},
                max: {},
                default: {},
                defaultRequest: {},
                maxLimitRequestRatio: {},
                ...range,
              },
            ],
          },
        ]
      : [],
  },
});
const hpaOn = (type: string) =>
  hpa({
    targetCPUUtilizationPercentage: '',
    customMetrics: [{ type: 'Resource', resource: { name: 'memory', target: { type } } }],
  });
const meshFacts: KnownFacts = { namespace: makeNamespaceFact(), limitRanges: [] };
const meshed = (proxyRequests: Record<string, string>): CheckSituation => ({
  values: hpa({}, { serviceMesh: { enabled: true, provider: 'linkerd' } }),
  objects: [makeWorkload({ podAnnotations: { 'linkerd.io/inject': 'enabled' } })],
  facts: {
    ...meshFacts,
    linkerd: {
      served: true,
      controllers: [],
      clusterDomain: 'cluster.local',
      opaquePorts: '',
      defaultInboundPolicy: '',
      proxyRequests,
      cni: false,
      injectsNamespace: false,
    },
  },
});

const table: readonly Row[] = [
  ['XV-401', 'no autoscaler', { values: raft({}) }, ['pass']],
  ['XV-401', 'KEDA', { values: raft({ keda: { enabled: true } }) }, ['fail']],
  ['XV-401', 'HPA', { values: raft({ autoscaling: { enabled: true } }) }, ['fail']],
  ['XV-403', 'the default range', { values: hpa() }, ['pass']],
  ['XV-403', 'minimum 5, maximum 3', { values: hpa({ minReplicas: 5, maxReplicas: 3 }) }, ['fail']],
  ['XV-403', 'KEDA’s minimum is too high', { values: keda({ minReplicaCount: 11 }) }, ['fail']],
  [
    'XV-403',
    'replicaCount is above the range',
    { values: hpa({}, { replicaCount: 20 }) },
    ['warn'],
  ],
  [
    'XV-403',
    'replicaCount is below the range',
    { values: hpa(range, { replicaCount: 1 }) },
    ['warn'],
  ],
  ['XV-403', 'a count at its lower end', { values: hpa(range, { replicaCount: 2 }) }, ['pass']],
  ['XV-403', 'a count at its upper end', { values: hpa(range, { replicaCount: 4 }) }, ['pass']],
  ['XV-403', 'always the same number', { values: hpa({ ...range, minReplicas: 4 }) }, ['pass']],
  ['XV-403', 'nothing scales', { values: redis() }, []],
  ['XV-404', 'a CPU request', requesting({ cpu: '100m' }), ['pass']],
  ['XV-404', 'no CPU request', requesting({}), ['fail']],
  ['XV-404', 'nothing is not enough', requesting({ cpu: '0' }), ['fail']],
  ['XV-404', 'what is limited is requested', requesting({}, { limits: { cpu: '1' } }), ['pass']],
  [
    'XV-404',
    'a LimitRange sets the default',
    requesting({}, { range: { defaultRequest: { cpu: '50m' } } }),
    ['pass'],
  ],
  [
    'XV-404',
    'a container beside it does not',
    requesting({ cpu: '1' }, { beside: { name: 'log', resources: {} } }),
    ['fail'],
  ],
  [
    'XV-404',
    'one that is gone does not count',
    requesting({ cpu: '1' }, { before: { name: 'wait', resources: {} } }),
    ['pass'],
  ],
  [
    'XV-404',
    'KEDA on memory',
    requesting({ cpu: '1' }, { values: keda({ triggers: { memory: { enabled: true } } }) }),
    ['fail'],
  ],
  [
    'XV-404',
    'KEDA, among extraTriggers',
    requesting(
      { cpu: '1' },
      { values: keda({ extraTriggers: [{ type: 'memory', metadata: {} }] }) },
    ),
    ['fail'],
  ],
  [
    'XV-404',
    'KEDA, a fixed amount',
    {
      values: keda({
        extraTriggers: [{ type: 'memory', metricType: 'AverageValue', metadata: {} }],
      }),
      objects: [makeWorkload({ requests: {} })],
    },
    ['pass'],
  ],
  ['XV-404', 'metrics of its own', requesting({}, { values: hpaOn('Utilization') }), ['fail']],
  [
    'XV-404',
    'a fixed amount',
    { values: hpaOn('AverageValue'), objects: [makeWorkload({ requests: {} })] },
    ['pass'],
  ],
  ['XV-404', 'the proxy of Linkerd does not', meshed({}), ['fail']],
  ['XV-404', 'the proxy of Linkerd does', meshed({ cpu: '100m' }), ['pass']],
  [
    'XV-404',
    'nobody may see what the proxy requests',
    { ...meshed({}), facts: meshFacts, unknown: ['linkerd'] },
    ['unknown'],
  ],
  [
    'XV-404',
    'what is not scaled on need not be requested',
    {
      values: hpa({ targetCPUUtilizationPercentage: null, targetMemoryUtilizationPercentage: 0 }),
      objects: [makeWorkload({ requests: {} })],
    },
    ['pass'],
  ],
  ['XV-407', 'it can wake from zero', { values: toZero, objects: scaled(0) }, ['pass']],
  ['XV-407', 'would not wake', { values: toZero, objects: scaled(1) }, ['warn']],
  ['XV-407', 'one stays by default', { values: keda() }, []],
  ['XV-408', 'KEDA scales to zero', { values: keda(), objects: scaled(0) }, ['warn']],
  [
    'XV-408',
    'to zero while idle',
    {
      values: keda({ minReplicaCount: 2, idleReplicaCount: 0 }),
      objects: scaledBy('ScaledObject', { minReplicaCount: 2, idleReplicaCount: 0 }),
    },
    ['warn'],
  ],
  [
    'XV-408',
    'only a worker scales to zero',
    {
      values: keda(),
      objects: [
        object('ScaledObject', { scaleTargetRef: { name: 'worker' }, minReplicaCount: 0 }),
        ...scaled(1),
      ],
    },
    ['pass'],
  ],
  ['XV-408', 'KEDA keeps one replica', { values: keda(), objects: scaled(1) }, ['pass']],
  ['XV-411', 'the default fallback', { values: keda() }, ['pass']],
  [
    'XV-411',
    'a fallback of 11 replicas',
    { values: keda({ fallback: { replicas: 11 } }) },
    ['fail'],
  ],
  [
    'XV-411',
    'on CPU alone',
    { values: keda({ fallback: { enabled: true } }), objects: scaled(1, 'cpu', 'memory') },
    ['fail'],
  ],
  ['XV-411', 'on CPU alone, by default', { values: keda(), objects: scaled(1, 'cpu') }, ['pass']],
  [
    'XV-411',
    'on CPU and another',
    { values: keda({ fallback: { enabled: true } }), objects: scaled(1, 'cpu', 'redis') },
    ['pass'],
  ],
  [
    'XV-411',
    'the fallback is off',
    { values: keda({ fallback: { enabled: false, replicas: 11 } }) },
    [],
  ],
];

expectStatuses(table);

test('lists the exposures without a backend', async () => {
  const objects = [
    ...scaled(0),
    object('Ingress', { defaultBackend: { service: { name: 'xerv' } } }),
    object('Service', { type: 'NodePort' }),
    object('Service', { type: 'ClusterIP' }),
  ];
  expect((await runCheck('XV-408', { values: keda(), objects }))[0]?.evidence).toEqual([
    'keda.minReplicaCount: 0',
    'Ingress xerv would have no backend',
    'Service xerv would have no backend',
  ]);
});

test.each([
  ['cpu', '100m'],
  ['memory', '256Mi'],
])('XV-404 offers to request %s: %s', async (resource, value) => {
  const situation = requesting(
    {},
    { values: keda({ triggers: { [resource]: { enabled: true } } }) },
  );
  expect((await runCheck('XV-404', situation))[0]?.remedies?.[0]?.changes).toEqual([
    { path: ['resources', 'requests', resource], value },
  ]);
});

describe('fixes', () => {
  test.each([
    ['XV-407', toZero],
    ['XV-411', keda({ fallback: { enabled: true } })],
  ] as const)('%s, on CPU alone, has no further findings', async (id, values) => {
    const objects = scaled(1, 'cpu');
    const fixed = fix((await runCheck(id, { values, objects }))[0], values);
    expect(await statusesOf(id, { values: fixed, objects })).toEqual([]);
  });
  test.each([
    ['XV-401', raft({ keda: { enabled: true }, autoscaling: { enabled: true } })],
    ['XV-403', hpa({ minReplicas: 5, maxReplicas: 3 })],
    ['XV-403', hpa({}, { replicaCount: 20 })],
    ['XV-404', hpa({}, { resources: { requests: { cpu: null }, limits: { cpu: null } } })],
    ['XV-411', keda({ fallback: { replicas: 11 } })],
  ] as const)('%s has no complaint after its fix (row %$)', async (id, values) => {
    const namespace = { exists: true, terminating: false, conditions: [], labels: {} };
    const facts = { namespace, limitRanges: [] };
    await expectFixWorks(id, { values, facts });
  });
});
