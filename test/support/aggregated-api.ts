import { execFile } from 'node:child_process';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/**
 * A server that accepts every request to an aggregated API, and lists one pod metric like a metrics
 * adapter.
 */
export interface AggregatedApi {
  readonly port: number;
  readonly close: () => Promise<void>;
}

/** @throws without openssl, which creates its certificate */
export async function serveAggregatedApi(): Promise<AggregatedApi> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'xerv-aggregated-'));
  const [key, cert] = ['key.pem', 'cert.pem'].map((name) => join(folder.path, name));
  if (!key || !cert) throw new Error('no names');
  const request = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '1'];
  await promisify(execFile)('openssl', [
    ...request,
    ...['-subj', '/CN=localhost', '-keyout', key, '-out', cert],
  ]);
  const options = { key: await readFile(key), cert: await readFile(cert) };
  const server = createServer(options, ({ url = '' }, response) => {
    response.setHeader('content-type', 'application/json');
    const groupVersion = url.split('/').slice(2, 4).join('/');
    response.end(
      JSON.stringify({
        kind: 'APIResourceList',
        apiVersion: 'v1',
        groupVersion,
        resources: groupVersion.startsWith('custom.metrics.k8s.io/')
          ? [
              {
                name: 'pods/http_requests',
                namespaced: true,
                kind: 'MetricValueList',
                verbs: ['get'],
              },
            ]
          : [],
      }),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    port: (server.address() as AddressInfo).port,
    close: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
