import { describedPaths } from '../../questions/describe.ts';
import { type Difference, describeValue, diffTrees } from '../../values/diff.ts';
import { originOf, userValues } from '../../values/layers.ts';
import { coalesce } from '../../values/merge.ts';
import { overlap } from '../../values/path.ts';
import { getNode, isTree, type Path, type Tree } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';
import { typedValuesFor } from '../input/chart.ts';

/**
 * Lists the values that no choice of the review describes, such as `podAntiAffinity.type:
 * preferred`. For an installed release it lists the changed values, and for a new release the
 * values of `--set`.
 */
export function otherValues(
  {
    chart,
    chartDefaults,
    effective,
    live,
    layers,
  }: Pick<Draft, 'chart' | 'chartDefaults' | 'effective' | 'live' | 'layers'>,
  describe = describeValue,
): readonly string[] {
  const before = coalesce(chartDefaults, (live?.values ?? {}) as Tree);
  const described = chart.bundled
    ? describedPaths(typedValuesFor(chart, effective), live && typedValuesFor(chart, before))
    : [];
  const changes = live
    ? // The program names the Secrets that it creates.
      diffTrees(before, effective).filter(({ path }) => originOf(layers, path)?.kind !== 'secret')
    : diffTrees({}, userValues(layers.filter(({ origin }) => origin.kind === 'set')));
  return changes
    .filter((change) => !described.some((describedPath) => covers(describedPath, change)))
    .map((change) => describe(change));
}

/**
 * Whether a choice's path covers a change. A choice names only the host of a list entry, so it does
 * not cover an entry that is a map with paths.
 */
function covers(describedPath: Path, change: Difference): boolean {
  if (!overlap(describedPath, change.path)) return false;
  const inner = describedPath.slice(change.path.length);
  if (typeof inner.at(-1) !== 'number') return true;
  const sides = ['before', 'after'].map((side) => getNode(change, [side, ...inner]));
  return !sides.some(isTree);
}
