import { type ServerName, serverOf, servers, urlKey } from '../../base/backends.ts';
import { findLogins } from '../../base/url-credentials.ts';
import { readSecret, secretText } from '../../cluster/api/read-secret.ts';
import { backendOf } from '../../cluster/objects/manifest.ts';
import type { ReadApi, Release } from '../../cluster/types.ts';
import { isBundled } from '../../values/bundled-server.ts';
import { connectionPaths } from '../../values/secrets.ts';
import { getNode } from '../../values/tree.ts';

/** Warns if a rollback makes XERV log in to its backend as it did before a rotation. */
export async function describeFormerPassword(
  api: ReadApi,
  newest: Release,
  destination: Release,
  signal: AbortSignal,
): Promise<string[]> {
  const server = serverOf(backendOf(destination.manifest.objects));
  if (!server || server !== backendOf(newest.manifest.objects)) return [];
  // A rollback restores a bundled server together with its password.
  if (isBundled(destination.values, server)) return [];
  const current = sourceOf(newest, server);
  const former = sourceOf(destination, server);
  if (JSON.stringify(current) === JSON.stringify(former)) return [];
  const [currentLogin, formerLogin] = await Promise.all(
    [current, former].map((source) => readLogin(api, newest.namespace, source, signal)),
  );
  const isKnown = currentLogin !== undefined && formerLogin !== undefined;
  if (isKnown && currentLogin === formerLogin) return [];
  const { product } = servers[server];
  if (formerLogin === '')
    return [`Revision ${destination.revision} connects to ${product} without a password.`];
  const from = former.name ? `, from Secret ${former.name}` : '';
  return [
    `This ${isKnown ? 'returns' : 'may return'} to the previous ${product} password${from}. Make sure that ${product} still accepts it.`,
  ];
}

/** Where a revision takes its URL from: a key of a Secret, or the values. */
interface UrlSource {
  readonly name: string;
  readonly key: string;
  readonly url: string;
}

function sourceOf({ values }: Release, server: ServerName): UrlSource {
  const valuePaths = connectionPaths(server);
  return {
    name: String(getNode(values, valuePaths.existingSecret) ?? ''),
    key: String(getNode(values, ['dispatch', server, 'existingSecretKey']) || urlKey),
    url: String(getNode(values, valuePaths.url) ?? ''),
  };
}

/**
 * Reads the user and password in a URL.
 * @returns an empty text if the URL has no password, or undefined if its Secret cannot be read
 */
async function readLogin(
  api: ReadApi,
  namespace: string,
  { name, key, url }: UrlSource,
  signal: AbortSignal,
): Promise<string | undefined> {
  const loginOf = (text: string) => [...new Set(findLogins(text))].join('\n');
  if (!name) return loginOf(url);
  const read = await readSecret(api, namespace, name, signal);
  const encoded = read.ok ? read.value.data[key] : undefined;
  return encoded === undefined ? undefined : loginOf(secretText(encoded));
}
