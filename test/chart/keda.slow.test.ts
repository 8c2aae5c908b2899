// @module-tag slow
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { render, renderError, renderNotes } from '../support/render.ts';
import { nats, on, redis, scaledObject, withTriggers } from './support/keda.ts';
import { readUpstreamReadme, readValuesFile } from './support/upstream-readme.ts';

const readme = await readUpstreamReadme();
const example = readValuesFile(readme, 'values-keda.yaml');

test.concurrent('off by default', async () => {
  const { names } = await render(withTriggers({ cpu: on }, { enabled: false }));
  expect(names).toEqual((await render({})).names);
  expect(names.join()).not.toMatch(/ScaledObject|TriggerAuthentication|Secret/);
});

describe('values-keda.yaml', () => {
  const query = (metric: string) => `sum(${metric}{job="xerv",namespace="team"}) or vector(0)`;
  const serverAddress = 'http://prometheus-server.monitoring.svc.cluster.local';

  test.concurrent('alone, with backend memory: one replica stays', async () => {
    const rendering = await render(example);
    const { apiVersion, metadata, spec } = rendering.get('ScaledObject');
    expect([apiVersion, metadata.name, metadata.namespace]).toEqual([
      ...['keda.sh/v1alpha1', 'xerv', 'team'],
    ]);
    expect(spec).toEqual({
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'xerv' },
      minReplicaCount: 1,
      maxReplicaCount: 20,
      fallback: { failureThreshold: 3, replicas: 2 },
      triggers: [
        {
          type: 'prometheus',
          name: 'activeTraces',
          metadata: { serverAddress, threshold: '100', query: query('xerv_active_traces') },
        },
        {
          type: 'prometheus',
          name: 'pendingTraces',
          metadata: { serverAddress, threshold: '50', query: query('xerv_dispatch_queue_depth') },
        },
      ],
    });
    expect(rendering.workload.spec).not.toHaveProperty('replicas');
    expect(rendering.find('TriggerAuthentication')).toBeUndefined();
    expect(rendering.find('HorizontalPodAutoscaler')).toBeUndefined();
  });

  test.concurrent('with redis one replica stays too, since XERV writes no stream', async () => {
    const args = ['--set', 'dispatch.backend=redis,dispatch.redis.url=redis://redis:6379'];
    const { spec } = (await render(example, { args })).get('ScaledObject');
    expect(spec).toMatchObject({ minReplicaCount: 1 });
    expect(spec.triggers).toContainEqual({
      type: 'redis-streams',
      name: 'redisStreams',
      metadata: {
        address: 'redis.team.svc.cluster.local:6379',
        stream: 'xerv:dispatch:traces',
        consumerGroup: 'xerv-workers',
        lagCount: '10',
        activationLagCount: '0',
      },
    });
  });
});

describe('KEDA without a trigger is refused', () => {
  const message = 'keda.enabled is true, but there is nothing to scale on: enable one of';

  test.concurrent('and lists the available triggers', async () => {
    expect(await renderError({ keda: on })).toContain(message);
  });

  test.concurrent('and names the trigger of the backend', async () => {
    expect(await renderError({ keda: on, dispatch: nats })).toContain(
      'keda does not see the work in NATS: set keda.triggers.natsJetstream.consumer',
    );
    const inSecret = { backend: 'redis', redis: { existingSecret: 'url' } };
    expect(await renderError({ keda: on, dispatch: inSecret })).toContain(
      'set keda.triggers.redisStreams.address',
    );
  });

  test.concurrent('the trigger of the backend is enough', async () => {
    const { triggers } = await scaledObject({ keda: on, dispatch: redis });
    expect(triggers.map(({ type }) => type)).toEqual(['redis-streams']);
  });
});

