// A plan looks up every changed field, and may have thousands. So each list and field set is indexed only once.

import * as z from 'zod/mini';
import { managedObject } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { type Segment, segmentsOf } from '../../values/field-segments.ts';
import { getChild, isList, isTree, type Tree, type TreeNode } from '../../values/tree.ts';
import { identities } from './fields.ts';

/** Reads a field of an object. Returns undefined if the object lacks it. */
export const readField = (object: Tree, path: string): TreeNode | undefined =>
  segmentsOf(path).reduce<TreeNode | undefined>(follow, object);

/** Reads the map that holds a field. */
export const readParent = (object: Tree, path: string): TreeNode | undefined =>
  segmentsOf(path).slice(0, -1).reduce<TreeNode | undefined>(follow, object);

const entriesByName = new WeakMap<readonly TreeNode[], ReadonlyMap<string, Tree>>();

function follow(node: TreeNode | undefined, segment: Segment): TreeNode | undefined {
  if ('key' in segment) return getChild(node, segment.key);
  if (!isList(node)) return undefined;
  return entriesByName.getOrInsertComputed(node, indexEntries).get(segment.entry);
}

/** If several entries go by one name, the first one has it. */
function indexEntries(list: readonly TreeNode[]): ReadonlyMap<string, Tree> {
  const entries = new Map<string, Tree>();
  for (const item of list.filter(isTree))
    for (const read of identities) entries.getOrInsert(String(read(item)), item);
  return entries;
}

/** Returns the field managers that set a field of a live object, or a field below it. */
export function managersOf(object: Tree, path: string): readonly string[] {
  const segments = segmentsOf(path);
  return (readFields(managedObject, object)?.metadata.managedFields ?? [])
    .filter(({ fieldsV1 }) => owns(fieldsV1, object, segments))
    .map(({ manager = '' }) => manager);
}

/** Whether a field set has the path. Its format: https://pkg.go.dev/sigs.k8s.io/structured-merge-diff/v6/fieldpath */
function owns(
  fields: unknown,
  node: TreeNode | undefined,
  [segment, ...deeper]: readonly Segment[],
): boolean {
  if (segment === undefined || !isTree(fields)) return true;
  const { isWhole, entries } = fieldSets.getOrInsertComputed(fields, indexFieldSet);
  if (isWhole) return true;

  const child = follow(node, segment);
  const below = 'key' in segment ? getChild(fields, `f:${segment.key}`) : findEntry(entries, child);
  return below !== undefined && owns(below, child, deeper);
}

/** A list entry in a field set: the keys that identify it, and its owned fields. */
interface OwnedEntry {
  readonly keys: readonly [key: string, value: unknown][];
  readonly fields: TreeNode;
}

interface FieldSet {
  /** The owner of a whole list or map owns everything in it. */
  readonly isWhole: boolean;
  /** Each entry stands under each of its keys with its value, such as `port=8080`. */
  readonly entries: ReadonlyMap<string, readonly OwnedEntry[]>;
}

const fieldSets = new WeakMap<Tree, FieldSet>();
const entryKeys = z.record(z.string(), z.unknown());

function indexFieldSet(set: Tree): FieldSet {
  const entries = new Map<string, OwnedEntry[]>();
  for (const [name, fields] of Object.entries(set)) {
    if (!name.startsWith('k:')) continue;
    const keys = Object.entries(z.safeParse(entryKeys, JSON.parse(name.slice(2))).data ?? {});
    for (const [key, value] of keys)
      entries.getOrInsert(`${key}=${value}`, []).push({ keys, fields });
  }
  return { isWhole: Object.keys(set).length === 0, entries };
}

/** A path names a list entry by its name, but Kubernetes may know it by other keys: a port by its number and protocol. */
function findEntry(
  entries: FieldSet['entries'],
  entry: TreeNode | undefined,
): TreeNode | undefined {
  if (!isTree(entry)) return undefined;
  // Kubernetes fills in the default of a key that the entry lacks.
  const fits = ({ keys }: OwnedEntry) =>
    keys.every(([key, value]) => [undefined, value].includes(getChild(entry, key)));
  return Object.entries(entry)
    .filter(([, value]) => typeof value !== 'object')
    .flatMap(([key, value]) => entries.get(`${key}=${value}`) ?? [])
    .find(fits)?.fields;
}
