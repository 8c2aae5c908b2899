// Compares and edits values leaf by leaf, and gives each leaf a checksum for the record of the last deploy.

import { hash as digest } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { type Difference, withSharedArguments } from './diff.ts';
import { mergeAll } from './merge.ts';
import { printPath } from './path.ts';
import { isTree, type Path, setNode, type Tree, type TreeNode } from './tree.ts';

/** The value at a path, or undefined if the path has no value. */
type OptionalNode = TreeNode | undefined;

/** Applies the edits. Removals come first, because a new value may replace a removed map. */
export function withEdits(values: Tree, edits: readonly Difference[]): Tree {
  const removedPaths = edits.filter((edit) => edit.kind === 'removed').map(({ path }) => path);
  const added = edits.flatMap((edit) =>
    edit.kind === 'removed' ? [] : [setNode({}, edit.path, edit.after)],
  );
  return mergeAll([deleteWithEmptyParents(values, removedPaths), ...added]);
}

/** It copies each map once, however many paths lead through it. */
function deleteWithEmptyParents(map: Tree, paths: readonly Path[]): Tree {
  const byKey = Map.groupBy(paths, ([key]) => key);
  const kept = Object.entries(map).flatMap(([key, node]): [string, TreeNode][] => {
    const below = byKey.get(key)?.map((path) => path.slice(1));
    if (below?.some(({ length }) => length === 0)) return [];
    if (!below || !isTree(node)) return [[key, node]];
    const remaining = deleteWithEmptyParents(node, below);
    return hasKeys(remaining) ? [[key, remaining]] : [];
  });
  return Object.fromEntries(kept);
}

/** Returns the values of one side of these changes. */
export const sideOf = (changes: readonly Difference[], read: typeof valueAfter): Tree =>
  mergeAll(
    changes.flatMap((change) => {
      const node = read(change);
      return node === undefined ? [] : [setNode({}, change.path, node)];
    }),
  );

const hasKeys = (map: Tree): boolean => Object.keys(map).length > 0;

/** Compares scalars and lists. Unlike `diffTrees`, it reports no whole map and ignores empty maps. */
export function compareValues(before: Tree, after: Tree): Difference[] {
  const oldLeaves = flatten(before);
  const newLeaves = flatten(after);
  const allLeaves = new Map([...newLeaves, ...oldLeaves]);
  const changes = [...allLeaves].flatMap(([name, { path, node }]): Difference[] => {
    const newNode = newLeaves.get(name)?.node;
    if (newNode === undefined) return [{ kind: 'removed', path, before: node }];
    if (!oldLeaves.has(name)) return [{ kind: 'added', path, after: node }];
    if (isDeepStrictEqual(node, newNode)) return [];
    return [{ kind: 'changed', path, before: node, after: newNode }];
  });
  return withSharedArguments(changes, before, after);
}

export function valueBefore(difference: Difference): OptionalNode {
  return difference.kind === 'added' ? undefined : difference.before;
}

export function valueAfter(difference: Difference): OptionalNode {
  return difference.kind === 'removed' ? undefined : difference.after;
}

interface Leaf {
  readonly path: Path;
  readonly node: TreeNode;
}

/** Returns the leaves by their printed path. A list is one leaf, because helm replaces it whole. */
export function flatten(tree: Tree, parent: Path = []): Map<string, Leaf> {
  return new Map(
    Object.entries(tree).flatMap(([key, node]): [string, Leaf][] => {
      const path = [...parent, key];
      return isTree(node) ? [...flatten(node, path)] : [[printPath(path), { path, node }]];
    }),
  );
}

/** Returns a short checksum of a value, or an empty text for none. */
export const checksumOf = (node: OptionalNode): string => (node === undefined ? '' : hash(node));

/** Returns the checksum of each leaf that counts, by its printed path. */
export function checksumsByPath(
  values: Tree,
  counts: (path: Path) => boolean = () => true,
): Record<string, string> {
  const counted = [...flatten(values)].filter(([, { path }]) => counts(path));
  return Object.fromEntries(counted.map(([name, { node }]) => [name, checksumOf(node)]));
}

const hashLength = 3;

/** Records store these hashes, so the algorithm must never change. */
function hash(node: TreeNode): string {
  return digest('sha256', JSON.stringify(node, sortKeys), 'base64url').slice(0, hashLength);
}

/** helm sorts the keys of a map, so their order must not change a hash. */
function sortKeys(_key: string, value: unknown): unknown {
  if (!isTree(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
