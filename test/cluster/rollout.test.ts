import { expect, test } from 'vitest';
import { applyRelease } from '../../src/apply/apply.ts';
import type { Diagnosis, ReleaseEvent } from '../../src/release/events.ts';
import type { Tree } from '../../src/values/tree.ts';
import { describeCluster, kubectl, makeNamespace } from '../support/cluster.ts';
import {
  install,
  makePlan,
  openDependencies,
  outcomeOf,
  type PlanOptions,
  run,
  shortGraces,
  targetOf,
} from '../support/release.ts';
import { refuseExec } from '../support/webhook.ts';

const timeoutSeconds = 100;
/** A permanent failure ends a rollout with these words. At the timeout, it "did not finish". */
const beforeTheTimeout = /^The rollout failed: /;

describeCluster('rollout', (cluster) => {
  /** Installs a broken release, and returns its outcome. */
  const fail = async (options: PlanOptions) => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const change = await makePlan(deps, target, { timeoutSeconds, ...options });
    const { events, result } = await run(
      applyRelease({ ...deps, gracePeriods: shortGraces }, change, new AbortController().signal),
    );
    expect(result).toEqual({ outcome: 'failed', exitCode: 4 });
    const outcome = outcomeOf(events);
    return { deps, target, outcome };
  };

  const withVolume: Tree = { persistence: { enabled: true } };
  const evidence = (diagnosis: Diagnosis | undefined) => diagnosis?.evidence.join('\n') ?? '';

  test('waits until a new pod has been ready for 10 seconds, and says so once', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const values = { podAnnotations: { 'test.xerv.io/backdate': 'false' } };
    const change = await makePlan(deps, target, { timeoutSeconds, values });
    const startedAt = Date.now();

    const { events, result } = await run(applyRelease(deps, change, new AbortController().signal));

    expect(result).toEqual({ outcome: 'done', exitCode: 0 });
    // Kubernetes rounds the time of readiness down to a whole second.
    expect(Date.now() - startedAt).toBeGreaterThan(9000);
    const notices = events.flatMap((event) => (event.type === 'notice' ? event.message : []));
    expect(notices.filter((notice) => notice.includes('minReadySeconds'))).toHaveLength(1);
  });

  test('quotes the last log lines of a crashing container, and ignores it in the next upgrade', async () => {
    const { deps, target, outcome } = await fail({
      values: { image: { tag: 'crash-loop' } },
    });

    expect(outcome.message).toMatch(beforeTheTimeout);
    const [diagnosis] = outcome.diagnoses;
    expect(diagnosis).toMatchObject({ cause: 'crash-loop' });
    expect(evidence(diagnosis)).toMatch(/exit code \d+/);
    expect(evidence(diagnosis)).toMatch(/^log: /m);
    expect(diagnosis?.next).toContain('--previous');

    const events = await install(deps, target, { values: { image: { tag: '1.0.0' } } });
    expect(outcomeOf(events).message).toMatch(/\. XERV is running: 1 of 1 ready$/);
  });

  test('says that Pod Security refuses the pods, while the old ones still run', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    await install(deps, target, { values: { podSecurityContext: { runAsNonRoot: false } } });
    const level = 'pod-security.kubernetes.io/enforce=restricted';
    await kubectl(cluster, ['label', 'namespace', target.namespace, level]);
    const values = { podSecurityContext: { runAsNonRoot: false }, image: { tag: '0.1.1' } };
    const change = await makePlan(deps, target, { values, timeoutSeconds: 30 });

    const { events } = await run(applyRelease(deps, change, new AbortController().signal));

    expect(outcomeOf(events).message).toContain('the cluster refuses pods of xerv');
    expect(evidence(outcomeOf(events).diagnoses[0])).toContain('violates PodSecurity');
    expect(outcomeOf(events).next.join()).toContain('create-xerv-deploy rollback 1');
  });

  const notChecked =
    'Could not check whether XERV can write its data: you may not run commands in its pods';
  const noticesOf = (events: readonly ReleaseEvent[]) =>
    events.flatMap((event) => (event.type === 'notice' ? [event.message] : []));

  test('says so if the user may not test whether XERV can write its data', async () => {
    const deps = await openDependencies(cluster);
    const { runInPod } = await openDependencies(cluster, { user: 'viewer' });
    const target = targetOf(cluster, await makeNamespace(cluster));

    const events = await install({ ...deps, runInPod }, target, { values: withVolume });

    expect(noticesOf(events)).toEqual([notChecked]);
  });

  test('says the same if a webhook refuses that test', async () => {
    const target = targetOf(cluster, await makeNamespace(cluster));
    await refuseExec(cluster, target.namespace);

    const events = await install(await openDependencies(cluster), target, { values: withVolume });

    expect(noticesOf(events)).toEqual([notChecked]);
  });
});
