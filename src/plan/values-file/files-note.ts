// The program never writes the user's own `-f` files, so no header says how old they are. A note on
// helm's record says which files made the release, and which values have changed without them since.
import { realpath, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { counted } from '../../base/text.ts';
import {
  type FilesNote,
  isPortablePath,
  maxNotedFiles,
} from '../../cluster/helm/storage/files-note.ts';
import type { CommandContext } from '../../command-context.ts';
import { portablePath } from '../../files/stored-path.ts';
import { type Difference, describeValue } from '../../values/diff.ts';
import { compareValues } from '../../values/file/drift.ts';
import { type Layer, userValues } from '../../values/layers.ts';
import { coalesce, mergeTrees } from '../../values/merge.ts';
import { parsePath, printPath } from '../../values/path.ts';
import { areEqual, getNode, hasNode, type Path, type Tree } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';
import type { ValuesInput } from '../input/values-input.ts';
import { isStream } from './edit-files.ts';
import { findOwnAmong } from './edits.ts';
import { describeLeftBehind, type NotedChange } from './left-behind.ts';

/** What a change means for the user's files. */
export interface FilesReport {
  /** The note for the new revision. */
  readonly filesNote: FilesNote | undefined;
  /** Lists the newer changes that the given files revert. */
  readonly undone: readonly string[];
  /** Names the files that lack this change. */
  readonly leftBehind: readonly string[];
}

export interface FilesInput {
  readonly input: Pick<ValuesInput, 'layers' | 'topmostFile'>;
  readonly startsFromLive: boolean;
  /** A saved plan no longer has its files, so it brings the note along. */
  readonly saved?: { readonly filesNote?: FilesNote | undefined } | undefined;
}

/** Compares an install or upgrade with the user's files. */
export async function compareUserFiles(
  context: CommandContext,
  draft: Draft,
  { input, startsFromLive, saved }: FilesInput,
): Promise<FilesReport> {
  const own = (await findOwnAmong(context, draft.session.target, input))?.document.toTree();
  const given = saved
    ? (saved.filesNote?.files ?? [])
    : await findUserFiles(context, input, own !== undefined);
  if (given.length === 0) return changeWithoutFiles(context, draft);
  const before = draft.live?.filesNote;
  const filesNote = saved?.filesNote ?? noteWithFiles(draft, given, startsFromLive);
  const isAbout = before?.files.some((noted) => given.some((one) => isSameFile(noted, one)));
  const changes = changesOf(draft);
  const withoutFlags = valuesOf(draft, ['file', 'preset']);
  const undone = changes.filter(
    (change) =>
      isNoted(before, change) &&
      !isNoted(filesNote, change) &&
      // The checksums in the header of a written file report these.
      !(own && isFrom(own, draft, change.path)) &&
      (saved || isFrom(withoutFlags, draft, change.path)),
  );
  const byFlags = changes.filter((change) => isNoted(filesNote, change));
  return {
    filesNote,
    undone: isAbout ? describeUndone(given, undone) : [],
    leftBehind: await describeLeftBehind(context, draft, {
      files: filesNote.files,
      changes: byFlags,
      hasFiles: true,
    }),
  };
}

/** The report for a change by flags, the wizard or a rollback. */
export async function changeWithoutFiles(
  context: CommandContext,
  draft: Draft,
): Promise<FilesReport> {
  const before = draft.live?.filesNote;
  if (!before) return { filesNote: undefined, undone: [], leftBehind: [] };
  const change: NotedChange = { files: before.files, changes: changesOf(draft), hasFiles: false };
  const changed = new Set([...before.changed, ...change.changes.map(nameOf)]);
  return {
    filesNote: { files: before.files, changed: [...changed] },
    undone: [],
    leftBehind: await describeLeftBehind(context, draft, change),
  };
}

/** A value leaves the note as soon as the files decide it again. */
function noteWithFiles(draft: Draft, given: readonly string[], startsFromLive: boolean): FilesNote {
  const before = draft.live?.filesNote;
  const ofFiles = valuesOf(draft, ['file']);
  const withPresets = valuesOf(draft, ['file', 'preset']);
  const isDecidedBy = (values: Tree, path: Path) =>
    isFrom(values, draft, path) && (!startsFromLive || hasNode(values, path));
  const earlier = (before?.changed ?? []).filter((name) => {
    const path = parsePath(name);
    return path && !isDecidedBy(withPresets, path);
  });
  // The presets of a first install are no change: they belong to the command, as its files do.
  const fresh = changesOf(draft).filter(
    (one) => !isDecidedBy(draft.live && !isNoted(before, one) ? ofFiles : withPresets, one.path),
  );
  // On top of the live values, the earlier files still count.
  const files = new Set([...(startsFromLive ? (before?.files ?? []) : []), ...given]);
  return {
    files: [...files].slice(-maxNotedFiles),
    changed: [...new Set([...earlier, ...fresh.map(nameOf)])],
  };
}

/** Leaves out a default that is only spelled out, and what every command takes from the live objects. */
function changesOf({ live, values, chartDefaults, effective, overrides }: Draft): Difference[] {
  const former = (live?.values ?? {}) as Tree;
  const before = coalesce(chartDefaults, former);
  return compareValues(former, values).filter(
    ({ path }) =>
      !areEqual(getNode(before, path), getNode(effective, path)) &&
      !hasNode(overrides.values, path),
  );
}

/** The values of these kinds of layers, with the Secrets that they lead to. */
function valuesOf({ layers, taken, overrides }: Draft, kinds: readonly Layer['origin']['kind'][]) {
  const hasUrlOfFiles = taken.every(({ origin }) => kinds.includes(origin.kind));
  const counts = ({ origin, values }: Layer) =>
    origin.kind === 'secret' ? hasUrlOfFiles && !values.pipeline : kinds.includes(origin.kind);
  return mergeTrees(userValues(layers.filter(counts)), overrides.values);
}

const isFrom = (source: Tree, { values }: Draft, path: Path): boolean =>
  areEqual(getNode(source, path), getNode(values, path));

const nameOf = ({ path }: Difference): string => printPath(path);

const isNoted = (note: FilesNote | undefined, change: Difference): boolean =>
  note?.changed.includes(nameOf(change)) ?? false;

function describeUndone(files: readonly string[], undone: readonly Difference[]): string[] {
  if (undone.length === 0) return [];
  const changes = `${counted(undone.length, 'newer change')}: ${undone.map(describeValue).join(', ')}`;
  return [`The release was changed without ${files.join(', ')}. This command undoes ${changes}.`];
}

/** A colleague may run the command one folder further up or down. */
function isSameFile(one: string, other: string): boolean {
  const [first = '', second = ''] = [one, other].map(
    (path) => `/${path.replace(/^(\.\.\/)+/, '')}`,
  );
  return first.endsWith(second) || second.endsWith(first);
}

/**
 * The given files that a colleague's clone may have, too.
 * @param hasWritten whether one of them has the header of this release
 */
async function findUserFiles(
  { workingDirectory }: CommandContext,
  { layers }: FilesInput['input'],
  hasWritten: boolean,
): Promise<string[]> {
  const typed = layers.flatMap(({ origin }) => (origin.kind === 'file' ? origin.path : []));
  const isOnlyWritten = typed.every((path) => /^xerv-values(-.+)?\.yaml$/.test(basename(path)));
  // An edit of the written file leaves the user's files behind, as a flag does.
  if (hasWritten && isOnlyWritten && typed.length === 1) return [];
  const paths = await Promise.all(typed.map((path) => toPortablePath(path, workingDirectory)));
  return paths.filter((path) => path !== undefined);
}

/** Undefined for a stream, and for an absolute path outside the folder: that is one machine's. */
async function toPortablePath(typed: string, folder: string): Promise<string | undefined> {
  const path = resolve(folder, typed);
  const found = isStream(typed) ? undefined : await stat(path).catch(() => undefined);
  if (!found?.isFile()) return undefined;
  // The shell's $PWD may lead to the folder through a link.
  const below = isAbsolute(typed)
    ? relative(await realpath(folder), join(await realpath(dirname(path)), basename(path)))
    : relative(folder, path);
  const portable = portablePath(below);
  if (isAbsolute(typed) && portable.startsWith('../')) return undefined;
  return isPortablePath(portable) ? portable : undefined;
}
