import { describe, expect, test } from 'vitest';
import type { CheckId } from '../../../../src/checks/types.ts';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { type CheckSituation, runCheck } from '../../../support/check-input.ts';
import { expectFixWorks, expectStatuses, type Row } from '../../../support/check-table.ts';

const vpa = (more: Tree = {}, rest: Tree = {}): Tree => ({
  vpa: { enabled: true, ...more },
  ...rest,
});
const part = (name: string, ready = 1, version = '1.7.1') => ({
  namespace: 'kube-system',
  name,
  image: '',
  version,
  wanted: 1,
  ready,
});
const whole = {
  served: true,
  recommender: part('vpa-recommender'),
  updater: part('vpa-updater'),
  admission: part('vpa-admission-controller'),
};
const parts = (more: Partial<{ [Key in keyof typeof whole]: (typeof whole)[Key] | null }>) => ({
  vpa: { ...whole, ...more } as typeof whole,
});
const nothing = parts({ recommender: null, updater: null, admission: null });
const server = (minor: number, distribution = '') => ({
  server: { gitVersion: `v1.${minor}.0`, minor, distribution },
});
const modern = { ...server(36), vpa: whole };
const old = { ...server(36), ...parts({ recommender: part('vpa-recommender', 1, '1.4.0') }) };
const three = { replicaCount: 3, dispatch: { backend: 'redis', redis: { url: 'redis://r:6379' } } };
const raft = { replicaCount: 3, dispatch: { backend: 'raft' } };
const claim = (mode: string): ManifestObject => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'xerv-data', labels: {}, annotations: {} },
  spec: { accessModes: [mode] },
});
const hpa = { ...three, autoscaling: { enabled: true } };
const policies = (...controlledResources: string[]) => ({
  containerPolicies: [{ containerName: '*', controlledResources }],
});

const onMemory: Tree = {
  autoscaling: {
    enabled: true,
    targetCPUUtilizationPercentage: '',
    customMetrics: [
      { type: 'Resource', resource: { name: 'memory', target: { type: 'Utilization' } } },
    ],
  },
};

