import type { Arbitrary } from 'fast-check';
import * as fc from 'fast-check';
import { questions } from '../../src/questions/catalogue.ts';
import { flagOf, type Question, yesNo } from '../../src/questions/question.ts';
import { tools } from './git-ops.ts';
import type { Interruption, Move } from './moves.ts';
import type { Moment } from './program.ts';
import { fullConsent } from './program.ts';
import { password } from './world.ts';

const { constant, constantFrom: oneOf, tuple } = fc;

export function weighted<T>(
  ...rows: (readonly [weight: number, arbitrary: Arbitrary<T>])[]
): Arbitrary<T> {
  return fc.oneof(...rows.map(([weight, arbitrary]) => ({ weight, arbitrary })));
}

export function line(...parts: (string | Arbitrary<string>)[]): Arbitrary<string> {
  const words = parts.map((part) => (typeof part === 'string' ? constant(part) : part));
  return tuple(...words).map((all) => all.filter(Boolean).join(' '));
}

export const urls = (name: string, port: number) =>
  [1, 2].map(
    (n) =>
      `--backend=${name} XERV_DEPLOY_${name.toUpperCase()}_URL=${name}://user:${password}${n}@${name}:${port}`,
  );

/** Flags for the questions whose own choices or example would get nowhere. */
const answers: Readonly<Record<string, readonly string[]>> = {
  'redis-bundled': ['--backend=redis --redis-bundled', '--no-redis-bundled'],
  'nats-bundled': ['--backend=nats --nats-bundled', '--no-nats-bundled'],
  'redis-url': urls('redis', 6379),
  'nats-url': urls('nats', 4222),
  'redis-secret': ['--backend=redis --redis-secret=redis-credentials'],
  'nats-secret': ['--backend=nats --nats-secret=nats-credentials'],
  'api-key-secret': ['--api-key-secret=api-credentials/token'],
  'ingress-host': ['--ingress-host=$NAMESPACE.example.com'],
  'api-clients': ['--network-policy --api-clients=default'],
  'min-replicas': ['--autoscaling=hpa --min-replicas=2'],
  'max-replicas': ['--autoscaling=hpa --max-replicas=4'],
  'target-cpu': ['--autoscaling=hpa --target-cpu=60'],
  'persistence-size': ['--persistence --persistence-size=20Gi'],
};

function flagsFor(question: Question): readonly string[] {
  const { flag, choices, example } = question;
  if (choices === yesNo) return answers[flag] ?? choices.map((answer) => flagOf(question, answer));
  return answers[flag] ?? (choices ?? [example]).map((answer) => `--${flag}=${answer}`);
}

export const flag = (name: string, ...values: (string | number)[]) =>
  oneOf(...values.map((value) => `--${name}=${value}`));
const image = (...tags: string[]) =>
  flag('image', ...tags.map((tag) => `ghcr.io/ml-rust/xerv:${tag}`));

/** Its pods answer like the crate, which returns no definitions. */
const crateImage = image('0.1.0-crate');
export const goodImage = weighted([3, image('0.1.1', '0.1.2', '0.1.3')], [1, crateImage]);
export const failingImage = image('0.1.4-unpullable', '0.1.4-never-ready', '0.1.4-crash-loop');
const size = flag('storage-size', '20Gi', '40Gi', '60Gi');
const erasing = '--set=storage.retentionPolicy.whenScaled=Delete';
const retention = oneOf(erasing, '--set=storage.retentionPolicy.whenDeleted=Delete');
const split = '--set=serviceMesh.linkerd.trafficSplit';
export const canary = `--mesh=linkerd ${split}.enabled=true`;
/** Raft gets no canary. Without a tag of its own, the canary runs the release's image. */
const withCanary = line(canary, oneOf('', `${split}.canary.image.tag=0.1.6`));

/** Adds a container that restricted Pod Security admits. Only XERV's image is from another registry. */
export function ownContainer(list: 'extraContainers' | 'initContainers', tag: string): string {
  const fields = [
    `name=${list === 'initContainers' ? 'prepare' : 'helper'}`,
    `image=docker.io/library/busybox:${tag}`,
    'securityContext.allowPrivilegeEscalation=false',
    'securityContext.capabilities.drop[0]=ALL',
  ];
  return `--set=${fields.map((field) => `${list}[0].${field}`).join(',')}`;
}
export const bundledImage = (name: string, tag: string): string =>
  `--backend=${name} --${name}-bundled --set=dispatch.${name}.bundled.image=docker.io/library/${name}:${tag}`;
