import { serverNames, serverOf } from '../../base/backends.ts';
import type { QuestionId } from '../../base/question-id.ts';
import { answerOf } from '../../questions/describe.ts';
import { describeUnexposed } from '../../questions/network.ts';
import { words } from '../../questions/options.ts';
import { replicaRange, scalerOf } from '../../values/scale.ts';
import type { Values } from '../../values/schema/index.ts';
import type { ChosenValues } from '../choices/values-of.ts';
import type { TopicRow } from '../ui.ts';
import { observabilityIds, tickedItems } from './ask-observability.ts';
import { findQuestion, lacksAddress } from './path.ts';

/** A step of the first install, such as Backend or Mesh. */
export interface Topic {
  readonly label: string;
  /** The ids of the topic's questions in their order, beginning with the main question. */
  readonly ids: readonly QuestionId[];
  /** Whether one list to tick answers all of the topic's questions. */
  readonly isList?: true;
  readonly answer: (chosen: ChosenValues) => string;
  /** Returns the answer and its reason if the backend leaves no choice. */
  readonly decided?: (values: Values) => string | undefined;
}

const answerTo = (id: QuestionId, values: Values) => answerOf(findQuestion(id), values);
const isNone = (id: QuestionId, values: Values) => findQuestion(id).read(values) === 'none';
const withFollowUps = (id: QuestionId) => [id, ...(findQuestion(id).followedBy ?? [])];

const cannotScale: Readonly<Record<string, string>> = {
  raft: 'none: Raft has fixed members',
  memory: 'none: Memory runs in one pod',
};

/**
 * The steps between the first screen and the review. The user changes all other settings from the
 * review.
 */
export const topics: readonly Topic[] = [
  {
    label: 'Backend',
    ids: ['backend', ...serverNames.map((name) => `${name}-url` as const)],
    answer: describeBackend,
  },
  {
    label: 'Replicas',
    ids: ['replicas', 'storage-class', 'storage-size', ...withFollowUps('persistence')],
    answer: ({ values }) =>
      scalerOf(values)
        ? `${replicaRange(values).min} or more: the autoscaler decides`
        : words(String(values.replicaCount), describeVolumes(values)),
    decided: (values) =>
      values.dispatch.backend === 'memory' && replicaRange(values).max === 1
        ? words('1: Memory runs in one pod', describeVolumes(values))
        : undefined,
  },
  {
    label: 'Mesh',
    ids: ['mesh'],
    answer: ({ values }) => (isNone('mesh', values) ? 'none' : answerTo('mesh', values)),
  },
  {
    label: 'Autoscaling',
    ids: withFollowUps('autoscaling'),
    answer: ({ values }) => {
      const { min, max } = replicaRange(values);
      return isNone('autoscaling', values)
        ? 'none'
        : `${answerTo('autoscaling', values)}, ${min} to ${max} replicas`;
    },
    decided: (values) =>
      isNone('autoscaling', values) ? cannotScale[values.dispatch.backend] : undefined,
  },
  {
    label: 'Observability',
    ids: observabilityIds,
    isList: true,
    answer: ({ values }) => words(...tickedItems(values).map(({ label }) => label)) || 'none',
  },
  {
    label: 'Access',
    ids: withFollowUps('expose'),
    answer: ({ values }) =>
      words(
        isNone('expose', values) ? describeUnexposed(values) : answerTo('expose', values),
        values.auth.enabled && 'API key required',
      ),
  },
];

/** Returns every topic with its answer. */
export function summarise(chosen: ChosenValues): readonly TopicRow[] {
  return topics.map(({ label, answer, decided }) => ({
    label,
    answer: decided?.(chosen.values) ?? answer(chosen),
  }));
}

function describeBackend(chosen: ChosenValues): string {
  const { values } = chosen;
  const name = answerTo('backend', values);
  const server = serverOf(values.dispatch.backend);
  if (!server || lacksAddress(server, chosen)) return name;
  const { bundled, existingSecret } = values.dispatch[server];
  if (bundled.enabled) return `${name}, run for you`;
  return existingSecret
    ? `${name}, from Secret ${existingSecret}`
    : `${name} at ${answerTo(`${server}-url`, values)}`;
}

function describeVolumes({ dispatch, storage, persistence }: Values): string {
  if (dispatch.backend === 'raft')
    return words(
      `with a volume of ${storage.size} each`,
      storage.class && `class ${storage.class}`,
    );
  return persistence.enabled ? 'with a volume' : '';
}
