import { expect, test } from 'vitest';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { autoscalerOf, meshOf } from '../../../../src/release/status/status-setup.ts';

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
  const object = { apiVersion: 'v1', kind, metadata: { name: 'xerv' }, spec };
  expect(autoscalerOf(parseManifest(JSON.stringify(object)))).toBe(text);
});
