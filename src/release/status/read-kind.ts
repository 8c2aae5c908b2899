import * as z from 'zod/mini';
import {
  findResources,
  type KindReference,
  kindKey,
  type Resource,
  resourcePath,
  servedVersions,
  versionPath,
} from '../../cluster/api/resources.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { ReadApi } from '../../cluster/types.ts';

/** Whether the cluster serves a kind, and as which resource. */
export type ServedKind =
  | { readonly state: 'served'; readonly resource: Resource }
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
  if (resource) return { state: 'served', resource };
  const { apiVersion } = object;
  const isServed = await servedVersions(api, signal);
  if (!isServed(apiVersion)) return { state: 'not-served' };
  const answer = await api.get(versionPath(apiVersion), anything, signal);
  return answer.ok || answer.failure.kind === 'not-found'
    ? { state: 'not-served' }
    : { state: 'unknown', why: answer.failure.message };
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
  if (kind.state !== 'served') return undefined;
  const { name, namespace = releaseNamespace } = object.metadata;
  return resourcePath(object.apiVersion, kind.resource, namespace, name);
}
