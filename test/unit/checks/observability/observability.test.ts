import { describe, expect, test } from 'vitest';
import type { CheckId } from '../../../../src/checks/types.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { type KnownFacts, runCheck } from '../../../support/check-input.ts';
import { expectFixWorks, expectStatuses, type Row } from '../../../support/check-table.ts';

const kinds = ['ServiceMonitor', 'PodMonitor', 'PrometheusRule'];
const apis = ['v1', ...kinds.map((kind) => `monitoring.coreos.com/v1/${kind}`)];
const controller = {
  namespace: 'monitoring',
  name: 'kps-operator',
  image: 'operator:v0.93.1',
  version: 'v0.93.1',
  wanted: 1,
  ready: 1,
};
const operator = (parts: Partial<NonNullable<KnownFacts['prometheusOperator']>> = {}) => ({
  prometheusOperator: { served: true, controllers: [controller], prometheuses: [], ...parts },
});

const monitored: Tree = { metrics: { serviceMonitor: { enabled: true } } };
const alerts: Tree = { monitoring: { alerts: { enabled: true } } };
const redis = { dispatch: { backend: 'redis', redis: { url: 'redis://redis:6379' } } };
const scaled = (more: Tree = {}): Tree => ({
  ...redis,
  keda: { enabled: true, triggers: { pendingTraces: { enabled: true, ...more } } },
});
const onApi = { onApiPort: true };
const ownImage = { image: { repository: 'registry.example/xerv' } };

const table: readonly Row[] = [
  ['XV-601', 'its CRDs exist', { values: { ...monitored, ...alerts }, facts: { apis } }, ['pass']],
  ['XV-601', 'no CRDs', { values: monitored, facts: { apis: ['v1'] } }, ['fail']],
  [
    'XV-601',
    'alerts not served',
    { values: { ...monitored, ...alerts }, facts: { apis: apis.slice(0, 3) } },
    ['fail'],
  ],
  ['XV-601', 'unreadable APIs', { values: alerts, unknown: ['apis'] }, ['unknown']],
  ['XV-601', 'no monitors or alerts', {}, []],
  ['XV-601', 'metrics off', { values: { metrics: { enabled: false }, ...alerts } }, []],
  ['XV-602', 'a ready operator', { values: monitored, facts: operator() }, ['pass']],
  ['XV-602', 'no operator', { values: monitored, facts: operator({ served: false }) }, []],
  ['XV-602', 'only the CRDs', { values: alerts, facts: operator({ controllers: [] }) }, ['warn']],
  [
    'XV-602',
    'the operator is down',
    { values: alerts, facts: operator({ controllers: [{ ...controller, ready: 0 }] }) },
    ['warn'],
  ],
  [
    'XV-602',
    'an unreadable operator',
    { values: alerts, unknown: ['prometheusOperator'] },
    ['unknown'],
  ],
  ['XV-604', 'metrics on', { values: alerts }, ['pass']],
  [
    'XV-604',
    'alerts without metrics',
    { values: { ...alerts, metrics: { enabled: false } } },
    ['fail'],
  ],
  [
    'XV-604',
    'a monitor only',
    { values: { metrics: { enabled: false, podMonitor: { enabled: true } } } },
    ['warn'],
  ],
  ['XV-604', 'nothing reads them', { values: { metrics: { enabled: false } } }, []],
  ['XV-606', 'not at that port', { values: monitored }, ['warn']],
  [
    'XV-606',
    'metrics on the API port',
    { values: { metrics: { ...onApi, podMonitor: { enabled: true } } } },
    ['pass'],
  ],
  ['XV-606', 'a custom image', { values: { ...monitored, ...ownImage } }, ['warn']],
  ['XV-606', 'nothing uses metrics', {}, []],
  ['XV-607', 'alerts on the public image', { values: alerts }, ['warn']],
  ['XV-607', 'KEDA on the public image', { values: scaled() }, ['warn']],
  ['XV-607', 'a custom image', { values: { ...alerts, ...ownImage } }, ['warn']],
  ['XV-607', 'nothing uses metrics', {}, []],
  ['XV-609', 'one monitor', { values: monitored }, ['pass']],
  [
    'XV-609',
    'two monitors',
    { values: { metrics: { serviceMonitor: { enabled: true }, podMonitor: { enabled: true } } } },
    ['warn'],
  ],
  ['XV-610', 'the default timeout', { values: monitored }, ['pass']],
  [
    'XV-610',
    'a timeout above the interval',
    { values: { metrics: { serviceMonitor: { enabled: true, interval: '5s' } } } },
    ['fail'],
  ],
  [
    'XV-610',
    'in other units',
    {
      values: {
        metrics: { podMonitor: { enabled: true, interval: '1m30s', scrapeTimeout: '90s' } },
      },
    },
    ['pass'],
  ],
];

expectStatuses(table);

describe('fixes', () => {
  test.each([
    ['XV-601', { ...monitored, ...alerts }, { apis: ['v1'] }],
    ['XV-604', { ...alerts, metrics: { enabled: false } }, {}],
    ['XV-606', monitored, {}],
    [
      'XV-609',
      { metrics: { serviceMonitor: { enabled: true }, podMonitor: { enabled: true } } },
      {},
    ],
    ['XV-610', { metrics: { serviceMonitor: { enabled: true, interval: '5s' } } }, {}],
  ] as readonly (readonly [CheckId, Tree, KnownFacts])[])(
    '%s has no complaint after its fix (row %$)',
    async (id, values, facts) => {
      await expectFixWorks(id, { values, facts });
    },
  );

  test('XV-601 shows how to install the operator', async () => {
    const [result] = await runCheck('XV-601', { values: alerts, facts: { apis: [] } });
    expect(result?.remedies?.[0]?.command).toContain('kube-prometheus-stack -n monitoring');
    expect(result?.remedies?.[1]?.changes).toEqual([
      { path: ['monitoring', 'alerts', 'enabled'], value: false },
    ]);
  });
});
