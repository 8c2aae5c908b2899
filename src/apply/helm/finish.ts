// helm only logs the failure of some of its requests, and exits with 0. This does what they have left undone.

import { findAddress } from '../../cluster/api/address.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { failedByHiccup } from '../../cluster/hiccups/recognise.ts';
import { idOf, objectsNotIn } from '../../cluster/objects/identity.ts';
import { isKeptByHelm, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import { belongsTo } from '../../cluster/objects/owner.ts';
import type { ApiResult, ReleaseHistory } from '../../cluster/types.ts';
import { isPending } from '../../release/record/release-state.ts';
import type { Attempt } from '../steps/step.ts';

const nothingToDo: ApiResult<void> = { ok: true, value: undefined };

/** Marks the newest record as deployed, and the earlier ones as superseded. */
export async function finishRecords(
  { deps: { releases } }: Attempt,
  { newest, revisions }: ReleaseHistory,
): Promise<ApiResult<void>> {
  if (releases.isOutside) return nothingToDo;
  for (const { revision, status } of revisions.slice(1))
    if (status === 'deployed')
      await releases.change({ ...newest, revision }, { status: 'superseded' });
  if (!isPending(newest.status)) return nothingToDo;
  return releases.change(newest, { status: 'deployed', expected: newest });
}

/** Applies the history's limit, which a rollback has raised so that its destination outlasts a failed attempt. */
export async function pruneAfterRollback(
  { deps: { releases, historyLimit = Infinity }, change }: Attempt,
  { newest, revisions }: ReleaseHistory,
): Promise<void> {
  if (change.action !== 'rollback' || revisions.length <= historyLimit) return;
  const wayBack = change.workingRevision ?? change.live.revision;
  await releases.forget(newest, Math.min(revisions[historyLimit - 1]?.revision ?? 0, wayBack));
}

/**
 * Deletes the objects that the review has shown as removed, if they still exist. It fails only on a hiccup.
 * @param deployed the objects of helm's new record. With `lookup`, helm may render more than the review did.
 */
export async function finishRemovals(
  attempt: Attempt,
  deployed: readonly ManifestObject[],
): Promise<ApiResult<unknown>> {
  const { recorded, manifest, target } = attempt.change;
  const wanted = [...manifest.objects, ...deployed];
  const removed = objectsNotIn(recorded, wanted, target.namespace).filter(
    (object) => object.kind !== 'PersistentVolumeClaim',
  );
  const results = await Promise.all(removed.map((object) => deleteIfLeft(attempt, object, wanted)));
  return results.find(failedByHiccup) ?? nothingToDo;
}

async function deleteIfLeft(
  { deps: { api }, change: { target } }: Attempt,
  object: ManifestObject,
  wanted: readonly ManifestObject[],
): Promise<ApiResult<unknown>> {
  const { path } = await findAddress(api, target.namespace, object);
  if (!path) return nothingToDo;
  const read = await optional(api.get(path, anyObject));
  if (!read.ok || !read.value) return read;

  const { metadata } = read.value;
  const { uid = '', deletionTimestamp, annotations } = metadata;
  if (deletionTimestamp || isKeptByHelm(annotations) || !belongsTo(target, metadata)) return read;

  // A custom kind may have no namespace, so the object may still be wanted under another one.
  const bareId = (one: ManifestObject) =>
    idOf({ ...one, metadata: { name: one.metadata.name } }, '');
  if (!metadata.namespace && wanted.map(bareId).includes(bareId(object))) return read;
  return api.delete(path, { uid, propagationPolicy: 'Background' });
}
