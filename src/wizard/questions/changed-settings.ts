import { isDeepStrictEqual } from 'node:util';
import { questions } from '../../questions/catalogue.ts';
import type { Question } from '../../questions/question.ts';
import { currentValues, liveValuesOf, type WizardState, withChoices } from '../state.ts';

/**
 * Returns the questions whose answers differ from the running release or, in an install, from the
 * preset.
 */
export function changedQuestions(state: WizardState): readonly Question[] {
  const { values, open } = currentValues(state);
  const live = state.choices.intent === 'change' ? liveValuesOf(state) : undefined;
  const unanswered = withChoices({ ...state, secrets: {} }, { answers: {}, edits: {} });
  const before = live ?? currentValues(unanswered).values;
  return questions.filter(
    (question) => open.has(question) && question.read(values) !== question.read(before),
  );
}

/** Whether the values that the user set by their paths change the effective values. */
export function hasEditedValues(state: WizardState): boolean {
  const unedited = withChoices(state, { edits: {} });
  return !isDeepStrictEqual(currentValues(state).effective, currentValues(unedited).effective);
}

export const markIf = (differs: boolean) => (differs ? 'changed' : undefined);
