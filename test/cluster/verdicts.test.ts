// A verdict is wrong if we fail or refuse a change that Kubernetes or helm then completes within three
// minutes, or if we report success too early. So is a rollback that we let through, and that fails with
// fewer ready pods. Only a rollout that got the warning of XV-802 and stood still for 120 seconds is exempt.
//
// `ROLLOUTS` says how many rollouts to draw, `ROLLOUTS_SEED` is the first seed, and `ROLLOUTS_AT_ONCE` run
// side by side. `ROLLOUTS_LOG` names a file that gets a line of JSON for each, with its ruling and our output.
// To repeat seed 7: ROLLOUTS=1 ROLLOUTS_SEED=7 npm test -- test/cluster/verdicts.test.ts -t seed

import { appendFile } from 'node:fs/promises';
import { afterAll, beforeAll, type TestContext, test } from 'vitest';
import { describeCluster, type SharedCluster } from '../support/cluster.ts';
import { useOwnCluster } from '../support/own-cluster.ts';
import { type Judgement, judge } from '../support/verdicts/judge.ts';
import { crash, installRelease, serveNats, skipRoomChecks } from '../support/verdicts/release.ts';
import { describeRollout, draw, type Rollout } from '../support/verdicts/rollout.ts';
import { wholeNumber } from '../support/whole-number.ts';

const settings = {
  count: wholeNumber('ROLLOUTS', 36),
  firstSeed: wholeNumber('ROLLOUTS_SEED', 1),
  log: process.env.ROLLOUTS_LOG,
};

/** Ten slow pods take ten minutes one by one, and Kubernetes may get three more. */
const timeout = 1_200_000;

const usual: Rollout = {
  change: 'upgrade',
  replicas: 1,
  strategy: 'default',
  limit: 'pod quota',
  spare: 1,
  startSeconds: 3,
  stopSeconds: 0,
};

/** Healthy changes in which a pod has to wait for room, or a broken pod fills it. */
const fixed: readonly (Rollout & { readonly isInGate?: true })[] = [
  { ...usual, replicas: 6, limit: 'anti-affinity', spare: 0 },
  { ...usual, replicas: 2, stopSeconds: 20 },
  { ...usual, replicas: 5, stopSeconds: 5 },
  { ...usual, change: 'automatic rollback', isInGate: true },
  { ...usual, change: 'corrected upgrade' },
];

const crashing = { name: 'a crash', cause: 'crash-loop', flags: [crash] };
const tooLarge = {
  name: 'a pod that fits nowhere',
  cause: 'unschedulable',
  flags: ['--set=resources.requests.cpu=16,resources.limits.cpu=16', ...skipRoomChecks],
};

const roomy: Rollout = { ...usual, limit: 'node CPU', spare: 6, stopSeconds: 5 };
const rolling: Rollout = { ...roomy, replicas: 6 };
const recreated: Rollout = { ...rolling, strategy: 'Recreate' };

/** Changes that must fail quickly. The gate has each fault once. */
const controls = [
  { ...crashing, rollout: roomy, tags: [] },
  { ...crashing, rollout: rolling, tags: ['extended'] },
  { ...crashing, rollout: recreated, tags: ['extended'] },
  { ...tooLarge, rollout: roomy, tags: ['extended'] },
  { ...tooLarge, rollout: rolling, tags: [] },
  { ...tooLarge, rollout: recreated, tags: ['extended'] },
];

const drawn = await Array.fromAsync({ length: settings.count }, async (_, index) => {
  const seed = settings.firstSeed + index;
  return { seed, rollout: await draw(seed) };
});

describeCluster('Kubernetes judges our verdicts', (shared) => {
  // The rollouts add nodes, which the tests on the shared cluster do not expect.
  let cluster: SharedCluster;
  useOwnCluster(shared, (own) => (cluster = own), { nodes: { count: 1, zones: 1 } });
  beforeAll(() => serveNats(cluster));

  const counts = { completed: 0, 'failed rightly': 0, exempt: 0, wrong: 0 };
  afterAll(() => console.log('Rulings:', counts));

  async function expectRuling(
    rollout: Rollout,
    allowed: readonly Judgement['ruling'][],
    { expect, onTestFinished, task }: TestContext,
  ): Promise<void> {
    const release = await installRelease(cluster, rollout, onTestFinished);

    const judgement = await judge(release, rollout);

    const { ruling, why, verdict } = judgement;
    counts[ruling] += 1;
    if (settings.log)
      await appendFile(settings.log, `${JSON.stringify({ name: task.name, ...judgement })}\n`);
    expect(allowed, `${why}\n${JSON.stringify(verdict.outcome)}`).toContain(ruling);
  }

  for (const { isInGate, ...rollout } of fixed)
    test.concurrent(
      `fixed: ${describeRollout(rollout)}`,
      { timeout, tags: isInGate ? [] : ['extended'] },
      (context) => expectRuling(rollout, ['completed', 'exempt'], context),
    );

  for (const { name, cause, flags, rollout, tags } of controls)
    test.concurrent(`control: ${name} fails within a minute: ${describeRollout(rollout)}`, {
      tags,
    }, async ({ expect, onTestFinished }) => {
      const release = await installRelease(cluster, rollout, onTestFinished);

      const { code, outcome } = await release.run('upgrade', ...flags);

      expect(code, JSON.stringify(outcome)).toBe(4);
      expect(outcome.diagnoses.map((one) => one.cause)).toContain(cause);
      // The minute starts with the rollout, because a busy machine slows the checks before it.
      expect(release.secondsSinceChange()).toBeLessThan(60);
    });

  for (const { seed, rollout } of drawn) {
    test.concurrent(
      `seed ${seed}: ${describeRollout(rollout)}`,
      { tags: 'extended', timeout },
      (context) => expectRuling(rollout, ['completed', 'failed rightly', 'exempt'], context),
    );
  }
});
