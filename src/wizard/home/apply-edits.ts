import { compareOwnFile, countEdits } from '../../plan/values-file/edits.ts';
import { valueBefore, withEdits } from '../../values/file/drift.ts';
import { printPath } from '../../values/path.ts';
import { contextFor } from '../context-for.ts';
import type { ReviewResult } from '../results.ts';
import { reviewPlan } from '../review-plan.ts';
import { type WizardState, withChoices } from '../state.ts';

async function compare({ context, cluster, choices }: WizardState) {
  return cluster && compareOwnFile(contextFor(context, choices), cluster.session);
}

/** Says for the home screen that the values file has edits that do not run yet. */
export async function findEdits(state: WizardState): Promise<string | undefined> {
  const file = await compare(state);
  return file?.edits.length ? `${countEdits(file, file.edits)}.` : undefined;
}

/**
 * Reviews the release with the file's edits. Where the file is merely older, the release's values stay.
 */
export async function applyEdits(state: WizardState): Promise<ReviewResult | undefined> {
  const file = await compare(state);
  if (!file?.edits.length) return undefined;
  const { shown, live, edits, newer } = file;
  // So that the same change as a command keeps them, too.
  const kept = newer
    .filter((one) => !edits.includes(one) && one.kind !== 'added')
    .map((one) => [printPath(one.path), JSON.stringify(valueBefore(one))]);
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
    secrets: {},
    pipeline: [],
  });
}
