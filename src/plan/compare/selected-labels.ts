import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Workload } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { type LabelSelector, labelSelector, selects } from '../../facts/reads/selectors.ts';
import { getNode, isTree } from '../../values/tree.ts';

/** The selector by which an object chooses pods. That of a Service is a plain map. */
function selectorOf({ spec }: ManifestObject): LabelSelector | null {
  const given = getNode(spec, ['selector']) ?? getNode(spec, ['podSelector']);
  if (!isTree(given)) return null;
  const isPlain = !('matchLabels' in given || 'matchExpressions' in given);
  return readFields(labelSelector, isPlain ? { matchLabels: given } : given);
}

/**
 * Finds the labels that a copy of a workload's pod must change, so that no object of the release selects it.
 * The workload's own selector is enough for the chart's objects, but not for all of `extraObjects`.
 */
export function findSelectedLabels(
  { spec }: Workload,
  objects: readonly ManifestObject[],
): string[] {
  const ownKeys = Object.keys(spec.selector?.matchLabels ?? {});
  const otherLabels = Object.fromEntries(
    Object.entries(spec.template?.metadata.labels ?? {}).filter(([key]) => !ownKeys.includes(key)),
  );
  const otherKeys = objects
    .flatMap((object) => selectorOf(object) ?? [])
    .filter((selector) => selects(selector, otherLabels))
    .flatMap(({ matchLabels, matchExpressions }) => [
      ...Object.keys(matchLabels),
      ...matchExpressions.filter(({ operator }) => operator === 'In').map(({ key }) => key),
    ]);
  return [...new Set([...ownKeys, ...otherKeys])];
}
