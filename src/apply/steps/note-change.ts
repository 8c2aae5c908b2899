import { collectionOf } from '../../cluster/api/paths.ts';
import { workloadsOf } from '../../cluster/objects/manifest.ts';
import { anyObject, workload } from '../../cluster/objects/objects.ts';
import {
  changeNote,
  noteKeys,
  type UnfinishedChange,
  unfinishedChange,
} from '../../release/record/unfinished-change.ts';
import { disownFields, ownFields } from '../field-manager.ts';
import type { Attempt } from './step.ts';

/**
 * Notes the goal of an unfinished change on the workload. A failed write is ignored, because the same
 * command finishes the change even without the note.
 */
export async function noteChange(
  { deps: { api }, change }: Pick<Attempt, 'deps' | 'change'>,
  goal: UnfinishedChange,
  revision = change.live?.revision,
): Promise<void> {
  const [main] = workloadsOf(change.manifest.objects);
  if (!main) return;
  const path = `${collectionOf(main.kind, change.target.namespace)}/${main.name}`;
  const body = { metadata: { annotations: changeNote(goal, revision) } };
  const noted = await api.patch(ownFields(path), body, anyObject);
  if (noted.ok) await disownFields(api, path);
}

/** Removes the note for a revision that helm never made: a later revision with that number would inherit it. */
export async function dropStaleNote({ deps, change, progress }: Attempt): Promise<void> {
  const [main] = workloadsOf(change.manifest.objects);
  if (!main || !change.live || progress.halfwayRevision) return;
  const { namespace, name, revision } = change.live;
  const path = `${collectionOf(main.kind, namespace)}/${main.name}`;
  const live = await deps.api.get(path, workload);
  if (!live.ok || unfinishedChange(live.value, revision + 1).replicas === undefined) return;
  const nextRevision = await deps.releases.revision({ namespace, name, revision: revision + 1 });
  const body = { metadata: { annotations: { [noteKeys.replicas]: null } } };
  if (nextRevision.ok && !nextRevision.value)
    await deps.api.patch(ownFields(path), body, anyObject);
}
