import { afterAll, beforeAll, describe, test } from 'vitest';
import { cacheDirectory } from '../../scripts/cache.mjs';
import { ensureControlPlane } from '../../scripts/control-plane/programs.mjs';
import {
  bundledImage,
  canary,
  canaryImage,
  growOnRestart,
  largeCanary,
  ownContainer,
} from './arbitrary-moves.ts';
import { type AuditedCluster, startAuditedCluster } from './audited-cluster.ts';
import {
  describeResult,
  explore,
  type History,
  onePerson,
  type Result,
  replay,
  twoPeople,
} from './history.ts';
import { settings } from './settings.ts';

const typo = '--image=ghcr.io/ml-rust/xerv:0.1.4-unpullable';

/** Fixed histories. Unlike seeds, they outlast changes to the tables. */
const known: Readonly<Record<string, History>> = {
  'an upgrade without consent while volumes wait for a restart': {
    helm: 'helm3',
    moves: [
      ['run', 'install --backend=raft --yes'],
      growOnRestart,
      ['interrupt', 'upgrade --storage-size=40Gi --yes', 'Ctrl+C', 'the last step', 'upgrade'],
      ['run', 'upgrade --yes'],
    ],
  },
  'a cancelled change of members, a typo, then members that were scaled away': {
    helm: 'helm4',
    moves: [
      ['run', 'install --backend=raft --replicas=3 --yes'],
      [
        'interrupt',
        'upgrade --image=ghcr.io/ml-rust/xerv:0.1.1 --replicas=5 --yes',
        'Ctrl+C',
        // The trial makes the first two writes.
        4,
        '',
      ],
      ['run', 'upgrade --image=ghcr.io/ml-rust/xerv:0.1.2 --yes'],
      ['orElse', `upgrade ${typo} --rollback-on-failure --yes`, 'rollback --yes'],
      ['interrupt', `upgrade ${typo} --yes`, 'SIGKILL', 1, ''],
      ['kubectl', 'scale WORKLOAD --replicas=2'],
      [
        'run',
        'upgrade --image=ghcr.io/ml-rust/xerv:0.1.4-crash-loop --yes --manual-changes=overwrite',
      ],
    ],
  },
  'a bundled server, two bad images in a short history, then another server': {
    helm: 'helm3',
    historyMax: 2,
    moves: [
      ['run', 'install --backend=redis --redis-bundled --replicas=2 --yes'],
      ['deployPipeline'],
      // These pods wait for their successors, so no trial is due.
      ['run', `upgrade ${typo} --confirm=xerv`],
      [
        'editValues',
        'upgrade -f xerv-values.yaml --image=ghcr.io/ml-rust/xerv:0.1.4-crash-loop --confirm=xerv',
        'rollback --confirm=xerv',
      ],
      ['run', 'upgrade --backend=nats --nats-bundled --confirm=xerv:backend'],
    ],
  },
  'an edit of the release’s pipeline that is saved, given to --pipeline and uninstalled': {
    helm: 'helm4',
    moves: [
      ['run', 'install --pipeline=$PIPELINE --yes'],
      ['deployPipeline', 'an edit'],
      ['interrupt', 'restart --yes', 'Ctrl+C', 'the watch', 'upgrade --pipeline=$SAVED --yes'],
      ['run', 'uninstall --yes'],
    ],
  },
  'a move to a server that returns no definitions': {
    helm: 'helm3',
    moves: [
      ['run', 'install --pipeline=$PIPELINE --yes'],
      ['deployPipeline', 'an edit'],
      ['run', 'upgrade --image=ghcr.io/ml-rust/xerv:0.1.0-crate --yes'],
      ['deployPipeline'],
      ['run', 'restart --yes'],
      ['run', 'uninstall --yes'],
    ],
  },
  'changes while a Raft member is unready': {
    helm: 'helm4',
    moves: [
      ['run', 'install --backend=raft --replicas=3 --yes'],
      ['whileUnready', [0], 'upgrade --log-level=debug --yes'],
      ['whileUnready', [2], 'restart --yes'],
      ['whileUnready', [1], 'rollback --yes'],
      ['evictPod', 1],
      ['whileUnready', [0], 'upgrade --replicas=1 --yes'],
    ],
  },
  'an API key that is replaced, also halfway, and turned off and on': {
    helm: 'helm3',
    moves: [
      ['run', 'install --require-api-key --expose=node-port --yes'],
      ['deployPipeline'],
      ['run', 'upgrade --new-api-key --yes'],
      ['interrupt', 'upgrade --new-api-key --yes', 'SIGKILL', 2, 'upgrade --yes'],
      [
        'orElse',
        'upgrade --no-require-api-key --yes',
        'upgrade --no-require-api-key --confirm=xerv:access',
      ],
      ['run', 'rollback --yes'],
    ],
  },
  'killed jobs, then a revision of plain helm that ran, and an edit': {
    helm: 'helm4',
    moves: [
      ['run', 'install --yes'],
      ['deployPipeline'],
      ['interrupt', 'restart --yes', 'SIGKILL', 'the watch', 'again'],
      ['interrupt', 'upgrade --log-level=debug --yes', 'SIGKILL', 1, 'again'],
      ['helm', '--reuse-values --set=podLabels.team=a'],
      ['kubectl', 'set resources WORKLOAD --limits=memory=3Gi'],
      ['run', 'upgrade --manual-changes=overwrite --dry-run'],
    ],
  },
  'a canary, a saved plan that is killed, and a hand-over that is killed': {
    helm: 'helm4',
    moves: [
      ['run', `install ${canary} --yes`],
      ['savedPlan', '--pipeline=$PIPELINE', ['SIGKILL', 1]],
      ['handOver', 'Argo CD', 'install --yes', ['SIGKILL', 2]],
    ],
  },
  'typos in the images of other containers, in a strict namespace': {
    helm: 'helm3',
    isStrict: true,
    moves: [
      [
        'run',
        `install --backend=redis --redis-bundled --replicas=1 --persistence ${canary} ${largeCanary} --yes`,
      ],
      ['run', `upgrade ${ownContainer('initContainers', 'unpullable')} --yes`],
      ['run', `upgrade ${bundledImage('redis', 'unpullable')} --confirm=xerv`],
      ['run', `upgrade ${ownContainer('extraContainers', '1')} --confirm=xerv`],
      ['run', `upgrade ${canaryImage('unpullable')} --confirm=xerv`],
    ],
  },
  'a team with secrets in its files, whose commands overlap': {
    helm: 'helm4',
    turns: [
      [
        'ana',
        'staging',
        ['run', 'install -f base.yaml -f staging.yaml -f secrets/staging.yaml --yes'],
      ],
      [
        'ben',
        'prod',
        [
          'run',
          'install -f base.yaml -f prod.yaml -f - <secrets/prod.yaml --pipeline=$PIPELINE --yes',
        ],
      ],
      [
        'ana',
        'prod',
        [
          'overtake',
          'upgrade --pipeline=$PIPELINE --yes',
          'the watch',
          'upgrade --pipeline=$PIPELINE --yes',
        ],
      ],
    ],
  },
};

