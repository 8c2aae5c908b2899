import type { Client } from '../../../scripts/control-plane/api.mjs';
import { DEFAULT_NODES, makeNodes } from '../../../scripts/control-plane/nodes.mjs';
import type { Tree } from '../../../src/values/tree.ts';
import { eventually } from '../cluster.ts';
import type { Rollout } from './rollout.ts';

export const poolLabel = 'test.xerv.io/pool';

/**
 * Gives a namespace its own nodes and quota, so that no other rollout takes or frees its room.
 * @returns the values that keep a release in that room. Each of its pods requests one CPU.
 */
export async function makeRoom(
  client: Client,
  namespace: string,
  { limit, replicas, spare }: Rollout,
): Promise<Tree> {
  const pods = replicas + spare;
  const isSpread = limit === 'anti-affinity';
  await addNodes(client, namespace, isSpread ? pods : 1, limit === 'node CPU' ? pods : 64);
  if (limit === 'pod quota') await addQuota(client, namespace, { pods: String(pods) });
  if (limit === 'CPU quota') await addQuota(client, namespace, { 'requests.cpu': String(pods) });
  return {
    nodeSelector: { [poolLabel]: namespace },
    podAntiAffinity: { type: isSpread ? 'required' : 'preferred' },
    resources: { requests: { cpu: '1' } },
  };
}

/** Adds nodes in up to three zones, with the pool's name in the label `poolLabel`. */
export async function addNodes(
  client: Client,
  pool: string,
  count: number,
  cpus: number,
): Promise<void> {
  const { daemonEndpoints, nodeInfo } = (await client.get('/api/v1/nodes/node-1')).body.status;
  const options = { count, zones: 3, capacity: { ...DEFAULT_NODES.capacity, cpu: String(cpus) } };
  const nodes = makeNodes(options, daemonEndpoints.kubeletEndpoint.Port, nodeInfo.kubeletVersion);
  for (const node of nodes) {
    const name = `${pool}-${node.metadata.name}`;
    const labels = { ...node.metadata.labels, 'kubernetes.io/hostname': name, [poolLabel]: pool };
    const body = { ...node, metadata: { name, labels } };
    const made = await client.send('POST', '/api/v1/nodes', { body, timeout: 60_000 });
    if (made.status >= 300) throw new Error(made.body.message);
  }
}

/** Sets the namespace's quota, and waits until the controller has counted its use. */
export async function addQuota(client: Client, namespace: string, hard: Tree): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/resourcequotas/team`;
  await client.apply(path, {
    apiVersion: 'v1',
    kind: 'ResourceQuota',
    metadata: { name: 'team' },
    spec: { hard },
  });
  await eventually(async () => (await client.get(path)).body.status?.used);
}
