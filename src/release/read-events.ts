import { byFields, paths } from '../cluster/api/paths.ts';
import { type Event, event } from '../cluster/objects/objects.ts';
import type { ReadApi } from '../cluster/types.ts';

/** Reads the events of one object. They are only evidence, so a failed read gives none. */
export async function readEvents(
  api: ReadApi,
  namespace: string,
  uid: string,
  signal?: AbortSignal,
): Promise<Event[]> {
  const query = byFields(`involvedObject.uid=${uid}`);
  const events = await api.list(`${paths.events(namespace)}${query}`, event, signal);
  return events.ok ? events.value : [];
}
