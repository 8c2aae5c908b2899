import type { Problem } from '../../base/errors.ts';
import { hasPassword } from '../../base/url-credentials.ts';
import { unsupportedScheme } from '../../checks/backend/unspoken-scheme.ts';
import type { Question } from '../../questions/question.ts';
import { SecretMaterial } from '../../values/secret-material.ts';
import {
  currentValues,
  isScripted,
  type WizardState,
  withAnswers,
  withChoices,
  withoutAnswers,
} from '../state.ts';
import { type TextScreen, takeOrAsk } from '../ui.ts';

interface TextOptions {
  /** The field's initial text. The default is the current answer. */
  readonly value?: string | undefined;
  /** The text that the user has already typed on a list. */
  readonly typed?: string | undefined;
  /** A line that says why the wizard asks. */
  readonly note?: string;
}

/**
 * Asks a question in a text field.
 * @returns undefined if the user goes back
 */
export async function askText(
  state: WizardState,
  question: Question,
  { value, typed, note }: TextOptions = {},
): Promise<WizardState | undefined> {
  const { values } = currentValues(state);
  const isSecret = question.kind === 'secret';
  const screen: TextScreen = {
    title: question.title,
    lines: [
      ...(note ? [{ text: note }] : []),
      ...(isSecret ? [{ text: 'Anything that could be a password stays hidden.' }] : []),
      ...(question.ifEmpty ? [{ text: `Leave it empty for ${question.ifEmpty}.` }] : []),
    ],
    value: state.secrets[question.id]?.reveal() ?? value ?? question.read(values) ?? '',
    isDefault: value === undefined && hasDefault(state, question),
    placeholder: question.example ?? question.placeholder,
    isSecret,
    check: (text) => problemOf(state, question, text.trim()),
  };
  const checksScheme = question.section === 'connection' && isSecret && !isScripted(state);
  let reply = await takeOrAsk(state.ui, typed, screen);
  let warnedOf: string | undefined;
  while (reply.kind === 'chosen') {
    const text = reply.value.trim();
    const message = checksScheme && unsupportedScheme(text, values.image);
    // The user may choose an image that supports the scheme, so a second Enter keeps the URL.
    if (!message || text === warnedOf) return withText(state, question, text);
    warnedOf = text;
    const problem = { message, next: 'Change the URL, or press Enter to keep it.' };
    reply = await state.ui.type({ ...screen, value: text, problem });
  }
  return undefined;
}

/** Whether the current answer comes from the chart or a preset, and not from the user. */
function hasDefault(state: WizardState, question: Question): boolean {
  if (question.id in state.choices.answers || question.id in state.secrets) return false;
  const onlyPresets = withChoices(
    { ...state, cluster: undefined, secrets: {} },
    { files: [], answers: {}, edits: {} },
  );
  return (
    question.read(currentValues(state).values) === question.read(currentValues(onlyPresets).values)
  );
}

/** Returns the problem of a typed answer, or undefined if the answer is valid. */
export function problemOf(
  state: WizardState,
  question: Question,
  text: string,
): Problem | undefined {
  const answer = question.write(text);
  return answer.ok ? question.conflict?.(text, currentValues(state).values) : answer.problem;
}

/**
 * Adds a typed answer. An answer with a password stays out of the choices, because they are saved
 * to disk.
 */
export function withText(state: WizardState, question: Question, text: string): WizardState {
  const answered = withAnswers(state, { [question.id]: text });
  if (!hasPassword(text)) return answered;
  const secrets = { ...state.secrets, [question.id]: new SecretMaterial(text) };
  return { ...withoutAnswers(answered, [question.id]), secrets };
}
