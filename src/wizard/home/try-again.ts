import { compareValuesFile, withOwnFile } from '../reread-files.ts';
import type { ReviewResult } from '../results.ts';
import { reviewPlan } from '../review-plan.ts';
import { isScripted, type WizardState, withChoices } from '../state.ts';
import { deployedFiles } from '../values-files.ts';
import { findUnmergedFiles, hasUnnamedFile } from './merge-files.ts';

/** Reviews a failing release again, with what the user has corrected in its files. */
export async function tryAgain(state: WizardState): Promise<ReviewResult> {
  return reviewPlan({ ...(await withCorrections(state)), isRetry: true });
}

async function withCorrections(state: WizardState): Promise<WizardState> {
  // A script would agree to edits that it has not asked for. The review reads given files itself.
  if (isScripted(state) || state.given.start) return state;
  if (!hasUnnamedFile(state.cluster?.history) && (await findUnmergedFiles(state)))
    return withChoices(state, { files: deployedFiles(state) });
  const file = await compareValuesFile(state);
  return file?.edits.length ? withOwnFile(state, file) : state;
}
