import { describe, expect, test } from 'vitest';
import type { CheckId } from '../../../../src/checks/types.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { type CheckSituation, runCheck } from '../../../support/check-input.ts';
import { expectFixWorks, expectStatuses, type Row } from '../../../support/check-table.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

const tracing = (endpoint: string): Tree => ({
  monitoring: { tracing: { enabled: true, endpoint } },
});
const environment = (...extraEnv: Tree[]): Tree => ({ extraEnv });

const service = (exists: boolean, ports: number[] = [4317], readyEndpoints: number | null = 1) => ({
  services: { 'xerv/tempo': { exists, ports, readyEndpoints } },
});
const collector = { values: tracing('http://tempo:4317') };

const table: readonly Row[] = [
  ['XV-611', 'gRPC', { values: tracing('http://tempo:4317') }, ['pass']],
  ['XV-611', 'no scheme', { values: tracing('tempo:4317') }, ['pass']],
  ['XV-611', 'an empty endpoint', { values: tracing('') }, ['fail']],
  ['XV-611', 'the port of HTTP', { values: tracing('http://tempo:4318') }, ['warn']],
  [
    'XV-611',
    'the HTTP port with a path',
    { values: tracing('http://tempo:4318/v1/traces') },
    ['warn'],
  ],
  ['XV-611', 'another scheme', { values: tracing('grpc://tempo:4317') }, ['warn']],
  ['XV-611', 'tracing is off', {}, []],
  ['XV-612', 'its Service exists', { ...collector, facts: service(true) }, ['pass']],
  ['XV-612', 'a missing Service', { ...collector, facts: service(false) }, ['warn']],
  ['XV-612', 'another port', { ...collector, facts: service(true, [80]) }, ['warn']],
  ['XV-612', 'no ready endpoint', { ...collector, facts: service(true, [4317], 0) }, ['warn']],
  ['XV-612', 'endpoints unseen', { ...collector, facts: service(true, [4317], null) }, ['unknown']],
  [
    'XV-612',
    'an ExternalName, which has no endpoints',
    {
      ...collector,
      facts: {
        services: {
          'xerv/tempo': { exists: true, ports: [], readyEndpoints: null, isExternalName: true },
        },
      },
    },
    ['pass'],
  ],
  ['XV-612', 'unreadable Services', { ...collector, unknown: ['services'] }, ['unknown']],
  [
    'XV-612',
    'may be outside',
    {
      values: tracing('https://tempo.example:4317'),
      facts: { services: { 'example/tempo': { exists: false, ports: [], readyEndpoints: null } } },
    },
    ['unknown'],
  ],
  ['XV-612', 'an outside collector', { values: tracing('https://traces.example.com:4317') }, []],
  ['XV-613', 'the public image', { values: tracing('http://tempo:4317') }, ['warn']],
  [
    'XV-613',
    'a custom image, built from the same source',
    { values: { ...tracing('http://tempo:4317'), image: { repository: 'a/b' } } },
    ['warn'],
  ],
  [
    'XV-614',
    'another log filter',
    { values: environment({ name: 'RUST_LOG', value: 'debug' }) },
    ['warn'],
  ],
  [
    'XV-614',
    'the same log filter',
    { values: environment({ name: 'RUST_LOG', value: 'xerv=info' }) },
    ['pass'],
  ],
  [
    'XV-614',
    'from a Secret',
    {
      values: environment({
        name: 'RUST_LOG',
        valueFrom: { secretKeyRef: { name: 'a', key: 'b' } },
      }),
    },
    ['warn'],
  ],
  [
    'XV-614',
    'a number',
    { values: environment({ name: 'XERV_NODE_TIMEOUT_MS', value: 30000 }) },
    ['pass'],
  ],
  [
    'XV-614',
    'an unrelated variable',
    { values: environment({ name: 'TZ', value: 'UTC' }) },
    ['pass'],
  ],
  ['XV-614', 'no extraEnv', {}, []],
];

expectStatuses(table);

describe('fixes', () => {
  test.each<[CheckId, CheckSituation & { values: Tree }]>([
    ['XV-611', { values: tracing('') }],
    ['XV-611', { values: tracing('http://tempo:4318/v1/traces') }],
    ['XV-611', { values: tracing('grpc://tempo:4317') }],
  ])('%s has no complaint after its fix (row %$)', async (id, situation) => {
    await expectFixWorks(id, situation);
  });
});

test('never quotes values, which may be secret', async () => {
  const values = {
    ...tracing('http://user:canary/@canary@tempo:4317'),
    extraEnv: [{ name: 'OTEL_EXPORTER_OTLP_ENDPOINT', value: 'http://canary@x' }],
  };
  expectNoSecret(await runCheck('XV-614', { values }), 'canary');
  expectNoSecret(await runCheck('XV-611', { values }), 'canary');
});

test.each([
  ['redis://:$(PASSWORD)@cache', 'existingSecret'],
  ['redis://cache', 'url'],
])('XV-614 moves the URL %s to dispatch.redis.%s', async (value, key) => {
  const extraEnv = [{ name: 'XERV_DISPATCH_REDIS_URL', value }];
  const [result] = await runCheck('XV-614', {
    values: { dispatch: { backend: 'redis' }, extraEnv },
  });
  expect(result?.remedies?.[0]?.text).toContain(`set dispatch.redis.${key} instead`);
});