const table: readonly Row[] = [
  ['XV-415', 'installed', { values: vpa(), facts: { vpa: whole } }, ['pass']],
  ['XV-415', 'no CRDs', { values: vpa(), facts: parts({ served: false }) }, ['fail']],
  ['XV-415', 'the VPA is unreadable', { values: vpa(), unknown: ['vpa'] }, ['unknown']],
  ['XV-415', 'the VPA is off', {}, []],
  ['XV-416', 'all are ready', { values: vpa(), facts: modern }, ['pass']],
  ['XV-416', 'no CRDs', { values: vpa(), facts: parts({ served: false }) }, []],
  ['XV-416', 'only the CRDs', { values: vpa(), facts: nothing }, ['fail']],
  [
    'XV-416',
    'GKE runs it',
    { values: vpa(), facts: { ...nothing, ...server(36, 'gke') } },
    ['pass'],
  ],
  ['XV-416', 'no updater', { values: vpa(), facts: parts({ updater: null }) }, ['warn']],
  [
    'XV-416',
    'no updater needed',
    { values: vpa({ updateMode: 'Initial' }), facts: parts({ updater: null }) },
    ['pass'],
  ],
  [
    'XV-416',
    'recommendations only',
    { values: vpa({ updateMode: 'Off' }), facts: parts({ updater: null, admission: null }) },
    ['pass'],
  ],
  [
    'XV-416',
    'the updater is down',
    { values: vpa(), facts: parts({ updater: part('vpa-updater', 0) }) },
    ['warn'],
  ],
  ['XV-417', 'Auto', { values: vpa({ updateMode: 'Auto' }), facts: modern }, ['warn']],
  ['XV-417', 'the default mode', { values: vpa(), facts: modern }, ['pass']],
  ['XV-417', 'Recreate', { values: vpa({ updateMode: 'Recreate' }), facts: modern }, ['pass']],
  [
    'XV-417',
    'in place',
    { values: vpa({ updateMode: 'InPlaceOrRecreate' }), facts: modern },
    ['pass'],
  ],
  [
    'XV-417',
    'in place on an old Kubernetes',
    { values: vpa({ updateMode: 'InPlaceOrRecreate' }), facts: { ...modern, ...server(32) } },
    ['warn'],
  ],
  [
    'XV-417',
    'in place with an old one',
    { values: vpa({ updateMode: 'InPlaceOrRecreate' }), facts: old },
    ['fail'],
  ],
  [
    'XV-417',
    'only in place: a feature gate decides',
    { values: vpa({ updateMode: 'InPlace' }), facts: modern },
    ['unknown'],
  ],
  [
    'XV-417',
    'only in place with an autoscaler that has only the other mode',
    {
      values: vpa({ updateMode: 'InPlace' }),
      facts: { ...modern, ...parts({ recommender: part('vpa-recommender', 1, '1.6.0') }) },
    },
    ['fail'],
  ],
  [
    'XV-417',
    'only in place on an old Kubernetes',
    { values: vpa({ updateMode: 'InPlace' }), facts: { ...modern, ...server(32) } },
    ['warn'],
  ],
  ['XV-418', 'one replica', { values: vpa({ updateMode: 'Recreate' }), facts: modern }, ['warn']],
  ['XV-418', 'one replica in the default mode', { values: vpa(), facts: modern }, ['warn']],
  ['XV-418', 'three replicas', { values: vpa({}, three) }, ['pass']],
  [
    'XV-418',
    'fewer replicas than minReplicas',
    { values: vpa({ minReplicas: 4 }, three) },
    ['warn'],
  ],
  ['XV-418', 'in place', { values: vpa({ updateMode: 'InPlaceOrRecreate' }) }, ['pass']],
  ['XV-418', 'nothing is replaced', { values: vpa({ updateMode: 'Initial' }) }, []],
  ['XV-419', 'raft', { values: vpa({}, raft), facts: modern }, ['warn']],
  [
    'XV-419',
    'raft with a budget',
    { values: vpa({}, { ...raft, podDisruptionBudget: { enabled: true } }) },
    ['pass'],
  ],
  ['XV-419', 'a ReadWriteOnce PVC', { values: vpa(), objects: [claim('ReadWriteOnce')] }, ['warn']],
  ['XV-419', 'a ReadWriteMany PVC', { values: vpa(), objects: [claim('ReadWriteMany')] }, ['pass']],
  ['XV-419', 'no PVC', { values: vpa() }, ['pass']],
  ['XV-419', 'in place', { values: vpa({ updateMode: 'InPlaceOrRecreate' }, raft) }, []],
  ['XV-420', 'the chart does it', { values: vpa({}, hpa) }, ['pass']],
  [
    'XV-420',
    'HPA on CPU, VPA on CPU and memory',
    { values: vpa(policies('cpu', 'memory'), hpa) },
    ['warn'],
  ],
  ['XV-420', 'HPA on CPU, VPA on memory', { values: vpa(policies('memory'), hpa) }, ['pass']],
  [
    'XV-420',
    'on a metric of its own',
    { values: vpa(policies('cpu', 'memory'), onMemory) },
    ['warn'],
  ],
  [
    'XV-420',
    'the other one of a metric of its own',
    { values: vpa(policies('cpu'), onMemory) },
    ['pass'],
  ],
  ['XV-420', 'HPA and VPA on CPU', { values: vpa(policies('cpu'), hpa) }, ['fail']],
  ['XV-420', 'nothing scales', { values: vpa() }, []],
  ['XV-421', 'the default policies', { values: vpa() }, ['pass']],
  [
    'XV-421',
    'a policy for the proxy',
    { values: vpa({ containerPolicies: [{ containerName: 'istio-proxy' }] }) },
    ['warn'],
  ],
  [
    'XV-421',
    'the proxy’s policy is Off',
    { values: vpa({ containerPolicies: [{ containerName: 'istio-proxy', mode: 'Off' }] }) },
    ['pass'],
  ],
];

expectStatuses(table);

describe('fixes', () => {
  test.each<[CheckId, CheckSituation & { values: Tree }]>([
    ['XV-415', { values: vpa(), facts: parts({ served: false }) }],
    ['XV-416', { values: vpa(), facts: nothing }],
    ['XV-417', { values: vpa({ updateMode: 'Auto' }), facts: modern }],
    ['XV-417', { values: vpa({ updateMode: 'Auto' }), facts: old }],
    ['XV-417', { values: vpa({ updateMode: 'InPlaceOrRecreate' }), facts: old }],
    ['XV-418', { values: vpa(), facts: modern }],
    ['XV-418', { values: vpa(), facts: old }],
    ['XV-418', { values: vpa({ minReplicas: 4 }, three) }],
    ['XV-419', { values: vpa({}, raft), facts: modern }],
    ['XV-419', { values: vpa(), objects: [claim('ReadWriteOnce')] }],
    ['XV-420', { values: vpa(policies('cpu', 'memory'), hpa) }],
    ['XV-420', { values: vpa(policies('cpu'), hpa) }],
    ['XV-421', { values: vpa({ containerPolicies: [{ containerName: 'linkerd-proxy' }] }) }],
  ])('%s has no complaint after its fix (row %$)', async (id, situation) => {
    await expectFixWorks(id, situation);
  });

  test('suggests in-place updates only if the cluster supports them', async () => {
    const offered = async (facts: CheckSituation['facts']) =>
      (await runCheck('XV-417', { values: vpa({ updateMode: 'Auto' }), facts: facts ?? {} }))[0]
        ?.remedies?.[0]?.changes?.[0]?.value;
    expect(await offered(modern)).toBe('InPlaceOrRecreate');
    expect(await offered(old)).toBe('Recreate');
    expect(await offered({ ...modern, ...server(32) })).toBe('Recreate');
  });
});
