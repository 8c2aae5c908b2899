import { describe, expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { describeAutoscalerFault } from '../../../../src/release/autoscalers/autoscaler-faults.ts';
import { openLabWithAddOns } from '../../../support/memory/add-on-lab.ts';
import { openLab } from '../../../support/memory/lab.ts';
import { makeSet, makeSnapshot } from '../../../support/snapshots.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const ago = (minutes: number) => new Date(Date.now() - minutes * 60_000).toISOString();
const message = 'no metrics came';

describe('an autoscaler that cannot work', () => {
  const hpa = (minutes: number, status = 'False') => ({
    kind: 'HorizontalPodAutoscaler',
    metadata: {},
    status: {
      conditions: [{ type: 'ScalingActive', status, message, lastTransitionTime: ago(minutes) }],
    },
  });
  const keda = (minutes: number, annotations = {}) => ({
    kind: 'ScaledObject',
    metadata: { annotations, managedFields: [{ manager: 'helm', time: ago(minutes) }] },
    status: { conditions: [{ type: 'Ready', status: 'False', message }] },
  });

  type Scaler = { readonly kind: string; readonly metadata: object };

  const ofXerv = ({ metadata, ...object }: Scaler) => ({
    spec: { scaleTargetRef: { name: 'xerv' } },
    ...object,
    metadata: { name: 'scaler', namespace: 'xerv', ...metadata },
  });

  function faultsOf(scaler: Scaler, replicas = 1): Promise<string[]> {
    const transport = fakeTransport(({ path }) => ({
      json: { items: path.includes(scaler.kind.toLowerCase()) ? [ofXerv(scaler)] : [] },
    }));
    const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
    const snapshot = makeSnapshot({ kind: 'Deployment', live: makeSet({ replicas }) });
    return describeAutoscalerFault(createApi(transport, 1000), target, snapshot, Date.now());
  }

  test.each([
    ['an HPA after three minutes', true, hpa(4)],
    ['an HPA before that', false, hpa(2)],
    ['an HPA that works', false, hpa(4, 'True')],
    [
      'the HPA of another workload',
      false,
      { ...hpa(4), spec: { scaleTargetRef: { name: 'web' } } },
    ],
    ['KEDA three minutes after a change', true, keda(4)],
    ['KEDA before that', false, keda(2)],
    ['paused KEDA', false, keda(4, { 'autoscaling.keda.sh/paused-replicas': '1' })],
  ])('%s is quoted: %s', async (_, isQuoted, scaler) => {
    expect(await faultsOf(scaler)).toEqual(isQuoted ? [expect.stringContaining(message)] : []);
  });

  test('is not a fault at zero replicas', async () => {
    expect(await faultsOf(hpa(4), 0)).toEqual([]);
  });

  test('shows in status and on the home screen', async () => {
    const { api, run, wizard } = await openLab('install');
    api.put(ofXerv(hpa(4)));

    expect(await run('status')).toMatchObject({ code: 0, text: expect.stringContaining(message) });
    const { last } = await wizard([], '--context lab');
    expect(JSON.stringify(last)).toContain('cannot scale XERV');
  });
});

describe('a mesh that the namespace injects', () => {
  test.each([
    ['none', {}],
    ['istio', { spec: { initContainers: [{ name: 'istio-proxy' }] } }],
    ['linkerd', { spec: { initContainers: [{ name: 'linkerd-proxy' }] } }],
    [
      'istio (ambient)',
      { metadata: { annotations: { 'ambient.istio.io/redirection': 'enabled' } } },
    ],
  ])('status says %s', async (mesh, change) => {
    const { api, run } = await openLab('install');
    for (const { metadata } of api.all('Pod')) api.patch('Pod', metadata.name, change);
    expect((await run('status')).text).toContain(`mesh ${mesh},`);
  });

  test.each([
    ['', /Mesh +Istio.s sidecar/],
    [`--set-json podLabels={"sidecar.istio.io/inject":"false"}`, /Mesh +none/],
  ])('the review of "install %s" says %s', async (flags, row) => {
    const { api, run } = await openLabWithAddOns();
    api.put({
      kind: 'Namespace',
      metadata: { name: 'xerv', labels: { 'istio.io/rev': 'canary' } },
    });
    expect((await run(`install --dry-run ${flags}`)).text).toMatch(row);
  });
});
