import { expect, test } from 'vitest';
import { meshOf } from '../../../../src/release/record/selected-mesh.ts';
import { autoscalerOf } from '../../../../src/release/status/status-setup.ts';
import { scaledBy } from '../../../support/check-facts.ts';

test.each([
  [{ provider: 'linkerd' }, 'none'],
  [{ enabled: true, provider: 'linkerd' }, 'linkerd'],
  [{ enabled: true, istio: { ambient: { enabled: true } } }, 'istio (ambient)'],
])('the mesh of %j is %s', (serviceMesh, text) => {
  const chartValues = { serviceMesh: { enabled: false, provider: 'istio' } };
  expect(meshOf({ values: { serviceMesh }, chartValues })).toBe(text);
});

test.each([
  ['HorizontalPodAutoscaler', { minReplicas: 2, maxReplicas: 5 }, 'HPA (2 to 5 replicas)'],
  ['ScaledObject', { maxReplicaCount: 9 }, 'KEDA (0 to 9 replicas)'],
  ['VerticalPodAutoscaler', { updatePolicy: { updateMode: 'Off' } }, 'VPA (mode Off)'],
])('status describes a %s', (kind, spec, text) => {
  expect(autoscalerOf(scaledBy(kind, spec))).toBe(text);
});
