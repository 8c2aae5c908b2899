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
import { isPartOfRelease } from '../../cluster/objects/manifest.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import type { Change } from '../../release/types.ts';
import { claimsInUse } from '../../release/volumes/claim-sizes.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import type { LiveObject } from './objects.ts';

/**
 * Reports the objects that a change adds to the release while the cluster is still deleting them.
 * An object that the release has already does not count, because stopping would not save it.
 */
export function findStillDeleting(
  { target, manifest, recorded, running }: Change,
  liveObjects: ReadonlyMap<ObjectId, LiveObject>,
): Problem[] {
  const added = objectsNotIn(manifest.objects.filter(isPartOfRelease), recorded, target.namespace);
  return added.flatMap((object) => {
    const live = liveObjects.get(idOf(object, target.namespace));
    const found = live?.state === 'present' ? z.safeParse(anyObject, live.object).data : undefined;
    if (!found?.metadata.deletionTimestamp) return [];

    // A PVC stays as long as XERV mounts it, so waiting would not help. XV-312 judges that case.
    const { name } = object.metadata;
    const isClaim = object.kind === 'PersistentVolumeClaim';
    if (isClaim && claimsInUse(running).has(name)) return [];

    const home = { ...target, namespace: object.metadata.namespace ?? target.namespace };
    const reference = `${object.kind.toLowerCase()}/${name}`;
    return {
      message: `${nameInSentence(object, target.namespace)} is still being deleted.`,
      why: `${describeFinalizers(found.metadata.finalizers)} The release would take it over, and then lose it.`,
      next: [
        ...(isClaim ? [`If you need its data, save the volume now. ${deletedClaimGuide}`] : []),
        `Wait until it is gone, then try again: ${kubectlCommand(home, 'wait', reference, '--for=delete', '--timeout=5m')}`,
        `If it stays, see why: ${kubectlCommand(home, 'describe', reference)}`,
      ].join('\n'),
    };
  });
}
