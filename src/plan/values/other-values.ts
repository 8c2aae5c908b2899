import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { describedPaths, markNoEffect } from '../../questions/describe.ts';
import { findIgnored, findOffSwitch, turnsOff } from '../../questions/effect.ts';
import { type Difference, diffTrees } from '../../values/diff.ts';
import { originOf, userValues } from '../../values/layers.ts';
import { coalesce } from '../../values/merge.ts';
import { overlap } from '../../values/path.ts';
import type { Values } from '../../values/schema/index.ts';
import { getNode, isTree, leaves, type Path } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';
import { startsAutoscaler } from './ignored-choices.ts';
import { earlierParentDefaults, isOfParentChart, typedValuesFor } from './values-in-effect.ts';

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
  describe: (change: Difference) => string,
  objects: readonly ManifestObject[] = [],
): readonly string[] {
  const isParent = isOfParentChart(effective);
  // A team edits a parent chart's defaults as others edit a values file.
  const defaults =
    isParent && live ? earlierParentDefaults(chartDefaults, live.chartValues) : chartDefaults;
  const before = coalesce(defaults, live?.values ?? {});
  const values = typedValuesFor(chart, effective, objects);
  const liveValues =
    live && typedValuesFor(chart, before, chart.bundled ? [] : live.manifest.objects);
  const described = isParent ? [] : describedPaths(values, liveValues);
  const isMinimum = !isParent && startsAutoscaler(layers, values);
  const changes = live
    ? // The program names the Secrets that it creates.
      diffTrees(before, effective).filter(({ path }) => originOf(layers, path)?.kind !== 'secret')
    : diffTrees({}, userValues(layers.filter(({ origin }) => origin.kind === 'set')));
  return changes
    .filter((change) => !described.some((describedPath) => covers(describedPath, change)))
    .filter(({ path }) => !isMinimum || path[0] !== 'replicaCount')
    .map((change) => {
      if (!chart.bundled || isParent || !hasNoEffect(change, values, liveValues))
        return describe(change);
      const paths = leavesAfter(change).map(({ path }) => path);
      return markNoEffect(describe(change), findOffSwitch(paths, values));
    });
}

const leavesAfter = (change: Difference) => [
  ...leaves(change.kind === 'removed' ? null : change.after, change.path),
];

/** Turning a value off has an effect if the chart has used it so far. */
function hasNoEffect(change: Difference, values: Values, live: Values | undefined): boolean {
  return leavesAfter(change).every(
    ({ path, node }) =>
      findIgnored(path, values) && (!turnsOff(node) || (live && findIgnored(path, live))),
  );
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
