import * as z from 'zod/mini';
import { joinWithAnd } from '../base/text.ts';
import {
  asWritten,
  isBuiltIn,
  keyOf,
  type ManifestObject,
  objectHeader,
} from '../cluster/objects/manifest.ts';
import { persistentVolumeClaim, service, workload } from '../cluster/objects/objects.ts';
import { readFields, unreadableFields } from '../cluster/objects/read-fields.ts';
import { cutOf } from '../values/cut-short.ts';
import { printPath } from '../values/path.ts';
import type { Path } from '../values/tree.ts';
import { ReadError } from './reads.ts';
import { schedulingSpec } from './scheduling/pods.ts';

const scheduled = z.object({ spec: z.object({ template: z.object({ spec: schedulingSpec }) }) });

/** The schemas through which the safeguards of a change read each kind. */
const neededSchemas: ReadonlyMap<string, readonly z.ZodMiniType[]> = new Map(
  Object.entries({
    Deployment: [workload, scheduled],
    StatefulSet: [workload, scheduled],
    Service: [service],
    PersistentVolumeClaim: [persistentVolumeClaim],
  }),
);

export interface Unreadable {
  readonly object: ManifestObject;
  readonly fields: readonly Path[];
}

/** Whether the YAML parser has lost a part of the object. */
export const isCutShort = (object: ManifestObject): boolean =>
  cutOf(asWritten(object)) !== undefined;

/** Finds the objects of a manifest that a safeguard needs, and cannot read in full. */
export function findUnreadable(objects: readonly ManifestObject[]): Unreadable[] {
  return objects.flatMap((object) => {
    const cut = cutOf(asWritten(object));
    if (cut) return { object, fields: [cut] };

    const ofKind = (isBuiltIn(object) && neededSchemas.get(object.kind)) || [];
    const fields = [objectHeader, ...ofKind].flatMap((schema) =>
      unreadableFields(schema, asWritten(object)),
    );
    return fields.length > 0 ? { object, fields } : [];
  });
}

/** Names the fields, but not their content, which may be a password. */
export function nameUnreadable({ object, fields }: Unreadable): string {
  const name = object.kind ? keyOf(object) : 'an object';
  return `${joinWithAnd([...new Set(fields.map(printPath))]) || 'a part'} of ${name}`;
}

/** helm's record blocks no command, because the user cannot correct it. So the command only warns. */
export function describeUnreadableRecord(recorded: readonly ManifestObject[]): string[] {
  return [...new Set(findUnreadable(recorded).map(nameUnreadable))].map(
    (fields) => `Could not read ${fields} in helm’s record, so this report may be incomplete.`,
  );
}

/**
 * Reads an object of the manifest for a check.
 * @throws ReadError if a field is unreadable, which makes the check unknown
 */
export function readForCheck<T>(schema: z.ZodMiniType<T>, object: ManifestObject): T {
  const cut = cutOf(asWritten(object));
  const fields = cut ? [cut] : unreadableFields(schema, object);
  if (fields.length === 0) return readFields(schema, object);
  throw new ReadError('unreadable', nameUnreadable({ object, fields }), keyOf(object));
}
