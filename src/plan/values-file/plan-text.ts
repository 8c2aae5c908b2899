// Gives the values file its text: as a new file, as a replacement, or by an edit in place.

import { isDeepStrictEqual } from 'node:util';
import type { CommandContext } from '../../command-context.ts';
import type { PlannedFile } from '../../release/types.ts';
import type { Difference } from '../../values/diff.ts';
import type { ValuesDocument } from '../../values/file/document.ts';
import { checksumsOf, compareValues } from '../../values/file/drift.ts';
import { type Checksums, noChecksums, parseChecksums } from '../../values/file/header.ts';
import { userValues } from '../../values/layers.ts';
import { overlap } from '../../values/path.ts';
import type { Tree } from '../../values/tree.ts';
import { removeRefusedNulls } from '../../values/validate.ts';
import type { ValuesInput } from '../input/values-input.ts';
import type { Remark } from '../summary/remark.ts';
import { compareFile, editsLeft, type LiveValues } from './edits.ts';
import { describePasswordComments, fileText, headerFor } from './file-text.ts';
import { listPaths } from './list-paths.ts';
import { findNewPasswords, type Withheld } from './passwords.ts';
import { type FileChange, recordAsApplied, recordAsFailed, rewrite, withTyped } from './rewrite.ts';
import { type FileContent, isOnlySaved, isUnowned, parseEditable } from './saved-file.ts';

export interface WantedChange
  extends Omit<FileChange, 'checksums'>,
    Pick<ValuesInput, 'topmostFile'> {
  readonly path: string;
  readonly givenFiles: readonly string[];
  readonly givenSetFiles: readonly string[];
  readonly startsFromLive: boolean;
  /** The typed changes that the file must not get. */
  readonly withheld: readonly Withheld[];
  readonly live: LiveValues | undefined;
  readonly old: FileContent;
  readonly isBundledChart: boolean;
}

/** @returns the file's text, the `values` that it will hold, and the remarks about it */
export async function planText(context: CommandContext, change: WantedChange) {
  const { old, policy, isTopmostFile, values } = change;
  const inFile = old.document?.toTree();
  const isUnapplied = policy === 'replace-unapplied' && (isOnlySaved(old) || isUnowned(old));
  if (isUnapplied && !isTopmostFile && !isDeepStrictEqual(inFile, values))
    return planReplacement(change);
  return old.document ? planEdit(context, change, old.document) : planNewFile(context, change);
}

/** Edits that the user saves during the review end up in the copy, too. */
function planReplacement(wanted: WantedChange) {
  const values = withTyped(wanted, {}, {});
  const checksums = checksumsOf(values, undefined);
  const file = {
    text: newText(wanted, values, checksums),
    kind: 'replacement' as const,
    recordAsApplied: (text: string, revision: number) =>
      recordAsApplied(text, { ...wanted, checksums }, revision),
  };
  return { values, remarks: [], file };
}

/** A new file starts from the topmost given file, unless that may be one of the user's files. */
function newText(wanted: WantedChange, values: Tree, checksums: Checksums): string {
  const { target, shown, topmostFile, mayWrite, isBundledChart } = wanted;
  const header = headerFor(target, shown, checksums, wanted.sources);
  return fileText(mayWrite ? undefined : topmostFile?.document, values, { header, isBundledChart });
}

function planNewFile(context: CommandContext, wanted: WantedChange) {
  const { live } = wanted;
  const values = withTyped(wanted, {}, {});
  const before = wanted.old.text;
  const text = newText(wanted, values, checksumsOf(live?.values ?? values, live?.revision));
  const change = { ...wanted, checksums: parseChecksums(before) ?? noChecksums };
  return { values, remarks: [], file: { text, before, ...laterUpdates(context, change) } };
}

/** An existing file is edited in place. */
async function planEdit(context: CommandContext, wanted: WantedChange, document: ValuesDocument) {
  const { shown, live, values } = wanted;
  const before = wanted.old.text;
  const compared = live && (await compareFile(shown, document, live));
  const checksums = compared?.checksums ?? parseChecksums(before) ?? noChecksums;
  const change = { ...wanted, checksums };
  const rewritten = rewrite(document, change);
  const { text, keepsOld, replaced, removes } = rewritten;
  // These edits of the user stay in the file, but this change does not apply them.
  const pendingEdits = compared
    ? editsLeft(compared, values, replaced)
    : findUnapplied(rewritten.values, values);
  const remarks = [
    ...(live ? [] : describeUnapplied(shown, pendingEdits)),
    ...describeLosses(wanted, document.toTree(), replaced, pendingEdits),
    ...(text === before ? [] : describePasswordComments(shown, text)),
  ];
  const kind: PlannedFile['kind'] = removes ? 'removal' : 'edit';
  const file = { text, before, kind, keepsOld, hasEdits: pendingEdits.length > 0 };
  return { values: rewritten.values, remarks, file: { ...file, ...laterUpdates(context, change) } };
}

const describeUnapplied = (shown: string, values: readonly Difference[]): string[] =>
  values.length > 0
    ? [`This install does not apply these values of ${shown}: ${listPaths(values)}.`]
    : [];

/** Names what the user had in the file, and what the change replaces or leaves out. */
function describeLosses(
  { shown, live, values, isTopmostFile, getsAll }: WantedChange,
  inFile: Tree,
  replaced: readonly Difference[],
  pendingEdits: readonly Difference[],
): Remark[] {
  // The user knows a file that the command has read.
  if (isTopmostFile) return [];
  // A failed command leaves the name of its Secret in the file. That name is not the user's edit.
  const isByUser = ({ path }: Difference) => path.at(-1) !== 'existingSecret';
  const lostEdits = replaced.filter(isByUser);
  const isNamed = (value: Difference) =>
    [...pendingEdits, ...lostEdits].some((edit) => overlap(edit.path, value.path));
  // Without a release, the file may hold the values of an uninstalled one. The install does not use them.
  const oldValues = !live && !getsAll ? findUnapplied(inFile, values) : [];
  const dropped = oldValues.filter((value) => isByUser(value) && !isNamed(value));
  return [
    ...(lostEdits.length > 0
      ? [`This replaces values in ${shown} that do not run: ${listPaths(lostEdits)}.`]
      : []),
    ...(dropped.length > 0
      ? [
          {
            label: 'Values file',
            text: `This install overwrites ${shown}, and drops its values for ${listPaths(dropped)}.`,
          },
        ]
      : []),
  ];
}

/** Returns the values of a file that a first install does not apply. A null that the chart would refuse does not count. */
function findUnapplied(file: Tree, values: Tree): Difference[] {
  const { layers } = removeRefusedNulls([{ origin: { kind: 'file', path: '' }, values: file }]);
  return compareValues(values, userValues(layers)).filter(({ kind }) => kind !== 'removed');
}

/** Returns the functions with which the steps update the file, whose text may have changed since the review. */
function laterUpdates(context: CommandContext, change: FileChange) {
  return {
    recordAsApplied: (current: string, revision: number) =>
      recordAsApplied(current, change, revision),
    recordAsFailed: (current: string) => recordAsFailed(current, change),
    revise: (current: string) => {
      const edited = parseEditable(context, current);
      const rewritten = edited && rewrite(edited, change);
      // The user may have taken a password out after the review's warning.
      if (findNewPasswords(rewritten?.values ?? change.values, edited?.toTree()).length > 0)
        return { text: current, keepsOld: false };
      return rewritten;
    },
  };
}
