import { generateKeyPairSync } from 'node:crypto';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { formatKubeconfig } from './kubeconfig.mjs';
import { LAYOUT } from './roles.mjs';
import { formatTokenFile } from './users.mjs';

/**
 * Sends the API server's requests for pods to the simulation: their addresses are invented, and may
 * belong to somebody on the real network. Uses TCP, because Node.js has no Unix sockets on Windows.
 * @param {import('./roles.mjs').Place} place
 */
export async function writeEgress({ directory, ports }) {
  const certificate = LAYOUT.certificate(directory);
  const tcp = {
    url: `https://127.0.0.1:${ports.kubelet}`,
    tlsConfig: { caBundle: certificate, clientCert: certificate, clientKey: LAYOUT.key(directory) },
  };
  const configuration = {
    apiVersion: 'apiserver.k8s.io/v1beta1',
    kind: 'EgressSelectorConfiguration',
    egressSelections: [
      { name: 'cluster', connection: { proxyProtocol: 'HTTPConnect', transport: { tcp } } },
    ],
  };
  await writeFile(LAYOUT.egress(directory), JSON.stringify(configuration));
}

/**
 * An empty directory for a control plane, with what the API server reads.
 * @param {string} directory
 * @param {Record<string, string>} tokens of the users
 */
export async function makeDirectory(directory, tokens) {
  await rm(directory, { recursive: true, force: true });
  for (const name of ['', 'certificates', 'logs', 'kubeconfigs'])
    await mkdir(join(directory, name), { recursive: true, mode: 0o700 });
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = privateKey.export({ type: 'sec1', format: 'pem' });
  await Promise.all([
    writeFile(LAYOUT.serviceAccountKey(directory), key, { mode: 0o600 }),
    writeFile(LAYOUT.tokens(directory), formatTokenFile(tokens), { mode: 0o600 }),
  ]);
}

/**
 * Writes a kubeconfig for each user.
 * @param {{directory: string, server: string, name: string, tokens: Record<string, string>}} options
 * @returns {Promise<true | undefined>} undefined while the API server has not yet written its
 *   certificate, which ends with that of its authority
 */
export async function writeKubeconfigs({ directory, server, name, tokens }) {
  const text = await readFile(LAYOUT.certificate(directory), 'utf8');
  const [, certificateAuthority] = text.split(/(?=-----BEGIN)/);
  if (!certificateAuthority?.includes('-----END')) return undefined;
  await writeFile(LAYOUT.certificateAuthority(directory), certificateAuthority);
  await Promise.all(
    Object.entries(tokens).map(([user, token]) =>
      writeFile(
        LAYOUT.kubeconfig(directory, user),
        formatKubeconfig({ server, certificateAuthority, cluster: name, user, token }),
        { mode: 0o600 },
      ),
    ),
  );
  return true;
}
