import {
  findById,
  idOf,
  inNamespace,
  type ObjectId,
  otherNamespaceOf,
} from '../../cluster/objects/identity.ts';
import {
  isPartOfRelease,
  keyOf,
  type ManifestObject,
  toObjects,
} from '../../cluster/objects/manifest.ts';
import { isOfXervChart } from '../../cluster/objects/xerv-workloads.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { cmd } from '../../shell/command.ts';
import { getNode, isList, type TreeNode } from '../../values/tree.ts';
import { orElse } from '../results.ts';
import type { Remedy } from '../types.ts';

function itemsOf({ effective: { extraObjects } }: CheckInput): readonly TreeNode[] {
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

type Match = (
  object: ManifestObject,
  items: readonly Item[],
  input: CheckInput,
) => Item | undefined;

/** Finds the index of the map in `extraObjects` that makes an object. */
export function findExtraIndex(object: ManifestObject, input: CheckInput): number | undefined {
  const ofKind = itemsOf(input)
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

/** Finds a rendered object, if it comes from `extraObjects`. */
export function findExtraObject(id: ObjectId, input: CheckInput): ManifestObject | undefined {
  const object = findById(input.objects, id, input.target.namespace);
  if (!object || itemsOf(input).length === 0) return undefined;
  return isForeign(object) || findExtraIndex(object, input) !== undefined ? object : undefined;
}

/** Says how to get past an immutable field of an extra object while XERV keeps running. */
export function adviseOnImmutable(
  object: ManifestObject,
  { target, isRollback }: CheckInput,
): Remedy[] {
  const { name, namespace } = object.metadata;
  if (object.kind !== 'Job') {
    const named = inNamespace(`${object.kind} ${name}`, otherNamespaceOf(object, target.namespace));
    const text = isRollback
      ? `Choose another revision. Or, if it holds no data that you need, delete ${named} and run this again.`
      : `Set the field back in extraObjects. Or, if it holds no data that you need, rename ${named} so that helm replaces it.`;
    return [{ text }];
  }

  const command = cmd`kubectl -n ${namespace || target.namespace} delete job ${name}`;
  if (isRollback)
    return [
      {
        text: 'Delete the Job once it has finished, then run this again. The rollback then runs the Job of that revision.',
        command,
      },
      { text: 'To avoid this in future, rename the Job with each change, or make it a hook.' },
    ];
  return [
    { text: 'Rename the Job in extraObjects, so that helm replaces it.' },
    orElse(
      'make it a hook that runs with each upgrade: give it the annotation helm.sh/hook: post-install,pre-upgrade.',
    ),
    { ...orElse('delete it once it has finished, then run this again.'), command },
  ];
}
