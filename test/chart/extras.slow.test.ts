// @module-tag slow
import { expect, test } from 'vitest';
import { render } from '../support/render.ts';

const repeated = (names: readonly unknown[]) =>
  names.filter((name, index) => names.indexOf(name) !== index);

const backends = {
  memory: {},
  raft: { dispatch: { backend: 'raft' } },
  redis: { dispatch: { backend: 'redis', redis: { url: 'redis://redis:6379' } } },
  nats: { dispatch: { backend: 'nats', nats: { url: 'nats://nats:4222' } } },
  shared: { replicaCount: 2, persistence: { enabled: true, accessMode: 'ReadWriteMany' } },
};

test.concurrent.each(Object.entries(backends))(
  '%s: an added entry replaces the chart’s of the same name',
  async (_name, values) => {
    const rendering = await render({
      ...values,
      extraEnv: [
        { name: 'XERV_DATA_DIR', value: '/elsewhere' },
        { name: 'POD_NAME', value: 'mine' },
        { name: 'LARGE', value: 3_600_000 },
        { name: 'XERV_MAX_CONCURRENT_NODES', valueFrom: { fieldRef: { fieldPath: 'x' } } },
        { name: 'XERV_DATA_DIR', value: '/last' },
      ],
      extraVolumes: [{ name: 'tmp', emptyDir: { medium: 'Memory' } }],
      extraVolumeMounts: [{ name: 'tmp', mountPath: '/data' }],
    });
    const { container, environment, podTemplate } = rendering;
    expect(repeated(container.env.map(({ name }) => name))).toEqual([]);
    expect(repeated(container.ports.map(({ name }) => name))).toEqual([]);
    expect(repeated(container.ports.map(({ containerPort }) => containerPort))).toEqual([]);
    expect(repeated(container.volumeMounts.map(({ mountPath }) => mountPath))).toEqual([]);
    expect(repeated(podTemplate.spec.volumes.map(({ name }) => name))).toEqual([]);
    expect(environment).toMatchObject({
      XERV_DATA_DIR: { value: '/last' },
      POD_NAME: { value: 'mine' },
      LARGE: { value: '3600000' },
    });
    expect(environment.XERV_MAX_CONCURRENT_NODES).toEqual({
      name: 'XERV_MAX_CONCURRENT_NODES',
      valueFrom: { fieldRef: { fieldPath: 'x' } },
    });
    expect(podTemplate.spec.volumes).toContainEqual({
      name: 'tmp',
      emptyDir: { medium: 'Memory' },
    });
    expect(container.volumeMounts).toContainEqual({ name: 'tmp', mountPath: '/data' });
  },
);

test.concurrent.each([
  ['$(HOST_IP)', ['HOST_IP', 'XERV_DISPATCH_REDIS_URL', 'PORT', 'COPY']],
  ['$(HOST_IP):$(PORT)', ['HOST_IP', 'PORT', 'XERV_DISPATCH_REDIS_URL', 'COPY']],
  ['$$(HOST_IP)', ['XERV_DISPATCH_REDIS_URL', 'HOST_IP', 'PORT', 'COPY']],
  ['$(OTHER)', ['XERV_DISPATCH_REDIS_URL', 'HOST_IP', 'PORT', 'COPY']],
])('a URL with %s orders the variables as %j', async (host, expected) => {
  const { container } = await render({
    dispatch: { backend: 'redis', redis: { url: `redis://${host}` } },
    extraEnv: [
      { name: 'HOST_IP', valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } },
      { name: 'PORT', value: 6380 },
      { name: 'COPY', value: '$(XERV_DISPATCH_REDIS_URL)' },
    ],
  });
  const names = container.env.map(({ name }) => name);
  expect(names.filter((name) => expected.includes(name))).toEqual(expected);
});

test.concurrent('extraEnv also replaces a variable that refers to it', async () => {
  const { environment } = await render({
    monitoring: { tracing: { enabled: true, endpoint: 'http://$(HOST_IP):4317' } },
    extraEnv: [
      { name: 'OTEL_EXPORTER_OTLP_ENDPOINT', value: 'mine' },
      { name: 'HOST_IP', value: '10.0.0.1' },
    ],
  });
  expect(environment).toMatchObject({ OTEL_EXPORTER_OTLP_ENDPOINT: { value: 'mine' } });
});
