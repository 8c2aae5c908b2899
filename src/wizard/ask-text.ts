import { hasPassword } from '../base/url-credentials.ts';
import type { Question } from '../questions/question.ts';
import { SecretMaterial } from '../values/secret-material.ts';
import { currentValues, type WizardState, withAnswers, withoutAnswers } from './state.ts';

/**
 * Asks for a text.
 * @param value what stands in the field at first
 * @returns undefined for the screen before it
 */
export async function askText(
  state: WizardState,
  question: Question,
  value = question.read(currentValues(state).values) ?? '',
): Promise<WizardState | undefined> {
  const { values } = currentValues(state);
  const isSecret = question.kind === 'secret';
  const reply = await state.ui.type({
    title: question.title,
    lines: [
      ...(isSecret ? [{ text: 'Whatever could be a password stays hidden.' }] : []),
      ...(question.ifEmpty ? [{ text: `Leave it empty for ${question.ifEmpty}.` }] : []),
    ],
    value: state.secrets[question.id]?.reveal() ?? value,
    placeholder: question.example ?? question.placeholder,
    isSecret,
    check: (text) => {
      const answer = question.write(text.trim());
      return answer.ok ? question.conflict?.(text.trim(), values) : answer.problem;
    },
  });
  if (reply.kind !== 'chosen') return undefined;
  return withText(state, question, reply.value.trim());
}

/** Adds a typed answer. One with a password stays out of the choices, which are saved. */
export function withText(state: WizardState, question: Question, text: string): WizardState {
  const answered = withAnswers(state, { [question.id]: text });
  if (!hasPassword(text)) return answered;
  const secrets = { ...state.secrets, [question.id]: new SecretMaterial(text) };
  return { ...withoutAnswers(answered, [question.id]), secrets };
}
