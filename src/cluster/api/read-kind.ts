import { apiGroups } from '../objects/objects.ts';
import type { ApiFailure, ReadApi } from '../types.ts';
import {
  discoverResources,
  groupOf,
  type KindReference,
  kindKey,
  pluralOf,
  type Resource,
} from './resources.ts';

/** A kind that the cluster serves. `moved`: only in another version. */
export interface ServedKind {
  readonly state: 'served' | 'moved';
  readonly apiVersion: string;
  readonly resource: Resource;
}

export type MissingKind =
  { readonly state: 'not-served' } | { readonly state: 'unknown'; readonly failure: ApiFailure };

/** Looks up a kind, and distinguishes "not served" from a failed lookup. */
export async function readKind(
  api: ReadApi,
  object: KindReference,
  signal?: AbortSignal,
): Promise<ServedKind | MissingKind> {
  const { found, failed } = await discoverResources(api, [object], signal);
  const resource = found.get(kindKey(object));
  if (resource) return { state: 'served', apiVersion: object.apiVersion, resource };
  const [unread] = failed;
  if (unread && !unread.ok) return { state: 'unknown', failure: unread.failure };
  return findOtherVersion(api, object, signal);
}

/** Looks for a kind in the other versions of its group, which the server lists by preference. */
async function findOtherVersion(
  api: ReadApi,
  { apiVersion, kind }: KindReference,
  signal: AbortSignal | undefined,
): Promise<ServedKind | MissingKind> {
  const listed = await api.get('/apis', apiGroups, signal);
  if (!listed.ok) return { state: 'unknown', failure: listed.failure };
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
    ? { state: 'unknown', failure: unread.failure }
    : { state: 'not-served' };
}

/** Guesses the name of a kind's CustomResourceDefinition, such as `scaledobjects.keda.sh`. */
export function crdName({ apiVersion, kind }: KindReference): string | undefined {
  const [group = '', version] = apiVersion.split('/');
  if (version === undefined || !group.includes('.')) return undefined;
  return `${pluralOf(kind)}.${group}`;
}
