import { isDeepStrictEqual } from 'node:util';
import { type ServerName, serverOf, servers, urlKey } from '../../base/backends.ts';
import { findLogins } from '../../base/url-credentials.ts';
import { readSecret, secretText } from '../../cluster/api/read-secret.ts';
import { backendOf } from '../../cluster/objects/manifest.ts';
import type { ReadApi, Release } from '../../cluster/types.ts';
import { isBundled } from '../../values/bundled-server.ts';
import { connectionPaths } from '../../values/secrets.ts';
import { getNode, type Tree } from '../../values/tree.ts';
import { readPast } from '../last-deploy/past.ts';
import type { Planned } from './planned.ts';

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
  const current = sourceOf(newest.values, server);
  const former = sourceOf(destination.values, server);
  if (isDeepStrictEqual(current, former)) return [];
  const [currentLogin, formerLogin] = await Promise.all(
    [current, former].map((source) => readLogin(api, newest.namespace, source, signal)),
  );
  const isKnown = currentLogin !== undefined && formerLogin !== undefined;
  if (isKnown && currentLogin === formerLogin) return [];
  if (formerLogin === '')
    return [
      `Revision ${destination.revision} connects to ${servers[server].product} without a password.`,
    ];
  return [describeReturn(server, former, isKnown)];
}

/** The same for an install or upgrade, whose URL may come from an outdated file. */
export async function describeEarlierPassword(
  { draft, withoutSteps, revisions }: Planned,
  signal: AbortSignal,
): Promise<string[]> {
  const { api, live, values, session, secrets } = draft;
  const server = serverOf(backendOf(withoutSteps.manifest.objects));
  if (!live || !revisions || !server || isBundled(values, server)) return [];
  const [current, next] = [sourceOf(live.values, server), sourceOf(values, server)];
  if (isDeepStrictEqual(current, next)) return [];

  const read = (source: UrlSource) => readLogin(api, live.namespace, source, signal);
  const newUrl = secrets.find(({ name }) => name === next.name)?.pending.material.reveal();
  const [currentLogin, nextLogin, past] = await Promise.all([
    read(current),
    newUrl === undefined ? read(next) : loginOf(newUrl),
    readPast(session, revisions, signal),
  ]);
  if (!nextLogin || nextLogin === currentLogin) return [];

  const sources = past.flatMap((one) => (one.hasFailed ? [] : sourceOf(one.values, server)));
  const distinct = new Map(sources.map((source) => [JSON.stringify(source), source]));
  const logins = await Promise.all(distinct.values().map(read));
  return logins.includes(nextLogin) ? [describeReturn(server, next, true)] : [];
}

function describeReturn(server: ServerName, { name }: UrlSource, isKnown: boolean): string {
  const { product } = servers[server];
  const from = name ? `, from Secret ${name}` : '';
  return `This ${isKnown ? 'returns' : 'may return'} to the previous ${product} password${from}. Make sure that ${product} still accepts it.`;
}

/** Where a revision takes its URL from: a key of a Secret, or the values. */
interface UrlSource {
  readonly name: string;
  readonly key: string;
  readonly url: string;
}

function sourceOf(values: Tree, server: ServerName): UrlSource {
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
  if (!name) return loginOf(url);
  const read = await readSecret(api, namespace, name, signal);
  const encoded = read.ok ? read.value.data[key] : undefined;
  return encoded === undefined ? undefined : loginOf(secretText(encoded));
}

const loginOf = (url: string): string => [...new Set(findLogins(url))].join('\n');
