import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod/mini';
import type { Problem } from '../../base/errors.ts';
import { fieldManager } from '../../cluster/objects/field-managers.ts';
import { isHelmEntry } from '../../cluster/objects/helm-fields.ts';
import { keyOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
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
  reviewed: ReadonlyMap<string, LiveObject>,
  removed?: readonly string[],
): Promise<Problem | undefined> {
  // Kubernetes itself fills in the specification of a PVC.
  const watched = objects.filter(
    (object) =>
      object.kind !== 'PersistentVolumeClaim' && reviewed.get(keyOf(object))?.state === 'present',
  );
  const live = await readLiveObjects(api, namespace, watched);
  const changes = [...live].flatMap(([key, current]) => {
    const before = reviewed.get(key);
    if (current.state === 'absent') return removed?.includes(key) ? [] : `${key} is gone`;
    if (before?.state !== 'present' || current.state !== 'present') return [];
    const isScaled = objects.some(
      (object) => keyOf(object) === key && getNode(object, ['spec', 'replicas']) === undefined,
    );
    const [known = [], writes = []] = [before, current].map(({ object }) =>
      foreignWrites(object, isScaled),
    );
    const mayBeOurs = removed && writes.every((write) => known.includes(write));
    // Whoever only removes a field leaves no trace of the write. But we remove none that we still want.
    const wanted = objects.findLast((object) => keyOf(object) === key) as Tree;
    const lacking = compareObjects(wanted, current.object).filter(({ kind }) => kind === 'removed');
    return compareObjects(before.object, current.object)
      .filter((change) => !mayBeOurs || lacking.some((one) => isDeepStrictEqual(one, change)))
      .filter(({ path }) => /^(spec|data)\b/.test(path) && !(isScaled && path === 'spec.replicas'))
      .map(({ path }) => `${key}: ${path}`);
  });
  if (changes.length === 0) return undefined;
  return {
    message: 'Objects of the release were changed in the meantime.',
    why: changes.join('\n'),
    next: 'Run this again: it shows what would happen now.',
  };
}

/** Lists who besides helm and this program has last written an object's content, and when. */
function foreignWrites(object: Tree, isScaled: boolean): string[] {
  const entries = z.safeParse(managedObject, object).data?.metadata.managedFields ?? [];
  return entries
    .filter((entry) => !isHelmEntry(entry) && entry.manager !== fieldManager)
    .filter(({ fieldsV1 = {} }) => 'f:spec' in fieldsV1 || 'f:data' in fieldsV1)
    .filter(({ subresource }) => !(isScaled && subresource === 'scale'))
    .map(({ manager, time }) => `${manager} ${time}`);
}
