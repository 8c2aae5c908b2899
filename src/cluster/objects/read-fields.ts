// A manifest holds whatever the user wrote, and no API server has validated it yet.
import * as z from 'zod/mini';
import {
  deleteNode,
  getNode,
  isList,
  isTree,
  type Path,
  setNode,
  type Tree,
  type TreeNode,
} from '../../values/tree.ts';

/**
 * Reads an object's typed fields. As in Kubernetes, null means unset. A field that does not fit the schema
 * never hides the rest of the object, and {@link unreadableFields} names it.
 * @param schema checks only types, not formats or ranges
 */
export function readFields<T>(schema: z.ZodMiniType<T>, object: object): T {
  const bySchema = results.getOrInsertComputed(object, () => new Map());
  return bySchema.getOrInsertComputed(schema, () => parse(schema, object)) as T;
}

/** Objects never change, and about 100 callers ask for the same workload. Parsing it for each took a fifth of a command's CPU time. */
const results = new WeakMap<object, Map<z.ZodMiniType, unknown>>();

function parse<T>(schema: z.ZodMiniType<T>, object: object): T {
  let fields = withoutUnset(object as Tree) as Tree;
  for (let round = 0; round < maxRounds; round += 1) {
    const { success, data, error } = z.safeParse(schema, fields);
    if (success) return data;
    // From the end, because the removal of a list item moves the later ones.
    fields = error.issues.reduceRight(withoutIssue, fields);
  }
  return z.parse(schema, fields);
}

/** Lists the fields that {@link readFields} cannot read as they are written. */
export function unreadableFields(schema: z.ZodMiniType, object: object): Path[] {
  const { error } = z.safeParse(schema, withoutUnset(object as Tree));
  return (error?.issues ?? []).map(({ path }) => path as Path);
}

/** Each round fills in one level of required fields, and no schema has this many. */
const maxRounds = 8;

const emptyValues: Readonly<Record<string, TreeNode>> = { string: '', number: 0, object: {} };

function withoutIssue(fields: Tree, issue: z.core.$ZodIssue): Tree {
  const path = issue.path as Path;
  const expected = issue.code === 'invalid_type' ? issue.expected : '';
  const found = getNode(fields, path);
  if (found === undefined) return setNode(fields, path, emptyValues[expected] ?? null);
  // A selector that lost a label would also select the pods and PVCs of others.
  if (expected === 'string') return setNode(fields, path, JSON.stringify(found));
  return deleteNode(fields, path);
}

function withoutUnset(node: TreeNode): TreeNode {
  if (isList(node)) return node.map(withoutUnset);
  if (!isTree(node)) return node;
  const set = Object.entries(node).filter(([, child]) => child !== null);
  return Object.fromEntries(set.map(([key, child]) => [key, withoutUnset(child)]));
}
