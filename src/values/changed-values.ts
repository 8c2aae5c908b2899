import { isDeepStrictEqual } from 'node:util';
import { chartDefaults } from './chart-values.ts';
import { diffTrees } from './diff.ts';
import { coalesce } from './merge.ts';
import { existingStart, getNode, type Path, type Tree } from './tree.ts';

/** Compares two sets of the user's values as the chart sees them, with its defaults. */
export function findChangedValues(earlier: Tree, later: Tree) {
  const before = coalesce(chartDefaults, earlier);
  const after = coalesce(chartDefaults, later);
  return {
    paths: diffTrees(before, after).map(({ path }) => path),
    /** Tells the items of a list apart. A missing key has changed if the map around it has. */
    has: (path: Path): boolean => {
      const existing = existingStart(after, path);
      return !isDeepStrictEqual(getNode(before, existing), getNode(after, existing));
    },
  };
}
