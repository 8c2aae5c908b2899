// Tells the user's edits of a values file from the changes that the release has had since. For that,
// the header holds a checksum of each value that last ran. They outlive helm's revisions.
import { createHash } from 'node:crypto';
import type { Difference } from '../diff.ts';
import { mergeTrees } from '../merge.ts';
import { printPath } from '../path.ts';
import {
  areEqual,
  deleteNode,
  getChild,
  getNode,
  isTree,
  type Path,
  setNode,
  type Tree,
  type TreeNode,
} from '../tree.ts';

/** Where a file differs from its release, from the release's value to the file's. */
export interface Drift {
  /** What the user wrote or deleted. */
  readonly edits: readonly Difference[];
  /** What changed in the release. If the user changed the same value, it is in both lists. */
  readonly newer: readonly Difference[];
}

export function findDrift(file: Tree, live: Tree, checksums: readonly string[]): Drift {
  const differences = compareValues(live, file);
  return {
    edits: differences.filter((one) => !hasRun(checksums, one.path, valueAfter(one))),
    newer: differences.filter((one) => !hasRun(checksums, one.path, valueBefore(one))),
  };
}

/** The checksums after a comparison with the release: a value that differs keeps its old one. */
export function updateChecksums(file: Tree, live: Tree, old: readonly string[] = []): string[] {
  const differing = compareValues(live, file).map(({ path }) => hash(path));
  const differs = (checksum: string) => differing.some((start) => checksum.startsWith(start));
  const own = [...flatten(file).values()].map(({ path, node }) => checksumOf(path, node));
  return [...own.filter((one) => !differs(one)), ...old.filter(differs)].sort();
}

/** The file's values without its edits. */
export function valuesThatRan(file: Tree, checksums: readonly string[]): Tree {
  const ran = compareValues({}, file).filter((one) => hasRun(checksums, one.path, valueAfter(one)));
  return withEdits({}, ran);
}

export function withEdits(values: Tree, edits: readonly Difference[]): Tree {
  const removed = edits.flatMap(({ kind, path }) => (kind === 'removed' ? [path] : []));
  return edits.reduce(
    (all, edit) =>
      edit.kind === 'removed' ? all : mergeTrees(all, setNode({}, edit.path, edit.after)),
    removed.reduce(deleteWithEmptyParents, values),
  );
}

function deleteWithEmptyParents(values: Tree, path: Path): Tree {
  const rest = deleteNode(values, path);
  const parent = path.slice(0, -1);
  const isEmpty = parent.length > 0 && areEqual(getNode(rest, parent), {});
  return isEmpty ? deleteWithEmptyParents(rest, parent) : rest;
}

/** Makes a command's changes in the file's values, and no others. */
export function carryChanges(file: Tree, before: Tree, after: Tree): Tree {
  return (carry(file, before, after) ?? {}) as Tree;
}

type Slot = TreeNode | undefined;

function carry(file: Slot, before: Slot, after: Slot): Slot {
  if (areEqual(before, after)) return file;
  if (areEqual(file, before) || !isTree(after === undefined ? before : after)) return after;
  const keys = [file, before, after].flatMap((node) => (isTree(node) ? Object.keys(node) : []));
  const entries = [...new Set(keys)].flatMap((key) => {
    const node = carry(getChild(file, key), getChild(before, key), getChild(after, key));
    return node === undefined ? [] : [[key, node] as const];
  });
  if (entries.length > 0) return Object.fromEntries(entries);
  // An empty map means the same as none.
  return isTree(file) ? after && {} : isTree(before) ? file : after;
}

/** Unlike `diffTrees`, it never compares a whole map with something else, and ignores empty maps. */
export function compareValues(before: Tree, after: Tree): Difference[] {
  const old = flatten(before);
  const now = flatten(after);
  return [...new Map([...now, ...old])].flatMap(([name, { path, node }]): Difference[] => {
    const wanted = now.get(name)?.node;
    if (wanted === undefined) return [{ kind: 'removed', path, before: node }];
    if (!old.has(name)) return [{ kind: 'added', path, after: node }];
    return areEqual(node, wanted) ? [] : [{ kind: 'changed', path, before: node, after: wanted }];
  });
}

export const valueBefore = (one: Difference): Slot =>
  one.kind === 'added' ? undefined : one.before;
export const valueAfter = (one: Difference): Slot =>
  one.kind === 'removed' ? undefined : one.after;

interface Leaf {
  readonly path: Path;
  readonly node: TreeNode;
}

/** Scalars and lists by their printed path. helm replaces a list as a whole. */
function flatten(tree: Tree, at: Path = []): Map<string, Leaf> {
  return new Map(
    Object.entries(tree).flatMap(([key, node]): [string, Leaf][] => {
      const path = [...at, key];
      return isTree(node) ? [...flatten(node, path)] : [[printPath(path), { path, node }]];
    }),
  );
}

/** @param node undefined asks whether the path had no value */
function hasRun(checksums: readonly string[], path: Path, node: Slot): boolean {
  if (node !== undefined) return checksums.includes(checksumOf(path, node));
  const start = hash(path);
  return !checksums.some((one) => one.startsWith(start));
}

const checksumOf = (path: Path, node: TreeNode): string => hash(path) + hash(node);

/** Stored in users' files: never change it. Keys are sorted, because helm sorts them. */
function hash(node: TreeNode): string {
  const sorted = (_: string, one: unknown) =>
    isTree(one)
      ? Object.fromEntries(Object.entries(one).sort(([a], [b]) => (a < b ? -1 : 1)))
      : one;
  return createHash('sha256').update(JSON.stringify(node, sorted)).digest('base64url').slice(0, 3);
}
