import type { Tree } from '../../../../src/values/tree.ts';
import type { CheckSituation } from '../../../support/check-input.ts';
import { judgeTable } from '../../../support/check-table.ts';
import { allNodes, makeNode } from '../../../support/workloads.ts';

const balanced = (providerID: string, service: Tree = {}, replicaCount = 3): CheckSituation => ({
  values: { replicaCount, service: { type: 'LoadBalancer', ...service } },
  answers: { nodes: { items: [{ spec: { providerID } }], metadata: {} } },
});
const aws = 'aws:///eu-west-1a/i-1';
const external = { 'service.beta.kubernetes.io/aws-load-balancer-type': 'external' };

const withPolicy = (computeType: string, clusterAddress: string, policy: Tree = {}) => {
  const labels = { 'eks.amazonaws.com/compute-type': computeType };
  const facts = { nodes: allNodes(makeNode('a', { labels })), clusterAddress };
  return { values: { networkPolicy: { enabled: true, ...policy } }, facts };
};
const services = '10.100.0.1';

judgeTable([
  ['XV-722', 'on AWS', balanced(aws), ['warn']],
  ['XV-722', 'on Oracle Cloud', balanced('ocid1.instance.oc1.a'), ['warn']],
  ['XV-722', 'on another cloud', balanced('gce://a/b/c'), ['pass']],
  ['XV-722', 'with one pod', balanced(aws, {}, 1), ['pass']],
  ['XV-722', 'with a class', balanced(aws, { loadBalancerClass: 'service.k8s.aws/nlb' }), ['pass']],
  ['XV-722', 'with AWS’s other controller', balanced(aws, { annotations: external }), ['pass']],
  ['XV-723', 'in Auto Mode', withPolicy('auto', services), ['warn']],
  ['XV-723', 'in Auto Mode with IPv6', withPolicy('auto', 'fd12:3456::1'), ['warn']],
  ['XV-723', 'with an unknown Service range', withPolicy('auto', ''), ['warn']],
  [
    'XV-723',
    'with a wide range',
    withPolicy('auto', services, { dns: { cidrs: ['10.0.0.0/8'] } }),
    ['pass'],
  ],
  ['XV-723', 'with an open rule', withPolicy('auto', services, { egress: [{}] }), ['pass']],
  [
    'XV-723',
    'with a rule for HTTPS',
    withPolicy('auto', services, { egress: [{ ports: [{ port: 443 }] }] }),
    ['warn'],
  ],
  ['XV-723', 'on other nodes', withPolicy('ec2', services), ['pass']],
]);
