import { expect, it } from 'vitest';
import { questions } from '../../../src/questions/catalogue.ts';
import type { Question } from '../../../src/questions/question.ts';
import type { Values } from '../../../src/values/schema/index.ts';
import { type Answers, given, valuesOf } from '../../support/questions.ts';

const backends = ['memory', 'raft', 'redis', 'nats'] as const;
const meshes = ['none', 'istio', 'linkerd'] as const;
const scalers = ['none', 'hpa', 'keda'] as const;
const persistence = ['false', 'true'] as const;

const combinations = backends.flatMap((backend) =>
  meshes.flatMap((mesh) =>
    scalers.flatMap((scaler) => persistence.map((volume) => ({ backend, mesh, scaler, volume }))),
  ),
);
type Choices = (typeof combinations)[number];

/** Words that apply only to certain choices, and the question that offers those. */
const words: readonly (readonly [RegExp, string, (choices: Choices) => boolean])[] = [
  [/\braft/i, 'backend', ({ backend }) => backend === 'raft'],
  [/\bredis/i, 'backend', ({ backend }) => backend === 'redis'],
  [/\b(nats|jetstream)/i, 'backend', ({ backend }) => backend === 'nats'],
  [/\b(the )?queue of/i, 'backend', ({ backend }) => backend !== 'raft'],
  [/\bworkers?\b/i, 'backend', ({ backend }) => backend === 'redis' || backend === 'nats'],
  [/\b(istio|ambient)/i, 'mesh', ({ mesh }) => mesh === 'istio'],
  [/\blinkerd/i, 'mesh', ({ mesh }) => mesh === 'linkerd'],
  [/\bmesh/i, 'mesh', ({ mesh }) => mesh !== 'none'],
  [/\bkeda/i, 'autoscaling', ({ scaler }) => scaler === 'keda'],
  [/\b(hpa|horizontal)/i, 'autoscaling', ({ scaler }) => scaler === 'hpa'],
  [/\bscal(es|ing)\b/i, 'autoscaling', ({ scaler }) => scaler !== 'none'],
];

function textsOf(question: Question, values: Values): readonly string[] {
  const options = question.options?.({ values, facts: {} }) ?? [];
  return [question.title, ...options.flatMap(({ label, description }) => [label, description])];
}

it.each(combinations)(
  '$backend, $mesh, $scaler, $volume: no question mentions another choice',
  (choices) => {
    const answers: Answers = [
      ['backend', choices.backend],
      ['mesh', choices.mesh],
      ['autoscaling', choices.scaler],
      ['persistence', choices.volume],
      ...(['metrics', 'dashboards', 'network-policy'] as const).map((id) => [id, 'true'] as const),
    ];
    const values = valuesOf(given({}, answers));
    // The image question is not part of the wizard's normal flow.
    const shown = questions.filter(({ flagOnly, when }) => !flagOnly && when?.(values) !== false);
    const wrong = shown.flatMap((question) => {
      const foreign = words.filter(
        ([, asked, applies]) => question.id !== asked && !applies(choices),
      );
      return textsOf(question, values)
        .filter((text) => /--[a-z]/.test(text) || foreign.some(([word]) => word.test(text)))
        .map((text) => `${question.id}: ${text}`);
    });
    expect(wrong).toEqual([]);
  },
);
