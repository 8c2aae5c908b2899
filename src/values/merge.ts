import { isTree, setKey, type Tree, type TreeNode } from './tree.ts';

/**
 * Merges values as helm merges several `-f` files: maps are merged, lists and scalars replaced.
 * `null` is kept, so that it can remove a default later.
 */
export function mergeTrees(weaker: Tree, stronger: Tree): Tree {
  const merged: Record<string, TreeNode> = { ...weaker };
  for (const [key, value] of Object.entries(stronger)) {
    const below = Object.hasOwn(weaker, key) ? weaker[key] : undefined;
    setKey(merged, key, isTree(value) && isTree(below) ? mergeTrees(below, value) : value);
  }
  return merged;
}

/** Merges like {@link mergeTrees}, the weakest first. It copies each map once, so it suits thousands of trees. */
export function mergeAll(trees: readonly Tree[]): Tree {
  const byKey = Map.groupBy(
    trees.flatMap((tree) => Object.entries(tree)),
    ([key]) => key,
  );
  const merged = [...byKey].map(([key, entries]) => {
    const nodes = entries.map(([, node]) => node);
    // A list or a scalar replaces all that comes before it.
    const maps = nodes.slice(nodes.findLastIndex((node) => !isTree(node)) + 1).filter(isTree);
    return [key, maps.length > 1 ? mergeAll(maps) : nodes.at(-1)];
  });
  return Object.fromEntries(merged);
}

/**
 * Merges values into the chart's defaults as helm does before it renders. `null` removes a default;
 * without a default it stays null. Versions of helm disagree about a default that is itself
 * null, but our chart has no such default.
 */
export function coalesce(defaults: Tree, values: Tree): Tree {
  const given = Object.entries(values);
  if (given.length === 0) return defaults;
  const result: Record<string, TreeNode> = {};
  for (const [key, value] of given) {
    const byDefault = Object.hasOwn(defaults, key) ? defaults[key] : undefined;
    if (value === null && byDefault !== undefined) continue;
    const bothMaps = isTree(value) && isTree(byDefault);
    setKey(result, key, bothMaps ? coalesce(byDefault, value) : value);
  }
  for (const [key, byDefault] of Object.entries(defaults)) {
    if (!Object.hasOwn(values, key)) setKey(result, key, byDefault);
  }
  return result;
}
