// Turns the ticked rows of a comparison into the wizard's choices, which a command could repeat.

import { type FileComparison, pathOf } from '../../plan/compare-files/comparison.ts';
import { isHere } from '../../plan/compare-files/deployed-files.ts';
import type { Row } from '../../plan/compare-files/rows.ts';
import { compareValues, sideOf, valueAfter, valueBefore, withEdits } from '../../values/edits.ts';
import { mergeTrees } from '../../values/merge.ts';
import { existingStart, getNode, hasNode, type Path, type Tree } from '../../values/tree.ts';
import { addEdits, toEdits } from '../choices/edits.ts';
import { type WizardState, withChoices } from '../state.ts';

/** Chooses the files, and adds edits so that the release gets these rows and no others. */
export function withRows(
  state: WizardState,
  { all, rows, files, presets, chartDefaults }: FileComparison,
  applied: readonly Row[],
): WizardState {
  // The keys of a reference to a Secret go together.
  const parentOf = ({ change }: Row) => change.path.slice(0, -1).join('.');
  const secrets = applied.filter(({ isInSecret }) => isInSecret).map(parentOf);
  const isApplied = (row: Row) =>
    applied.includes(row) || (row.isInSecret === true && secrets.includes(parentOf(row)));

  // A merge can only spell out the default of a deleted line. But only a merge keeps what no file here
  // gives, and lets the record remember the files' side of an unticked row, which guards its hotfix.
  const needsMerge = (row: Row) =>
    !isApplied(row) && (!row.hidden || row.givenBy || row.isInSecret);
  const resetValues =
    applied.some(({ change }) => change.kind === 'removed') &&
    files.every(isHere) &&
    !all.some(needsMerge);

  const differing = all.filter(({ hidden }) => hidden !== 'default' && hidden !== 'kept');
  const changes = differing.map(({ change }) => change);
  const [ofRelease, ofFiles] = [sideOf(changes, valueBefore), sideOf(changes, valueAfter)];
  const wanted = withEdits(
    ofRelease,
    differing.filter(isApplied).map(({ change }) => change),
  );
  const edits = compareValues(resetValues ? ofFiles : mergeTrees(ofRelease, ofFiles), wanted)
    .filter(({ kind, path }) => kind !== 'removed' || !isReplaced(wanted, path))
    // Null would also remove the chart's default.
    .map((edit) => {
      const node = edit.kind === 'removed' ? getNode(chartDefaults, edit.path) : edit.after;
      return [edit.path, node] as const;
    });

  // Otherwise the record would call these values deployed, and the release's values a hotfix.
  const unticked = rows
    .filter((row) => !isApplied(row))
    .map((row) => ({ kind: 'removed', path: pathOf(row), before: null }) as const);
  return withChoices(
    { ...state, files: { ...state.files, unticked } },
    {
      presets: presets.map(({ name }) => name),
      files: files.filter(isHere).map(({ path }) => path),
      edits: addEdits(toEdits(edits), state.choices.edits),
      ...(resetValues && { resetValues }),
    },
  );
}

/** Whether a map takes the place of this value, or a null that of a map above it. */
const isReplaced = (values: Tree, path: Path): boolean =>
  hasNode(values, path) || getNode(values, existingStart(values, path)) === null;
