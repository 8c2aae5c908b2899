// What a rollback writes into a values file. A rollback is urgent, so no trouble with the saved file stops it.

import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import type { Deploy } from '../../cluster/helm/storage/last-deploy.ts';
import type { CommandContext } from '../../command-context.ts';
import { findWriteProblem } from '../../files/write-file.ts';
import type { PlannedFile } from '../../release/types.ts';
import type { Difference } from '../../values/diff.ts';
import { checksumOf, compareValues, valueBefore, withEdits } from '../../values/edits.ts';
import { withoutChecksums } from '../../values/file/header.ts';
import { changesText } from '../../values/free-text.ts';
import { printPath } from '../../values/path.ts';
import { getNode, hasNode, type Tree } from '../../values/tree.ts';
import { readDeployedFiles } from '../compare-files/deployed-files.ts';
import type { Draft } from '../draft.ts';
import { refersToOwnSecret } from '../values/inherited-values.ts';
import { describeCopy } from '../values-file/describe-copy.ts';
import { listPaths } from '../values-file/list-paths.ts';
import { findNewPasswords } from '../values-file/passwords.ts';
import { parseEditable, readSavedFile } from '../values-file/saved-file.ts';
import {
  followsRelease,
  type PlannedValuesFile,
  planValuesFile,
} from '../values-file/values-file.ts';
import { namedPath, wantsNoFile } from '../values-file/values-path.ts';
import { withKeptSize } from './larger-claims.ts';

/** A values file as a change has written it. */
export interface WrittenFile {
  readonly file: PlannedFile;
  /** The text that the change has replaced, if there was a file. */
  readonly found: string | undefined;
  readonly written: string;
}

type RolledBackFile = Pick<PlannedValuesFile, 'file' | 'remarks'>;

const noFile: RolledBackFile = { file: undefined, remarks: [] };

/**
 * Plans the file of a rollback by hand. The saved file follows only if all values that change are settings.
 * Half a rollback has never run: it could leave an Ingress without the annotation that guards it.
 * @throws DeployError (2) if --values-out names another release's file
 */
export async function planRolledBackFile(
  context: CommandContext,
  draft: Draft,
  last: Deploy | undefined,
): Promise<RolledBackFile> {
  if (wantsNoFile(context)) return noFile;
  const release = { target: draft.session.target, isBundledChart: draft.chart.bundled };
  const saved = await readSavedFile(context, release.target);
  if (!saved) return namedPath(context) === undefined ? noFile : planNamedFile(context, draft);
  const { shown, text: before } = saved;
  if (!followsRelease(context, shown, last)) return noFile;

  const inFile = saved.document?.toTree() ?? {};
  const live = draft.live?.values ?? {};
  const changes = compareValues(live, draft.values);
  const isFit = (change: Difference) =>
    !changesText(change) && findNewPasswords(withEdits({}, [change]), inFile).length === 0;
  if (changes.some((one) => !isFit(one) || isBeyondFile(one, live, inFile, last))) return noFile;

  const { files } = await readDeployedFiles(context, release, last);
  // A value that returns needs no line if a file still has it.
  const edits = changes.filter(
    ({ kind, path }) => kind !== 'added' || !files.some(({ values }) => hasNode(values, path)),
  );
  const revise = (current: string) => ({
    text: withChanges(context, current, edits),
    keepsOld: false,
  });
  const planned = revise(before);
  const path = resolve(context.workingDirectory, shown);
  if (planned.text === before || (await findWriteProblem(path))) return noFile;

  const lines = listPaths(compareValues(inFile, valuesIn(context, planned.text)));
  return {
    file: { path, shown, keepsMode: true, before, revise, ...planned },
    remarks: [{ label: 'Values file', text: `${shown} is rolled back, too: ${lines}.` }],
  };
}

/** Whether the job has the old value from its pipeline, a flag or another file. It would pass as a fix, and bring that back. */
function isBeyondFile(change: Difference, live: Tree, inFile: Tree, last: Deploy | undefined) {
  const name = printPath(change.path);
  const old = checksumOf(valueBefore(change));
  return hasOldValue(inFile, change)
    ? old === last?.ofJob[name] && refersToOwnSecret(live, change.path)
    : old === (last?.ofFlags[name] ?? last?.ofFiles[name]?.checksum);
}

/** Plans the file of an automatic rollback, which takes out the lines that its command has written. */
export async function planUndoneFile(
  context: CommandContext,
  draft: Draft,
  wrote: WrittenFile | undefined,
): Promise<RolledBackFile> {
  if (!wrote) return noFile;
  const { file, found, written } = wrote;
  if (found === undefined) {
    const named = await planNamedFile(context, draft);
    return { file: named.file && { ...named.file, keepsOld: false }, remarks: [] };
  }

  const changes = compareValues(valuesIn(context, written), valuesIn(context, found));
  const revise = (current: string) => {
    const text = current === written ? found : withChanges(context, current, changes);
    return { text: withKeptSize(context, text, draft.manualValues), keepsOld: false };
  };
  return { file: { ...file, before: written, revise, ...revise(written) }, remarks: [] };
}

/** Names the failed values that the saved file had before the command: an edit, or the lines of a cancelled run. */
export async function describeUnrestored(context: CommandContext, draft: Draft): Promise<string[]> {
  const saved = await readSavedFile(context, draft.session.target);
  const inFile = saved?.document?.toTree() ?? {};
  const failed = compareValues(draft.live?.values ?? {}, draft.values).filter(
    (change) => change.kind !== 'added' && hasOldValue(inFile, change),
  );
  return saved && failed.length > 0
    ? [`${saved.shown} still has values of the failed change: ${listPaths(failed)}.`]
    : [];
}

const hasOldValue = (values: Tree, change: Difference): boolean =>
  isDeepStrictEqual(getNode(values, change.path), valueBefore(change));

/** The file that --values-out names gets all values. */
async function planNamedFile(context: CommandContext, draft: Draft): Promise<RolledBackFile> {
  const { session, values, live, chart } = draft;
  const { file, remarks, problems } = await planValuesFile(
    context,
    session.target,
    { topmostFile: undefined },
    values,
    { live: live?.values, typed: { kind: 'none' }, isBundledChart: chart.bundled },
  );
  throwIfProblems(exitCodes.usage, problems);
  return { file, remarks: [...remarks, ...(await describeCopy(context, file))] };
}

const valuesIn = (context: CommandContext, text: string): Tree =>
  parseEditable(context, text)?.toTree() ?? {};

/** Makes each change whose old value the file has. Any other line is the user's edit. */
function withChanges(
  context: CommandContext,
  text: string,
  changes: readonly Difference[],
): string {
  const document = parseEditable(context, text);
  const values = document?.toTree() ?? {};
  const edits = changes.filter((change) => hasOldValue(values, change));
  if (!document || edits.length === 0) return text;
  return withoutChecksums(document.with(withEdits(values, edits)).toString());
}
