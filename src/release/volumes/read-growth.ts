import { conditionOf, type PersistentVolumeClaim } from '../../cluster/objects/objects.ts';
import { type Growth, growthOf } from '../../cluster/objects/resizing.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { readEvents } from '../read-events.ts';
import { eventsOf, eventTime } from '../rollout/causes/possible-cause.ts';

/** After these answers the driver may still be at work, so the resizer records only an event. */
const uncertainError = /^[^=]*code = (?:ResourceExhausted|Unavailable|Aborted|DeadlineExceeded)/;

/** Like {@link growthOf}, but also finds an error that is only in the PVC's events, such as GKE's quota. */
export async function readGrowth(
  api: ReadApi,
  namespace: string,
  claim: PersistentVolumeClaim,
  signal?: AbortSignal,
): Promise<Growth | undefined> {
  const growth = growthOf(claim);
  const resizing = conditionOf(claim.status, 'Resizing', 'True');
  if (growth?.state !== 'growing' || !resizing) return growth;

  const events = await readEvents(api, namespace, claim.metadata.uid ?? '', signal);
  const newest = eventsOf({ events }, claim.metadata, /^VolumeResizeFailed$/).at(-1);
  // The events of an earlier growth stay for an hour.
  if (!newest || eventTime(newest) < Date.parse(resizing.lastTransitionTime ?? '')) return growth;
  const error = newest.message ?? '';
  return uncertainError.test(error) ? { ...growth, state: 'retrying', error } : growth;
}
