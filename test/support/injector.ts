import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';
import { json } from 'node:stream/consumers';
import type { onTestFinished } from 'vitest';
import { LAYOUT } from '../../scripts/control-plane/roles.mjs';
import type { SharedCluster } from './cluster.ts';

/** Serves a webhook that adds a container to every pod. @returns its `clientConfig` */
export async function serveInjector(
  cluster: SharedCluster,
  container: { readonly name: string; readonly image: string },
  onFinished: typeof onTestFinished,
): Promise<object> {
  // The API server's own certificate is valid for 127.0.0.1.
  const directory = dirname(dirname(cluster.kubeconfigs.admin));
  const cert = await readFile(LAYOUT.certificate(directory));
  const key = await readFile(LAYOUT.key(directory));
  const patch = btoa(JSON.stringify([{ op: 'add', path: '/spec/containers/-', value: container }]));
  const server = createServer({ cert, key }, async (incoming, outgoing) => {
    const { request, ...review } = (await json(incoming)) as { request: { uid: string } };
    const response = { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch };
    outgoing.setHeader('content-type', 'application/json');
    outgoing.end(JSON.stringify({ ...review, response }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  return { url: `https://127.0.0.1:${port}`, caBundle: cert.toString('base64') };
}
