import { gunzipSync, gzipSync } from 'node:zlib';
import { createClient } from '../scripts/control-plane/api.mjs';
import { readKubeconfig } from '../scripts/control-plane/kubeconfig.mjs';
import { DEFAULT_NODES, makeNodes } from '../scripts/control-plane/nodes.mjs';

/**
 * Creates nodes with 40 images each, and pods on them. Takes about 75 s for 5,000 nodes and 50,000
 * pods. Pauses the scheduler and the controllers.
 * @param {import('../scripts/control-plane/start.mjs').ControlPlane} controlPlane
 * @param {{nodes: number, pods: number}} count
 * @returns {Promise<() => void>} resumes the paused processes, so that they can exit
 */
export async function fillCluster(controlPlane, count) {
  const { client, create, resume } = await pause(controlPlane);
  const images = Array.from({ length: 40 }, (_, index) => ({
    names: [`registry.example/team/image-${index}@sha256:${'0'.repeat(64)}`],
    sizeBytes: 100_000_000 + index,
  }));
  const nodes = makeNodes({ ...DEFAULT_NODES, count: count.nodes }, 10_250, 'v1.34.3').slice(3);
  await inParallel(nodes, (node) =>
    create('/api/v1/nodes', { ...node, status: { ...node.status, images } }),
  );
  await inParallel(Array.from({ length: count.pods }), (_, index) =>
    create('/api/v1/namespaces/default/pods', podOn(`node-${(index % count.nodes) + 1}`, index)),
  );
  client.close();
  return resume;
}

/**
 * Copies helm's record and the Deployment of release xerv in namespace default into new namespaces.
 * @param {import('../scripts/control-plane/start.mjs').ControlPlane} controlPlane
 * @param {{secret: any, deployment: any}} original
 * @param {number} count
 * @returns {Promise<() => void>} resumes the paused processes
 */
export async function copyRelease(controlPlane, { secret, deployment }, count) {
  const { client, create, resume } = await pause(controlPlane);
  const record = JSON.parse(
    gunzipSync(Buffer.from(atob(secret.data.release), 'base64')).toString(),
  );
  await inParallel(Array.from({ length: count }), async (_, index) => {
    const namespace = `team-${index}`;
    const copy = (/** @type {any} */ { metadata: { name, labels, annotations }, ...rest }) => ({
      ...rest,
      metadata: { name, labels, annotations },
    });
    const release = btoa(gzipSync(JSON.stringify({ ...record, namespace })).toString('base64'));
    await create('/api/v1/namespaces', { metadata: { name: namespace } });
    await create(`/api/v1/namespaces/${namespace}/secrets`, { ...copy(secret), data: { release } });
    await create(`/apis/apps/v1/namespaces/${namespace}/deployments`, copy(deployment));
  });
  client.close();
  return resume;
}

/** @param {import('../scripts/control-plane/start.mjs').ControlPlane} controlPlane */
async function pause({ pids, kubeconfig }) {
  // These would schedule, change or delete the new objects.
  const roles = ['simulation', 'kube-scheduler', 'kube-controller-manager'];
  const signal = (/** @type {NodeJS.Signals} */ name) => {
    for (const role of roles) process.kill(pids[role] ?? Number.NaN, name);
  };
  signal('SIGSTOP');
  const client = createClient(await readKubeconfig(kubeconfig));
  const create = async (/** @type {string} */ path, /** @type {object} */ body) => {
    const answer = await client.send('POST', path, { body, timeout: 60_000 });
    if (answer.status >= 300) throw new Error(`${path}: ${JSON.stringify(answer.body)}`);
  };
  return { client, create, resume: () => signal('SIGCONT') };
}

/** @param {string} nodeName @param {number} index */
function podOn(nodeName, index) {
  const requests = { cpu: '100m', memory: '128Mi' };
  const containers = [{ name: 'main', image: 'registry.example/app:1', resources: { requests } }];
  return { metadata: { name: `pod-${index}` }, spec: { nodeName, containers } };
}

/**
 * Runs 8 at a time, one for each connection of the client.
 * @template T
 * @param {readonly T[]} items
 * @param {(item: T, index: number) => Promise<void>} work
 */
async function inParallel(items, work) {
  let next = 0;
  const worker = async () => {
    while (next < items.length) {
      const index = next;
      next += 1;
      await work(/** @type {T} */ (items[index]), index);
    }
  };
  await Promise.all(Array.from({ length: 8 }, worker));
}
