import { findById, idOf } from '../../cluster/objects/identity.ts';
import {
  isPartOfRelease,
  keyOf,
  type ManifestObject,
  toObjects,
} from '../../cluster/objects/manifest.ts';
import { valueBehind } from '../../cluster/objects/value-behind.ts';
import { isOfXervChart } from '../../cluster/objects/xerv-workloads.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { getNode, isList, type Path, type TreeNode } from '../../values/tree.ts';

/** The rendered objects, and the values that made them. */
type Rendering = Pick<CheckInput, 'objects' | 'target' | 'effective' | 'given'>;

export function extraItemsOf({ effective: { extraObjects } }: Rendering): readonly TreeNode[] {
  return isList(extraObjects) ? extraObjects : [];
}

/** Whether the chart's own templates lack an object. They have no Job, whatever its labels say. */
export const isForeign = ({ kind, metadata }: ManifestObject): boolean =>
  kind === 'Job' || !isOfXervChart(metadata);

/** An item of `extraObjects`, before helm has filled in its templates. */
interface Item {
  readonly index: number;
  readonly node: TreeNode;
}

type Match = (object: ManifestObject, items: readonly Item[], input: Rendering) => Item | undefined;

/** Finds the index of the map in `extraObjects` that makes an object. */
export function findExtraIndex(object: ManifestObject, input: Rendering): number | undefined {
  const ofKind = extraItemsOf(input)
    .map((node, index) => ({ node, index }))
    .filter(({ node }) => getNode(node, ['kind']) === object.kind);
  return (matchByName(object, ofKind, input) ?? matchByPosition(object, ofKind, input))?.index;
}

const matchByName: Match = (object, items, { objects, target: { namespace } }) => {
  const id = idOf(object, namespace);
  const named = items.filter(
    ({ node }) => getNode(node, ['metadata', 'name']) === object.metadata.name,
  );
  const exact = named.find(({ node }) => findById(toObjects(node), id, namespace));
  if (exact) return exact;

  // The item's namespace may be a template. The name alone is enough if no other object has it.
  const isAmbiguous = objects.some(
    (other) => keyOf(other) === keyOf(object) && idOf(other, namespace) !== id,
  );
  return isAmbiguous ? undefined : named[0];
};

/** Finds an item whose name is a template. helm keeps the order of the objects within a kind. */
const matchByPosition: Match = (object, items, { objects }) => {
  const rendered = objects.filter((other) => other.kind === object.kind && isForeign(other));
  // An item that is a text may add any number of objects.
  if (rendered.length !== items.length) return undefined;
  // helm puts hooks last.
  if (items.length > 1 && !rendered.every(isPartOfRelease)) return undefined;
  return items[rendered.indexOf(object)];
};

/** Finds the value behind a field of a rendered object. */
export function findValue(object: ManifestObject, field: Path, input: Rendering): Path | undefined {
  const extra = findExtraIndex(object, input);
  if (extra !== undefined) return ['extraObjects', extra, ...field];
  return isForeign(object) ? undefined : valueBehind(object, field, input.given);
}
