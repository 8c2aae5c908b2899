import { mergeTrees } from '../../values/merge.ts';
import { getNode, isList, isTree, type Path, type Tree, type TreeNode } from '../../values/tree.ts';
import { isController } from './field-managers.ts';
import { helmAnnotations } from './helm-fields.ts';
import { toolOfManager } from './object-owner.ts';
import type { ManagedField } from './objects.ts';

/** Whether a take-over makes helm the owner of an entry's fields. */
function goesToHelm({ manager = '', operation, subresource, fieldsV1 = {} }: ManagedField) {
  if (subresource) return false;
  // An edit by hand stays, as in an upgrade. One of the pod template could contradict the new pods.
  if (/^kubectl-(?:annotate|label|edit|patch)$/.test(manager))
    return getNode(fieldsV1, ['f:spec', 'f:template']) !== undefined;
  return (
    /^(?:kubectl|helm|before-first-apply)/.test(manager) ||
    toolOfManager(manager) !== undefined ||
    (operation === 'Apply' && !isController(manager)) ||
    // Only a copy of the whole object brings helm's annotations.
    JSON.stringify(fieldsV1).includes(`f:${helmAnnotations.release}`)
  );
}

/**
 * Merges the fields of kubectl, helm, and a tool that applied or copied the object into one entry that
 * helm owns. Other controllers keep their own entries.
 */
export function giveToHelm(entries: readonly ManagedField[]): ManagedField[] {
  const taken = entries.filter(goesToHelm);
  if (taken.length === 0) return [...entries];
  return [
    { ...taken[0], manager: 'helm', operation: 'Apply', fieldsV1: fieldsOf(taken) },
    ...entries.filter((entry) => !goesToHelm(entry)),
  ];
}

/**
 * Finds where helm's apply may remove something after {@link giveToHelm}: the fields that the new
 * object lacks, and the lists that merge by key. A field stays if another manager has a share in it.
 */
export function pathsThatHelmPrunes(entries: readonly ManagedField[], wanted: TreeNode): Path[] {
  const others = entries.filter((entry) => !goesToHelm(entry));
  return findPruned(fieldsOf(entries.filter(goesToHelm)), fieldsOf(others), wanted);
}

function findPruned(taken: Tree, others: unknown, wanted: TreeNode | undefined): Path[] {
  return Object.entries(taken).flatMap(([field, children]) => {
    if (!field.startsWith('f:') || !isTree(children)) return [];
    const key = field.slice('f:'.length);
    const [shared, node] = [getNode(others, [field]), getNode(wanted, [key])];
    const isKeyedList = isList(node) && Object.keys(children).length > 0;
    if (shared === undefined && (node === undefined || isKeyedList)) return [[key]];
    return findPruned(children, shared, node).map((path) => [key, ...path]);
  });
}

const fieldsOf = (entries: readonly ManagedField[]): Tree =>
  entries.reduce<Tree>((merged, { fieldsV1 = {} }) => mergeTrees(merged, fieldsV1 as Tree), {});
