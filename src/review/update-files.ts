// Shows and writes an update of the user's files, for the wizard and for `update-files`. It writes nothing to the cluster.

import { realpathSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { DeployError, inOneMessage } from '../base/errors.ts';
import { joinWithAnd } from '../base/text.ts';
import type { CommandContext } from '../command-context.ts';
import { privateFolder } from '../files/private-folder.ts';
import { readAgain } from '../files/read-text.ts';
import { writeFileAtomically } from '../files/write-file.ts';
import type { Line } from '../plain/line.ts';
import type { GitComparison } from '../plan/compare-files/assign-values.ts';
import type { FileComparison } from '../plan/compare-files/comparison.ts';
import type { GitFile } from '../plan/compare-files/git.ts';
import type { FilesUpdate, FileUpdate } from '../plan/compare-files/update-files.ts';
import { listPaths } from '../plan/values-file/list-paths.ts';
import { mayHoldPassword } from '../values/file/private-copy.ts';

/** A line about a file that was written, or could not be. */
export type FileLine = Line & { readonly file?: string };

const warning = (text: string): Line => ({ text, sign: 'warning' });

export const noteLinesOf = ({ notes }: FilesUpdate): Line[] => notes.map(warning);

/** Returns what the user reads before agreeing to an update. */
export function diffLinesOf(folder: string, { rows }: FileComparison, update: FilesUpdate): Line[] {
  const { written } = update;
  // Another environment's folder may have files of the same names.
  const edited = rows.filter((row) => row.isEdited && row.suggests !== 'update');
  const otherFolder = `These files are not as last deployed: ${listPaths(edited.map(({ change }) => change))}. Check that they are this release’s.`;
  const shared = written.filter(({ file }) => !file.isSaved).map(({ file }) => file.path);
  const copied = written.filter(({ losesText }) => losesText).map(({ file }) => file.path);
  return [
    ...(edited.length > 0 ? [warning(otherFolder)] : []),
    ...(shared.length > 0
      ? [{ text: `Every release that uses ${joinWithAnd(shared)} gets this.` }]
      : []),
    ...written.flatMap(({ file, diff }): Line[] => [
      { text: nameWithLink(file, folder), tone: 'strong' },
      ...diff.map((text): Line => ({ text, ...(text.startsWith(' ') && { tone: 'faint' }) })),
    ]),
    ...(copied.length > 0
      ? [{ text: `A copy of ${joinWithAnd(copied)} goes into ${privateFolder}/.` }]
      : []),
    ...noteLinesOf(update),
  ];
}

function nameWithLink({ path, real }: GitFile, folder: string): string {
  const behind = relative(realpathSync(folder), real);
  return behind === relative(folder, resolve(folder, path)) ? path : `${path}, a link to ${behind}`;
}

/** Writes the files, and returns a line for each. */
export async function writeUpdate(
  context: CommandContext,
  { files }: GitComparison,
  { written }: FilesUpdate,
): Promise<FileLine[]> {
  // The diff also rests on the files that it does not change.
  const changed = files.find(({ real, text }) => text !== undefined && readAgain(real) !== text);
  if (!changed) return Array.fromAsync(written, (one) => writeFile(context, one));
  const text = `${changed.path} has changed meanwhile, so nothing was written. Try again.`;
  return [{ text, sign: 'failed' }];
}

async function writeFile(
  { cleanup, workingDirectory, writes }: CommandContext,
  { file, text, losesText, gainsText }: FileUpdate,
): Promise<FileLine> {
  const path = resolve(workingDirectory, file.path);
  let backup: string | undefined;
  try {
    ({ backup } = await writeFileAtomically(file.real, text, {
      mode: 0o600,
      keepsMode: true,
      backup: losesText,
      hidesBackup: () => true,
      cleanup,
    }));
  } catch (error) {
    if (!(error instanceof DeployError)) throw error;
    return { text: error.problems.map(inOneMessage).join(' '), sign: 'failed', file: path };
  }
  writes.noteFile();
  const advice = gainsText ? ' Commit it, unless it holds a password.' : ' Commit it.';
  const commit = mayHoldPassword(text) ? '' : advice;
  const next = file.git === 'ignores' ? ' Git ignores it, so change your job’s copy, too.' : commit;
  const copy = backup
    ? ` Its old text is in ${relative(realpathSync(workingDirectory), backup)}.`
    : '';
  return { text: `Changed ${file.path}.${next}${copy}`, sign: 'done', file: path };
}
