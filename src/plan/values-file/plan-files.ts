import type { Problem } from '../../base/errors.ts';
import type { CommandContext } from '../../command-context.ts';
import type { Draft } from '../draft.ts';
import type { PlanRequest } from '../input/request.ts';
import { skipArguments } from '../input/skips.ts';
import { describeCopy } from './describe-copy.ts';
import { findCompleteFiles } from './edit-files.ts';
import { comparedReleaseOf, describeUndone } from './edits.ts';
import { compareUserFiles, type FilesReport } from './files-note.ts';
import { type PlannedValuesFile, planValuesFile } from './values-file.ts';
import { wantsNoFile } from './values-path.ts';

/** What an install or upgrade means for the user's `-f` files, and for the file that this program writes. */
export interface PlannedFiles extends FilesReport {
  readonly written: PlannedValuesFile;
  readonly editArguments: readonly string[];
  readonly problems: readonly Problem[];
}

export async function planFiles(
  context: CommandContext,
  draft: Draft,
  request: PlanRequest,
): Promise<PlannedFiles> {
  const { session, values } = draft;
  const { target } = session;
  const { input } = request;
  const record = draft.live ?? draft.copy;
  const live = record && comparedReleaseOf(session.releases, record, context.signal);
  const completeFiles = await findCompleteFiles(context, draft, input);
  const editArguments = skipArguments(request.skips);
  const policy = narrowPolicy(request, draft);
  const options = { live, completeFiles, editArguments };
  const problems: Problem[] = [];
  const [written, undoneByHeader, report] = await Promise.all([
    policy === 'none' || wantsNoFile(context)
      ? { file: undefined, notices: [], editFiles: completeFiles }
      : planValuesFile(context, target, input, values, problems, { ...options, policy }),
    describeUndone(context, target, input, live, values),
    compareUserFiles(context, draft, request),
  ]);
  const undone = [...undoneByHeader, ...report.undone];
  const notices = [...written.notices, ...(await describeCopy(context, written.file))];
  return { ...report, undone, written: { ...written, notices }, editArguments, problems };
}

/** Only a first install replaces a file, and a change on top of the live values needs no copy of it. */
function narrowPolicy({ valuesFilePolicy: policy, startsFromLive }: PlanRequest, draft: Draft) {
  const { live, copy, state } = draft;
  if (policy === 'replace-unapplied' && (live || copy || state.unrecorded)) return 'update';
  if (policy === 'update-with-copy' && (live || copy) && startsFromLive) return 'update';
  return policy;
}
