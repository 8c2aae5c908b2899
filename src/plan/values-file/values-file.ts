import type { Problem } from '../../base/errors.ts';
import type { CommandContext } from '../../command-context.ts';
import { shownPath } from '../../files/shown-path.ts';
import { nextBackupNumber, nullDevice } from '../../files/write-file.ts';
import type { Target } from '../../release/target.ts';
import type { PlannedFile } from '../../release/types.ts';
import type { Command } from '../../shell/command.ts';
import type { Difference } from '../../values/diff.ts';
import { checksumsOf } from '../../values/file/drift.ts';
import { noChecksums, parseChecksums } from '../../values/file/header.ts';
import { overlap } from '../../values/path.ts';
import { areEqual, type Tree } from '../../values/tree.ts';
import type { ValuesInput } from '../input/values-input.ts';
import { includesFile, isStream } from './edit-files.ts';
import { compareFile, describeEdits, editsLeft, type LiveValues } from './edits.ts';
import { describePasswordComments, fileText, headerFor } from './file-text.ts';
import { listPaths } from './list-paths.ts';
import { describeHeldPasswords, describeSuspected, findNewPasswords } from './passwords.ts';
import { type FileChange, markAsRunning, rewrite } from './rewrite.ts';
import {
  describeUnapplied,
  explainUnwritten,
  findUnapplied,
  type GivenValues,
} from './unwritten.ts';
import { choosePath, describeOtherOwner, namedPath } from './values-path.ts';
import {
  isOnlySaved,
  isUnowned,
  parseWritten,
  readWritten,
  type WrittenFile,
} from './written-file.ts';

/** The values file to write, with notices for the user. */
export interface PlannedValuesFile {
  /** The file to write, or undefined if no file is written. */
  readonly file: PlannedFile | undefined;
  readonly notices: readonly string[];
  /** The files with which `install -f` reproduces the release. */
  readonly editFiles: readonly string[];
  /** The command that applies the next edit, if a password keeps the file from being written. */
  readonly nextEdit?: Command;
}

interface FileOptions {
  /** The current release, or undefined before the first install. */
  readonly live?: LiveValues | undefined;
  /** A file that gets exactly these values, unless --values-out names another. */
  readonly name?: string | undefined;
  /** The given files, if they alone make these values. */
  readonly complete?: readonly string[];
  /** The arguments that the next edit needs besides the files. */
  readonly editArguments?: readonly string[];
  /** Whether other values replace a file that was only saved or has no header, instead of joining it. */
  readonly replacesSaved?: boolean | undefined;
  readonly keepsRemoved?: FileChange['keepsRemoved'];
}

/**
 * Plans the values file. The usual file gets only the values that change. A named file gets all values.
 * @param problems receives a conflict with the file of another release
 */
export async function planValuesFile(
  context: CommandContext,
  target: Target,
  input: GivenValues,
  values: Tree,
  problems: Problem[],
  { live, name, complete = [], editArguments = [], replacesSaved, keepsRemoved }: FileOptions = {},
): Promise<PlannedValuesFile> {
  const withoutFile = (...notices: string[]) => ({ file: undefined, notices, editFiles: complete });
  const isExact = namedPath(context, name) !== undefined;
  const { path, notice } = await choosePath(context, target, name);
  const isAmongGiven = await includesFile(context, complete, path);
  const isOneOfSeveral = isAmongGiven && complete.length > 1 && !isExact;
  const old = await readWritten(context, path);
  const message = old.owner && describeOtherOwner(context, path, old.owner, target);
  if (message !== undefined) {
    const next = 'Name another file with --values-out, or move this one.';
    if (context.flags.isOn('dry-run')) return withoutFile(`${message} ${next}`);
    problems.push({ message, next, where: '--values-out' });
  }
  const shown = shownPath(path, context.workingDirectory);
  if (!isExact && !isOneOfSeveral && old.text.trim() !== '' && !old.document)
    return withoutFile(`${shown} is not a plain values file, so it is not updated.`);
  const isNamed = namedPath(context) !== undefined;
  const inFile = old.document?.toTree();
  const candidate = {
    target,
    path,
    shown,
    inFile,
    values,
    isFirstInstall: !live,
    complete,
    editArguments,
  };
  const unwritten = isNamed ? undefined : await explainUnwritten(context, input, candidate);
  if (unwritten) return { ...withoutFile(), ...unwritten };
  // Merging the other files into one of them would hide their later edits.
  if (isOneOfSeveral) return withoutFile(...describeHeldPasswords(shown, inFile));
  const { topmostFile } = input;
  const isGiven = await includesFile(context, topmostFile ? [topmostFile.path] : [], path);
  const change = { target, shown, live, values, isExact, isGiven, keepsRemoved };
  const isUnapplied = isOnlySaved(old) || isUnowned(old);
  const isReplaced = replacesSaved && isUnapplied && !isGiven && !areEqual(inFile, values);
  const planned = isReplaced
    ? await planReplacement(path, topmostFile, change)
    : await planText(context, { ...old, path }, topmostFile, change);
  const staysComplete = complete.length > 0 && (!isAmongGiven || areEqual(inFile, values));
  const keepsMode = findNewPasswords(values, inFile).length === 0;
  return {
    file: { path, shown, keepsMode, ...planned.file },
    notices: [
      ...(notice === undefined ? [] : [notice]),
      ...planned.notices,
      ...(isNamed ? [] : describeHeldPasswords(shown, planned.values)),
      ...(path === nullDevice ? [] : describeSuspected(shown, planned.values)),
    ],
    editFiles: staysComplete ? complete : [shown].filter(() => !isStream(path)),
  };
}

