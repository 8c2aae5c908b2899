import * as z from 'zod/mini';
import { fieldManager } from '../../cluster/objects/field-managers.ts';
import { isReplaceable, workloadDifferences } from '../../cluster/objects/immutable-fields.ts';
import { workload } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import type { ApiFailure, DryRunAnswer, DryRunRequest, ReadApi } from '../../cluster/types.ts';
import { getNode, isList, setNode, type Tree, type TreeNode } from '../../values/tree.ts';
import { classify } from './classify.ts';

/**
 * Checks whether replacing a StatefulSet makes a refused change possible: whether the server
 * accepts the other fields of the change, and the deletion and creation for the immutable ones.
 * Only the server knows which fields are immutable, because the list differs between versions.
 * @param request the refused apply
 * @returns the object as it would be stored, or the error; undefined if a replacement would not
 *   help
 */
export async function dryRunReplacement(
  api: ReadApi,
  request: DryRunRequest,
  signal?: AbortSignal,
): Promise<DryRunAnswer | undefined> {
  const read = await api.get(request.path, z.record(z.string(), z.unknown()), signal);
  if (!read.ok) return undefined;
  const live = read.value as Tree;
  const wanted = request.object as Tree;
  const differences = workloadDifferences(
    'StatefulSet',
    readFields(workload, live),
    readFields(workload, wanted),
  );
  if (!differences.some(isReplaceable)) return undefined;
  const [changed, removed, created] = await Promise.all([
    api.dryRun({ ...request, object: withLiveImmutables(wanted, live) }, signal),
    api.dryRun({ ...request, method: 'delete', fieldManager }, signal),
    api.dryRun(creationRequest(request, wanted), signal),
  ]);
  if (!changed.result.ok) return undefined;
  const refused = [removed, created].find(
    ({ result }) => !result.ok && !isQuotaFailure(result.failure),
  );
  if (refused) return refused;
  // helm creates the StatefulSet from the chart alone, so fields that others have added are lost.
  const fresh = created.result.ok ? (created.result.value as Tree) : wanted;
  const value = setNode(fresh, ['metadata', 'name'], nameOf(live) ?? '');
  return { ...changed, result: { ok: true, value } };
}

/** Quota errors do not count: the old StatefulSet is deleted before the new one is created. */
const isQuotaFailure = (failure: ApiFailure): boolean => classify(failure).reason === 'quota';

/** Returns a request that creates the object under another name, because the old object still exists. */
function creationRequest(request: DryRunRequest, wanted: Tree): DryRunRequest {
  const [, collection = '', name = ''] = /^(.*)\/([^/]+)$/.exec(request.path) ?? [];
  const object = setNode(wanted, ['metadata', 'name'], `${name.slice(0, 40)}-new`);
  return { ...request, method: 'create', path: collection, object };
}

/** Puts the live values back into the fields that only a replacement can change, so that the server judges the others. */
function withLiveImmutables(wanted: Tree, live: Tree): Tree {
  const policy = getNode(live, ['spec', 'podManagementPolicy']) ?? 'OrderedReady';
  const withLivePolicy = setNode(wanted, ['spec', 'podManagementPolicy'], policy);
  const templates = getNode(wanted, ['spec', 'volumeClaimTemplates']);
  if (!isList(templates)) return withLivePolicy;

  const liveTemplates = templatesOf(live);
  const withLiveSizes = templates.map((template) => {
    const size = getNode(liveTemplates.get(nameOf(template)), sizePath);
    return size === undefined ? template : setNode(template as Tree, sizePath, size);
  });
  return setNode(withLivePolicy, ['spec', 'volumeClaimTemplates'], withLiveSizes);
}

const sizePath = ['spec', 'resources', 'requests', 'storage'];

const nameOf = (template: TreeNode) => getNode(template, ['metadata', 'name']);

function templatesOf(set: Tree): ReadonlyMap<TreeNode | undefined, TreeNode> {
  const templates = getNode(set, ['spec', 'volumeClaimTemplates']);
  return new Map(
    (isList(templates) ? templates : []).map((template) => [nameOf(template), template]),
  );
}
