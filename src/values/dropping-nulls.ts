import { isDeepStrictEqual } from 'node:util';
import type { Layer, Layers } from './layers.ts';
import { deleteNode, getNode, leaves, type Path, type Tree } from './tree.ts';

/** Whether the chart has a default that null would remove, too, such as a memory limit. */
export function hasDefault(chartDefaults: Tree, path: Path): boolean {
  const byDefault = getNode(chartDefaults, path);
  return (
    byDefault !== undefined && !['', [], {}].some((empty) => isDeepStrictEqual(empty, byDefault))
  );
}

/** Kubernetes refuses a wrong key of a security context even if it is null. */
export const isInSecurityContext = ([key]: Path): boolean =>
  key === 'securityContext' || key === 'podSecurityContext';

/**
 * Lets `--set PATH=null` delete a value of the layers below that has no default, such as one label.
 * helm would pass that null on, and the chart's schema refuses it.
 * @param startsFromLive otherwise a null stays as in helm, except in a security context
 */
export function withDroppingNulls(
  layers: Layers,
  chartDefaults: Tree,
  startsFromLive = true,
): Layers {
  const drops = (path: Path) =>
    !hasDefault(chartDefaults, path) && (startsFromLive || isInSecurityContext(path));
  return layers.map((layer) => (layer.origin.kind === 'set' ? dropNulls(layer, drops) : layer));
}

/** Turns the chosen nulls of a layer into deletions from the layers below. Nulls inside lists stay. */
export function dropNulls(layer: Layer, drops: (path: Path) => boolean): Layer {
  const paths = [...leaves(layer.values)]
    .filter(({ path, node }) => node === null && path.every((step) => typeof step === 'string'))
    .map(({ path }) => path)
    .filter(drops);
  if (paths.length === 0) return layer;
  const values = paths.reduce(deleteNode, layer.values);
  return { ...layer, values, replaces: [...(layer.replaces ?? []), ...paths] };
}
