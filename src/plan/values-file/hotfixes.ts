// A hotfix is a value that a flag or the wizard sets, while the files still hold the old one. A file's age
// cannot reveal it, because a CI job deploys each edit from a fresh checkout, whose header never changes.
// So helm's record notes which values were replaced in that way.

import { isNewerXerv } from '../../base/versions.ts';
import type { ValuesNote } from '../../cluster/helm/storage/values-note.ts';
import type { Release } from '../../cluster/types.ts';
import { readRevision } from '../../release/record/working-revisions.ts';
import type { Difference } from '../../values/diff.ts';
import { checksumOf, compareValues, valueAfter, valueBefore } from '../../values/file/drift.ts';
import { parsePath, printPath } from '../../values/path.ts';
import { getNode, hasNode, type Path, type Tree } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';
import { changesOf, isFrom, isSetByFlag, valuesOf } from '../values/changed-values.ts';

/** A job may set an image's tag by flag for years, and the note must stay small. */
const maxChecksums = 100;

const checksumAt = (values: Tree, path: Path): string => checksumOf(getNode(values, path));

/** Stands for a replaced value that nobody has noted, so that only an earlier revision shows it. */
const anyValue = '*';

/** Returns a revision's note. Versions up to 0.24.0 noted which values had changed, but not from what. */
export function valuesNoteOf({ valuesNote, filesNote, values }: Release): ValuesNote {
  const entries = (filesNote?.changed ?? []).map((name) => [
    name,
    [anyValue, checksumAt(values, parsePath(name) ?? [])],
  ]);
  return valuesNote ?? { replaced: Object.fromEntries(entries) };
}

const replacedIn = (live: Release | undefined): Map<string, string[]> =>
  new Map(Object.entries(live ? valuesNoteOf(live).replaced : {}));

/** Returns a test of whether the command's files and presets decide a value, or leave it out. */
function decidedByFiles(draft: Draft, startsFromLive: boolean): (path: Path) => boolean {
  const ofFiles = valuesOf(draft, ['file', 'preset']);
  return (path) =>
    !isSetByFlag(draft.layers, path) &&
    isFrom(ofFiles, draft, path) &&
    (!startsFromLive || hasNode(ofFiles, path));
}

/** Adds what this command replaces by flag, and forgets what its files decide. */
export function noteReplaced(draft: Draft, startsFromLive: boolean): ValuesNote['replaced'] {
  const { live, values } = draft;
  const replaced = replacedIn(live);

  const below = startsFromLive ? (live?.values ?? {}) : valuesOf(draft, ['file', 'preset']);
  for (const { path } of compareValues(below, values)) {
    const name = printPath(path);
    const [before, after] = [checksumAt(below, path), checksumAt(values, path)];
    const earlier = [...new Set([...(replaced.get(name) ?? []), before])];
    replaced.set(name, [...earlier.filter((one) => one !== after), after].slice(-maxChecksums));
  }

  const isOfFiles = decidedByFiles(draft, startsFromLive);
  return Object.fromEntries([...replaced].filter(([name]) => !isOfFiles(parsePath(name) ?? [])));
}

/**
 * Returns the changes with which the files restore a value that a hotfix has replaced.
 * @param working the revision that ran, because a hotfix that has failed is no loss
 */
export async function findTakenBack(
  draft: Draft,
  working: Release,
  startsFromLive: boolean,
  signal: AbortSignal,
): Promise<Difference[]> {
  const replaced = replacedIn(draft.live);
  const isOfFiles = decidedByFiles(draft, startsFromLive);
  const notedAt = (path: Path) => replaced.get(printPath(path)) ?? [];
  const changes = changesOf(draft, working.values).filter(({ path }) => isOfFiles(path));
  const needsHistory = changes.some(({ path }) => notedAt(path).includes(anyValue));
  const earlier = needsHistory ? await readEarlierValues(draft, working, signal) : [];

  return changes.filter((change) => {
    const { path } = change;
    const unnoted = goesBack(change) ? [draft.values] : earlier;
    const checksums = notedAt(path).flatMap((one) =>
      one === anyValue ? unnoted.map((values) => checksumAt(values, path)) : one,
    );
    const wanted = checksums.indexOf(checksumAt(draft.values, path));
    return wanted !== -1 && wanted < checksums.lastIndexOf(checksumAt(working.values, path));
  });
}

/** Whether a change is a step back in itself: the value goes, or its version gets older. */
const goesBack = (change: Difference): boolean =>
  change.kind === 'removed' || isNewerXerv(String(valueBefore(change)), String(valueAfter(change)));

/** Reads as many revisions as helm keeps by default. */
async function readEarlierValues(
  { session }: Draft,
  working: Release,
  signal: AbortSignal,
): Promise<Tree[]> {
  const count = Math.min(working.revision - 1, 10);
  const numbers = Array.from({ length: count }, (_, index) => working.revision - count + index);
  const read = await Promise.all(numbers.map((one) => readRevision(session, working, one, signal)));
  return read.filter((revision) => revision !== undefined).map(({ values }) => values);
}
