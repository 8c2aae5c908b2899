import { unnamedFile } from '../../cluster/helm/storage/files-note.ts';
import type { CommandContext } from '../../command-context.ts';
import { type Difference, removesValue } from '../../values/diff.ts';
import { checksumOf, valueBefore } from '../../values/file/drift.ts';
import { filePathsOf, isEmptyFile, isFileLayer, presetNamesOf } from '../../values/layers.ts';
import { printPath } from '../../values/path.ts';
import type { Draft } from '../draft.ts';
import type { PlanRequest } from '../input/request.ts';
import type { StoredDeploy } from '../last-deploy/recall.ts';
import { changesOf } from '../values/changed-values.ts';
import { findMissing, toPortablePath } from './given-files.ts';
import { differOnlyInImage } from './image-values.ts';

/** Whether each value that a deploy removes is a line that the user has deleted from the files of the last deploy. */
export async function areRemovalsDeleted(
  { workingDirectory }: CommandContext,
  draft: Draft,
  { saved, input }: PlanRequest,
  stored: StoredDeploy,
): Promise<boolean> {
  const { live, layers, values } = draft;
  const last = stored.ok ? stored.value : undefined;
  // Files without any value may be an accident, so they explain nothing.
  const hasValues = layers.some((layer) => isFileLayer(layer) && !isEmptyFile(layer));
  if (!live || !last?.files.length || !hasValues) return false;

  const { files, presets } = saved?.deploy ?? {
    files: await Array.fromAsync(
      filePathsOf(input.layers),
      async (path) => (await toPortablePath(path, workingDirectory)) ?? unnamedFile,
    ),
    presets: presetNamesOf(layers),
  };
  const hasAll =
    findMissing(last.files, files).length === 0 &&
    last.presets.every((name) => presets.includes(name));
  const wasInFiles = (change: Difference) =>
    checksumOf(valueBefore(change)) === last.ofFiles[printPath(change.path)]?.checksum;
  // A CI job replaces the image of an item without a name, such as an extra Job, at each deploy.
  const isNewImage = ({ kind, path }: Difference) =>
    kind === 'changed' && differOnlyInImage(live.values, values, path);
  const removals = changesOf(draft).filter(removesValue);
  return hasAll && removals.every((change) => wasInFiles(change) || isNewImage(change));
}
