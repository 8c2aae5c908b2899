import { byFields, paths } from '../../cluster/api/paths.ts';
import { conditionOf, event, type PersistentVolumeClaim } from '../../cluster/objects/objects.ts';
import { type Growth, growthOf } from '../../cluster/objects/resizing.ts';
import type { ReadApi } from '../../cluster/types.ts';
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

  const query = byFields(`involvedObject.uid=${claim.metadata.uid}`);
  const read = await api.list(`${paths.events(namespace)}${query}`, event, signal);
  const events = read.ok ? read.value : [];
  const newest = eventsOf({ events }, claim.metadata, /^VolumeResizeFailed$/).at(-1);
  // The events of an earlier growth stay for an hour.
  if (!newest || eventTime(newest) < Date.parse(resizing.lastTransitionTime ?? '')) return growth;
  const error = newest.message ?? '';
  return uncertainError.test(error) ? { ...growth, state: 'retrying', error } : growth;
}
