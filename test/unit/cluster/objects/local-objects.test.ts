import { expect, test } from 'vitest';
import {
  autoscalersForKeda,
  withReplicas,
} from '../../../../src/apply/steps/hand-over-replicas.ts';
import {
  allWorkloadsOf,
  claimsOf,
  Manifest,
  workloadsElsewhere,
} from '../../../../src/cluster/objects/manifest.ts';

const labels = { 'helm.sh/chart': 'xerv-0.1.0', 'app.kubernetes.io/name': 'xerv' };

const object = (apiVersion: string, kind: string, namespace?: string, spec = {}) =>
  `---\n${JSON.stringify({ apiVersion, kind, metadata: { name: 'xerv', namespace, labels }, spec })}\n`;

const deployment = (namespace: string) => object('apps/v1', 'Deployment', namespace);
const chart =
  object('v1', 'Service', 'xerv') + object('v1', 'ServiceAccount', 'xerv') + deployment('xerv');

test.each([
  ['before', deployment('jobs') + chart],
  ['after', chart + deployment('jobs')],
])('an exact copy in another namespace is not XERV, if it comes %s XERV', (_, text) => {
  const { objects } = withReplicas(new Manifest(text), 3);
  expect(allWorkloadsOf(objects)).toMatchObject([
    { object: { metadata: { namespace: 'xerv' }, spec: { replicas: 3 } } },
  ]);
  expect(workloadsElsewhere(objects).map(({ spec }) => spec)).toEqual([{}]);
});

test.each([
  ['jobs', 0],
  ['xerv', 1],
  [undefined, 1],
])('with the namespace %s, a PVC and an autoscaler each count as %i', (namespace, count) => {
  const chartWith = (apiVersion: string, kind: string, spec = {}) =>
    new Manifest(chart + object(apiVersion, kind, namespace, spec)).objects;
  expect(claimsOf(chartWith('v1', 'PersistentVolumeClaim'))).toHaveLength(count);

  const spec = { scaleTargetRef: { name: 'xerv' } };
  const former = chartWith('autoscaling/v2', 'HorizontalPodAutoscaler', spec);
  const planned = chartWith('keda.sh/v1alpha1', 'ScaledObject', spec);
  expect(autoscalersForKeda(former, planned)).toHaveLength(count);
});
