import type { PlannedFile } from '../../release/types.ts';
import { isStream } from './given-files.ts';
import type { PlannedValuesFile } from './values-file.ts';

/**
 * Plans to give the values file its old text back after `--rollback-on-failure`. A plain rollback
 * would also take out the user's edits, which the failed change has applied.
 * @param failed the file that the failed change wrote
 * @param usual what a plain rollback would write
 * @param revision the release's newest revision
 * @param adjust adds to the old text what the rollback cannot undo
 */
export function restoreValuesFile(
  failed: PlannedFile | undefined,
  usual: PlannedValuesFile,
  revision: number,
  adjust = (text: string): string => text,
): PlannedValuesFile {
  const { file, editFiles } = usual;
  // The notices say why the file keeps the values of the failed change.
  if (failed && !file) return usual;
  if (!failed || !file || isStream(file.path)) return { file: undefined, notices: [], editFiles };
  const written = [
    failed.text,
    failed.recordAsApplied?.(failed.text, revision),
    failed.recordAsFailed?.(failed.text),
  ];
  // The user has saved the file since the failed change wrote it, so a backup is needed.
  if (!written.includes(file.before)) return { ...usual, file: { ...file, keepsOld: true } };
  // The failed change created the file, so there is no old text.
  if (!failed.before) return usual;
  const { recordAsApplied: _, ...unmarked } = file;
  return {
    file: { ...unmarked, text: adjust(failed.before), keepsOld: false },
    notices: [],
    editFiles,
  };
}
