import type { Problem } from '../../base/errors.ts';
import { hasPassword } from '../../base/url-credentials.ts';
import type { Question } from '../../questions/question.ts';
import { SecretMaterial } from '../../values/secret-material.ts';
import { currentValues, type WizardState, withAnswers, withoutAnswers } from '../state.ts';
import { takeOrAsk } from '../ui.ts';

interface TextOptions {
  /** The field's initial text; by default the current answer. */
  readonly value?: string | undefined;
  /** What the user has already typed on a list. */
  readonly typed?: string | undefined;
  /** Why it is asked. */
  readonly note?: string;
}

/** Asks for a text. @returns undefined for the screen before it */
export async function askText(
  state: WizardState,
  question: Question,
  { value, typed, note }: TextOptions = {},
): Promise<WizardState | undefined> {
  const { values } = currentValues(state);
  const isSecret = question.kind === 'secret';
  const reply = await takeOrAsk(state.ui, typed, {
    title: question.title,
    lines: [
      ...(note ? [{ text: note }] : []),
      ...(isSecret ? [{ text: 'Anything that could be a password stays hidden.' }] : []),
      ...(question.ifEmpty ? [{ text: `Leave it empty for ${question.ifEmpty}.` }] : []),
    ],
    value: state.secrets[question.id]?.reveal() ?? value ?? question.read(values) ?? '',
    placeholder: question.example ?? question.placeholder,
    isSecret,
    check: (text) => problemOf(state, question, text.trim()),
  });
  if (reply.kind !== 'chosen') return undefined;
  return withText(state, question, reply.value.trim());
}

/** What is wrong with a typed answer. */
export function problemOf(
  state: WizardState,
  question: Question,
  text: string,
): Problem | undefined {
  const answer = question.write(text);
  return answer.ok ? question.conflict?.(text, currentValues(state).values) : answer.problem;
}

/** Adds a typed answer. One with a password stays out of the choices, which are saved. */
export function withText(state: WizardState, question: Question, text: string): WizardState {
  const answered = withAnswers(state, { [question.id]: text });
  if (!hasPassword(text)) return answered;
  const secrets = { ...state.secrets, [question.id]: new SecretMaterial(text) };
  return { ...withoutAnswers(answered, [question.id]), secrets };
}
