import { maskValues } from './masked-manifest.ts';
import { printPath } from './path.ts';
import { areEqual, isTree, type Path, type Tree, type TreeNode } from './tree.ts';

/** One value that differs between two trees. */
export type Difference =
  | { readonly kind: 'added'; readonly path: Path; readonly after: TreeNode }
  | { readonly kind: 'removed'; readonly path: Path; readonly before: TreeNode }
  | {
      readonly kind: 'changed';
      readonly path: Path;
      readonly before: TreeNode;
      readonly after: TreeNode;
    };

/**
 * The differences, value by value. Lists are compared as a whole, because helm replaces them as a
 * whole.
 */
export function diffTrees(before: Tree, after: Tree, at: Path = []): Difference[] {
  const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  return keys.flatMap((key): Difference[] => {
    const path = [...at, key];
    const old = Object.hasOwn(before, key) ? before[key] : undefined;
    const now = Object.hasOwn(after, key) ? after[key] : undefined;
    if (old === now) return [];
    if (isTree(old) && isTree(now)) return diffTrees(old, now, path);
    if (old === undefined) return now === undefined ? [] : addedOrRemoved('added', path, now);
    if (now === undefined) return addedOrRemoved('removed', path, old);
    return areEqual(old, now) ? [] : [{ kind: 'changed', path, before: old, after: now }];
  });
}

/** Lists the contents of an added or removed map. */
function addedOrRemoved(kind: 'added' | 'removed', path: Path, node: TreeNode): Difference[] {
  if (isTree(node) && Object.keys(node).length > 0)
    return Object.entries(node).flatMap(([key, child]) =>
      addedOrRemoved(kind, [...path, key], child),
    );
  return kind === 'added' ? [{ kind, path, after: node }] : [{ kind, path, before: node }];
}

/** Changes as lines, such as `~ replicaCount: 3 -> 5`, with secrets masked. */
export function formatChanges(changes: readonly Difference[]): string[] {
  return changes.map(formatChange);
}

export function formatChange(change: Difference): string {
  const name = printPath(change.path);
  switch (change.kind) {
    case 'added':
      return `+ ${name}: ${showNode(change.after, change.path)}`;
    case 'removed':
      return `- ${name}: ${showNode(change.before, change.path)}`;
    case 'changed':
      return `~ ${name}: ${showNode(change.before, change.path)} -> ${showNode(change.after, change.path)}`;
  }
}

function maskAt(path: Path, node: TreeNode): TreeNode | undefined {
  const key = String(path.at(-1) ?? '');
  return maskValues({ [key]: node })[key];
}

function showNode(node: TreeNode, path: Path): string {
  return JSON.stringify(maskAt(path, node));
}

/** Longer values are cut: the review is no place to read a list of variables. */
const longest = 40;

/** A change in words, such as `replicaCount: 5 (was 3)`, with secrets masked. */
export function describeValue(change: Difference): string {
  const { name, before, after } = sidesOf(change);
  return change.kind === 'added' ? `${name}: ${after}` : `${name}: ${after} (was ${before})`;
}

/** The same from old to new: `replicaCount: 3 → 5`. */
export function describeTransition(change: Difference): string {
  const { name, before, after } = sidesOf(change);
  return `${name}: ${before} → ${after}`;
}

function sidesOf(change: Difference) {
  const show = (node: TreeNode) => {
    const masked = maskAt(change.path, node);
    const text = typeof masked === 'string' ? masked || '""' : JSON.stringify(masked);
    return text.length > longest ? `${text.slice(0, longest - 1)}…` : text;
  };
  return {
    name: printPath(change.path),
    before: change.kind === 'added' ? 'none' : show(change.before),
    after: change.kind === 'removed' ? 'none' : show(change.after),
  };
}
