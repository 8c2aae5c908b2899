import { expect, test } from 'vitest';
import { readUpstreamReadme, readValuesFile } from '../chart/support/upstream-readme.ts';
import { describeCluster, kubectl, makeNamespace } from '../support/cluster.ts';
import { plainHelm } from '../support/plain-helm.ts';
import { bundledChart } from '../support/release.ts';
import { tryChart } from '../support/try-chart.ts';

const readme = await readUpstreamReadme();
const on = { enabled: true };

/** Sets as many fields as possible, so that every field that the chart renders is tested. */
const releases = {
  hpa: {
    commonAnnotations: { number: 1_000_000 },
    autoscaling: {
      enabled: true,
      annotations: { a: 1 },
      minReplicas: 2,
      maxReplicas: 3,
      targetMemoryUtilizationPercentage: 70,
      metrics: { pendingTraces: on, activeTraces: { enabled: true, targetValue: 1_000_000 } },
      customMetrics: [
        {
          type: 'ContainerResource',
          containerResource: {
            name: 'cpu',
            container: 'xerv',
            target: { type: 'Utilization', averageUtilization: 60 },
          },
        },
      ],
    },
    podDisruptionBudget: on,
    vpa: { enabled: true, updateMode: 'Initial' },
  },
  'keda with redis': {
    dispatch: { backend: 'redis', redis: { url: 'rediss://user:secret@redis:6379/2' } },
    keda: {
      enabled: true,
      annotations: { 'autoscaling.keda.sh/paused': true },
      minReplicaCount: 2,
      idleReplicaCount: 0,
      initialCooldownPeriod: 60,
      fallback: { replicas: 50, behavior: 'currentReplicas' },
      prometheus: { authModes: 'bearer', authentication: { existingSecret: 'prometheus' } },
      triggers: {
        pendingTraces: { enabled: true, threshold: 50, activationThreshold: 1_000_000 },
        cpu: on,
        memory: on,
        cron: [{ timezone: 'UTC', start: '0 8 * * *', end: '0 18 * * *', desiredReplicas: 3 }],
      },
      extraTriggers: [{ type: 'kafka', metadata: { lagThreshold: 1_000_000, allowIdle: true } }],
      advanced: {
        restoreToOriginalReplicaCount: true,
        horizontalPodAutoscalerConfig: {
          behavior: { scaleDown: { stabilizationWindowSeconds: 300 } },
        },
      },
    },
  },
  'keda with nats': {
    dispatch: { backend: 'nats', nats: { url: 'nats://nats:4222' } },
    keda: { enabled: true, triggers: { natsJetstream: { consumer: 'workers' } } },
    fullnameOverride: 'x'.repeat(63),
  },
  vpa: {
    dispatch: { backend: 'raft' },
    replicaCount: 3,
    vpa: {
      enabled: true,
      updateMode: 'InPlaceOrRecreate',
      minReplicas: 2,
      evictionRequirements: [{ resources: ['cpu'], changeRequirement: 'TargetHigherThanRequests' }],
      recommenders: [{ name: 'custom' }],
      containerPolicies: [
        {
          containerName: '*',
          minAllowed: { cpu: 0.5 },
          maxAllowed: { memory: 8_589_934_592 },
          controlledValues: 'RequestsOnly',
        },
      ],
    },
  },
  'a minimum above the maximum': {
    autoscaling: { enabled: true, minReplicas: 2, maxReplicas: 1 },
  },
  'values-keda.yaml of the README': readValuesFile(readme, 'values-keda.yaml'),
  'values-vpa.yaml of the README': readValuesFile(readme, 'values-vpa.yaml'),
};

describeCluster('the chart with autoscalers', (cluster) => {
  test.each(Object.entries(releases))('is accepted field by field: %s', async (_, values) => {
    const tried = await tryChart(cluster, values);
    expect(tried).toMatchObject({ code: 0, stderr: '' });
    expect(tried.stdout).toMatch(/autoscaler|scaledobject/);
  });

  test('an upgrade keeps the number of pods that the autoscaler chose', async () => {
    const namespace = await makeNamespace(cluster);
    const run = (...args: string[]) => plainHelm(cluster, { namespace }, args);
    const sets = ['--set', 'autoscaling.enabled=true,autoscaling.minReplicas=2,vpa.enabled=true'];
    await run('install', 'xerv', bundledChart, ...sets);
    // As the autoscaler does it, through the scale subresource.
    await kubectl(cluster, ['scale', 'deployment/xerv', '--replicas=4', '-n', namespace]);
    await run('upgrade', 'xerv', bundledChart, ...sets, '--set', 'podAnnotations.a=b');
    const replicas = ['-o', 'jsonpath={.spec.replicas}', '-n', namespace];
    expect((await kubectl(cluster, ['get', 'deployment', 'xerv', ...replicas])).stdout).toBe('4');
  });
});
