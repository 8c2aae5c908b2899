import type { Problem } from '../../base/errors.ts';
import type { CommandContext } from '../../command-context.ts';
import type { Draft } from '../draft.ts';
import type { PlanRequest } from '../input/request.ts';
import { skipArguments } from '../input/skips.ts';
import { describeCopy } from './describe-copy.ts';
import { findCompleteFiles } from './edit-files.ts';
import { comparedReleaseOf, describeUndone } from './edits.ts';
import { compareUserFiles, type FilesReport } from './files-note.ts';
import {
  type FileOptions,
  type PlannedValuesFile,
  planValuesFile,
  type ValuesFileResult,
} from './values-file.ts';
import { wantsNoFile } from './values-path.ts';

/** What an install or upgrade means for the user's `-f` files, and for the file that this program writes. */
export interface PlannedFiles extends FilesReport {
  readonly written: PlannedValuesFile;
  /** The arguments that the next edit needs besides the files. */
  readonly editArguments: readonly string[];
  readonly problems: readonly Problem[];
}

/** Plans the values file, and compares the user's own files with the change. Writes nothing. */
export async function planFiles(
  context: CommandContext,
  draft: Draft,
  request: PlanRequest,
): Promise<PlannedFiles> {
  const { session, values } = draft;
  const record = draft.live ?? draft.copy;
  const live = record && comparedReleaseOf(session.releases, record, context.signal);
  const completeFiles = await findCompleteFiles(context, draft, request.input);
  const editArguments = skipArguments(request.skips);

  const [{ problems, ...valuesFile }, headerWarnings, userFiles] = await Promise.all([
    planFileIfWanted(context, draft, request, { live, completeFiles, editArguments }),
    describeUndone(context, session.target, request.input, live, values),
    compareUserFiles(context, draft, request),
  ]);
  const backupNotices = await describeCopy(context, valuesFile.file);

  return {
    ...userFiles,
    undone: [...headerWarnings, ...userFiles.undone],
    written: { ...valuesFile, notices: [...valuesFile.notices, ...backupNotices] },
    editArguments,
    problems,
  };
}

/** Plans the values file, unless the command writes none or --values-out asks for none. */
async function planFileIfWanted(
  context: CommandContext,
  draft: Draft,
  request: PlanRequest,
  options: FileOptions,
): Promise<ValuesFileResult> {
  const policy = choosePolicy(request, draft);
  if (policy === 'none' || wantsNoFile(context))
    return { file: undefined, notices: [], editFiles: options.completeFiles ?? [], problems: [] };

  const { session, values } = draft;
  return planValuesFile(context, session.target, request.input, values, { ...options, policy });
}

/** Chooses what happens to an existing values file, now that the release's state is known. */
function choosePolicy(
  { valuesFilePolicy: policy, startsFromLive }: PlanRequest,
  { live, copy, state }: Draft,
): PlanRequest['valuesFilePolicy'] {
  const record = live ?? copy;

  // Only a first install may replace the file. Once XERV is installed, the file is edited in place.
  const isFirstInstall = !record && !state.unrecorded;
  if (policy === 'replace-unapplied' && !isFirstInstall) return 'update';

  // The backup saves values that the user has left out. A change on top of the live values keeps
  // those, so it needs no backup.
  if (policy === 'update-with-copy' && record && startsFromLive) return 'update';

  return policy;
}
