import { expect, test } from 'vitest';
import { findShortfall } from '../../../../src/release/autoscalers/autoscaler-minimum.ts';
import { scaledBy } from '../../../support/check-facts.ts';
import { memoryApi } from '../memory-api.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const made = '2026-01-31T10:00:00Z';
const hpa = {
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  spec: { minReplicas: 10 },
};
const keda = (spec: object, ...conditions: [string, string][]) => ({
  apiVersion: 'keda.sh/v1alpha1',
  kind: 'ScaledObject',
  spec: { minReplicaCount: 10, ...spec },
  status: { conditions: conditions.map(([type, status]) => ({ type, status })) },
});

test.each([
  ['an HPA that has reached its minimum', hpa, 10, 600, undefined],
  ['a new HPA', hpa, 1, 5, 'scaling'],
  ['an HPA that does not act', hpa, 1, 600, 'stuck'],
  ['an HPA at zero', hpa, 0, 5, 'stuck'],
  ['an HPA at zero, with the default minimum', { ...hpa, spec: { maxReplicas: 3 } }, 0, 5, 'stuck'],
  ['KEDA without an operator', keda({}), 1, 5, 'unseen'],
  ['a new ScaledObject that KEDA has accepted', keda({}, ['Ready', 'True']), 1, 5, 'scaling'],
  ['a new ScaledObject that KEDA has rejected', keda({}, ['Ready', 'False']), 1, 5, 'stuck'],
  ['KEDA with a minimum of zero', keda({ minReplicaCount: 0 }), 0, 600, undefined],
  ['KEDA that idles', keda({ idleReplicaCount: 0 }, ['Active', 'False']), 0, 600, undefined],
  ['KEDA that should wake', keda({ idleReplicaCount: 0 }, ['Active', 'True']), 0, 600, 'stuck'],
])('judges %s', async (_, autoscaler, wanted, seconds, state) => {
  const { apiVersion, kind } = autoscaler;
  const object = { ...autoscaler, metadata: { name: 'xerv', managedFields: [{ time: made }] } };
  const path = `/apis/${apiVersion}/namespaces/xerv/${kind.toLowerCase()}s/xerv`;
  const { api } = memoryApi({ [path]: object });
  const objects = scaledBy(kind, autoscaler.spec).map((one) =>
    one.kind === kind ? { ...one, apiVersion } : one,
  );
  const now = Date.parse(made) + seconds * 1000;

  const found = await findShortfall(api, target, objects, {
    wanted,
    now,
  });

  expect(found?.state).toBe(state);
});
