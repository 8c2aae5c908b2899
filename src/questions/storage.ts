import { letsVolumesGrow } from '../cluster/objects/resizing.ts';
import type { FactValue } from '../facts/facts.ts';
import { findMissingUnit, isSmaller } from '../values/quantity.ts';
import { replicaRange, scalerOf } from '../values/scale.ts';
import type { Values } from '../values/schema/index.ts';
import type { Tree } from '../values/tree.ts';
import { textQuestion, yesNoQuestion } from './kinds.ts';
import { classOptions, knownFact, plainOption, words } from './options.ts';
import { refuseMisspeltUnit, refuseWithoutUnit } from './parse.ts';
import { type Answer, accept, onlyFor, type Purpose, type Question, reject } from './question.ts';

/** A size in a format that the API server accepts (resource.Quantity). */
const quantity = /^[1-9]\d*(\.\d+)?(Ki|Mi|Gi|Ti|Pi|Ei|m|k|M|G|T|P|E)?$/;
/** The name of a StorageClass; `-` means none. */
const className = /^(-|[a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$/;

const isRaft = ({ dispatch }: Values) => dispatch.backend === 'raft';
const isKept = (values: Values) => !isRaft(values) && values.persistence.enabled;

const forRaft = onlyFor({ name: "Raft's volumes", holds: isRaft, needs: () => ['--backend raft'] });

const canMount = (values: Values) =>
  replicaRange(values).max <= 1 || values.persistence.accessMode === 'ReadWriteMany';

const singleReplica: Purpose = {
  name: 'a single replica without Raft',
  holds: (values) => !isRaft(values) && canMount(values),
  needs: (values) => [
    !canMount(values) && scalerOf(values) !== undefined && '--autoscaling none',
    !canMount(values) && '--replicas 1',
  ],
  check: 'XV-303',
};

const createsVolume = (values: Values) => isKept(values) && !values.persistence.existingClaim;

const ownVolume: Purpose = {
  name: 'the volume that --persistence creates',
  holds: (values) => createsVolume(values) && canMount(values),
  needs: (values) => [
    ...singleReplica.needs(values),
    !values.persistence.enabled && '--persistence',
    values.persistence.existingClaim !== '' && 'an empty persistence.existingClaim',
  ],
  check: 'XV-303',
};

export const storageQuestions: readonly Question[] = [
  classQuestion({
    id: 'storage-class',
    title: 'Which StorageClass should provision the volumes?',
    short: 'class {}',
    help: "StorageClass of raft's volumes (default: the cluster's default)",
    ...forRaft,
    counterpart: { id: 'persistence-class', name: 'this one' },
    read: ({ storage }) => storage.class,
    write: (name) => ({ storage: { class: name } }),
  }),
  sizeQuestion({
    id: 'storage-size',
    short: '{} each',
    title: 'How large should each volume be?',
    help: "size of each of raft's volumes; many classes can grow, none can shrink",
    ...forRaft,
    counterpart: { id: 'persistence-size', name: 'this one' },
    checkedBy: ['XV-307'],
    read: ({ storage }) => String(storage.size),
    write: (size) => ({ storage: { size } }),
  }),
  yesNoQuestion({
    id: 'persistence',
    short: 'a volume',
    section: 'storage',
    title: 'Should /data be on a volume?',
    help: 'a volume for /data of a single replica without raft',
    yes: 'one volume, which keeps the write-ahead log',
    no: 'scratch space, lost with the pod',
    purpose: singleReplica,
    counterpart: { id: 'storage-size', name: "Raft's volumes" },
    followedBy: ['persistence-class', 'persistence-size'],
    when: (values) =>
      isKept(values) ||
      (!isRaft(values) && scalerOf(values) === undefined && values.replicaCount === 1),
    read: ({ persistence }) => persistence.enabled,
    write: (enabled) => ({ persistence: { enabled } }),
  }),
  classQuestion({
    id: 'persistence-class',
    title: 'Which StorageClass should provision the volume?',
    short: 'class {}',
    help: "StorageClass of that volume (default: the cluster's default)",
    when: createsVolume,
    purpose: ownVolume,
    counterpart: { id: 'storage-class', name: "Raft's volumes" },
    read: ({ persistence }) => persistence.storageClass,
    write: (name) => ({ persistence: { storageClass: name } }),
  }),
  sizeQuestion({
    id: 'persistence-size',
    title: 'How large should the volume be?',
    help: 'size of that volume; many classes can grow, none can shrink',
    when: createsVolume,
    purpose: ownVolume,
    counterpart: { id: 'storage-size', name: "Raft's volumes" },
    checkedBy: ['XV-307'],
    read: ({ persistence }) => String(persistence.size),
    write: (size) => ({ persistence: { size } }),
  }),
];

type StorageParts = Pick<
  Question,
  'id' | 'short' | 'title' | 'help' | 'when' | 'purpose' | 'counterpart' | 'checkedBy' | 'read'
> & {
  readonly write: (answer: string) => Tree;
};

function classQuestion({ write, ...parts }: StorageParts): Question {
  return textQuestion({
    ...parts,
    section: 'storage',
    placeholder: 'NAME',
    needs: ['storageClasses'],
    options: ({ values, facts }) =>
      classOptions(knownFact(facts, 'storageClasses'), {
        current: parts.read(values),
        describe: describeClass,
        without: 'the volumes would stay Pending',
      }),
    suggest: ({ values, facts }) => {
      const classes = knownFact(facts, 'storageClasses') ?? [];
      if (parts.read(values) || classes.some(({ isDefault }) => isDefault)) return undefined;
      return (classes.find((one) => one.allowVolumeExpansion) ?? classes[0])?.name;
    },
    write: (answer) =>
      className.test(answer)
        ? accept(write(answer))
        : reject('That is not a name', "Name a StorageClass, or '' for the default"),
  });
}

function describeClass(one: FactValue<'storageClasses'>[number]): string {
  return words(
    letsVolumesGrow(one) ? 'can grow' : 'cannot grow',
    one.reclaimPolicy === 'Retain' && 'kept when its PVC is deleted',
    one.provisioner,
  );
}

function sizeQuestion({ write, ...parts }: StorageParts): Question {
  return textQuestion({
    ...parts,
    section: 'storage',
    placeholder: 'SIZE',
    options: () => [
      plainOption('10Gi', 'about 100 workflow runs at a time'),
      plainOption('50Gi', 'production'),
      plainOption('200Gi', 'long logs, many large runs'),
    ],
    ruledOut: (size, { live, capacity }) => {
      if (!live || !parts.when?.(live)) return undefined;
      if (isSmaller(size, capacity ?? parts.read(live) ?? '')) return 'volumes cannot shrink';
      // Only a claim template can return to the capacity. A PVC must stay above it.
      const cancels = capacity && !isRaft(live) && !isSmaller(capacity, size);
      return cancels ? 'a growth cannot be cancelled' : undefined;
    },
    write: (answer) => parseSize(answer, write),
  });
}

function parseSize(answer: string, values: (size: string) => Tree): Answer {
  if (!quantity.test(answer))
    return (
      refuseMisspeltUnit(answer, (meant) => parseSize(meant, values)) ??
      reject('That is not a size', 'Use a number with a unit, such as 50Gi')
    );
  const missing = findMissingUnit('storage', answer);
  return missing ? refuseWithoutUnit(missing) : accept(values(answer));
}
