// @module-tag slow
// An autoscaler outside the release is named, and one value leaves the number of pods to it.
import { expect, test } from 'vitest';
import { workloadId } from '../../../src/cluster/objects/identity.ts';
import { runCheck } from '../../support/check-input.ts';
import { openLab, raft } from '../../support/memory/lab.ts';

const two = 'install --backend redis --redis-bundled --replicas 2';
const external = '--set externalAutoscaler=true';
const workload = { kind: 'Deployment', name: 'xerv' } as const;

async function openScaled(history: readonly string[], metadata: object = {}) {
  const lab = await openLab(...history);
  lab.api.put({
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'platform', namespace: 'xerv', ...metadata },
    spec: { scaleTargetRef: workload, maxReplicas: 8 },
  });
  return lab;
}

test.each([
  [{}, 'HPA platform (1 to 8 replicas, outside the release)'],
  [{ annotations: { 'meta.helm.sh/release-name': 'xerv' } }, 'none'],
  [{ ownerReferences: [{ kind: 'ScaledObject', name: 'xerv', uid: '1' }] }, 'none'],
])('status shows an HPA with %j as %s', async (metadata, autoscaler) => {
  const { run } = await openScaled([two], metadata);
  expect(JSON.parse((await run('status -o json')).stdout)).toMatchObject({ autoscaler });
});

test('a new number of replicas gets a warning, and the review does not promise it', async () => {
  const { run } = await openScaled([`${two} ${external}`]);
  const { text } = await run('upgrade --replicas 3 --dry-run');
  expect(text).toContain('replicaCount does not set the number of pods');
  expect(text).not.toContain('3 replicas');
});

test('a rollback leaves the number of pods to the autoscaler', async () => {
  const { run, api } = await openScaled([`${two} ${external}`, 'upgrade --log-level warn']);
  const { code, text } = await run('rollback --yes');
  expect(code, text).toBe(0);
  expect(api.find('Deployment', 'xerv')?.spec.replicas).not.toBe(2);
});

test('Raft keeps its members', async () => {
  const { run, api } = await openLab();
  expect((await run(`${raft} ${external} --yes`)).text).toContain('no effect with raft');
  expect(api.find('StatefulSet', 'xerv')?.spec.replicas).toBe(3);
});

test.each([
  ['redis', { changes: [{ path: ['externalAutoscaler'], value: true }] }],
  ['memory', { command: 'kubectl -n xerv delete horizontalpodautoscaler platform' }],
])('the refusal names the autoscaler, with a fix that lasts on %s', async (backend, remedy) => {
  const object = 'Deployment/xerv';
  const message =
    'Apply failed with 1 conflict: conflict with "kube-controller-manager" with subresource "scale" using apps/v1: .spec.replicas';
  const [result] = await runCheck('XV-102', {
    values: { dispatch: { backend } },
    objects: [
      {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name: 'xerv', labels: {}, annotations: {} },
      },
    ],
    facts: {
      autoscalers: [
        { kind: 'HorizontalPodAutoscaler', name: 'platform', target: object, owner: '' },
      ],
      dryRun: [
        {
          id: workloadId(workload, 'xerv'),
          object,
          outcome: 'refused',
          reason: 'conflict',
          message,
          warnings: [],
          elsewhere: false,
        },
      ],
    },
  });
  expect(result).toMatchObject({
    message: expect.stringContaining('platform'),
    remedies: [remedy],
  });
});
