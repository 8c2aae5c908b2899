// Commands write their flags into the saved file, so only its header tells those values from edits.

import type { Difference } from '../../values/diff.ts';
import { findDrift } from '../../values/file/drift.ts';
import { parseChecksums } from '../../values/file/header.ts';
import { printPath } from '../../values/path.ts';
import type { Tree } from '../../values/tree.ts';
import type { DeployedFiles } from './deployed-files.ts';

/** The sets hold the names of values. All are empty without a saved file that has checksums. */
export interface SavedDrift {
  readonly path: string | undefined;
  /** The last revision that the file has followed. */
  readonly revision: number;
  /** The user has edited these lines. */
  readonly edited: ReadonlySet<string>;
  /** The user has edited these lines, which had the release's value before. */
  readonly onlyEdited: ReadonlySet<string>;
  /** These lines are as they once ran, and the release has changed since. */
  readonly older: ReadonlySet<string>;
  /** The file lacks these values of the release, although the user has not deleted them. */
  readonly neverSaved: ReadonlySet<string>;
}

export function findSavedDrift({ files }: DeployedFiles, values: Tree): SavedDrift {
  const saved = files.find(({ isSaved }) => isSaved);
  const checksums = parseChecksums(saved?.text ?? '');
  const { edits = [], newer = [] } =
    saved && checksums ? findDrift(saved.values, values, checksums) : {};
  const edited = namesOf(edits);
  return {
    path: saved?.path,
    revision: checksums?.revision ?? 0,
    edited,
    onlyEdited: edited.difference(namesOf(newer)),
    older: namesOf(newer).difference(edited),
    neverSaved: namesOf(newer.filter(({ kind }) => kind === 'removed')).difference(edited),
  };
}

const namesOf = (changes: readonly Difference[]) =>
  new Set(changes.map(({ path }) => printPath(path)));
