import * as z from 'zod/mini';
import type { Problem } from '../../base/errors.ts';
import { deletedClaimGuide } from '../../base/repository.ts';
import { describeFinalizers } from '../../cluster/objects/finalizers.ts';
import {
  idOf,
  nameInSentence,
  type ObjectId,
  objectsNotIn,
} from '../../cluster/objects/identity.ts';
import { isPartOfRelease, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import type { Change } from '../../release/types.ts';
import { claimsInUse } from '../../release/volumes/claim-sizes.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import type { LiveObject } from './objects.ts';

export const isClaim = ({ kind }: ManifestObject): boolean => kind === 'PersistentVolumeClaim';

/**
 * Reports the objects that a change adds to the release while the cluster is still deleting them.
 * An object that the release has already does not count, because stopping would not save it.
 */
export function findStillDeleting(
  { target, manifest, recorded, running }: Change,
  liveObjects: ReadonlyMap<ObjectId, LiveObject>,
  counts: (object: ManifestObject) => boolean = () => true,
): Problem[] {
  const added = objectsNotIn(manifest.objects.filter(isPartOfRelease), recorded, target.namespace);
  return added.filter(counts).flatMap((object) => {
    const live = liveObjects.get(idOf(object, target.namespace));
    const found = live?.state === 'present' ? z.safeParse(anyObject, live.object).data : undefined;
    if (!found?.metadata.deletionTimestamp) return [];

    // A PVC stays as long as XERV mounts it, so waiting would not help. XV-312 judges that case.
    const { name } = object.metadata;
    if (isClaim(object) && claimsInUse(running).has(name)) return [];

    const home = { ...target, namespace: object.metadata.namespace ?? target.namespace };
    const reference = `${object.kind.toLowerCase()}/${name}`;
    return {
      message: `${nameInSentence(object, target.namespace)} is still being deleted.`,
      why: `${describeFinalizers(found.metadata.finalizers)} The release would take it over, and then lose it.`,
      next: [
        ...(isClaim(object)
          ? [`If you need its data, save the volume now. ${deletedClaimGuide}`]
          : []),
        `Wait until it is gone, then try again: ${kubectlCommand(home, 'wait', reference, '--for=delete', '--timeout=5m')}`,
        `If it stays, see why: ${kubectlCommand(home, 'describe', reference)}`,
      ].join('\n'),
    };
  });
}

/** A rollback may end an outage. So it only warns of the objects that hold no data, and can be created again. */
export function warnOfStillDeleting(
  rollback: Change,
  liveObjects: ReadonlyMap<ObjectId, LiveObject>,
): string[] {
  return findStillDeleting(rollback, liveObjects, (object) => !isClaim(object)).map(
    ({ message }) =>
      `${message} The rollback cannot keep it. Once it is gone, an upgrade creates it again.`,
  );
}
