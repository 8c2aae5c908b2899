// Users correct their files while the wizard is open, so each review reads them again. After a
// failure, the later word on a value wins: an edit of a file replaces an earlier answer.

import type { Problem } from '../../base/errors.ts';
import { idsIn, type QuestionId } from '../../base/question-id.ts';
import { joinWithAnd } from '../../base/text.ts';
import type { Note } from '../../plan/summary/notice.ts';
import { type ComparedFile, compareOwnFile } from '../../plan/values-file/edits.ts';
import { includesFile } from '../../plan/values-file/given-files.ts';
import { parseWritten } from '../../plan/values-file/written-file.ts';
import type { PlannedFile } from '../../release/types.ts';
import { chartDefaults } from '../../values/chart-values.ts';
import type { Difference } from '../../values/diff.ts';
import { compareValues, valueAfter, withEdits as withChanges } from '../../values/file/drift.ts';
import { originOf, userValues } from '../../values/layers.ts';
import { overlap, printPath } from '../../values/path.ts';
import { areEqual, getNode, hasNode, type Path, type Tree } from '../../values/tree.ts';
import { pick } from '../choices/choices.ts';
import { addEdits, pathOf, toEdits } from '../choices/edits.ts';
import {
  currentValues,
  valueSourcesOf,
  type WizardState,
  withChoices,
  withEdits,
  withoutAnswers,
  writtenPaths,
} from '../state.ts';
import { contextFor } from '../target/context-for.ts';
import { existingFiles, readFiles } from './values-files.ts';

/** Reads the files again. A pipe keeps its first content. */
export async function withCurrentFiles(
  start: WizardState,
): Promise<{ readonly state: WizardState; readonly problems: readonly Problem[] }> {
  const { context, choices, writtenFile, knownFiles } = start;
  const paths = new Set([...choices.files, ...(writtenFile ? [writtenFile] : [])]);
  const { files, problems } = await readFiles(context, await existingFiles([...paths]));

  let state = start;
  for (const [file, values] of Object.entries(files)) state = await withFile(state, file, values);
  return { state: { ...state, knownFiles: knownFiles && { ...knownFiles, ...files } }, problems };
}

/** Notes how a failed change has left the files, so that its own writing is not taken for an edit. */
export async function afterFailure(
  start: WizardState,
  planned: Pick<PlannedFile, 'path' | 'shown' | 'text' | 'before'> | undefined,
  isWritten: boolean,
): Promise<WizardState> {
  const { context, choices } = start;
  const state = {
    ...start,
    knownFiles: { ...start.files, ...start.knownFiles },
    valuesBeforeFailure: start.valuesBeforeFailure ?? valueSourcesOf(start).live?.values,
    replacedAnswers: [],
  };
  // An unwritten file lacks the values of a preset, and may be left over from another install.
  const isOfRelease = choices.intent === 'change' && choices.presets.length === 0;
  if (!planned || !(isWritten || isOfRelease)) return state;
  const values = parseWritten(context, isWritten ? planned.text : (planned.before ?? ''))?.toTree();
  if (!values) return state;

  // The user may have typed another path to the same file.
  let writtenFile = planned.shown;
  for (const file of choices.files)
    if (await includesFile(context, [file], planned.path)) writtenFile = file;
  return { ...state, writtenFile, knownFiles: { ...state.knownFiles, [writtenFile]: values } };
}

/** Tells the review which answers the files have replaced, unless the user has answered again. */
export function describeReplacedAnswers(state: WizardState): Note[] {
  const { given } = currentValues(state);
  const names = (state.replacedAnswers ?? [])
    .filter(({ path, value }) => areEqual(getNode(given, path), value))
    .map(({ path }) => printPath(path));
  if (names.length === 0) return [];
  const list = joinWithAnd([...new Set(names)]);
  return [{ label: 'Edited', text: `Your file replaces your answer for ${list}.` }];
}

export async function compareValuesFile({ context, cluster, choices }: WizardState) {
  return cluster && compareOwnFile(contextFor(context, choices), cluster.session);
}

