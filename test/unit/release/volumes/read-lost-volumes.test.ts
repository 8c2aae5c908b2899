import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import type { Snapshot } from '../../../../src/release/rollout/snapshot.ts';
import { readLostVolumes } from '../../../../src/release/volumes/read-lost-volumes.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const message = '0/1 nodes are available: 1 node(s) had volume node affinity conflict.';
const pod = {
  spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-xerv-0' } }] },
  status: { conditions: [{ type: 'PodScheduled', status: 'False', message }] },
};
const snapshot = { workloads: [{ pods: [pod] }] } as unknown as Snapshot;

/** The lost volumes where a volume needs this zone and a node has these labels. */
function find(key: string, zone: string, labels: Readonly<Record<string, string>>) {
  const terms = [{ matchExpressions: [{ key, operator: 'In', values: [zone] }] }];
  const transport = fakeTransport(({ path }) => {
    if (path.includes('/persistentvolumeclaims/'))
      return { json: { metadata: {}, spec: { volumeName: 'disk' } } };
    if (path.includes('/persistentvolumes/'))
      return {
        json: { metadata: {}, spec: { nodeAffinity: { required: { nodeSelectorTerms: terms } } } },
      };
    if (path.includes('/nodes/')) return { status: 404, json: { kind: 'Status', code: 404 } };
    const selector = new URLSearchParams(path.split('?')[1]).get('labelSelector') ?? '';
    const [, wanted = '', value] = /^(\S+) in \((.*)\)$/.exec(selector) ?? [];
    const items = labels[wanted] === value ? [{ metadata: { name: 'n1', labels } }] : [];
    return { json: { metadata: {}, items } };
  });
  return readLostVolumes(createApi(transport, 1_000), 'xerv', snapshot);
}

test('a volume is lost only if no node has the label of its zone', async () => {
  const azure = 'topology.disk.csi.azure.com/zone';
  const common = 'topology.kubernetes.io/zone';
  // AKS without zones.
  expect(await find(azure, '', { [azure]: '', [common]: '0' })).toEqual([]);
  expect(await find(common, 'a', { [common]: 'a' })).toEqual([]);
  expect(await find(common, 'a', { [common]: 'b' })).toEqual([
    { claim: 'data-xerv-0', boundTo: 'zone', places: ['a'] },
  ]);
});

test.each(['topology.topolvm.io/node', 'openebs.io/nodename'])(
  'a volume can be lost with a driver’s own key for its node, %s',
  async (key) => {
    expect(await find(key, 'a', { [key]: 'a' })).toEqual([]);
    expect(await find(key, 'a', { [key]: 'b' })).toEqual([
      { claim: 'data-xerv-0', boundTo: 'node', places: ['a'] },
    ]);
  },
);

test('a volume is not lost with an unknown key, because its pool of nodes may come back', async () => {
  expect(await find('example.com/pool', 'a', {})).toEqual([]);
});
