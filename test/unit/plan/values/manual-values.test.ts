import { expect, test } from 'vitest';
import type { ManualChange } from '../../../../src/facts/reads/change.ts';
import { valuesToKeep } from '../../../../src/plan/values/manual-values.ts';
import { chartDefaults } from '../../../../src/values/chart-values.ts';
import { mergeTrees } from '../../../../src/values/merge.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { identified } from '../../../support/identified.ts';

const container = 'spec.template.spec.containers[xerv]';

const keep = (path: string, live: ManualChange['live'], values: Tree = {}, kind = 'Deployment') =>
  valuesToKeep(
    [{ ...identified(`${kind}/xerv`), path, by: ['kubectl'], ...(live !== undefined && { live }) }],
    mergeTrees(chartDefaults, values),
  );

test.each<[string, ManualChange['live'], Tree]>([
  ['spec.replicas', 5, { replicaCount: 5 }],
  [
    `${container}.image`,
    'registry.example/xerv:0.1.0-fix1',
    { image: { repository: 'registry.example/xerv', tag: '0.1.0-fix1' } },
  ],
  [`${container}.resources.limits.memory`, '2Gi', { resources: { limits: { memory: '2Gi' } } }],
  [`${container}.env[RUST_LOG].value`, 'debug', { monitoring: { logging: { filter: 'debug' } } }],
  [
    `${container}.env[HTTP_PROXY]`,
    { name: 'HTTP_PROXY', value: 'http://proxy:3128' },
    {
      extraEnv: [{ name: 'HTTP_PROXY', value: 'http://proxy:3128' }],
    },
  ],
])('the value that keeps %s', (path, live, expected) => {
  expect(keep(path, live)).toMatchObject(expected);
});

test('a Service has a section of its own in the values', () => {
  expect(keep('spec.type', 'NodePort', {}, 'Service')).toEqual({ service: { type: 'NodePort' } });
});

test('a variable that now reads its password from a Secret is not removed from the values', () => {
  const extraEnv = [{ name: 'DB_PASSWORD', value: 'hunter2' }];
  const source = { secretKeyRef: { name: 'db', key: 'login' } };
  expect(keep(`${container}.env[DB_PASSWORD].valueFrom`, source, { extraEnv })).toEqual({});
});

test('a removed variable is removed from the values', () => {
  const extraEnv = [{ name: 'HTTP_PROXY', value: 'http://proxy:3128' }];
  expect(keep(`${container}.env[HTTP_PROXY]`, undefined, { extraEnv })).toEqual({ extraEnv: [] });
});

test('a change without a matching value is not kept, and no password becomes a value', () => {
  expect(keep('metadata.labels.team', 'night')).toEqual({});
  const variable = { name: 'PROXY_PASSWORD', value: 'hunter2' };
  expect(keep(`${container}.env[PROXY_PASSWORD]`, variable)).toEqual({});
  expect(keep(`${container}.env[PROXY_PASSWORD].value`, 'hunter2')).toEqual({});
});
