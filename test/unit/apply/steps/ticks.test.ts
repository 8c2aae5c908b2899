import { expect, test } from 'vitest';
import { removeSupersededSecrets } from '../../../../src/apply/delete-secrets.ts';
import { reserveSecrets } from '../../../../src/apply/reserve-secrets.ts';
import { deleteLeftovers } from '../../../../src/apply/steps/delete-leftovers.ts';
import { recordDescription } from '../../../../src/apply/steps/describe-rollback.ts';
import { pipelineSteps } from '../../../../src/apply/steps/keep-pipelines.ts';
import { allowRecreate } from '../../../../src/apply/steps/prepare.ts';
import { restartWorkload } from '../../../../src/apply/steps/restart-pods.ts';
import { scaleMembers } from '../../../../src/apply/steps/scale-members.ts';
import {
  type Attempt,
  newProgress,
  type Step,
  unfinished,
} from '../../../../src/apply/steps/step.ts';
import { deleteEndedTrials } from '../../../../src/apply/trial/trial.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import { createWrites, noteApiWrites } from '../../../../src/cluster/writes.ts';
import type { RunningWorkload } from '../../../../src/release/rollout/snapshot.ts';
import type { Target } from '../../../../src/release/target.ts';
import { run } from '../../../support/release.ts';
import { makePod, makeSet } from '../../../support/snapshots.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const target = { release: 'xerv', namespace: 'xerv', context: 'lab' } as Target;
const pod = makePod('xerv-0', { ready: true });
const workloadText = (kind: string, spec: string) =>
  `{apiVersion: apps/v1, kind: ${kind}, metadata: {name: xerv}, spec: {${spec}}}`;

interface Situation {
  /** The one object that the cluster has. It refuses every request for another. */
  readonly object?: { readonly metadata: { readonly name: string } };
  readonly manifest?: string;
  readonly isCancelled?: boolean;
}

function changeIn({ object, manifest = '', isCancelled }: Situation) {
  const transport = fakeTransport(({ path }) =>
    object && path.includes(`/${object.metadata.name}`)
      ? { json: object }
      : { status: 403, json: { kind: 'Status', reason: 'Forbidden', message: 'no' } },
  );
  const writes = createWrites();
  return {
    deps: {
      api: noteApiWrites(createApi(transport, 1_000), writes),
      writes,
      releases: {
        history: async () => ({ ok: true, value: undefined }),
        change: async () => ({ ok: false, failure: { message: 'no' } }),
      },
      now: Date.now,
    },
    change: { target, manifest: new Manifest(manifest), timeoutSeconds: 60, notes: {} },
    signal: isCancelled ? AbortSignal.abort() : new AbortController().signal,
    reservation: 'create-xerv-deploy/reserved-by-us',
    progress: { ...newProgress(), createdRevision: { revision: 2 } },
  } as unknown as Attempt;
}

const runOf = ([step]: readonly Step[]) => (step as Step).run;
const evicting = {
  kind: 'StatefulSet',
  name: 'xerv',
  pods: [pod],
  live: makeSet({ spec: { updateStrategy: { type: 'OnDelete' } } }),
} as unknown as RunningWorkload;
const reserved = {
  metadata: { name: 'old', annotations: { 'create-xerv-deploy/reserved-by-them': '1' } },
};
const onlyStash = { returning: [], leftOut: [], hasStash: true, answered: [] };

test.each<[string, Step['run'], Situation]>([
  [
    'Ctrl+C stops Raft before it has all members',
    scaleMembers,
    {
      object: makeSet({ replicas: 3 }),
      manifest: workloadText('StatefulSet', 'replicas: 5'),
      isCancelled: true,
    },
  ],
  [
    'Ctrl+C stops a restart',
    (attempt) => restartWorkload(attempt, evicting),
    { isCancelled: true },
  ],
  [
    'a reservation keeps a Secret',
    (attempt) => removeSupersededSecrets(attempt, ['old']),
    { object: reserved },
  ],
  ['a Secret cannot be deleted', (attempt) => removeSupersededSecrets(attempt, ['old']), {}],
  ['the Secret with saved pipelines stays', runOf(pipelineSteps(target, onlyStash).after), {}],
  ['an ended pod stays', runOf(deleteLeftovers([pod])), {}],
  ['an ended trial pod stays', runOf(deleteEndedTrials([pod])), {}],
  ['the description is not recorded', (attempt) => recordDescription(attempt, 'why'), {}],
  [
    'the Deployment to set to Recreate cannot be read',
    allowRecreate,
    { manifest: workloadText('Deployment', 'strategy: {type: Recreate}') },
  ],
])('a step gets no tick if %s', async (_, step, situation) => {
  const running = step(changeIn(situation));
  expect(running instanceof Promise ? await running : (await run(running)).result).toBe(unfinished);
});

test('a reservation does not read like a changed Secret', async () => {
  const attempt = changeIn({ object: { metadata: { name: 'xerv-api-key' } } });
  await reserveSecrets(attempt, ['xerv-api-key']);
  expect(attempt.deps.writes.describe()).toBe('Nothing else was changed.');
});
