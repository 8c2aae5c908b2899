import { expect, test } from 'vitest';
import { apartFrom, judge, set, zones } from '../../../support/capacity-situations.ts';
import { allNodes, makeNode } from '../../../support/workloads.ts';

const host = 'kubernetes.io/hostname';
const zone = 'topology.kubernetes.io/zone';
const repelling = (key: string, of?: string[]) => ({
  repelling: [{ pod: 'db/postgres-0', key, ...(of ? { of } : {}) }],
});
const onAll = (...args: Parameters<typeof repelling>) =>
  allNodes(...['n1', 'n2'].map((name) => makeNode(name, repelling(...args))));

test.each([
  ['one node', allNodes(makeNode('n1', repelling(host)), makeNode('n2')), 'pass'],
  ['every node', onAll(host), 'fail'],
  ['every node, but pods of a canary only', onAll(host, ['xerv-canary']), 'pass'],
  ['their zone', allNodes(makeNode('n1', repelling(zone)), makeNode('n2')), 'fail'],
  ['a topology key that no node has', onAll('rack'), 'pass'],
])('XV-801 gives $2 if other pods keep ours away from %s', async (_, nodes, status) => {
  expect((await judge({ nodes, workload: {} }))?.status).toBe(status);
});

test('names the pods whose anti-affinity repels ours', async () => {
  const result = await judge({ nodes: onAll(host), workload: {} });
  expect(result?.evidence).toEqual([
    expect.stringContaining(
      "0/2 nodes are available: 2 node(s) didn't match pod anti-affinity rules",
    ),
    ...Array(2).fill(`pod db/postgres-0: must not share a ${host} with these pods`),
  ]);
});

const own = { matchLabels: { 'app.kubernetes.io/name': 'xerv' } };
test.each([
  ['a zone for each', 2, { labelSelector: own, topologyKey: zone }, 'pass'],
  ['too few zones', 3, { labelSelector: own, topologyKey: zone }, 'fail'],
  ['a topology key that no node has', 3, { labelSelector: own, topologyKey: 'rack' }, 'pass'],
  ['other pods', 9, { labelSelector: { matchLabels: { app: 'noisy' } } }, 'pass'],
  ['no pods', 9, { topologyKey: zone }, 'pass'],
])('XV-801 gives $3 if replicas must be apart: %s', async (_, replicas, rule, status) => {
  const nodes = zones('a', 'b', 'b');
  expect((await judge({ nodes, workload: set(replicas, apartFrom(rule)) }))?.status).toBe(status);
});
