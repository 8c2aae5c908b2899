import * as z from 'zod/mini';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Workload } from '../../cluster/objects/objects.ts';
import { type LabelSelector, labelSelector, selects } from '../../facts/reads/selectors.ts';
import { getNode } from '../../values/tree.ts';

const plainSelector = z.record(z.string(), z.string());

/** The selector by which an object chooses pods. That of a Service is a plain map. */
function selectorOf({ spec }: ManifestObject): LabelSelector | null {
  const given = getNode(spec, ['selector']) ?? getNode(spec, ['podSelector']);
  const matchLabels = z.safeParse(plainSelector, given).data;
  if (matchLabels) return { matchLabels, matchExpressions: [] };
  return z.safeParse(labelSelector, given).data ?? null;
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
