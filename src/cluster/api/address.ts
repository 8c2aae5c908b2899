import { namespaceOf, type ObjectReference } from '../objects/identity.ts';
import type { ApiResult, ReadApi } from '../types.ts';
import { type MissingKind, readKind, type ServedKind } from './read-kind.ts';
import { type Resource, resourcePath } from './resources.ts';
import { shareReads } from './share-reads.ts';

/** An object's API path, or why it has none. */
type Address =
  (ServedKind & { readonly path: string }) | (MissingKind & { readonly path?: undefined });

/** Finds the API path of a release's object, in a version that the cluster serves. */
export async function findAddress(
  api: ReadApi,
  releaseNamespace: string,
  object: ObjectReference,
  signal?: AbortSignal,
): Promise<Address> {
  const kind = await readKind(api, object, signal);
  if (kind.state === 'not-served' || kind.state === 'unknown') return kind;
  const namespace = namespaceOf(object, releaseNamespace);
  const path = resourcePath(kind.apiVersion, kind.resource, namespace, object.metadata.name);
  return { ...kind, path };
}

interface LocatedObject<T> {
  readonly object: T;
  readonly resource: Resource;
  readonly path: string;
}

/** Finds the address of each object. Leaves out kinds that are not served or could not be looked up. */
export async function locateObjects<T extends ObjectReference>(
  api: ReadApi,
  releaseNamespace: string,
  objects: readonly T[],
): Promise<{ readonly located: LocatedObject<T>[]; readonly failed: ApiResult<never>[] }> {
  const lookups = shareReads(api);
  const all = await Promise.all(
    objects.map(async (object) => ({
      object,
      ...(await findAddress(lookups, releaseNamespace, object)),
    })),
  );
  return {
    located: all.flatMap((one) => (one.path === undefined ? [] : [one])),
    failed: all.flatMap((one) =>
      one.state === 'unknown' ? [{ ok: false, failure: one.failure }] : [],
    ),
  };
}
