import * as fc from 'fast-check';
import { serverOf } from '../../src/base/backends.ts';
import { contradictions, exclusions } from '../../src/cli/exclusive-flags.ts';
import { questions } from '../../src/questions/catalogue.ts';
import { flagOf, type Question, yesNo } from '../../src/questions/question.ts';
import { question } from './questions.ts';

type Answers = Record<string, string>;

const answerTo = ({ id, choices, example = '' }: Question) =>
  fc.constantFrom(
    ...(id === 'replicas' ? ['3', '12'] : (choices ?? [example.replace('user:password@', '')])),
  );

/** Each set answers these questions, because most other answers depend on them. */
const always = ['backend', 'autoscaling', 'replicas', 'keda-triggers', 'require-api-key'].map(
  question,
);

/** Answers from the table of questions that a command accepts together. The server has an address. */
export const arbitraryAnswers: fc.Arbitrary<Answers> = fc
  .subarray([...questions], { maxLength: 16 })
  .chain((drawn) =>
    fc.record(Object.fromEntries([...always, ...drawn].map((one) => [one.id, answerTo(one)]))),
  )
  .map((drawn): Answers => {
    const server = serverOf(drawn.backend ?? '');
    return {
      ...(server && { [`${server}-secret`]: 'queue' }),
      ...(drawn.expose === 'gateway' && { gateway: 'edge/public' }),
      ...drawn,
    };
  })
  .filter(
    (answers) =>
      !exclusions.some(
        ({ flag, value, other }) =>
          flag in answers && other in answers && (value ?? answers[flag]) === answers[flag],
      ) &&
      !contradictions.some(
        ({ flag, answer, other }) => answers[flag] === answer && other in answers,
      ),
  );

export const toFlags = (answers: Answers): string[] =>
  Object.entries(answers).map(([id, text]) =>
    question(id).choices === yesNo ? flagOf(question(id), text) : `--${id}=${text}`,
  );
