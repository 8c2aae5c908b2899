import { upToList } from './path.ts';
import { type Values, valuesSchema } from './schema/index.ts';
import {
  deleteNode,
  existingStart,
  getNode,
  isList,
  isTree,
  type Path,
  setKey,
  setNode,
  type Tree,
  type TreeNode,
  withoutNulls,
} from './tree.ts';

/** The bundled chart's defaults. */
export const chartDefaults: Tree = valuesSchema.parse({}) as object as Tree;

/**
 * Effective values as the bundled chart's templates see them: a value removed with null is empty,
 * not its default.
 */
export function typedValues(effective: Tree): Values {
  return fillMissing(chartDefaults, effective, []) as object as Values;
}

/**
 * Removes the values to which a fork gives another shape, such as a map where our chart has a list.
 * Unknown keys and unknown choices stay, because they break no code that reads the values.
 */
export function withoutOtherShapes(effective: Tree): Tree {
  const issues = valuesSchema.safeParse(withoutNulls(effective)).error?.issues ?? [];
  return issues
    .filter(({ code, path }) =>
      code === 'invalid_value'
        ? typeof getNode(effective, path as Path) !== 'string'
        : code === 'invalid_type' || code === 'invalid_union',
    )
    .map(({ path }) => existingStart(effective, upToList(path as Path)))
    .reduce(deleteNode, effective);
}

function fillMissing(defaults: Tree, given: TreeNode | undefined, path: Path): Tree {
  const filled: Record<string, TreeNode> = isTree(given) ? { ...given } : {};
  for (const [key, fallback] of Object.entries(defaults)) {
    const childPath = [...path, key];
    const node = filled[key] ?? undefined;
    if (isTree(fallback) && Object.keys(fallback).length > 0)
      setKey(filled, key, fillMissing(fallback, node, childPath));
    else if (node === undefined) setKey(filled, key, emptyFor(fallback, childPath));
  }
  return filled;
}

/**
 * An empty value of the default's type, or the default itself if the schema accepts nothing empty.
 */
function emptyFor(fallback: TreeNode, path: Path): TreeNode {
  // The schema has no empty amount, but pods can do without a request or a limit.
  if (path[0] === 'resources') return '';
  // Without a number of replicas, the chart runs the default number, and not none.
  if (path[0] === 'replicaCount') return fallback;
  const empty = emptyOfSameType(fallback);
  return valuesSchema.safeParse(setNode({}, path, empty)).success ? empty : fallback;
}

function emptyOfSameType(node: TreeNode): TreeNode {
  if (typeof node === 'boolean') return false;
  if (isList(node)) return [];
  return isTree(node) ? {} : '';
}
