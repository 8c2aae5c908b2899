import { stat } from 'node:fs/promises';
import type { Problem } from '../../base/errors.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { formatIdentity } from '../../cluster/kubeconfig/identity.ts';
import type { CommandContext } from '../../command-context.ts';
import { readTextFile } from '../../files/read-text.ts';
import { shownPath } from '../../files/shown-path.ts';
import type { Target } from '../../release/target.ts';
import { findCredentials } from '../../values/credentials.ts';
import { diffTrees } from '../../values/diff.ts';
import { ValuesDocument } from '../../values/document.ts';
import { formatHeader, parseHeader, withHeader, withoutHeaders } from '../../values/header.ts';
import { parseDocument } from '../../values/parse-document.ts';
import { printPath } from '../../values/path.ts';
import { findComments } from '../../values/source-text.ts';
import { areEqual, getNode, type Tree } from '../../values/tree.ts';
import type { ValuesInput } from '../input/values-input.ts';
import { includesFile, isStream } from './edit-files.ts';
import { choosePath, defaultName, describeOther, pathOf } from './values-path.ts';

/** The values file that an install or upgrade writes. */
export interface ValuesFile {
  /** `-` is standard output. */
  readonly path: string;
  /** The path as the user sees it. */
  readonly shown: string;
  readonly text: string;
  /** Whether the old file holds something that would be lost: then a copy stays. */
  readonly keepsOld: boolean;
}

/** The values file to write, with notices for the user. */
export interface PlannedValuesFile {
  /** Undefined to write none. */
  readonly file: ValuesFile | undefined;
  readonly notices: readonly string[];
  /** See `ChangePlan`. */
  readonly editFiles: readonly string[];
}

interface FileOptions {
  /** The live values; undefined without a release. */
  readonly live?: Tree | undefined;
  /** The path without --values-out. */
  readonly name?: string;
  /** The given files, if they alone make these values. */
  readonly complete?: readonly string[];
}

/**
 * Plans the values file. An existing one changes only where its values do; a new one starts from the
 * topmost given file.
 * @param problems receives a conflict with the file of another release
 */
export async function planValuesFile(
  context: CommandContext,
  target: Target,
  { topmostFile }: Pick<ValuesInput, 'topmostFile'>,
  values: Tree,
  problems: Problem[],
  { live, name = defaultName, complete = [] }: FileOptions = {},
): Promise<PlannedValuesFile> {
  const { path, notice } =
    name === defaultName ? await choosePath(context, target) : { path: pathOf(context, name) };
  const shown = shownPath(path, context.workingDirectory);
  const old = await readWritten(context, path);
  const { owner } = old;
  const written = old.document?.toTree();
  const isNamed = context.flags.text('values-out') !== undefined || name !== defaultName;
  const isAmongGiven = await includesFile(context, complete, path);
  const none = { file: undefined, editFiles: complete };
  // Merging the other files into one of them would hide their later edits.
  const isNeedless = isAmongGiven
    ? complete.length > 1
    : complete.length > 0 && !owner && !mayBeScript(context);
  if (isNeedless && !isNamed) return { ...none, notices: [] };
  const notices = notice === undefined ? [] : [notice];
  const message = owner && describeOther(context, path, owner, target);
  if (message !== undefined) {
    const next = 'Name another file with --values-out, or move this one.';
    if (context.flags.isOn('dry-run'))
      return { ...none, notices: [...notices, `${message} ${next}`] };
    problems.push({ message, next, where: '--values-out' });
  }
  const given = topmostFile && topmostFile.path !== '-' ? topmostFile.document.toTree() : {};
  if (!isNamed && holdsNewPassword(values, [given, written ?? {}])) {
    notices.push(
      'The values hold a password that is in none of your files: no values file is written. To have one, name it with --values-out.',
    );
    return { ...none, notices };
  }
  const isGiven = topmostFile && (await includesFile(context, [topmostFile.path], path));
  // A file that equals the live values was not edited since this program wrote it.
  const isEdited = !areEqual(written, live);
  if (written && !isGiven && isEdited) {
    // The Secret for a URL with a password gets a new name each time.
    const changes = diffTrees(values, written).filter(
      ({ path }) => path.at(-1) !== 'existingSecret',
    );
    const [first, second, ...others] = changes.map((change) => printPath(change.path));
    if (first !== undefined)
      notices.push(
        `${shown} has other values, which are not used: ${[first, second, others.length > 0 && `${others.length} more`].filter(Boolean).join(', ')}. To use them, start from this file. Otherwise it is replaced, and a copy stays.`,
      );
  }
  const base =
    (owner && !isGiven ? old.document : undefined) ?? topmostFile?.document ?? old.document;
  const isSame = areEqual(written, values);
  let text: string;
  if (isSame && (owner || !isEdited)) text = old.text;
  else if (owner && base?.toString() === old.text)
    text = withoutHeaders(base.with(values).toString(), 1);
  else text = fileText(base, values, headerFor(target, shown));
  const keepsOld = !written || losesEdits(written, values, live) || losesComments(old.text, text);
  const staysComplete = complete.length > 0 && (!isAmongGiven || isSame);
  const editFiles = staysComplete ? complete : [shown].filter(() => !isStream(path));
  return { file: { path, shown, text, keepsOld }, notices, editFiles };
}

/** Scripts may read the file afterwards: every release has written it. */
function mayBeScript({ terminal, flags }: CommandContext): boolean {
  return !terminal.interactive || flags.isOn('yes') || flags.text('confirm') !== undefined;
}

/** Whether the file has a value that is neither in the new values nor in the release's record. */
function losesEdits(written: Tree, values: Tree, live: Tree | undefined): boolean {
  return diffTrees(written, values).some(({ path }) => {
    const value = getNode(written, path);
    return value !== undefined && !areEqual(value, getNode(live, path));
  });
}

function losesComments(before: string, after: string): boolean {
  return findComments(withoutHeaders(before)).some(([, , text]) => !after.includes(text.trimEnd()));
}

export function headerFor(target: Target, shown: string): string {
  return formatHeader(
    { ...target, cluster: formatIdentity(target) },
    ownCommand(target, 'install', '-f', shown === '-' ? 'FILE' : shown),
  );
}

/** Whether the file would hold a password that no given file holds. */
export function holdsNewPassword(values: Tree, files: readonly Tree[]): boolean {
  return findCredentials(values).some(
    ({ path }) => !files.some((file) => getNode(file, path) === getNode(values, path)),
  );
}

/** @param header replaces that of the base; without one, the file belongs to no release */
export function fileText(base: ValuesDocument | undefined, values: Tree, header?: string): string {
  return withHeader((base?.with(values) ?? ValuesDocument.of(values)).toString(), header);
}

/** The values file at a path, and the release that it belongs to. */
export async function readWritten(context: CommandContext, path: string) {
  const found = isStream(path) ? undefined : await stat(path).catch(() => undefined);
  const text = found?.isFile() ? await readTextFile(path, context).catch(() => '') : '';
  const parsed = text === '' ? undefined : parseDocument(text, path);
  return {
    exists: found !== undefined,
    text,
    owner: parseHeader(text),
    document: parsed?.ok ? parsed.document : undefined,
  };
}
