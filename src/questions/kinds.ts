import type { Values } from '../values/schema/index.ts';
import type { Tree } from '../values/tree.ts';
import { examples } from './examples.ts';
import {
  type Answer,
  accept,
  type Question,
  type QuestionOption,
  reject,
  yesNo,
} from './question.ts';

type Parts = Omit<Question, 'flag' | 'kind' | 'choices' | 'placeholder' | 'write'>;

/** A question with a typed answer. Its flag has the same name as the question. */
export function textQuestion(
  parts: Parts & { placeholder: string; write: (answer: string) => Answer },
): Question {
  const example = examples[parts.id];
  return { kind: 'text', flag: parts.id, ...(example !== undefined && { example }), ...parts };
}

/** A question with fixed answers, the same on every cluster. */
export function choiceQuestion({
  answers,
  write,
  ...parts
}: Omit<Parts, 'options'> & {
  answers: readonly QuestionOption[];
  write: (answer: string) => Tree;
}): Question {
  const choices = answers.map(({ value }) => value);
  return {
    ...parts,
    kind: 'choice',
    flag: parts.id,
    placeholder: choices.join('|'),
    choices,
    options: () => answers,
    write: (answer) =>
      choices.includes(answer)
        ? accept(write(answer))
        : reject(`"${answer}" is not an option`, `One of: ${choices.join(', ')}`),
  };
}

/** A yes-or-no question; its flag has no value. */
export function yesNoQuestion({
  yes,
  no,
  read,
  write,
  ...parts
}: Omit<Parts, 'options' | 'read'> & {
  yes: Meaning;
  no: Meaning;
  read: (values: Values) => boolean;
  write: (isYes: boolean) => Tree;
}): Question {
  const question = choiceQuestion({
    ...parts,
    answers: [
      { value: 'false', label: 'No', description: '' },
      { value: 'true', label: 'Yes', description: '' },
    ],
    read: (values) => String(read(values)),
    write: (answer) => write(answer === 'true'),
  });
  return {
    ...question,
    choices: yesNo,
    options: ({ values }) => [
      { value: 'false', label: 'No', description: describe(no, values) },
      { value: 'true', label: 'Yes', description: describe(yes, values) },
    ],
  };
}

/** Describes an answer in a few words; a function, if that depends on earlier answers. */
type Meaning = string | ((values: Values) => string);

function describe(meaning: Meaning, values: Values): string {
  return typeof meaning === 'string' ? meaning : meaning(values);
}
