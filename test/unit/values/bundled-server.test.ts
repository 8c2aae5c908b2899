import { expect, test } from 'vitest';
import type { ReadApi } from '../../../src/cluster/types.ts';
import type { ManualChange } from '../../../src/facts/reads/change.ts';
import { giveKedaAccess } from '../../../src/plan/values/keda-access.ts';
import { valuesToKeep } from '../../../src/plan/values/manual-values.ts';
import { chartDefaults } from '../../../src/values/chart-values.ts';
import { type Layer, userValues } from '../../../src/values/layers.ts';
import { extractSecrets } from '../../../src/values/secrets.ts';
import type { Tree } from '../../../src/values/tree.ts';

const on = { bundled: { enabled: true } };
const off = { bundled: { enabled: false } };
const url = 'redis://:hunter2@cache';
const moved = { url: '', existingSecret: 'moved', existingSecretKey: 'url' };

test.each<[Tree, Tree, Tree]>([
  [on, { url: 'redis://cache' }, { ...off, url: 'redis://cache' }],
  [on, { existingSecret: 'mine' }, { ...off, existingSecret: 'mine' }],
  [on, { url }, { ...off, ...moved }],
  [on, { url: '' }, { ...on, url: '' }],
  [{ url }, on, on],
  [{ existingSecret: 'mine' }, on, { ...on, existingSecret: '' }],
  [{}, { ...on, url }, { ...on, ...moved }],
])('the later choice of a server wins: %j, then %j', (first, second, merged) => {
  const given = [first, second].map(
    (redis): Layer => ({
      origin: { kind: 'file', path: 'values.yaml' },
      values: { dispatch: { redis } },
    }),
  );
  const { layers } = extractSecrets(given, () => 'moved');
  expect(userValues(layers)).toEqual({ dispatch: { redis: merged } });
});

test('manual changes of the bundled server never become values of XERV', () => {
  const changes = [
    ['spec.replicas', 0],
    ['spec.template.spec.containers[redis].resources.limits.memory', '1Gi'],
  ].map(
    ([path, live]) => ({ object: 'Deployment/xerv-bundled-redis', path, live }) as ManualChange,
  );
  expect(valuesToKeep(changes, { dispatch: { backend: 'redis', redis: on } })).toEqual({
    dispatch: { redis: { bundled: { resources: { limits: { memory: '1Gi' } } } } },
  });
});

test('KEDA forgets the Secret of the server that the bundled one replaces', async () => {
  const authentication = { existingSecret: 'xerv-redis-0123abcd' };
  const values = {
    dispatch: { backend: 'redis', redis: on },
    keda: { enabled: true, triggers: { redisStreams: { authentication } } },
  };
  const live: Layer = { origin: { kind: 'live', revision: 1 }, values };
  const { layers } = await giveKedaAccess(
    {} as ReadApi,
    { namespace: 'team', release: 'xerv' },
    { layers: [live], secrets: [] },
    chartDefaults,
    new AbortController().signal,
  );
  expect(JSON.stringify(userValues(layers))).not.toContain(authentication.existingSecret);
});
