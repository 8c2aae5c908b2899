import { compareOwnFile, countEdits } from '../../plan/values-file/edits.ts';
import type { UnfinishedChange } from '../../release/record/unfinished-change.ts';
import type { Difference } from '../../values/diff.ts';
import { valueAfter, valueBefore, withEdits } from '../../values/file/drift.ts';
import { printPath } from '../../values/path.ts';
import { contextFor } from '../context-for.ts';
import type { ReviewResult } from '../results.ts';
import { reviewPlan } from '../review-plan.ts';
import { isScripted, type WizardState, withChoices } from '../state.ts';

async function compareValuesFile({ context, cluster, choices }: WizardState) {
  return cluster && compareOwnFile(contextFor(context, choices), cluster.session);
}

/** Says for the home screen that the values file has edits that do not run yet. */
export async function findEdits(
  state: WizardState,
  unfinished: UnfinishedChange,
): Promise<string | undefined> {
  const file = await compareValuesFile(state);
  if (!file) return undefined;
  const edits = isScripted(state)
    ? file.edits
    : file.edits.filter((edit) => !isPartOf(unfinished, edit));
  return edits.length > 0 ? `${countEdits(file, edits)}.` : undefined;
}

/** A change writes the file first, so the values of a stopped change look like edits. */
function isPartOf({ replicas, size }: UnfinishedChange, edit: Difference): boolean {
  const wanted: Record<string, unknown> = { replicaCount: replicas, 'storage.size': size };
  return edit.kind !== 'removed' && wanted[printPath(edit.path)] === valueAfter(edit);
}

/**
 * Reviews the release with the file's edits. Where the file is merely older, the release's values stay.
 */
export async function applyEdits(state: WizardState): Promise<ReviewResult | undefined> {
  const file = await compareValuesFile(state);
  if (!file?.edits.length) return undefined;
  const { shown, live, edits, newer } = file;
  // The release's newer values become edits, so that the equivalent command keeps them too.
  const kept = newer
    .filter((change) => !edits.includes(change) && change.kind !== 'added')
    .map((change) => [printPath(change.path), JSON.stringify(valueBefore(change))]);
  return reviewPlan({
    ...withChoices(state, {
      intent: 'change',
      resetValues: true,
      files: [shown],
      edits: Object.fromEntries(kept),
      presets: [],
      answers: {},
      pipeline: undefined,
    }),
    files: { [shown]: withEdits(live.values, edits) },
    editedFile: shown,
    secrets: {},
    unsaved: undefined,
    pipeline: [],
  });
}
