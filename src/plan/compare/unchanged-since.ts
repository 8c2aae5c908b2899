import type { Problem } from '../../base/errors.ts';
import { keyOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { getNode } from '../../values/tree.ts';
import { compareObjects } from './fields.ts';
import type { LiveObject } from './objects.ts';
import { readLiveObjects } from './read-live.ts';

/** Finds what somebody changed with kubectl while the review was on the screen. */
export async function findChangeSinceReview(
  api: ReadApi,
  namespace: string,
  objects: readonly ManifestObject[],
  reviewed: ReadonlyMap<string, LiveObject>,
): Promise<Problem | undefined> {
  // Kubernetes itself fills in the specification of a PVC.
  const watched = objects.filter(
    (object) =>
      object.kind !== 'PersistentVolumeClaim' && reviewed.get(keyOf(object))?.state === 'present',
  );
  const live = await readLiveObjects(api, namespace, watched);
  const changes = [...live].flatMap(([key, current]) => {
    const before = reviewed.get(key);
    if (current.state === 'absent') return `${key} is gone`;
    if (before?.state !== 'present' || current.state !== 'present') return [];
    const isScaled = objects.some(
      (object) => keyOf(object) === key && getNode(object, ['spec', 'replicas']) === undefined,
    );
    return compareObjects(before.object, current.object)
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
