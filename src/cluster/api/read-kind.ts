import * as z from 'zod/mini';
import type { ManifestObject } from '../objects/manifest.ts';
import { apiGroups } from '../objects/objects.ts';
import type { ReadApi } from '../types.ts';
import {
  discoverResources,
  findResources,
  groupOf,
  type KindReference,
  kindKey,
  type Resource,
  resourcePath,
  servedVersions,
  versionPath,
} from './resources.ts';

/** Whether the cluster serves a kind, and as which resource. `moved`: only in another version. */
export type ServedKind =
  | { readonly state: 'served' | 'moved'; readonly apiVersion: string; readonly resource: Resource }
  | { readonly state: 'not-served' }
  | { readonly state: 'unknown'; readonly why: string };

const anything = z.record(z.string(), z.unknown());

/** Looks up a kind, and distinguishes "not served" from a failed lookup. */
export async function readKind(
  api: ReadApi,
  object: KindReference,
  signal?: AbortSignal,
): Promise<ServedKind> {
  const resources = await findResources(api, [object], signal);
  const resource = resources.get(kindKey(object));
  const { apiVersion } = object;
  if (resource) return { state: 'served', apiVersion, resource };
  const isServed = await servedVersions(api, signal);
  if (isServed(apiVersion)) {
    const answer = await api.get(versionPath(apiVersion), anything, signal);
    if (!answer.ok && answer.failure.kind !== 'not-found')
      return { state: 'unknown', why: answer.failure.message };
  }
  return findOtherVersion(api, object, signal);
}

/** Looks for a kind in the other versions of its group, which the server lists by preference. */
async function findOtherVersion(
  api: ReadApi,
  { apiVersion, kind }: KindReference,
  signal: AbortSignal | undefined,
): Promise<ServedKind> {
  const listed = await api.get('/apis', apiGroups, signal);
  if (!listed.ok) return { state: 'unknown', why: listed.failure.message };
  const group = listed.value.groups.find(({ name }) => name === groupOf(apiVersion));
  const others = (group?.versions ?? [])
    .map(({ groupVersion }) => ({ apiVersion: groupVersion, kind }))
    .filter((other) => other.apiVersion !== apiVersion);

  const { found, failed } = await discoverResources(api, others, signal);
  for (const other of others) {
    const resource = found.get(kindKey(other));
    if (resource) return { state: 'moved', apiVersion: other.apiVersion, resource };
  }
  const [unread] = failed;
  return unread && !unread.ok
    ? { state: 'unknown', why: unread.failure.message }
    : { state: 'not-served' };
}

/** Guesses the name of a kind's CustomResourceDefinition, such as `scaledobjects.keda.sh`. */
export function crdName({ apiVersion, kind }: KindReference): string | undefined {
  const [group = '', version] = apiVersion.split('/');
  if (version === undefined || !group.includes('.')) return undefined;
  return `${pluralOf(kind.toLowerCase())}.${group}`;
}

function pluralOf(word: string): string {
  if (/[^aeiou]y$/.test(word)) return `${word.slice(0, -1)}ies`;
  return /(s|x|ch|sh)$/.test(word) ? `${word}es` : `${word}s`;
}

/** Returns the API path of a release's object, or undefined if its kind is not known to be served. */
export async function findPath(
  api: ReadApi,
  object: ManifestObject,
  releaseNamespace: string,
): Promise<string | undefined> {
  const kind = await readKind(api, object);
  if (kind.state === 'not-served' || kind.state === 'unknown') return undefined;
  const { name, namespace = releaseNamespace } = object.metadata;
  return resourcePath(kind.apiVersion, kind.resource, namespace, name);
}
