import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';
import { json } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { LAYOUT } from '../../scripts/control-plane/roles.mjs';
import { clientOf, type SharedCluster } from './cluster.ts';

const configurations = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';

/** Serves an admission webhook that refuses `kubectl exec` in a namespace, until the test ends. */
export async function refuseExec(cluster: SharedCluster, namespace: string): Promise<void> {
  // The API server's own certificate is valid for 127.0.0.1.
  const directory = dirname(dirname(cluster.kubeconfigs.admin));
  const cert = await readFile(LAYOUT.certificate(directory));
  const key = await readFile(LAYOUT.key(directory));
  const server = createServer({ cert, key }, async (incoming, outgoing) => {
    const { request, ...review } = (await json(incoming)) as { request: { uid: string } };
    const response = { uid: request.uid, allowed: false, status: { message: 'no shells here' } };
    outgoing.setHeader('content-type', 'application/json');
    outgoing.end(JSON.stringify({ ...review, response }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = await clientOf(cluster);
  onTestFinished(async () => {
    await client.send('DELETE', `${configurations}/${namespace}`);
    server.close().closeAllConnections();
  });

  const { port } = server.address() as AddressInfo;
  const webhook = {
    name: 'exec.test.xerv.io',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { url: `https://127.0.0.1:${port}`, caBundle: cert.toString('base64') },
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
    rules: [
      { apiGroups: [''], apiVersions: ['v1'], operations: ['CONNECT'], resources: ['pods/exec'] },
    ],
  };
  const body = { metadata: { name: namespace }, webhooks: [webhook] };
  const made = await client.send('POST', configurations, { body });
  if (made.status >= 300) throw new Error(made.body.message);
}
