import type { Finding } from '../../checks/types.ts';
import { toEdits } from '../choices/edits.ts';
import { withCurrentHistory } from '../failure/failure-menu.ts';
import type { Back, Ending, ReviewResult } from '../results.ts';
import { type WizardState, withChoices, withoutChoices } from '../state.ts';
import { checkAgain } from '../target/connect.ts';

/**
 * Reviews and applies only the values that the first failed check wants in an earlier upgrade.
 * @returns `back` if the review of the whole change comes next
 */
export async function takeFirstStep(
  state: WizardState,
  [finding]: readonly Finding[],
  review: (state: WizardState) => Promise<ReviewResult>,
): Promise<Ending | Back> {
  const changes = finding?.remedies?.flatMap((remedy) => remedy.firstStep ?? []) ?? [];
  const edits = toEdits(changes.map(({ path, value }) => [path, value]));
  const { skips } = state.choices;
  const earlier = state.ended.length;
  const result = await review(
    withChoices(withoutChoices(state), { intent: 'change', edits, skips }),
  );

  // The user may also have saved the values, cancelled, or rolled back after a failure.
  const last = state.ended.slice(earlier).at(-1);
  const isDone = last?.event.outcome === 'done' && last.change?.action === 'upgrade';
  if (result.kind === 'ended' && (!isDone || state.context.signal.aborted)) return result;
  if (last) await checkAgain(state);
  return { kind: 'back', state: await withCurrentHistory(state) };
}
