import * as z from 'zod/mini';
import { managedObject } from '../../cluster/objects/objects.ts';
import { type Segment, segmentsOf } from '../../values/field-segments.ts';
import { getChild, isList, isTree, type Tree, type TreeNode } from '../../values/tree.ts';
import { identities } from './fields.ts';

/** Reads a field of an object. Returns undefined if the object lacks it. */
export const readField = (object: Tree, path: string): TreeNode | undefined =>
  segmentsOf(path).reduce<TreeNode | undefined>(follow, object);

/** Reads the map that holds a field. */
export const readParent = (object: Tree, path: string): TreeNode | undefined =>
  segmentsOf(path).slice(0, -1).reduce<TreeNode | undefined>(follow, object);

function follow(node: TreeNode | undefined, segment: Segment): TreeNode | undefined {
  if ('key' in segment) return getChild(node, segment.key);
  if (!isList(node)) return undefined;
  return node.find(
    (item) => isTree(item) && identities.some((read) => String(read(item)) === segment.entry),
  );
}

const fieldSet = z.record(z.string(), z.unknown());

/** Returns the field managers that set a field of a live object, or a field below it. */
export function managersOf(object: Tree, path: string): readonly string[] {
  const { data } = z.safeParse(managedObject, object);
  const segments = segmentsOf(path);
  return (data?.metadata.managedFields ?? [])
    .filter(({ fieldsV1 = {} }) => owns(fieldsV1, object, segments))
    .map(({ manager = '' }) => manager);
}

/** Whether a field set has the path. Its format: https://pkg.go.dev/sigs.k8s.io/structured-merge-diff/v6/fieldpath */
function owns(
  fields: unknown,
  node: TreeNode | undefined,
  [segment, ...deeper]: readonly Segment[],
): boolean {
  const { data = {} } = z.safeParse(fieldSet, fields);
  const names = Object.keys(data);
  // The owner of a whole list or map owns everything in it.
  if (segment === undefined || names.length === 0) return true;
  const child = follow(node, segment);
  const name =
    'key' in segment
      ? names.find((field) => field === `f:${segment.key}`)
      : names.find((field) => field.startsWith('k:') && hasKeys(child, field.slice(2)));
  return name !== undefined && owns(data[name], child, deeper);
}

/** A path names a list entry by its name, but Kubernetes may know it by other keys: a port by its number and protocol. */
function hasKeys(entry: TreeNode | undefined, keys: string): boolean {
  const { data = {} } = z.safeParse(fieldSet, JSON.parse(keys));
  // Kubernetes fills in the default of a key that the entry lacks.
  const given = Object.entries(data).filter(([key]) => getChild(entry, key) !== undefined);
  return given.length > 0 && given.every(([key, value]) => getChild(entry, key) === value);
}
