import { isDeepStrictEqual } from 'node:util';
import type { Difference } from '../../values/diff.ts';
import { compareValues } from '../../values/edits.ts';
import {
  isFlagOrigin,
  type Layer,
  type Layers,
  originOf,
  userValues,
} from '../../values/layers.ts';
import { coalesce, mergeTrees } from '../../values/merge.ts';
import { getNode, hasNode, type Path, type Tree } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';

/**
 * Returns the values that the command changes. A default that is only spelled out does not count,
 * nor does a value that every command takes from the live objects.
 * @param former the values to compare with
 */
export function changesOf(
  { live, values, chartDefaults, effective, overrides }: Draft,
  former: Tree = live?.values ?? {},
): Difference[] {
  const before = coalesce(chartDefaults, former);
  return compareValues(former, values).filter(
    ({ path }) =>
      !isDeepStrictEqual(getNode(before, path), getNode(effective, path)) &&
      !hasNode(overrides.values, path),
  );
}

/** Returns the values of these kinds of layers, with the Secrets that they lead to. */
export function valuesOf(
  { layers, movedPasswords, overrides }: Draft,
  kinds: readonly Layer['origin']['kind'][],
): Tree {
  const hasUrlOfFiles = movedPasswords.every(({ origin }) => kinds.includes(origin.kind));
  const counts = ({ origin, values }: Layer) =>
    origin.kind === 'secret' ? hasUrlOfFiles && !values.pipeline : kinds.includes(origin.kind);
  return mergeTrees(userValues(layers.filter(counts)), overrides.values);
}

/** Whether the draft has the source's value at this path, or both have none. */
export const isFrom = (source: Tree, { values }: Draft, path: Path): boolean =>
  isDeepStrictEqual(getNode(source, path), getNode(values, path));

/** Whether a flag, `--set` or an answer in the wizard decides the value. */
export const isSetByFlag = (layers: Layers, path: Path): boolean =>
  isFlagOrigin(originOf(layers, path));
