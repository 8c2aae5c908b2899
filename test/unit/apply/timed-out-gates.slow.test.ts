// @module-tag slow
import { expect, test } from 'vitest';
import { openLab, raft } from '../../support/memory/lab.ts';

const type = 'cloud.google.com/load-balancer-neg-ready';

test.each([
  { reason: 'LoadBalancerNegTimeout', pods: /^xerv-2$/, named: 'pod xerv-2' },
  { reason: 'LoadBalancerNegTimeout', pods: /^xerv-\d$/, named: '3 pods' },
  { reason: 'LoadBalancerNegReady', pods: /^xerv-\d$/, named: undefined },
])('a gate that GKE opened with $reason warns of $named', async ({ reason, pods, named }) => {
  const { api, run } = await openLab(raft);
  api.onRequest = () => {
    for (const pod of api.all('Pod').filter(({ metadata }) => pods.test(metadata.name))) {
      pod.spec.readinessGates = [{ conditionType: type }];
      pod.status.conditions = [
        { type: 'Ready', status: 'True' },
        { type, status: 'True', reason },
      ];
    }
  };

  for (const line of ['upgrade --log-level debug --yes', 'status']) {
    const { code, text } = await run(line);
    expect([code, /GKE marked (.+) ready/.exec(text)?.[1]], text).toEqual([0, named]);
  }
  expect(JSON.parse((await run('status -o json')).stdout).health).toBe('healthy');
});

test('a pod that is not ready gets no warning of its open gate', async () => {
  const { api, run } = await openLab('install');
  for (const pod of api.all('Pod'))
    pod.status.conditions = [
      { type: 'Ready', status: 'False' },
      { type, status: 'True', reason: 'LoadBalancerNegTimeout' },
    ];
  const { text } = await run('status');
  expect(text).toContain('0 of 1 pods are ready');
  expect(text).not.toContain('GKE');
});
