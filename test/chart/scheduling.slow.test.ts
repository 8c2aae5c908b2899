// @module-tag slow
import { describe, expect, test } from 'vitest';
import { render } from '../support/render.ts';

const release = { 'app.kubernetes.io/name': 'xerv', 'app.kubernetes.io/instance': 'xerv' };
const podSpec = async (values: object) => (await render(values)).podTemplate.spec;
const term = {
  labelSelector: { matchLabels: release },
  topologyKey: 'kubernetes.io/hostname',
};

describe('pods of one release are spread out', () => {
  test.concurrent('preferred by default, and only among the release’s pods', async () => {
    const { affinity } = await podSpec({});
    expect(affinity).toEqual({
      podAntiAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: term }],
      },
    });
  });

  test.concurrent('required, on another topology', async () => {
    const { affinity } = await podSpec({
      podAntiAffinity: { type: 'required', topologyKey: 'rack' },
    });
    expect(affinity).toEqual({
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [{ ...term, topologyKey: 'rack' }],
      },
    });
  });

  test.concurrent('none', async () => {
    expect(await podSpec({ podAntiAffinity: { type: 'none' } })).not.toHaveProperty('affinity');
  });

  test.concurrent('the user’s other affinity stays, and their own rule replaces ours', async () => {
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: {} };
    const beside = await podSpec({ affinity: { nodeAffinity } });
    expect(beside.affinity).toMatchObject({ nodeAffinity });
    expect(beside.affinity).toHaveProperty('podAntiAffinity');
    const own = { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } };
    expect((await podSpec({ affinity: own })).affinity).toEqual(own);
  });
});

describe('topologySpreadConstraints', () => {
  const zone = {
    maxSkew: 1,
    topologyKey: 'topology.kubernetes.io/zone',
    whenUnsatisfiable: 'ScheduleAnyway',
  };

  test.concurrent('spread this release’s pods over the zones by default', async () => {
    const { topologySpreadConstraints } = await podSpec({});
    expect(topologySpreadConstraints).toEqual([
      { ...zone, labelSelector: { matchLabels: release } },
    ]);
  });

  test.concurrent('keep the user’s labelSelector', async () => {
    const own = { ...zone, labelSelector: { matchLabels: { a: 'b' } } };
    const given = [zone, own, zone];
    const { topologySpreadConstraints } = await podSpec({ topologySpreadConstraints: given });
    const filled = { ...zone, labelSelector: { matchLabels: release } };
    expect(topologySpreadConstraints).toEqual([filled, own, filled]);
  });

  test.concurrent('an empty list removes the default', async () => {
    expect(await podSpec({ topologySpreadConstraints: [] })).not.toHaveProperty(
      'topologySpreadConstraints',
    );
  });
});

test.concurrent('nodeSelector, tolerations and priority go to the pods, labels as text', async () => {
  const tolerations = [{ key: 'a', operator: 'Exists', tolerationSeconds: 1_000_000 }];
  const spec = await podSpec({
    nodeSelector: { gpu: true, generation: 2 },
    tolerations,
    priorityClassName: 'high',
    imagePullSecrets: [{ name: 'registry' }],
  });
  expect(spec).toMatchObject({
    nodeSelector: { gpu: 'true', generation: '2' },
    tolerations,
    priorityClassName: 'high',
    imagePullSecrets: [{ name: 'registry' }],
  });
});

test.concurrent('the pod of helm test gets XERV’s choice of nodes, but not its rules about pods', async () => {
  const matchExpressions = [{ key: 'kubernetes.io/arch', operator: 'In', values: ['amd64'] }];
  const nodeAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
  };
  const podAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
  const nodes = { nodeSelector: { pool: 'a' }, tolerations: [{ key: 'a', operator: 'Exists' }] };
  const { objects } = await render({
    ...nodes,
    affinity: { nodeAffinity, podAffinity },
    podAntiAffinity: { type: 'required' },
  });
  const { spec } = objects.find(({ kind }) => kind === 'Pod') ?? {};
  expect(spec).toMatchObject(nodes);
  expect(spec?.affinity).toEqual({ nodeAffinity });
});