/** A smaller canary waits for each pod's successor, and needs no trial. */
export const largeCanary = `${split}.canary.replicas=4`;
export const canaryImage = (tag: string): string => `${canary} ${split}.canary.image.tag=${tag}`;
/** A new image for a container other than XERV's in the stable pods. */
const otherImage = (tag: string) =>
  oneOf(
    ownContainer('extraContainers', tag),
    ownContainer('initContainers', tag),
    canaryImage(tag),
    `${canaryImage(tag)} ${largeCanary}`,
    bundledImage('redis', tag),
    bundledImage('nats', tag),
    `--require-api-key --set=auth.image=docker.io/library/haproxy:${tag}`,
  );
const answer = weighted(
  [6, fc.oneof(...questions.map((question) => oneOf(...flagsFor(question))))],
  // These lead to steps of their own, or restart pods.
  [3, size],
  [2, line(retention, oneOf('', '--replicas=1', '--replicas=3'))],
  [2, flag('replicas', 1, 3, 5)],
  [2, goodImage],
  [2, otherImage('0.1.7')],
  [2, oneOf('--pipeline=$PIPELINE', '--pipeline=$SAVED', '--no-pipeline')],
  [2, oneOf('--require-api-key', '--no-require-api-key')],
  [1, flag('log-level', 'debug', 'warn')],
  [2, fc.oneof(withCanary, constant(`${split}.enabled=false`))],
  [1, oneOf('--backend=raft', ...urls('redis', 6379))],
);
const consent = oneOf('--yes', fullConsent);
const onFailure = weighted([2, constant('')], [1, oneOf('--rollback-on-failure', '--atomic')]);
const manualChanges = weighted([3, constant('')], [2, flag('manual-changes', 'keep', 'overwrite')]);

export const install = line(
  'install',
  weighted(
    [3, constant('--backend=raft --replicas=3')],
    [1, constant('--backend=raft')],
    [2, line('--backend=raft --replicas=3', retention)],
    [3, oneOf('', '--persistence', ...urls('redis', 6379))],
    [2, withCanary],
    [1, constant('--backend=redis --redis-bundled')],
  ),
  oneOf('', '--pipeline=$PIPELINE'),
  weighted([2, constant('')], [1, crateImage]),
  oneOf('', '', '--require-api-key', '--require-api-key --expose=node-port'),
  fullConsent,
);
const upgrade = line('upgrade', answer, manualChanges, onFailure, consent);
const failingUpgrade = line(
  'upgrade',
  weighted([3, failingImage], [2, otherImage('0.1.8-unpullable')]),
  weighted([3, constant('')], [1, size], [1, flag('replicas', 3, 5)]),
  consent,
);
const undoneUpgrade = line(failingUpgrade, manualChanges, '--rollback-on-failure');
/** What the program advises when a pipeline is not back. */
const useSavedFile = `upgrade --pipeline=$SAVED ${fullConsent}`;
const rollback = line('rollback', oneOf('', '', '', '1', '2'), manualChanges, consent);
const uninstall = line('uninstall', oneOf('', '--delete-data'), consent);
const newKey = line(
  'upgrade --new-api-key',
  weighted([3, constant('')], [1, answer], [1, failingImage]),
  onFailure,
  consent,
);
const change = weighted(
  [6, upgrade],
  [2, newKey],
  [2, line('upgrade', goodImage, consent)],
  [2, failingUpgrade],
  [2, undoneUpgrade],
  [2, rollback],
  [2, line('restart', consent)],
  [1, uninstall],
  [1, install],
);
const harmless = fc.oneof(
  oneOf('status', 'check', 'upgrade', 'rollback', 'restart', 'uninstall', 'hand-over'),
  line(oneOf('upgrade', 'plan --reuse-values'), answer),
  line(change, '--dry-run'),
);

export const moment = weighted<Moment>(
  [3, fc.integer({ min: 1, max: 8 })],
  [1, oneOf('the review', 'the helm step', 'the failure')],
  [4, oneOf('the watch', 'the last step')],
);
export const run = (command: Arbitrary<string>) => tuple(constant('run'), command);
const signal = oneOf<Interruption[0]>('Ctrl+C', 'SIGKILL');
const interrupt = (command: Arbitrary<string>) =>
  tuple(
    constant('interrupt'),
    command,
    signal,
    moment,
    oneOf('', 'again', 'upgrade', useSavedFile),
  );