describe('the minimum is 0 only if a trigger can wake XERV', () => {
  const min = async ({ keda, ...values }: { readonly keda: object }) =>
    (await scaledObject({ ...values, keda: { minReplicaCount: 0, ...keda } })).minReplicaCount;
  const extraTriggers = [{ type: 'kafka', metadata: { topic: 'a' } }];
  const cron = [{ timezone: 'UTC', start: '0 8 * * *', end: '0 18 * * *', desiredReplicas: 3 }];

  test.concurrent('no preset and no default scales to zero', async () => {
    const preset = join(import.meta.dirname, '../../presets/keda.yaml');
    const { spec } = (await render({ dispatch: redis }, { args: ['--values', preset] })).get(
      'ScaledObject',
    );
    expect(spec).toMatchObject({ minReplicaCount: 1 });
    expect(await scaledObject(withTriggers({ cron }))).toMatchObject({ minReplicaCount: 1 });
  });

  test.concurrent.each([
    ['memory, whatever the trigger', { ...withTriggers({ cpu: on }, { extraTriggers }) }, 1],
    [
      'metrics of its own pods',
      { ...withTriggers({ pendingTraces: on, redisStreams: { enabled: false } }), dispatch: redis },
      1,
    ],
    [
      'CPU alone',
      { ...withTriggers({ cpu: on, redisStreams: { enabled: false } }), dispatch: redis },
      1,
    ],
    ['NATS without a durable consumer', { ...withTriggers({ cpu: on }), dispatch: nats }, 1],
    [
      'a Redis without streams',
      {
        ...withTriggers({ cpu: on }),
        dispatch: { ...redis, redis: { ...redis.redis, useStreams: false } },
      },
      1,
    ],
    [
      'not: a query on something else',
      { ...withTriggers({ pendingTraces: { enabled: true, query: 'q' } }), dispatch: nats },
      0,
    ],
    ['not: another trigger', { ...withTriggers({}, { extraTriggers }), dispatch: nats }, 0],
    ['not: a schedule', { ...withTriggers({ cron }), dispatch: redis }, 0],
    ['the stream in Redis', { keda: on, dispatch: redis }, 1],
    [
      'the stream in NATS',
      { ...withTriggers({ natsJetstream: { consumer: 'workers' } }), dispatch: nats },
      1,
    ],
  ])('%s', async (_, values, expected) => {
    expect(await min(values)).toBe(expected);
  });

  test.concurrent('a higher minimum stays', async () => {
    expect(await min(withTriggers({ cpu: on }, { minReplicaCount: 3 }))).toBe(3);
  });

  test.concurrent('NOTES say why', async () => {
    expect(await renderNotes(example)).toContain(
      'WARNING: keda.minReplicaCount 0 is ignored: with backend memory all work is lost at zero. One replica stays.',
    );
    const onQueue = { keda: { enabled: true, minReplicaCount: 0 }, dispatch: redis };
    expect(await renderNotes(onQueue)).toContain(
      'keda.minReplicaCount 0 is ignored: no trigger could wake XERV. One replica stays.',
    );
    const zero = await renderNotes({
      ...withTriggers({ cron }, { minReplicaCount: 0 }),
      dispatch: redis,
    });
    expect(zero).toContain('0 to 10 replicas (set by KEDA)');
    expect(zero).toContain(
      'at zero replicas XERV 0.1.0 loses its deployed pipelines and queued work',
    );
  });

  test.concurrent('NOTES warn of a PVC that no pod binds', async () => {
    const values = {
      ...withTriggers({ cron }, { minReplicaCount: 0, maxReplicaCount: 1 }),
      dispatch: redis,
      persistence: { enabled: true },
    };
    expect(await renderNotes(values)).toContain('the PVC may stay unbound');
  });
});

describe('polling and cooldown are set only if KEDA uses them', () => {
  const cron = [{ timezone: 'UTC', start: '0 8 * * *', end: '0 18 * * *', desiredReplicas: 3 }];
  const timing = async (triggers: object, more: object = {}) => {
    const values = { ...withTriggers(triggers, more), dispatch: redis };
    const { pollingInterval, cooldownPeriod } = await scaledObject(values);
    return [pollingInterval, cooldownPeriod];
  };

  test.concurrent.each([
    ['one replica at least', {}, [undefined, undefined]],
    ['none at times', { minReplicaCount: 0 }, [30, 300]],
    ['none while idle', { minReplicaCount: 2, idleReplicaCount: 0 }, [30, 300]],
    [
      'cached metrics',
      { extraTriggers: [{ type: 'kafka', useCachedMetrics: true }] },
      [30, undefined],
    ],
  ])('%s', async (_, more, expected) => {
    expect(await timing({ cron }, more)).toEqual(expected);
  });
});

describe('the fallback', () => {
  const fallbackOf = async (fallback: object, triggers: object = { pendingTraces: on }) =>
    (await scaledObject(withTriggers(triggers, { fallback, maxReplicaCount: 5 }))).fallback;

  test.concurrent('is left out with CPU and memory alone', async () => {
    expect(await fallbackOf({}, { cpu: on, memory: on })).toBeUndefined();
  });

  test.concurrent('is left out without replicas', async () => {
    expect(await fallbackOf({ replicas: 0 })).toBeUndefined();
    expect(await fallbackOf({ enabled: false })).toBeUndefined();
  });

  test.concurrent('is at most the maximum', async () => {
    expect(await fallbackOf({ replicas: 9, failureThreshold: 0 })).toEqual({
      failureThreshold: 0,
      replicas: 5,
    });
  });
});

test.concurrent('a maximum below the minimum is raised to it', async () => {
  const values = withTriggers({ cpu: on }, { minReplicaCount: 12 });
  expect(await scaledObject(values)).toMatchObject({ minReplicaCount: 12, maxReplicaCount: 12 });
  expect(await renderNotes(values)).toContain('keda.maxReplicaCount (10) is below the minimum');
});

test.concurrent('the autoscaler’s name fits into a label', async () => {
  const fullnameOverride = `${'x'.repeat(53)}-${'y'.repeat(9)}`;
  const rendering = await render({ ...withTriggers({ cpu: on }), fullnameOverride });
  expect(rendering.get('ScaledObject').metadata.name).toBe('x'.repeat(53));
  expect(rendering.get('ScaledObject').spec).toMatchObject({
    scaleTargetRef: { name: rendering.workload.metadata.name },
  });
});

test.concurrent('raft is not scaled, and NOTES say so', async () => {
  const values = { ...withTriggers({ cpu: on }), replicaCount: 3, dispatch: { backend: 'raft' } };
  const rendering = await render(values);
  expect(rendering.find('ScaledObject')).toBeUndefined();
  expect(rendering.workload.spec).toMatchObject({ replicas: 3 });
  expect(await renderNotes(values)).toContain('keda.enabled is ignored: raft has fixed');
});
