import { serverNames, serverOf } from '../../base/servers.ts';
import { answerOf } from '../../questions/describe.ts';
import { words } from '../../questions/options.ts';
import { replicaRange, scalerOf } from '../../values/scale.ts';
import type { Values } from '../../values/schema/index.ts';
import type { TopicRow } from '../ui.ts';
import type { ChosenValues } from '../values-of.ts';
import { observabilityIds, tickedItems } from './ask-observability.ts';
import { find, lacksAddress } from './path.ts';

/** One step of the walk. */
export interface Topic {
  readonly label: string;
  /** Its questions in their order; the first one is the main one. */
  readonly ids: readonly string[];
  /** Whether one list to tick answers all of them. */
  readonly isList?: true;
  readonly answer: (chosen: ChosenValues) => string;
  /** The answer with its reason, where the backend leaves no choice. */
  readonly decided?: (values: Values) => string | undefined;
}

const said = (id: string, values: Values) => answerOf(find(id), values);
const isNone = (id: string, values: Values) => find(id).read(values) === 'none';
const withFollowUps = (id: string) => [id, ...(find(id).followedBy ?? [])];

const cannotScale: Readonly<Record<string, string>> = {
  raft: 'none: Raft has fixed members',
  memory: 'none: Memory runs in one pod',
};

/** The walk between the first screen and the review. All else is changed from the review. */
export const topics: readonly Topic[] = [
  {
    label: 'Backend',
    ids: ['backend', ...serverNames.map((name) => `${name}-url`)],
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
    answer: ({ values }) => (isNone('mesh', values) ? 'none' : said('mesh', values)),
  },
  {
    label: 'Autoscaling',
    ids: withFollowUps('autoscaling'),
    answer: ({ values }) => {
      const { min, max } = replicaRange(values);
      return isNone('autoscaling', values)
        ? 'none'
        : `${said('autoscaling', values)}, ${min} to ${max} replicas`;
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
        isNone('expose', values) ? 'inside the cluster' : said('expose', values),
        values.auth.enabled && 'API key required',
      ),
  },
];

/** Every topic with its answer. */
export function summarise(chosen: ChosenValues): readonly TopicRow[] {
  return topics.map(({ label, answer, decided }) => ({
    label,
    answer: decided?.(chosen.values) ?? answer(chosen),
  }));
}

function describeBackend(chosen: ChosenValues): string {
  const { values } = chosen;
  const name = said('backend', values);
  const server = serverOf(values.dispatch.backend);
  if (!server || lacksAddress(server, chosen)) return name;
  const { bundled, existingSecret } = values.dispatch[server];
  if (bundled.enabled) return `${name}, run for you`;
  return existingSecret
    ? `${name}, from Secret ${existingSecret}`
    : `${name} at ${said(`${server}-url`, values)}`;
}

function describeVolumes({ dispatch, storage, persistence }: Values): string {
  if (dispatch.backend === 'raft')
    return words(
      `with a volume of ${storage.size} each`,
      storage.class && `class ${storage.class}`,
    );
  return persistence.enabled ? 'with a volume' : '';
}