/** Starts from the release with the edits of its file. Where the file is merely older, it loses. */
export function withOwnFile(state: WizardState, file: ComparedFile): WizardState {
  const { shown, values, live, edits, newer } = file;
  // The release's newer values become edits, so that the equivalent command keeps them too.
  const chosen = userValues(currentValues(state).layers);
  const kept = newer
    .filter((change) => !edits.includes(change) && change.kind !== 'added')
    .filter(({ path }) => !hasNode(chosen, path))
    .map(({ path }) => [path, getNode(live.values, path)] as const);
  return {
    ...withChoices(state, {
      resetValues: true,
      files: [shown],
      presets: [],
      edits: addEdits(toEdits(kept), state.choices.edits),
    }),
    files: { [shown]: withChanges(live.values, edits) },
    knownFiles: { [shown]: values },
    editedFile: shown,
  };
}

async function withFile(start: WizardState, file: string, values: Tree): Promise<WizardState> {
  const changes = compareValues(start.knownFiles?.[file] ?? values, values);
  const isFirstFile = changes.length > 0 && start.choices.files.length === 0;
  const base = isFirstFile ? await startFromWritten(start, file) : start;
  const layer = file === base.editedFile ? withChanges(base.files[file] ?? {}, changes) : values;
  const state = { ...base, files: { ...base.files, [file]: layer } };
  if (changes.length === 0) return state;

  const { files } = state.choices;
  const stronger = files.includes(file) ? files.slice(files.indexOf(file) + 1) : [];
  const winning = changes.filter(({ path }) =>
    stronger.every((other) => !hasNode(state.files[other], path)),
  );
  const next = withMissedChanges(withoutReplacedAnswers(state, winning), file, winning);

  const [before, after] = [currentValues(start), currentValues(next)];
  const isAnswer = (path: Path) =>
    ['flag', 'set'].includes(originOf(before.layers, path)?.kind ?? '');
  const replaced = compareValues(before.given, after.given)
    .filter(({ path }) => isAnswer(path))
    .map((change) => ({ path: change.path, value: valueAfter(change) }));
  return { ...next, replacedAnswers: [...(start.replacedAnswers ?? []), ...replaced] };
}

/** The file holds the presets' values, too. They would bring back what the user deletes. */
async function startFromWritten(state: WizardState, file: string): Promise<WizardState> {
  const compared = await compareValuesFile(state);
  if (compared?.shown === file) return withOwnFile(state, compared);
  return withChoices(state, { presets: [], files: [file] });
}

/** Takes the changed values out of the answers and edits. Their other values stay. */
function withoutReplacedAnswers(start: WizardState, changes: readonly Difference[]): WizardState {
  const { edits, answers } = start.choices;
  const { chosen, given } = currentValues(start);
  const isChanged = (path: Path) => changes.some((change) => overlap(change.path, path));
  const pathsOf = (id: QuestionId) => writtenPaths(pick({ ...answers, ...chosen.answers }, [id]));
  const ids = idsIn({ ...answers, ...start.secrets }).filter((id) => pathsOf(id).some(isChanged));
  const keptEdits = Object.keys(edits).filter((name) => !isChanged(pathOf(name)));
  const state = withChoices(withoutAnswers(start, ids), { edits: pick(edits, keptEdits) });

  // A typed password must not become an edit.
  const dropped = [
    ...ids.filter((id) => !(id in start.secrets)).flatMap(pathsOf),
    ...Object.keys(edits).map(pathOf),
  ];
  const rest = compareValues(currentValues(state).given, given)
    .filter(({ kind, path }) => kind !== 'removed' && !isChanged(path))
    .filter(({ path }) => dropped.some((other) => overlap(other, path)))
    .map((lost) => [lost.path, valueAfter(lost)] as const);
  return withEdits(state, toEdits(rest));
}

/**
 * Makes edits of the changes that no layer carries. The written file may not be among the chosen
 * ones, and a merge would get a deleted value back from the failed revision.
 */
function withMissedChanges(
  state: WizardState,
  file: string,
  changes: readonly Difference[],
): WizardState {
  const { given, layers } = currentValues(state);
  const isChosen = state.choices.files.includes(file);
  const missed = changes.flatMap((change) => {
    const { path } = change;
    if (isChosen && hasNode(userValues(layers), path)) return [];
    const wanted = isChosen ? getNode(state.valuesBeforeFailure, path) : valueAfter(change);
    if (areEqual(getNode(given, path), wanted) || (isChosen && !hasNode(given, path))) return [];
    // Null would also remove the chart's default.
    return [[path, wanted === undefined ? getNode(chartDefaults, path) : wanted] as const];
  });
  return withEdits(state, toEdits(missed));
}
