import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { ensureFolder } from './cached-folder.mjs';

/** Go looks for the root certificates of a Linux system in these files. */
const SYSTEM_FILES = [
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
  '/etc/ssl/certs/ca-certificates.crt',
];

/**
 * Gives Go the certificates that Node trusts where the system has none, as in Node's slim images.
 * Otherwise Go could not fetch modules there.
 * @param {{cacheDirectory: string, systemCertificates?: readonly string[]}} options
 * @returns {Promise<{SSL_CERT_FILE?: string}>} what to add to Go's environment
 */
export async function certificatesForGo({ cacheDirectory, systemCertificates = SYSTEM_FILES }) {
  const { SSL_CERT_FILE, SSL_CERT_DIR, NODE_EXTRA_CA_CERTS = '' } = process.env;
  if (SSL_CERT_FILE || SSL_CERT_DIR) return {};
  if (process.platform !== 'linux' || systemCertificates.some(existsSync)) return {};
  const extra = await readFile(NODE_EXTRA_CA_CERTS, 'utf8').catch(() => '');
  const roots = [...rootCertificates, extra].join('\n');
  const name = hash('sha256', roots).slice(0, 16);
  const folder = await ensureFolder(join(cacheDirectory, 'certificates'), name, (to) =>
    writeFile(join(to, 'roots.pem'), roots),
  );
  return { SSL_CERT_FILE: join(folder, 'roots.pem') };
}
