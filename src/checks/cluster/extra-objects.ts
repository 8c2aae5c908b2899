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

/** Finds the index of the map in `extraObjects` that makes an object. */
export function findExtraIndex(object: ManifestObject, input: CheckInput): number | undefined {
  const items = [...itemsOf(input).entries()].filter(
    ([, item]) => getNode(item, ['kind']) === object.kind,
  );
  const { namespace } = input.target;
  const named = items.filter(
    ([, item]) => getNode(item, ['metadata', 'name']) === object.metadata.name,
  );
  const same = named.find(([, item]) =>
    findById(toObjects(item), idOf(object, namespace), namespace),
  );
  // An item's namespace may be a template. Then its name decides, unless another object has it, too.
  const hasNamesake = input.objects.some(
    (one) => keyOf(one) === keyOf(object) && idOf(one, namespace) !== idOf(object, namespace),
  );
  const found = same ?? (hasNamesake ? undefined : named[0]);
  if (found) return found[0];

  // A name may be a template. helm keeps the order within a kind, except that it puts hooks last.
  // An item that is a text may add any number of objects.
  const rendered = input.objects.filter((one) => one.kind === object.kind && isForeign(one));
  const hasHook = !rendered.every(isPartOfRelease);
  const isInOrder = rendered.length === items.length && (!hasHook || items.length === 1);
  return isInOrder ? items[rendered.indexOf(object)]?.[0] : undefined;
}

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
