import type { QuestionId } from '../../base/question-id.ts';
import { dropAnswer } from '../choices/dropped-choices.ts';
import { currentValues, forgetAnswers, isOwnAnswer, type WizardState } from '../state.ts';
import { keyQuestion } from './ask-callers.ts';
import { findingsOf, ruledOut } from './blocked-options.ts';
import { type Decision, dependentIds, findQuestion } from './path.ts';

/** Forgets the answers that depend on a changed decision, except the user's own that still fit. */
export async function keepFittingAnswers(
  before: WizardState,
  changed: WizardState,
  decision: Decision,
): Promise<WizardState> {
  let state = changed;
  // The last come first, because a later answer can hide an earlier one, as an autoscaler hides the replicas.
  for (const id of dependentIds(state, decision).toReversed())
    if (!isOwnAnswer(state, id)) state = forgetAnswers(state, [id]);
    else if (!(await fits(before, state, id))) state = dropAnswer(state, id);
  return state;
}

/** An answer fits if it still has an effect, and no check newly fails or warns of it. */
async function fits(before: WizardState, state: WizardState, id: QuestionId): Promise<boolean> {
  const question = findQuestion(id);
  const { values, open } = currentValues(state);
  if (!open.has(question) || ruledOut(state, question, question.read(values) ?? '')) return false;
  // Another way in may reach other people, so the consent to an API without a key does not carry over.
  if (question === keyQuestion) return values.auth.enabled;
  const known = await findingsOf(before, question.checkedBy);
  return (await findingsOf(state, question.checkedBy))
    .filter(({ status }) => status === 'fail' || status === 'warn')
    .every(({ check, status }) =>
      known.some((old) => old.check === check && old.status === status),
    );
}
