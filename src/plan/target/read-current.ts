import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import { objectsNotIn } from '../../cluster/objects/identity.ts';
import { isPartOfRelease, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { findRunning } from '../../release/record/read-running.ts';
import { isInstalled } from '../../release/record/release-state.ts';
import { findObjects } from '../hand-over/find-objects.ts';
import type { Session } from '../session.ts';
import type { LiveState } from './live-state.ts';

/** Reads what runs before an install or upgrade, and what helm has recorded. */
export async function readCurrentObjects(
  session: Session,
  { api, state, listed }: LiveState,
  signal: AbortSignal,
): Promise<CurrentObjects> {
  const current = findRunning(
    session.target,
    state,
    await readRecorded(session, state, signal),
    listed,
  );
  if (!state.unrecorded) return current;
  // A take-over names all that stays behind. For the other kinds, their metadata is enough.
  const { objects, unlisted } = await findObjects({ ...session, api }, [], false, signal);
  const others = objects
    .map(({ apiVersion, kind, metadata }) => ({ apiVersion, kind, metadata }))
    .filter((object) => object.kind !== 'PersistentVolumeClaim' && isPartOfRelease(object));
  return {
    ...current,
    running: withMissing(current.running, others, session.target.namespace),
    unlisted,
  };
}

/**
 * After a failed or unfinished revision, helm also removes objects of the last deployed revision, which
 * the newest may lack.
 */
async function readRecorded(
  { releases, target }: Session,
  { history }: LiveState['state'],
  signal: AbortSignal,
): Promise<readonly ManifestObject[]> {
  if (!isInstalled(history)) return [];
  const { newest, deployedRevision: revision = newest.revision } = history;
  const { namespace, name, manifest } = newest;
  if (revision === newest.revision) return manifest.objects;
  const read = await releases.revision({ namespace, name, revision }, signal);
  return withMissing(
    manifest.objects,
    (read.ok && read.value?.manifest.objects) || [],
    target.namespace,
  );
}

function withMissing(
  objects: readonly ManifestObject[],
  more: readonly ManifestObject[],
  namespace: string,
) {
  return [...objects, ...objectsNotIn(more, objects, namespace)];
}
