import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import type { StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import type { RollbackChange } from '../../release/types.ts';
import type { Draft } from '../draft.ts';
import { describeCopy } from '../values-file/describe-copy.ts';
import { comparedReleaseOf } from '../values-file/edits.ts';
import { changeWithoutFiles } from '../values-file/files-note.ts';
import type { LeftBehind } from '../values-file/left-behind.ts';
import { restoreValuesFile } from '../values-file/restored-file.ts';
import { type PlannedValuesFile, planValuesFile } from '../values-file/values-file.ts';
import { wantsNoFile } from '../values-file/values-path.ts';
import { withKeptSize } from './larger-claims.ts';
import type { RollbackRequest } from './rollback-request.ts';

/** What a rollback does to the values file, and says about the user's own files. */
export interface RollbackFiles extends LeftBehind {
  readonly written: PlannedValuesFile;
  readonly filesNote: RollbackChange['filesNote'];
}

/** @throws DeployError: 2 if the values file belongs to another release */
export async function planRollbackFiles(
  context: CommandContext,
  draft: Draft,
  live: StoredRelease,
  request: RollbackRequest,
): Promise<RollbackFiles> {
  const { failed } = request;
  const written = await planWrittenFile(context, draft, live, request);
  // After a failed change, the user's files are as far ahead or behind as they were before it.
  if (failed) return { written, filesNote: failed.live?.filesNote, leftBehind: [] };
  return { written, ...(await changeWithoutFiles(context, draft)) };
}

async function planWrittenFile(
  context: CommandContext,
  { session: { target, releases }, values, manualValues }: Draft,
  live: StoredRelease,
  { writesValuesFile, failed }: RollbackRequest,
): Promise<PlannedValuesFile> {
  if (writesValuesFile === false || wantsNoFile(context))
    return { file: undefined, notices: [], editFiles: [] };
  const input = { topmostFile: undefined };
  const { problems, ...usual } = await planValuesFile(context, target, input, values, {
    live: comparedReleaseOf(releases, live, context.signal),
    policy: failed ? 'update' : 'rollback',
  });
  throwIfProblems(exitCodes.usage, problems);

  const planned = failed
    ? restoreValuesFile(failed.valuesFile, usual, live.revision, (text) =>
        withKeptSize(context, text, manualValues),
      )
    : usual;
  const copy = await describeCopy(context, planned.file);
  return { ...planned, notices: [...planned.notices, ...copy] };
}