/** The gate runs one history for each helm, and one of a team. `test:extended` runs the others. */
const inGate = [
  'an upgrade without consent while volumes wait for a restart',
  'killed jobs, then a revision of plain helm that ran, and an edit',
  'a team with secrets in its files, whose commands overlap',
];

const found = await ensureControlPlane({ cacheDirectory: cacheDirectory(), log: console.log });
if (found.kind === 'unusable' && process.env.CI) throw new Error(found.reason);

describe.skipIf(found.kind === 'unusable').concurrent('the promises hold', () => {
  let cluster: AuditedCluster;
  const total = { histories: 0, commands: 0, failures: 0 };

  beforeAll(async () => {
    if (found.kind !== 'unusable') cluster = await startAuditedCluster(found.programs);
  });
  afterAll(() => cluster?.stop());

  /** Prints at once, because a long run should not keep its findings until the end. */
  function report(name: string, results: readonly Result[]): void {
    const whole = results[0];
    const shortest = results.at(-1);
    if (!whole || !shortest) throw new Error('No history ran.');
    total.histories += 1;
    total.commands += whole.transcript.filter((line) => line.includes('create-xerv-deploy')).length;
    if (whole.error) total.failures += 1;
    const details = whole.error || settings.isVerbose ? `\n${describeResult(shortest)}` : '';
    console.log(
      `${name}: ${whole.error ? 'FAILED' : 'ok'}. So far ${total.commands} commands in ${total.histories} histories, ${total.failures} broken.${details}`,
    );
    if (whole.error) throw new Error(describeResult(shortest));
  }

  const given: typeof known = settings.replay ? { replay: JSON.parse(settings.replay) } : known;
  for (const [name, history] of Object.entries(given))
    test(name, { tags: inGate.includes(name) ? [] : ['extended'] }, async () =>
      report(name, [await replay(cluster, history)]),
    );

  if (settings.replay) return;
  const seeds = (length: number) =>
    Array.from({ length }, (_, index) => settings.firstSeed + index);
  for (const seed of seeds(settings.count))
    test(`seed ${seed}`, { tags: 'extended' }, async () =>
      report(`seed ${seed}`, await explore(cluster, onePerson, seed)),
    );
  for (const seed of seeds(settings.teams))
    test(`team seed ${seed}`, { tags: 'extended' }, async () =>
      report(`team seed ${seed}`, await explore(cluster, twoPeople, seed)),
    );
});
