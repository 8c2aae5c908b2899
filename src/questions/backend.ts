import { serverNames } from '../base/backends.ts';
import { scalerOf } from '../values/scale.ts';
import type { Values } from '../values/schema/index.ts';
import { choiceQuestion, textQuestion } from './kinds.ts';
import { isGiven, knownFact, plainOption } from './options.ts';
import { parseCount } from './parse.ts';
import { onlyFor, type Question, type QuestionContext, type QuestionOption } from './question.ts';

export const backendQuestions: readonly Question[] = [
  choiceQuestion({
    id: 'backend',
    section: 'backend',
    title: 'Where should XERV keep queued work?',
    help: 'where work is queued: memory, raft, Redis or NATS',
    answers: [
      {
        value: 'memory',
        label: 'Memory',
        description: 'for evaluation: one pod',
      },
      {
        value: 'raft',
        label: 'Raft',
        description: 'no separate server: a volume per pod',
      },
      {
        value: 'redis',
        label: 'Redis',
        description: 'your Redis or a new one',
      },
      {
        value: 'nats',
        label: 'NATS',
        description: 'your NATS or a new one',
      },
    ],
    followedBy: [
      ...serverNames.map((name) => `${name}-url` as const),
      'replicas',
      'storage-class',
      'storage-size',
      'persistence',
    ],
    checkedBy: ['XV-203', 'XV-204', 'XV-401'],
    read: ({ dispatch }) => dispatch.backend,
    write: (answer) => ({ dispatch: { backend: answer } }),
  }),
  textQuestion({
    id: 'replicas',
    short: (count) => (count === '1' ? '1 replica' : `${count} replicas`),
    section: 'backend',
    title: 'How many replicas?',
    placeholder: 'N',
    help: 'how many pods; for raft: 3, 5 or 7',
    ...onlyFor({
      name: 'a fixed number of pods',
      holds: (values) => scalerOf(values) === undefined,
      needs: () => ['--autoscaling none'],
      check: 'XV-403',
    }),
    counterpart: { id: 'min-replicas', name: 'the autoscaler' },
    needs: ['nodes'],
    options: ({ values }) => counts(values),
    checkedBy: ['XV-203', 'XV-205'],
    ruledOut: lacksNodes,
    suggest: ({ values: { dispatch }, given, facts }) => {
      // Assume three nodes if the cluster has none yet: an autoscaler will add them.
      const nodes = knownFact(facts, 'nodes')?.total || 3;
      const isOpen = dispatch.backend === 'raft' && !isGiven(given, 'replicaCount');
      return isOpen && nodes >= 3 ? '3' : undefined;
    },
    implied: {
      by: 'backend',
      answer: ({ dispatch: { backend }, replicaCount }) => {
        if (backend === 'memory' && replicaCount > 1) return '1';
        return backend === 'raft' && replicaCount % 2 === 0 ? '3' : undefined;
      },
    },
    read: ({ replicaCount }) => String(replicaCount),
    write: (answer) => parseCount(answer, (count) => ({ replicaCount: count })),
  }),
];

function lacksNodes(count: string, { values, facts }: QuestionContext): string | undefined {
  const { type, topologyKey } = values.podAntiAffinity;
  const { total = 0, source } = knownFact(facts, 'nodes') ?? {};
  const needsOwnNode = type === 'required' && topologyKey === 'kubernetes.io/hostname';
  // An autoscaler may add the nodes.
  return needsOwnNode && total > 0 && !source && Number(count) > total
    ? `needs ${count} nodes, and this cluster has ${total}`
    : undefined;
}

function counts({ dispatch }: Values): readonly QuestionOption[] {
  switch (dispatch.backend) {
    case 'memory':
      return [plainOption('1', 'each replica would have its own queue')];
    case 'raft':
      return [
        plainOption('1', 'for evaluation: one pod with a volume'),
        plainOption('3', 'three pods, each with its own data'),
        plainOption('5', 'five pods, each with its own data'),
        plainOption('7', 'seven pods, each with its own data'),
      ];
    default:
      return [
        plainOption('1', 'down while it restarts'),
        plainOption('3', 'three pods, each with its own queue'),
        plainOption('10', 'ten pods, each with its own queue'),
      ];
  }
}
