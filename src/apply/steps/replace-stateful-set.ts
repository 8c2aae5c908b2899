import * as z from 'zod/mini';
import { optional } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import { failedByHiccup } from '../../cluster/hiccups/recognise.ts';
import { fieldManager } from '../../cluster/objects/field-managers.ts';
import { isReplaceable, workloadDifferences } from '../../cluster/objects/immutable-fields.ts';
import { allWorkloadsOf } from '../../cluster/objects/manifest.ts';
import { anyObject, type Workload, workload } from '../../cluster/objects/objects.ts';
import type { ApiFailure, ApiResult } from '../../cluster/types.ts';
import { disownFields, ownFields } from '../field-manager.ts';
import { untilUnowned } from '../keep-claims.ts';
import { poll } from '../poll.ts';
import { stepFailure } from './prepare.ts';
import type { Attempt, StepEnd } from './step.ts';

/** Reads an object unchanged. A schema's defaults would change the pod template, and so restart the pods. */
const anyTree = z.record(z.string(), z.unknown());

/** How long Kubernetes' garbage collector may take to orphan the pods. */
const orphanSeconds = 60;
/** A deletion needs several attempts, because each status update changes the resourceVersion. */
const deleteAttempts = 5;

/**
 * Deletes StatefulSets whose immutable fields change, but keeps their pods and PVCs. helm creates
 * the StatefulSets again right after.
 */
export async function replaceStatefulSets(attempt: Attempt): Promise<StepEnd | undefined> {
  const { deps, change, progress } = attempt;
  const { namespace } = change.target;
  for (const { kind, name, object } of allWorkloadsOf(change.manifest.objects)) {
    if (kind !== 'StatefulSet') continue;
    const path = `${paths.statefulSets(namespace)}/${name}`;
    const found = await optional(deps.api.get(path, anyTree));
    if (!found.ok) return stepFailure(attempt, found.failure, `read StatefulSet ${name}`);
    if (!found.value) continue;
    const live = z.parse(workload, found.value);
    if (!workloadDifferences(kind, live, object).some(isReplaceable)) continue;
    const kept = await retainClaims(attempt, path, live);
    if (!kept.ok) return stepFailure(attempt, kept.failure, `keep the PVCs of StatefulSet ${name}`);
    // Save the original, to create it again if helm fails.
    progress.removedStatefulSets = [...progress.removedStatefulSets, found.value];
    const removed = await removeWithoutPods(attempt, path, live.metadata.uid);
    if (!removed.ok) return stepFailure(attempt, removed.failure, `replace StatefulSet ${name}`);
  }
  return undefined;
}

/** With the retention policy Delete, the PVCs would be deleted with the StatefulSet. */
async function retainClaims(
  { deps, change }: Attempt,
  path: string,
  { metadata, spec }: Workload,
): Promise<ApiResult<void>> {
  const { api } = deps;
  const { whenDeleted, whenScaled } = spec.persistentVolumeClaimRetentionPolicy ?? {};
  if (whenDeleted === 'Delete' || whenScaled === 'Delete') {
    const policy = { whenDeleted: 'Retain', whenScaled: 'Retain' };
    const body = { spec: { persistentVolumeClaimRetentionPolicy: policy } };
    const patched = await api.patch(ownFields(path), body, anyObject);
    if (!patched.ok) return patched;
    await disownFields(api, path);
  }
  return untilUnowned(deps, change.target.namespace, metadata.name);
}

/** @param uid identifies the StatefulSet, so that a new one with the same name is not deleted */
async function removeWithoutPods(
  { deps }: Attempt,
  path: string,
  uid = '',
): Promise<ApiResult<void>> {
  const { api } = deps;
  for (let attempt = 1; ; attempt += 1) {
    const live = await api.get(path, anyObject);
    if (!live.ok) return live.failure.kind === 'not-found' ? success : live;
    const { resourceVersion = '' } = live.value.metadata;
    const deleted = await api.delete(path, { uid, resourceVersion, propagationPolicy: 'Orphan' });
    if (deleted.ok) break;
    if (deleted.failure.kind !== 'conflict' || attempt === deleteAttempts) return deleted;
  }
  for await (const _ of poll(deps, { pauseMilliseconds: 100, limit: orphanSeconds })) {
    const live = await optional(api.get(path, anyObject));
    if (live.ok && live.value?.metadata.uid !== uid) return success;
    if (!live.ok && live.failure.isHiccup) return live;
  }
  return { ok: false, failure: notGone };
}

const success: ApiResult<void> = { ok: true, value: undefined };

const notGone: ApiFailure = {
  kind: 'timeout',
  message: 'Kubernetes’ garbage collector has not released its pods',
};

/**
 * Restores the removed StatefulSets after a failed change.
 * @returns one sentence for each StatefulSet that was missing, which says whether it is back
 */
export async function restoreStatefulSets({ deps, change, progress }: Attempt): Promise<string[]> {
  const { api } = deps;
  const collection = paths.statefulSets(change.target.namespace);
  const results = await Promise.all(
    progress.removedStatefulSets.map(async (original) => {
      const { metadata } = z.parse(workload, original);
      const { name, labels, annotations, managedFields } = metadata;
      const found = await optional(api.get(`${collection}/${name}`, anyObject));
      if (found.ok && found.value) return [];
      // Keep managedFields, so that helm 4 can change the object later.
      const kept = { name, labels, annotations, managedFields };
      const body = { ...original, metadata: kept, status: undefined };
      const created = await api.post(`${collection}?fieldManager=${fieldManager}`, body, anyObject);
      if (failedByHiccup(found) && !created.ok)
        return [
          `StatefulSet ${name} was being replaced, and may be missing. Its pods still run, but without it nothing replaces them.`,
        ];
      if (!created.ok)
        return [
          `StatefulSet ${name} is missing (${created.failure.message}). Its pods still run, but nothing replaces them: run the same command again.`,
        ];
      await disownFields(api, `${collection}/${name}`);
      return [`StatefulSet ${name} was created again as it was; its pods kept running.`];
    }),
  );
  return results.flat();
}
