// Decides which file gets each of the release's values, for the wizard and for printed advice alike.
// Other environments may share the earlier files, so one file overrides them.

import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { mayHoldPassword } from '../../values/credentials.ts';
import type { Difference } from '../../values/diff.ts';
import { compareValues, valueBefore, withEdits } from '../../values/file/drift.ts';
import { formatYaml, styleOf } from '../../values/file/format.ts';
import { maskNode } from '../../values/mask.ts';
import { printPath } from '../../values/path.ts';
import { findSharedArguments } from '../../values/shared-arguments.ts';
import { getNode, hasNode, isList, type Tree } from '../../values/tree.ts';
import { type FileComparison, pathOf } from './comparison.ts';
import { isHere, nameOf } from './deployed-files.ts';
import { type GitFile, isKeptFromGit } from './git.ts';
import type { Row } from './rows.ts';

/** Lists the files that may take new values, the best first. An absent one counts, or base.yaml would take its place. */
export function candidatesOf(files: readonly GitFile[], { all }: FileComparison): GitFile[] {
  const hasOnlyPasswords = (file: GitFile) => {
    const ofFile = isHere(file)
      ? compareValues(file.values, {}).map((change) => ({ change, isInSecret: false }))
      : all.filter(({ source }) => source?.path === file.path);
    const isPassword = ({ change, isInSecret }: Pick<Row, 'change' | 'isInSecret'>) =>
      isInSecret || mayHoldPassword(withEdits({}, [toEdit(change)]));
    // Of an absent file we know little more than its name.
    if (!isHere(file) && /secret/i.test(basename(file.path))) return true;
    return !file.isSaved && ofFile.length > 0 && ofFile.every(isPassword);
  };
  const fitting = files.filter((file) => file.git !== 'ignores' && !hasOnlyPasswords(file));
  return (fitting.length > 0 ? fitting : files).toReversed();
}

/** Returns the edit that gives a file the release's side of a difference. */
function toEdit(change: Difference): Difference {
  const { path } = change;
  const after = valueBefore(change);
  return after === undefined
    ? { kind: 'removed', path, before: null }
    : { kind: 'added', path, after };
}

export interface FileEdits {
  readonly file: GitFile;
  readonly edits: readonly Difference[];
  /** Whether an earlier file or a preset sets this value. */
  readonly isInherited: (edit: Difference) => boolean;
}

/** Assigns the rows that a file can get. `describeUnassigned` covers the others. */
export function assignRows(
  rows: readonly Row[],
  { presets, chartDefaults }: FileComparison,
  files: readonly GitFile[],
  chosen: GitFile,
): FileEdits[] {
  const assignable = rows.filter(
    (row) => !row.isInSecret && !row.formerFile && row.givenBy !== 'flag',
  );
  const byFile = Map.groupBy(assignable, (row) => chooseFile(row, files, chosen));
  return [...byFile].map(([file, rowsOfFile]) => {
    const earlier = [...presets, ...files.slice(0, files.indexOf(file))];
    const isInherited = ({ path }: Difference) => earlier.some((one) => hasNode(one.values, path));
    const edits = rowsOfFile.map(({ change, source }): Difference => {
      const edit = toEdit(change);
      const isOfAbsent = earlier.some(
        (one) => 'path' in one && one.path === source?.path && !isHere(one),
      );
      if (edit.kind !== 'removed' || !(isInherited(edit) || isOfAbsent)) return edit;
      // Without a line, the value of the earlier file would count.
      return { kind: 'added', path: edit.path, after: getNode(chartDefaults, edit.path) ?? null };
    });
    return { file, edits, isInherited };
  });
}

function chooseFile(
  { change, source, isRestored }: Row,
  files: readonly GitFile[],
  chosen: GitFile,
): GitFile {
  // Any value of such a file may be a password that we do not recognise.
  const isPrivate = (file: GitFile) =>
    isKeptFromGit(file, files) || (!isHere(file) && isHere(chosen));
  const credited = files.findLast(({ path }) => path === source?.path);
  if (credited && isPrivate(credited)) return credited;

  const holder = files.findLast(
    (file) => hasNode(file.values, change.path) || (file === credited && !isHere(file)),
  );
  const overridesChosen = holder && files.indexOf(holder) > files.indexOf(chosen);
  if (holder && (isPrivate(holder) || overridesChosen)) return holder;

  // A rollback may restore a value, or an item of a list, that such a file had before the last deploy.
  const mayBePrivate = isRestored && (!holder || isList(valueBefore(change)));
  return (mayBePrivate && files.findLast(isPrivate)) || chosen;
}

/** Says where to change the values that no file can get. */
export function describeUnassigned(rows: readonly Row[]): string[] {
  return rows.flatMap((row) => {
    const name = printPath(pathOf(row));
    if (row.isInSecret && row.source && row.givenBy !== 'flag')
      return `Set ${name} in ${nameOf(row.source)} to that of the release, which is in a Secret.`;
    if (row.isInSecret) return `The release has another ${name}. Give the same one to your job.`;
    // That file may have been a private one.
    if (row.formerFile)
      return `An earlier deploy took this ${name} from ${nameOf({ path: row.formerFile })}. Give your job that file again, or copy the value yourself.`;
    return row.givenBy === 'flag'
      ? `${name} comes from a flag or a variable of your job. Change it there.`
      : [];
  });
}

/** YAML of this width fits the smallest screen. If a screen wrapped it, a copy would be invalid. */
const yamlWidth = 53;

/**
 * Tells the user how to make these edits by hand.
 * @param former the release's values before the change. An item that a list of flags keeps may be a password.
 */
export function describeByHand(
  start: string,
  { file, edits }: FileEdits,
  former: Tree = {},
): string {
  const sentenceFor = (edit: Difference): string | undefined => {
    const name = printPath(edit.path);
    if (edit.kind === 'removed') return `Remove ${name}.`;
    const changed = withEdits({}, [edit]);
    const mayHoldSecret =
      mayHoldPassword(changed) ||
      !isDeepStrictEqual(changed, maskNode(changed)) ||
      (file.git === 'ignores' && isList(edit.after)) ||
      [former, file.values].some((values) => findSharedArguments(values, changed).size > 0);
    return mayHoldSecret ? `Update ${name}, which may hold a password.` : undefined;
  };
  const sentences = edits.map(sentenceFor);
  const text = [start, ...sentences.filter(Boolean)].join(' ');
  const shown = edits.filter((_, index) => !sentences[index]);
  if (shown.length === 0) return text;
  const yaml = formatYaml(withEdits({}, shown), styleOf(''), { width: yamlWidth });
  return `${text} Set these values in it:\n${yaml.replace(/\n$/, '').replace(/^/gm, '  ')}`;
}