export const describeCopy = async (path: string, shown: string): Promise<string> =>
  `A copy stays in ${shown}.${await nextBackupNumber(path)}.`;

/** Edits that the user saves during the review end up in the copy, too. */
async function planReplacement(
  path: string,
  topmostFile: ValuesInput['topmostFile'],
  wanted: Omit<FileChange, 'checksums'>,
) {
  const { target, shown, values } = wanted;
  const checksums = checksumsOf(values, undefined);
  const file = {
    text: fileText(topmostFile?.document, values, headerFor(target, shown, checksums)),
    replacement: `This replaces ${shown}. ${await describeCopy(path, shown)}`,
    markAsRunning: (text: string, revision: number) =>
      markAsRunning(text, { ...wanted, checksums }, revision),
  };
  return { values, notices: [], file };
}

/** An existing file is edited in place. A new file starts from the topmost given file. */
async function planText(
  context: CommandContext,
  { document, text: before, path }: WrittenFile & { readonly path: string },
  topmostFile: ValuesInput['topmostFile'],
  wanted: Omit<FileChange, 'checksums'> & Pick<FileOptions, 'live'>,
) {
  const { target, shown, live, values, isGiven, isExact } = wanted;
  const compared = live && document && (await compareFile(shown, document, live));
  const change = {
    ...wanted,
    checksums: compared?.checksums ?? parseChecksums(before) ?? noChecksums,
  };
  const callbacks = {
    markAsRunning: (current: string, revision: number) => markAsRunning(current, change, revision),
    revise: (current: string) => {
      const edited = parseWritten(context, current);
      // The user may have taken a password out after the review's warning.
      if (!namedPath(context) && findNewPasswords(values, edited?.toTree()).length > 0)
        return { text: current, keepsOld: false };
      return edited && rewrite(edited, change);
    },
  };
  if (!document) {
    const checksums = checksumsOf(live?.values ?? values, live?.revision);
    const text = fileText(topmostFile?.document, values, headerFor(target, shown, checksums));
    return { values, notices: [], file: { text, before, ...callbacks } };
  }
  const { text, keepsOld, replaced, removes, values: written } = rewrite(document, change);
  const pendingEdits = compared
    ? editsLeft(compared, values, replaced)
    : findUnapplied(written, values);
  // A failed command leaves the name of its Secret in the file. That name is not the user's edit.
  const isByUser = ({ path }: Difference) => !isGiven && path.at(-1) !== 'existingSecret';
  const lostEdits = replaced.filter(isByUser);
  // The values of an uninstalled release are not edits, so a new install removes them from the file.
  const former = (live || isExact ? [] : findUnapplied(document.toTree(), values))
    .filter(isByUser)
    .filter(
      ({ path }) => ![...pendingEdits, ...lostEdits].some((named) => overlap(named.path, path)),
    );
  const notices = [
    ...describeEdits(compared ?? { shown, edits: pendingEdits, newer: [] }, pendingEdits, target),
    ...(lostEdits.length > 0
      ? [`This replaces your edits in ${shown}: ${listPaths(lostEdits)}.`]
      : []),
    ...describeUnapplied(shown, former),
    ...(removes ? [`This removes values from ${shown}. ${await describeCopy(path, shown)}`] : []),
    ...(text === before ? [] : describePasswordComments(shown, text)),
  ];
  return {
    values: written,
    notices,
    file: { text, before, keepsOld, hasEdits: pendingEdits.length > 0, ...callbacks },
  };
}
