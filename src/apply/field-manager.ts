import * as z from 'zod/mini';
import { fieldManager } from '../cluster/objects/field-managers.ts';
import { anyObject, type ManagedField, managedObject } from '../cluster/objects/objects.ts';
import type { Api, ApiResult } from '../cluster/types.ts';

/** Adds our field manager's name to the path of a write. */
export const ownFields = (path: string): string => `${path}?fieldManager=${fieldManager}`;

/** A write needs several attempts, because it conflicts with controllers that write the status. */
const maxAttempts = 5;

const fields = z.record(z.string(), z.unknown());

/**
 * Gives up our ownership of an object's fields. Otherwise server-side apply would refuse a later
 * helm upgrade or rollback that changes them. A failure here does not stop the current change.
 */
export async function disownFields(api: Api, path: string): Promise<void> {
  await changeEntries(api, path, (entry) => (entry.manager === fieldManager ? [] : [entry]));
}

/**
 * Removes every owner from the field `replicas`. With server-side apply, helm resets a field that
 * it owned and no longer sets, and fails on a field that someone else owns.
 */
export function freeReplicas(api: Api, path: string): Promise<ApiResult<unknown>> {
  return changeEntries(api, path, (entry) => {
    const spec = z.safeParse(fields, entry.fieldsV1?.['f:spec']).data;
    if (!spec || !('f:replicas' in spec)) return [entry];
    const { 'f:replicas': _, ...otherSpecFields } = spec;
    const { 'f:spec': __, ...outsideSpec } = entry.fieldsV1 ?? {};
    const remaining =
      Object.keys(otherSpecFields).length > 0
        ? { ...outsideSpec, 'f:spec': otherSpecFields }
        : outsideSpec;
    return Object.keys(remaining).length > 0 ? [{ ...entry, fieldsV1: remaining }] : [];
  });
}

function changeEntries(
  api: Api,
  path: string,
  change: (entry: ManagedField) => readonly ManagedField[],
): Promise<ApiResult<unknown>> {
  return changeMetadata(api, path, ({ managedFields }) => ({
    managedFields: managedFields.flatMap(change),
  }));
}

export type ManagedMetadata = z.infer<typeof managedObject>['metadata'];

/** Patches the metadata as it is now. If someone else writes in between, it reads the object again. */
export async function changeMetadata(
  api: Api,
  path: string,
  patchFor: (metadata: ManagedMetadata) => object,
): Promise<ApiResult<unknown>> {
  for (let attempt = 1; ; attempt += 1) {
    const read = await api.get(path, managedObject);
    if (!read.ok) return read;
    const { metadata } = read.value;
    const body = { metadata: { ...patchFor(metadata), resourceVersion: metadata.resourceVersion } };
    const changed = await api.patch(ownFields(path), body, anyObject);
    if (changed.ok || changed.failure.kind !== 'conflict' || attempt === maxAttempts)
      return changed;
  }
}
