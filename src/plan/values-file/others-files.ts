// A file that this program saved for one release may be the start of another. Advice to edit it would
// put production's values into staging's file, so it never counts among the second release's files.
import { resolve } from 'node:path';
import type { FilesNote } from '../../cluster/helm/storage/files-note.ts';
import type { CommandContext } from '../../command-context.ts';
import type { Target } from '../../release/target.ts';
import { describeOtherOwner, isWrittenNameOf } from './values-path.ts';
import { readWritten } from './written-file.ts';

/** Whether this program keeps the file for another release. A copy under another name is the user's own. */
async function isOthersFile(
  context: CommandContext,
  target: Target,
  path: string,
): Promise<boolean> {
  const { owner } = await readWritten(context, resolve(context.workingDirectory, path));
  if (!owner || !isWrittenNameOf(owner, path)) return false;
  return describeOtherOwner(context, path, owner, target) !== undefined;
}

/** Leaves out the files that this program keeps for other releases. */
export async function withoutOthersFiles(
  context: CommandContext,
  target: Target,
  paths: readonly string[],
): Promise<string[]> {
  const isOthers = await Promise.all(paths.map((path) => isOthersFile(context, target, path)));
  return paths.filter((_, index) => !isOthers[index]);
}

/**
 * Drops a note that names only other releases' files, as versions up to 0.20.0 wrote it. Beside the
 * user's own files, such a file stays in the note, because a deploy without it loses values.
 */
export async function ownNoteOf(
  context: CommandContext,
  target: Target,
  note: FilesNote | undefined,
): Promise<FilesNote | undefined> {
  const own = await withoutOthersFiles(context, target, note?.files ?? []);
  return own.length > 0 ? note : undefined;
}
