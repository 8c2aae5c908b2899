import { describe, expect, test } from 'vitest';
import { openLabWithAddOns } from '../../../support/memory/add-on-lab.ts';
import { type Lab, openLab } from '../../../support/memory/lab.ts';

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

  async function openWith({ metadata, ...object }: { metadata: object }): Promise<Lab> {
    const lab = await openLabWithAddOns();
    await lab.run('install --yes');
    lab.api.put({
      spec: { scaleTargetRef: { name: 'xerv' } },
      ...object,
      metadata: { name: 'scaler', namespace: 'xerv', ...metadata },
    });
    return lab;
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
  ])('status quotes %s: %s', async (_, isQuoted, object) => {
    const { code, text } = await (await openWith(object)).run('status');
    expect([code, text.includes(message)], text).toEqual([0, isQuoted]);
  });

  test('is no fault at zero replicas', async () => {
    const { api, run } = await openWith(hpa(4));
    api.patch('Deployment', 'xerv', { spec: { replicas: 0 } });
    expect((await run('status')).text).not.toContain(message);
  });

  test('shows on the home screen', async () => {
    const { last } = await (await openWith(hpa(4))).wizard([], '--context lab');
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
