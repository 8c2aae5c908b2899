import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { applyRelease } from '../../src/apply/apply.ts';
import { SecretMaterial } from '../../src/values/secret-material.ts';
import { describeCluster, eventually, kubectl, makeNamespace } from '../support/cluster.ts';
import { untilHookRuns, waitingHook } from '../support/hooks.ts';
import { apply } from '../support/pods.ts';
import {
  install,
  makePlan,
  names,
  openDependencies,
  outcomeOf,
  run,
  targetOf,
} from '../support/release.ts';

const password = 'canary-s3cret';

describeCluster('install', (cluster) => {
  const never = new AbortController().signal;

  const ourSecrets = async (namespace: string) =>
    (await names(cluster, 'secrets', namespace)).filter((name) => !name.startsWith('sh.helm'));

  const redisUrl = {
    backend: 'redis',
    name: 'redis',
    key: 'url',
    material: new SecretMaterial(`redis://:${password}@redis:6379`),
  } as const;
  const redisValues = (secret: string) => ({
    dispatch: { backend: 'redis', redis: { existingSecret: secret, existingSecretKey: 'url' } },
  });

  /** A quota under which helm fails in the middle. */
  const forbidServices = async (namespace: string) => {
    await apply(cluster, namespace, {
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata: { name: 'no-services' },
      spec: { hard: { services: '0' } },
    });
    // The API server enforces a quota only once the controller has computed its usage.
    const probe = ['create', 'service', 'clusterip', 'probe', '--tcp=80', '--dry-run=server'];
    await eventually(async () => {
      const { stderr } = await kubectl(cluster, [...probe, '-n', namespace]);
      return stderr.includes('exceeded quota') || undefined;
    });
  };

  /** A plan that makes a Secret for the connection, and the Secret's name. */
  async function planWithSecret(
    deps: Parameters<typeof makePlan>[0],
    target: Parameters<typeof makePlan>[1],
  ) {
    const { secrets } = await makePlan(deps, target, { pending: [redisUrl] });
    const secret = secrets[0]?.name ?? '';
    const values = redisValues(secret);
    return { secret, change: await makePlan(deps, target, { secrets, values }) };
  }

  test('deletes the Secret of an install that failed before it began, and nothing else', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    await apply(cluster, target.namespace, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'xerv' },
      spec: { ports: [{ port: 80 }] },
    });
    const { change } = await planWithSecret(deps, target);

    const { events, result } = await run(applyRelease(deps, change, never));

    // helm refuses the foreign Service before it writes anything.
    expect(outcomeOf(events).problems[0]?.message).toContain('Service xerv');
    // The Secret was a write, though it is gone.
    expect(result).toEqual({ outcome: 'failed', exitCode: 4 });
    expect(await names(cluster, 'secrets', target.namespace)).toEqual([]);
    expect(await names(cluster, 'services', target.namespace)).toEqual(['xerv']);
  });

  test('names the release’s state if helm fails halfway', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    await forbidServices(target.namespace);
    const change = await makePlan(deps, target);

    const { events, result } = await run(applyRelease(deps, change, never));

    expect(result).toEqual({ outcome: 'failed', exitCode: 4 });
    expect(outcomeOf(events)).toMatchObject({
      state: expect.stringContaining('is marked failed at revision 1'),
      problems: [{ message: expect.stringContaining('no-services') }],
    });
  });

  test('changes nothing if someone installed the release after the review', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const path = join(await mkdtemp(join(tmpdir(), 'xerv-')), 'values.yaml');
    onTestFinished(() => rm(dirname(path), { recursive: true }));
    const valuesFile = { path, shown: path, text: 'replicaCount: 1\n' };
    const change = await makePlan(deps, target, { valuesFile, values: { replicaCount: 1 } });
    await install(await openDependencies(cluster), target, {
      values: { executor: { maxConcurrentTraces: 7 } },
    });

    const { events, result } = await run(applyRelease(deps, change, never));

    expect(result).toEqual({ outcome: 'failed', exitCode: 3 });
    expect(outcomeOf(events).problems[0]?.message).toContain(
      'it was not installed, now it is deployed at revision 1',
    );
    await expect(stat(path)).rejects.toThrow('ENOENT');
    const read = await deps.releases.history({ namespace: target.namespace, name: 'xerv' });
    expect(read).toMatchObject({
      value: { newest: { revision: 1, values: { executor: { maxConcurrentTraces: 7 } } } },
    });
  });

  test('cancels helm, too, and reports what is left', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const values = { extraObjects: [waitingHook('pre-install')] };
    const change = await makePlan(deps, target, { values });
    const controller = new AbortController();

    const ending = run(applyRelease(deps, change, controller.signal));
    await untilHookRuns(cluster, target.namespace).finally(() => controller.abort());

    const { events, result } = await ending;
    expect(result).toEqual({ outcome: 'cancelled', exitCode: 130 });
    expect(outcomeOf(events).state).toContain('marked failed');
    const read = await deps.releases.history({ namespace: target.namespace, name: 'xerv' });
    expect(read).toMatchObject({ value: { newest: { status: 'failed' } } });
  });

  test('leaves only the values file if it is cancelled before helm starts', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const directory = await mkdtemp(join(tmpdir(), 'xerv-values-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    const change = await makePlan(deps, target, {
      pending: [redisUrl],
      valuesFile: { path: join(directory, 'v.yaml'), shown: './v.yaml', text: 'replicaCount: 1\n' },
    });
    const controller = new AbortController();

    const { events, result } = await run(applyRelease(deps, change, controller.signal), (event) => {
      if (event.type === 'step' && event.step.startsWith('create Secret')) controller.abort();
    });

    expect(result.outcome).toBe('cancelled');
    const name = change.secrets[0]?.name;
    expect(outcomeOf(events).state).toBe(
      `No release xerv was created. Changed so far: Secret ${name}. The new Secret ${name} was removed. ./v.yaml contains the new values, but they are not applied. The URL of redis with its password is not in it: set XERV_DEPLOY_REDIS_URL again.`,
    );
    expect(await ourSecrets(target.namespace)).toEqual([]);
  });

  test('only stops watching if it is cancelled after helm has finished', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const change = await makePlan(deps, target, { values: { image: { tag: 'slow-start' } } });
    const controller = new AbortController();

    const { events, result } = await run(applyRelease(deps, change, controller.signal), (event) => {
      if (event.type === 'rollout') controller.abort();
    });

    expect(result).toEqual({ outcome: 'cancelled', exitCode: 130 });
    expect(outcomeOf(events).message).toContain('the rollout continues');
    expect(await names(cluster, 'deployment', target.namespace)).toEqual(['xerv']);
  });
});
