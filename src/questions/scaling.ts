import { counted } from '../base/text.ts';
import { hasFeature } from '../base/xerv-features.ts';
import { replicaRange } from '../values/scale.ts';
import { anyAutoscaler, hpaScaler, kedaScaler, scalableBackend } from './autoscalers.ts';
import { choiceQuestion, textQuestion } from './kinds.ts';
import { plainOption } from './options.ts';
import { parseCount } from './parse.ts';
import { accept, onlyFor, type Question, reject } from './question.ts';
import { startingMaximum, startingMinimum } from './starting-range.ts';
import { triggerQuestions } from './triggers.ts';

const modes = {
  off: 'Off',
  initial: 'Initial',
  recreate: 'Recreate',
  'in-place': 'InPlaceOrRecreate',
} as const;

const minimumHints = [
  'none while there is no work',
  'one is always up',
  'one is up while the other restarts',
];

const ascending = (...counts: number[]) => [...new Set(counts)].sort((one, other) => one - other);

const forRange = {
  ...onlyFor(anyAutoscaler),
  valuePurposes: { keda: kedaScaler, autoscaling: hpaScaler },
};

export const scalingQuestions: readonly Question[] = [
  choiceQuestion({
    id: 'autoscaling',
    section: 'scaling',
    title: 'Use autoscaling?',
    help: 'what adds and removes replicas; raft has a fixed number',
    answers: [
      { value: 'none', label: 'No', description: 'as many as you set' },
      {
        value: 'hpa',
        label: 'HPA',
        description: 'by CPU usage, with Kubernetes’ own autoscaler',
      },
      {
        value: 'keda',
        label: 'KEDA',
        description: hasFeature('sharedQueue')
          ? 'by queued work'
          : 'by CPU usage, memory or queued work',
      },
    ],
    purpose: scalableBackend,
    followedBy: [
      'keda-triggers',
      'prometheus-address',
      'nats-consumer',
      'min-replicas',
      'max-replicas',
    ],
    checkedBy: ['XV-203', 'XV-401', 'XV-404', 'XV-405', 'XV-406', 'XV-409', 'XV-410'],
    read: ({ keda, autoscaling }) => {
      if (keda.enabled) return 'keda';
      return autoscaling.enabled ? 'hpa' : 'none';
    },
    write: (answer) => ({
      autoscaling: { enabled: answer === 'hpa' },
      keda: { enabled: answer === 'keda' },
    }),
  }),
  ...triggerQuestions,
  textQuestion({
    id: 'min-replicas',
    short: 'at least {}',
    section: 'scaling',
    title: 'What is the minimum number of replicas?',
    placeholder: 'N',
    help: 'minimum replicas with --autoscaling',
    ...forRange,
    options: ({ values }) =>
      ascending(1, 2, values.replicaCount || 1, replicaRange(values).min).map((count) =>
        plainOption(String(count), minimumHints[count] ?? `${count} are always up`),
      ),
    implied: { by: 'autoscaling', answer: startingMinimum },
    checkedBy: ['XV-204', 'XV-403'],
    read: (values) =>
      String(values.keda.enabled ? values.keda.minReplicaCount : values.autoscaling.minReplicas),
    write: (answer) =>
      parseCount(answer, (count) => ({
        keda: { minReplicaCount: count },
        // A HorizontalPodAutoscaler cannot scale to zero: `conflict` reports that.
        ...(count > 0 && { autoscaling: { minReplicas: count } }),
      })),
    conflict: (answer, values) =>
      Number(answer) === 0 && values.autoscaling.enabled && !values.keda.enabled
        ? {
            message: 'A HorizontalPodAutoscaler keeps at least one replica',
            next: 'Use 1 or more',
          }
        : undefined,
  }),
  textQuestion({
    id: 'max-replicas',
    short: (count) => `at most ${counted(Number(count), 'replica')}`,
    section: 'scaling',
    title: 'What is the maximum number of replicas?',
    placeholder: 'N',
    help: 'maximum replicas with --autoscaling',
    ...forRange,
    options: ({ values }) => {
      const { min, max } = replicaRange(values);
      return ascending(5, 10, 20, max || 1)
        .filter((count) => count >= min || count === max)
        .map((count) => plainOption(String(count), ''));
    },
    ruledOut: (count, { values }) => {
      const { min } = replicaRange(values);
      return Number(count) < min ? `below the minimum of ${min} replicas` : undefined;
    },
    implied: { by: 'autoscaling', answer: startingMaximum },
    checkedBy: ['XV-203', 'XV-403', 'XV-411'],
    read: (values) =>
      String(values.keda.enabled ? values.keda.maxReplicaCount : values.autoscaling.maxReplicas),
    write: (answer) =>
      parseCount(
        answer,
        (count) => ({ keda: { maxReplicaCount: count }, autoscaling: { maxReplicas: count } }),
        1,
      ),
  }),
  textQuestion({
    id: 'target-cpu',
    short: 'at {}% CPU',
    section: 'scaling',
    title: 'At which CPU usage should replicas be added?',
    placeholder: 'PERCENT',
    help: 'CPU usage that hpa aims for, in percent of the request',
    ...onlyFor(hpaScaler),
    off: '0',
    options: () => [
      plainOption('60', 'earlier, with room for load spikes'),
      plainOption('80', 'later, with fewer pods'),
    ],
    checkedBy: ['XV-404', 'XV-410', 'XV-420'],
    read: ({ autoscaling }) => String(autoscaling.targetCPUUtilizationPercentage || 0),
    write: (answer) =>
      /^(0|[1-9]\d{0,2})$/.test(answer)
        ? accept({ autoscaling: { targetCPUUtilizationPercentage: Number(answer) } })
        : reject('That is not a percentage', 'Use a number such as 80; 0: not used'),
  }),
  choiceQuestion({
    id: 'vpa',
    short: 'VPA: {}',
    section: 'scaling',
    title: 'Should pod CPU and memory follow actual usage?',
    help: 'what the Vertical Pod Autoscaler may do; it must be installed',
    answers: [
      { value: 'none', label: 'No', description: 'as much as you set' },
      { value: 'off', label: 'Recommend', description: 'recommend only, change nothing' },
      { value: 'initial', label: 'At the start', description: 'only for pods that start anyway' },
      { value: 'recreate', label: 'Recreate', description: 'replaces pods to change them' },
      {
        value: 'in-place',
        label: 'In place',
        description: 'without a restart where possible; needs Kubernetes 1.33',
      },
    ],
    purpose: {
      name: 'the Vertical Pod Autoscaler',
      holds: ({ vpa }) => vpa.enabled,
      needs: () => ['--set vpa.enabled=true'],
    },
    checkedBy: ['XV-410', 'XV-415', 'XV-416', 'XV-417', 'XV-420'],
    read: ({ vpa: { enabled, updateMode } }) => {
      if (!enabled) return 'none';
      const mode = updateMode === 'Auto' ? 'Recreate' : updateMode;
      return Object.entries(modes).find(([, one]) => one === mode)?.[0];
    },
    write: (answer) =>
      answer === 'none'
        ? { vpa: { enabled: false } }
        : { vpa: { enabled: true, updateMode: modes[answer as keyof typeof modes] } },
  }),
];
