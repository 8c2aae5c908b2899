import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod/mini';
import type { Problem } from '../../base/errors.ts';
import { fieldManager } from '../../cluster/objects/field-managers.ts';
import { isHelmEntry } from '../../cluster/objects/helm-fields.ts';
import { describeName, idOf, type ObjectId, objectName } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { managedObject } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { getNode, type Tree } from '../../values/tree.ts';
import { compareObjects } from './fields.ts';
import type { LiveObject } from './objects.ts';
import { readLiveObjects } from './read-live.ts';

/**
 * Finds what somebody changed with kubectl since the review.
 * @param objects the recorded ones, then the wanted ones
 * @param removed see `Step.precondition`
 */
export async function findChangeSinceReview(
  api: ReadApi,
  namespace: string,
  objects: readonly ManifestObject[],
  reviewed: ReadonlyMap<ObjectId, LiveObject>,
  removed?: readonly ObjectId[],
): Promise<Problem | undefined> {
  // Kubernetes itself fills in the specification of a PVC.
  const watched = objects.filter(
    (object) =>
      object.kind !== 'PersistentVolumeClaim' &&
      reviewed.get(idOf(object, namespace))?.state === 'present',
  );
  const live = await readLiveObjects(api, namespace, watched);
  const changes = [...live].flatMap(([id, current]) => {
    const name = describeName(objectName(id, namespace, live.keys()));
    const before = reviewed.get(id);
    if (current.state === 'absent') return removed?.includes(id) ? [] : `${name} is gone`;
    if (before?.state !== 'present' || current.state !== 'present') return [];
    const isScaled = objects.some(
      (object) =>
        idOf(object, namespace) === id && getNode(object, ['spec', 'replicas']) === undefined,
    );
    const wanted = objects.findLast((object) => idOf(object, namespace) === id) as Tree;
    const differences = compareObjects(before.object, current.object).filter(
      ({ path }) => /^(spec|data)\b/.test(path) && !(isScaled && path === 'spec.replicas'),
    );
    if (!removed) return differences.map(({ path }) => `${name}: ${path}`);

    // From here on, we may have written, too. A colleague's write counts even if it only undid ours.
    const writers = findNewWriters(
      { reviewed: before.object, live: current.object, wanted },
      isScaled,
    );
    if (writers.length > 0)
      return differences.length > 0
        ? differences.map(({ path }) => `${name}: ${path}`)
        : `${name}: written by ${writers.join(', ')}`;
    // Whoever only removes a field leaves no trace of the write. But we remove none that we still want.
    const lacking = compareObjects(wanted, current.object).filter(({ kind }) => kind === 'removed');
    return differences
      .filter((change) => lacking.some((one) => isDeepStrictEqual(one, change)))
      .map(({ path }) => `${name}: ${path}`);
  });
  if (changes.length === 0) return undefined;
  return {
    message: 'Objects of the release were changed in the meantime.',
    why: changes.join('\n'),
    next: 'Run this again: it shows what would happen now.',
  };
}

/** Names who besides helm and this program has written an object's content since the review. */
function findNewWriters(
  { reviewed, live, wanted }: Readonly<Record<'reviewed' | 'live' | 'wanted', Tree>>,
  isScaled: boolean,
): string[] {
  const known = foreignWrites(reviewed, isScaled);
  const replicasOf = (object: Tree) => getNode(object, ['spec', 'replicas']);
  // A write through the `scale` subresource has no time, so only its number gives a second one away.
  const hasOtherReplicas = ![reviewed, wanted].map(replicasOf).includes(replicasOf(live));
  return foreignWrites(live, isScaled)
    .filter(
      ({ manager, time }) =>
        (!time && hasOtherReplicas) ||
        !known.some((old) => old.manager === manager && old.time === time),
    )
    .map(({ manager = 'someone' }) => manager);
}

/** The writes to an object's content by anyone but helm and this program. */
export function foreignWrites(object: Tree, isScaled: boolean) {
  const entries = z.safeParse(managedObject, object).data?.metadata.managedFields ?? [];
  return entries
    .filter((entry) => !isHelmEntry(entry) && entry.manager !== fieldManager)
    .filter(({ fieldsV1 = {} }) => 'f:spec' in fieldsV1 || 'f:data' in fieldsV1)
    .filter(({ subresource }) => !(isScaled && subresource === 'scale'));
}