/** Makes the volumes behave like those of drivers that grow them only when a pod starts. */
export const growOnRestart: Move = [
  'kubectl',
  'annotate pvc --all test.xerv.io/behaviour=grow-on-restart',
];

const edit = 'patch --field-manager=kubectl-edit';
const kubectl = fc.oneof(
  line('scale WORKLOAD', flag('replicas', 1, 2, 5)),
  constant('rollout restart WORKLOAD'),
  oneOf(
    `${edit} WORKLOAD -p {"spec":{"template":{"spec":{"terminationGracePeriodSeconds":77}}}}`,
    `${edit} service/xerv -p {"spec":{"type":"NodePort"}}`,
    'set env WORKLOAD BY_HAND=1',
    'set resources WORKLOAD --containers=xerv --limits=memory=3Gi',
  ),
);

/** A pod's place among those that serve. */
const place = fc.nat(4);
/** Changes that stop Raft members, each in another order. */
const changeOfMembers = fc.oneof(
  line(
    'upgrade',
    oneOf('', '--log-level=debug'),
    fc.oneof(size, flag('replicas', 1, 3, 5)),
    consent,
  ),
  line('upgrade', goodImage, consent),
  line('restart', consent),
  change,
);

/** Both a saved plan and a hand-over do their own work in their first few writes. */
const early = tuple(signal, fc.integer({ min: 1, max: 4 }));
const savedPlan = tuple(
  constant('savedPlan'),
  weighted(
    [3, answer],
    [3, oneOf('--pipeline=$PIPELINE', ...urls('redis', 6379))],
    [1, failingImage],
  ),
  weighted<string | Interruption>(
    [2, constant('')],
    [1, change],
    [2, early],
    [1, tuple(signal, moment)],
  ),
);
const handOver = tuple(
  constant('handOver'),
  oneOf(...tools),
  weighted([3, change], [1, oneOf('install --yes', 'hand-over')]),
  fc.option(early, { freq: 2 }),
);

/** Moves for an installed release, each with its weight. */
export const anyMove = weighted<Move>(
  [6, run(change)],
  [2, run(harmless)],
  [3, tuple(constant('orElse'), failingUpgrade, line('rollback', consent))],
  [
    4,
    tuple(
      constant('editValues'),
      line(failingUpgrade, '-f xerv-values.yaml', onFailure),
      weighted([3, rollback], [1, constant('')]),
    ),
  ],
  [2, run(undoneUpgrade)],
  [5, interrupt(change)],
  [1, interrupt(undoneUpgrade)],
  [1, interrupt(line('upgrade', size, consent))],
  [
    3,
    tuple(
      constant('overlap'),
      fc.oneof(change, failingUpgrade, undoneUpgrade),
      weighted<Moment>([1, constant('the start')], [4, moment]),
      fc.oneof(change, line('upgrade', goodImage, consent)),
    ),
  ],
  [3, tuple(constant('kubectl'), kubectl)],
  [
    4,
    tuple(
      constant('whileUnready'),
      fc.array(place, { minLength: 1, maxLength: 2 }),
      changeOfMembers,
    ),
  ],
  [2, tuple(constant('evictPod'), place)],
  [
    2,
    tuple(
      constant('helm'),
      line(
        '--reuse-values',
        flag('set', 'image.tag=0.1.5', 'image.tag=0.1.5-unpullable', 'podLabels.team=a'),
      ),
    ),
  ],
  [6, tuple(constant('deployPipeline'), oneOf('orders', 'another version', 'an edit'))],
  [
    2,
    tuple(
      constant('editPipeline'),
      oneOf('nightly', 'weekly'),
      line('upgrade', oneOf('--pipeline=$PIPELINE', '--pipeline=$PIPELINE', ''), consent),
    ),
  ],
  [4, savedPlan],
  [3, handOver],
  [
    4,
    tuple(
      constant('loseRecord'),
      line(fc.oneof(answer, failingImage, flag('replicas', 1, 3)), consent),
    ),
  ],
  [1, constant(['recover'])],
);

/** Moves for a namespace without the release. */
export const reinstall = weighted<Move>(
  [3, run(install)],
  [2, run(line('install -f xerv-values.yaml', goodImage, oneOf('', '--pipeline=$SAVED'), consent))],
  [1, run(line('install', failingImage, consent))],
  [1, run(line('install', oneOf('', '--backend=raft'), failingImage, '--atomic', consent))],
  [2, interrupt(install)],
);
