import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { findingsOf, openWorkplace } from '../support/on-cluster.ts';
import { apply } from '../support/pods.ts';

const policy = (name: string, spec: object) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name },
  spec,
});
const denyAll = policy('default-deny', { podSelector: {}, policyTypes: ['Ingress', 'Egress'] });
const allowDns = policy('dns', {
  podSelector: {},
  policyTypes: ['Egress'],
  egress: [{ ports: [{ port: 53, protocol: 'UDP' }] }],
});
const ofOthers = policy('others', { podSelector: { matchLabels: { app: 'other' } } });

/** XV-715 */
describeCluster('NetworkPolicies of the namespace', (cluster) => {
  const judge = async (policies: readonly object[], ...flags: string[]) => {
    const namespace = await makeNamespace(cluster);
    await apply(cluster, namespace, ...policies);
    const { run } = await openWorkplace(cluster, namespace);
    const findings = findingsOf(await run(['check', '-o', 'json', ...flags]));
    return findings.filter(({ check }) => check === 'XV-715');
  };

  test.each([
    ['all traffic', [denyAll], 'NetworkPolicy default-deny blocks all traffic of the pods.'],
    [
      'all requests, but lets XERV resolve names',
      [denyAll, allowDns],
      'NetworkPolicy default-deny blocks all traffic to the pods.',
    ],
  ])('warns if one denies %s', async (_, policies, message) => {
    expect(await judge(policies)).toMatchObject([{ status: 'warn', message }]);
  });

  test('passes if they apply to other pods', async () => {
    expect(await judge([ofOthers])).toMatchObject([{ status: 'pass' }]);
  });

  test('says nothing if XERV has its own NetworkPolicy', async () => {
    expect(await judge([denyAll], '--network-policy')).toEqual([]);
  });
});
