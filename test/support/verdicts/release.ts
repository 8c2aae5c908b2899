import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { onTestFinished } from 'vitest';
import { createClient } from '../../../scripts/control-plane/api.mjs';
import { readKubeconfig } from '../../../scripts/control-plane/kubeconfig.mjs';
import type { ReleaseEvent } from '../../../src/release/events.ts';
import { namespaceObject, served } from '../add-ons.ts';
import { kubectl, type SharedCluster } from '../cluster.ts';
import { openWorkplace, outcomeOf } from '../on-cluster.ts';
import { bundledChart, plainHelm } from '../plain-helm.ts';
import type { CommandResult } from '../run-command.ts';
import { type Rollout, strategies } from './rollout.ts';
import { makeRoom } from './room.ts';
import { startWitness, type Witness } from './witness.ts';

/** What the program says of a change. */
export interface Verdict extends CommandResult {
  readonly outcome: Extract<ReleaseEvent, { type: 'outcome' }>;
}

/** A running release in its own room. */
export interface Release extends Witness {
  readonly run: (...args: string[]) => Promise<Verdict>;
  readonly helmUpgrade: (...flags: string[]) => Promise<unknown>;
  /** Adds a LimitRange that refuses the pods of the first revision. */
  readonly refusePods: () => Promise<unknown>;
  /** Returns to the first revision. */
  readonly helmRollback: () => Promise<unknown>;
}

/** The flag that makes new pods crash, for both helm and the program. */
export const crash = '--set=podAnnotations.test\\.xerv\\.io/behaviour=crash-loop';

export const skipRoomChecks = ['XV-104', 'XV-309', 'XV-801', 'XV-802'].map(
  (id) => `--skip-check=${id}=test`,
);

/** Starts the NATS that all releases share, outside their quotas. */
export async function serveNats(cluster: SharedCluster): Promise<void> {
  const items = [namespaceObject('queue'), ...served('queue', 'nats', 4222)];
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  const created = await kubectl(cluster, ['create', '-f', '-'], { input });
  // Until its pod has a node, the pod could take room on the node of a rollout.
  const ready = await kubectl(cluster, ['-n', 'queue', 'rollout', 'status', 'deployment/nats']);
  if (created.code !== 0 || ready.code !== 0) throw new Error(created.stderr + ready.stderr);
}

/** Installs the release that a rollout starts from, and waits until its pods are available. */
export async function installRelease(
  cluster: SharedCluster,
  rollout: Rollout,
  onFinished: typeof onTestFinished,
): Promise<Release> {
  const namespace = `test-${randomBytes(4).toString('hex')}`;
  const { run, directory } = await openWorkplace(cluster, namespace, { onFinished });
  const helm = (...args: string[]) => plainHelm(cluster, { namespace }, args);

  // The watches of all rollouts would use up the connections of a shared client.
  const client = createClient(await readKubeconfig(cluster.kubeconfigs.admin));
  const end = new AbortController();
  onFinished(() => {
    end.abort();
    client.close();
  });
  await client.apply(`/api/v1/namespaces/${namespace}`, namespaceObject(namespace));
  const witness = startWitness(client, namespace, end.signal);

  const values = {
    ...(await makeRoom(client, namespace, rollout)),
    replicaCount: rollout.replicas,
    updateStrategy: strategies[rollout.strategy],
    dispatch: { backend: 'nats', nats: { url: 'nats://nats.queue.svc:4222' } },
    podAnnotations: {
      'test.xerv.io/backdate': 'false',
      'test.xerv.io/behaviour': 'slow-start',
      'test.xerv.io/delay': `${rollout.startSeconds}s`,
      'test.xerv.io/stop-delay': `${rollout.stopSeconds}s`,
    },
  };
  const file = join(directory, 'first.json');
  await writeFile(file, JSON.stringify(values));
  await helm('install', 'xerv', bundledChart, '-f', file);
  if (!(await witness.completesWithin(180))) throw new Error('The first revision did not start.');

  return {
    ...witness,
    run: async (...args) => {
      const result = await run([...args, '--yes', '-o', 'json']);
      return { ...result, outcome: outcomeOf(result) as Verdict['outcome'] };
    },
    helmUpgrade: (...flags) => helm('upgrade', 'xerv', bundledChart, '-f', file, ...flags),
    refusePods: () =>
      client.apply(`/api/v1/namespaces/${namespace}/limitranges/tiny`, {
        apiVersion: 'v1',
        kind: 'LimitRange',
        metadata: { name: 'tiny' },
        spec: { limits: [{ type: 'Container', max: { memory: '1Mi' } }] },
      }),
    helmRollback: () => helm('rollback', 'xerv', '1'),
  };
}
