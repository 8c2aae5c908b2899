import { managedObject } from '../../cluster/objects/objects.ts';
import { pathsThatHelmPrunes } from '../../cluster/objects/taken-fields.ts';
import type { DryRunAnswer, DryRunRequest, ReadApi } from '../../cluster/types.ts';
import { deleteNode, getNode, isTree, type Path, setNode, type Tree } from '../../values/tree.ts';
import { mergePatchOf } from './helm-3-merge.ts';

const templatePath = ['spec', 'template'];

/**
 * Corrects the dry run of an object that helm takes over. A step makes helm the owner of its fields,
 * so helm removes those that the new manifest lacks, and the pod template ends up as in a new
 * workload. The dry run of an apply keeps those fields, and they may even contradict the new ones.
 */
export async function dryRunTakeOver(
  api: ReadApi,
  request: DryRunRequest,
  applied: DryRunAnswer,
  signal?: AbortSignal,
): Promise<DryRunAnswer> {
  const read = await api.get(request.path, managedObject, signal);
  if (!read.ok) return applied;
  const wanted = request.object as Tree;
  const paths = pathsThatHelmPrunes(read.value.metadata.managedFields, wanted);
  let object = paths.reduce(
    (patch, path) => setNode(patch, path, getNode(wanted, path) ?? null),
    wanted,
  );
  const [before, after] = [getNode(read.value, templatePath), getNode(wanted, templatePath)];
  const hasPods = isTree(before) && isTree(after);
  if (hasPods) {
    object = setNode(object, templatePath, mergePatchOf(before, after));
    paths.push(templatePath);
  }
  if (paths.length === 0) return applied;
  // Only the server knows which of the removed fields get a default again.
  const merged = await api.dryRun({ ...request, method: 'merge', object }, signal);
  if (!applied.result.ok) return merged;
  // A PVC cannot lose a field, but helm 3 does not try to remove it.
  if (!merged.result.ok) return hasPods ? merged : applied;
  const value = copyPaths(merged.result.value as Tree, applied.result.value as Tree, paths);
  return { ...applied, result: { ok: true, value } };
}

function copyPaths(from: Tree, to: Tree, paths: readonly Path[]): Tree {
  return paths.reduce((tree, path) => {
    const node = getNode(from, path);
    return node === undefined ? deleteNode(tree, path) : setNode(tree, path, node);
  }, to);
}
