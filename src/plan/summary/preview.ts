import { isFinalHelm } from '../../apply/steps/step-kind.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { blocksRollback } from '../../cluster/objects/immutable-fields.ts';
import type { Manifest, ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Preview } from '../../release/preview.ts';
import { notesBetween, versionOf } from '../../release/upgrade-notes.ts';
import type { Draft } from '../draft.ts';
import type { FileMerge } from '../values-file/merged-files.ts';
import type { Planned } from './planned.ts';

/**
 * Adds to the preview what the values files and helm's history say.
 * @param workingRevision the last revision that ran, unless a PVC will block the way to it, or that way undoes nothing
 */
export function completePreview(
  { draft, withoutSteps, compared }: Planned,
  merge: FileMerge | undefined,
  workingRevision: number | undefined,
): Preview {
  return {
    ...compared.preview,
    ...(merge?.warning && { onlyInRelease: merge.onlyInRelease }),
    upgradeNotes: notesOf(draft, withoutSteps.manifest),
    ...wayBackOf(
      draft,
      withoutSteps.manifest.objects,
      workingRevision,
      compared.steps.some(isFinalHelm),
    ),
  };
}

/** Returns the command that rolls back to the last working revision, unless that one stays live or is out of reach. */
function wayBackOf(
  { session, live }: Draft,
  objects: readonly ManifestObject[],
  workingRevision: number | undefined,
  makesRevision: boolean,
): Pick<Preview, 'wayBack'> {
  if (workingRevision === undefined) return {};
  if (
    workingRevision === live?.revision &&
    (!makesRevision || blocksRollback(live.manifest.objects, objects))
  )
    return {};
  return { wayBack: ownCommand(session.target, 'rollback', String(workingRevision)) };
}

/** Returns the notes on what a newer chart or server changes for the live release. */
function notesOf({ live, chartName, chartVersion, values }: Draft, { objects }: Manifest) {
  if (!live || chartName !== live.chartName) return [];
  return notesBetween(versionOf(live), { chartVersion, values, objects });
}
