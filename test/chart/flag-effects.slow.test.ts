// @module-tag slow
// @module-tag extended
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { parseInvocation } from '../../src/cli/parse.ts';
import { describeIgnoredChoices } from '../../src/plan/values/ignored-choices.ts';
import { questions } from '../../src/questions/catalogue.ts';
import { turnsOff } from '../../src/questions/effect.ts';
import { mergeTrees } from '../../src/values/merge.ts';
import { type Answers, bases, given, layerOf, valuesOf } from '../support/questions.ts';
import { render } from '../support/render.ts';

const context = { invocation: parseInvocation(['render'], {}) };

/** Answers that no preset has, where the question's example is a preset's value. */
const otherAnswers: Record<string, string> = {
  'persistence-size': '30Gi',
  'storage-size': '30Gi',
  'min-replicas': '2',
  'max-replicas': '7',
  'target-cpu': '65',
  image: 'registry.example/xerv:1',
};

const features: Answers = [
  ['mesh', 'istio'],
  ['network-policy', 'true'],
  ['alerts', 'true'],
  ['dashboards', 'true'],
  ['expose', 'load-balancer'],
  ['ingress-host', 'a.test'],
  ['gateway', 'a/b'],
];

const starts: { name: string; presets: string[]; answers?: Answers }[] = [
  ...['evaluation', 'production-raft', 'redis', 'nats'].map((name) => ({ name, presets: [name] })),
  {
    name: 'a volume and all features',
    presets: [],
    answers: [['persistence', 'true'], ...features],
  },
  { name: 'Redis with KEDA', presets: ['redis', 'keda'], answers: [['persistence', 'true']] },
  { name: 'NATS with KEDA', presets: ['nats', 'keda'], answers: [['nats-consumer', 'all']] },
  {
    name: 'an HPA without metrics',
    presets: ['redis'],
    answers: [
      ['autoscaling', 'hpa'],
      ['metrics', 'false'],
    ],
  },
];

/** A refusal of the chart counts as an effect, because it is not silent. */
const objectsOf = (values: object) => render(values).then(({ objects }) => objects, String);

test.concurrent.each(starts)(
  'on $name, exactly the flags without effect get the warning',
  async (start) => {
    const presets = start.presets.map((name) => bases[name] ?? {});
    const base = given(
      presets.reduce((all, preset) => mergeTrees(all, preset), {}),
      start.answers ?? [],
    );
    const { objects } = await render(base);
    const wrong: string[] = [];
    // Beyond the base presets, only the conditions are of interest.
    for (const question of questions.filter(({ purpose }) => purpose || !start.answers)) {
      const { id, choices, example = '' } = question;
      for (const answer of choices ?? [otherAnswers[id] ?? example]) {
        const values = given(base, [[id, answer]]);
        const chosen = { chart: { bundled: true }, layers: [layerOf(id, answer)], values };
        const warns = describeIgnoredChoices(context, chosen).length > 0;
        const repeats = question.read(valuesOf(base)) === answer;
        if (!warns && (repeats || turnsOff(answer, question))) continue;
        const changes = !isDeepStrictEqual(await objectsOf(values), objects);
        if (warns === changes || turnsOff(answer, question))
          wrong.push(`--${id} ${answer} ${warns ? 'gets a false warning' : 'is ignored silently'}`);
      }
    }
    expect(wrong).toEqual([]);
  },
  300_000,
);
