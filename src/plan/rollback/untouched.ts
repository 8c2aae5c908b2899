// Scripts run `rollback` after exit code 4. If the failed upgrade made no revision, that would undo
// the last good change.

import { ownCommand } from '../../cli/own-command.ts';
import { concludeDone } from '../../release/outcome.ts';
import {
  currentRevision,
  ranBefore,
  readRevisions,
} from '../../release/record/working-revisions.ts';
import { readSnapshot, releaseShape } from '../../release/rollout/read-snapshot.ts';
import { isPodReady, xervWorkloads } from '../../release/rollout/snapshot.ts';
import type { Session } from '../session.ts';

/**
 * Finds out whether the last upgrade failed without touching a revision that still runs.
 * @param requested the revision that the user names
 * @returns the outcome of a rollback with nothing to do, or undefined to roll back as usual
 */
export async function findUntouchedRevision(
  session: Session,
  requested: number | undefined,
  signal: AbortSignal,
): Promise<ReturnType<typeof concludeDone> | undefined> {
  const { api, releases, target } = session;
  const { namespace, release: name } = target;
  const read = await releases.history({ namespace, name }, signal);
  if (!read.ok || !read.value?.isUntouched) return undefined;
  const { revision, manifest, status } = read.value.newest;
  if (status !== 'deployed' || (requested ?? revision) !== revision) return undefined;

  const live = await readSnapshot(api, namespace, releaseShape(manifest.objects), signal);
  if (!live.ok) return undefined;
  const revisions = await readRevisions(session, read.value, signal, live.value);
  const [main] = xervWorkloads(live.value);
  const isDown = !main || (main.replicas > 0 && !main.pods.some(isPodReady));
  if (isDown || currentRevision(revisions) !== revision) return undefined;

  const previous = ranBefore(revisions) ?? revisions.revisions[1]?.revision;
  return concludeDone({
    message: `Nothing to roll back: revision ${revision} still runs.`,
    state: 'The last upgrade failed before it touched XERV, and made no revision.',
    next:
      previous === undefined
        ? []
        : [
            `To undo revision ${revision} itself: ${ownCommand(target, 'rollback', String(previous))}`,
          ],
  });
}
