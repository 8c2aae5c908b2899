import { describe, expect, test } from 'vitest';
import { readScopeOf, secretsIn } from '../../../src/facts/read-scope.ts';

const target = { namespace: 'shop', release: 'xerv' };

const object = (kind: string, name: string, rest: object = {}) => ({
  apiVersion: kind === 'StatefulSet' || kind === 'Deployment' ? 'apps/v1' : 'v1',
  kind,
  metadata: { name, labels: {}, annotations: {} },
  ...rest,
});

const workload = (kind: 'StatefulSet' | 'Deployment', name: string, spec: object, pod: object) =>
  object(kind, name, {
    spec: {
      selector: { matchLabels: { app: name } },
      ...spec,
      template: { spec: { containers: [{ name: 'xerv' }], ...pod } },
    },
  });

describe('what to read of the cluster', () => {
  test('only the release if nothing was rendered', () => {
    expect(readScopeOf({ target, objects: [], effective: {} })).toMatchObject({
      ...target,
      fullname: 'xerv',
      kinds: [],
      secrets: [],
      pvcNames: [],
      workloads: [],
      selector: {},
    });
  });

  test('for a StatefulSet: replicas, PVCs, requests and node rules', () => {
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: null } };
    const subject = readScopeOf({
      target,
      effective: {},
      objects: [
        workload(
          'StatefulSet',
          'shop-xerv',
          { replicas: 2, volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }] },
          {
            containers: [{ name: 'xerv', resources: { requests: { cpu: '250m', memory: '1Gi' } } }],
            nodeSelector: { disk: 'ssd' },
            tolerations: [{ key: 'dedicated', operator: 'Exists' }],
            affinity,
            volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'shared' } }],
          },
        ),
        object('Service', 'shop-xerv'),
        object('Service', 'shop-xerv-headless'),
      ],
    });
    expect(subject).toMatchObject({
      fullname: 'shop-xerv',
      selector: { app: 'shop-xerv' },
      pvcNames: ['shared', 'data-shop-xerv-0', 'data-shop-xerv-1'],
      kinds: [
        { apiVersion: 'apps/v1', kind: 'StatefulSet' },
        { apiVersion: 'v1', kind: 'Service' },
      ],
      workloads: [
        {
          replicas: 2,
          pod: {
            containers: [{ requests: { cpu: 0.25, memory: 1024 ** 3 } }],
            nodeSelector: { disk: 'ssd' },
            tolerations: [{ key: 'dedicated', operator: 'Exists' }],
          },
        },
      ],
    });
  });

  test("uses the autoscaler's minimum, and tells a canary from the release", () => {
    const subject = readScopeOf({
      target,
      effective: {},
      objects: [
        workload('Deployment', 'xerv-canary', { replicas: 1 }, {}),
        workload('Deployment', 'xerv', {}, {}),
        object('HorizontalPodAutoscaler', 'xerv', {
          spec: { scaleTargetRef: { name: 'xerv' }, minReplicas: 4 },
        }),
      ],
    });
    expect(subject).toMatchObject({
      fullname: 'xerv',
      workloads: [{ replicas: 4 }, { replicas: 1 }],
    });
  });

  test('leaves out Secrets that we render or create', () => {
    const env = ['own', 'planned', 'mine'].map((name) => ({
      name,
      valueFrom: { secretKeyRef: { name, key: 'url' } },
    }));
    const subject = readScopeOf({
      target,
      effective: {},
      plannedSecrets: [{ name: 'planned' }],
      objects: [
        workload('Deployment', 'xerv', {}, { containers: [{ name: 'xerv', env }] }),
        object('Secret', 'own'),
      ],
    });
    expect(subject.secrets).toEqual(['mine']);
  });

  test('finds Services only in addresses that XERV uses', () => {
    const services = (effective: Parameters<typeof readScopeOf>[0]['effective']) =>
      readScopeOf({ target, objects: [], effective }).services.map(
        ({ namespace, name }) => `${namespace}/${name}`,
      );
    const redis = { url: 'redis://:password@redis.data:6379/0' };
    const nats = { url: 'nats://nats-0:4222,nats://nats-1.nats.queue.svc:4222' };
    expect(services({ dispatch: { backend: 'redis', redis, nats } })).toEqual(['data/redis']);
    expect(services({ dispatch: { backend: 'nats', redis, nats } })).toEqual([
      'shop/nats-0',
      'queue/nats',
    ]);
    expect(services({ dispatch: { backend: 'memory', redis, nats } })).toEqual([]);
    const prometheus = { enabled: true, serverAddress: 'http://prometheus.monitoring.svc:9090' };
    const triggers = { pendingTraces: prometheus, activeTraces: { ...prometheus, enabled: false } };
    expect(services({ keda: { enabled: true, triggers } })).toEqual(['monitoring/prometheus']);
    expect(services({ keda: { enabled: false, triggers } })).toEqual([]);
    const tracing = { enabled: true, endpoint: 'http://otel.example.com:4317' };
    expect(services({ monitoring: { tracing } })).toEqual([]);
  });
});

describe('references', () => {
  test.each([
    ['an environment variable', { env: [{ valueFrom: { secretKeyRef: { name: 'a' } } }] }],
    ['a whole environment', { envFrom: [{ secretRef: { name: 'a' } }] }],
    ['a volume', { volumes: [{ secret: { secretName: 'a' } }] }],
    ['a projected volume', { volumes: [{ projected: { sources: [{ secret: { name: 'a' } }] } }] }],
    ['a pull secret', { imagePullSecrets: [{ name: 'a' }] }],
    ['a certificate of an Ingress', { spec: { tls: [{ hosts: ['x'], secretName: 'a' }] } }],
    ['a login of KEDA', { spec: { secretTargetRef: [{ parameter: 'p', name: 'a', key: 'k' }] } }],
    ['a cluster of a federation', { spec: { clusters: [{ credentialsSecret: 'a' }] } }],
  ])('a Secret in %s', (_, object) => {
    expect(secretsIn([object])).toEqual(['a']);
  });

  test('leaves out optional ones', () => {
    const volumes = [{ secret: { secretName: 's', optional: true } }];
    expect(
      secretsIn([{ envFrom: [{ secretRef: { name: 'b', optional: true } }], volumes }]),
    ).toEqual([]);
  });

  test('a mesh without TLS names no certificate', () => {
    expect(secretsIn([{ spec: { trafficPolicy: { tls: { mode: 'DISABLE' } } } }])).toEqual([]);
  });
});
