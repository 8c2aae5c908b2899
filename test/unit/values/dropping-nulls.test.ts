import { expect, test } from 'vitest';
import { chartDefaults } from '../../../src/values/chart-values.ts';
import { withDroppingNulls } from '../../../src/values/dropping-nulls.ts';
import { type Layer, userValues } from '../../../src/values/layers.ts';
import { applySets } from '../../../src/values/set.ts';
import type { Tree } from '../../../src/values/tree.ts';

test.each<[string, Tree, Tree]>([
  ['podLabels.a\\.b=null', { podLabels: { 'a.b': 'x', c: 'y' } }, { podLabels: { c: 'y' } }],
  ['extraEnv=null', { extraEnv: [{ name: 'A', value: 'a' }] }, {}],
  ['extraEnv=null', {}, {}],
  ['resources.limits.cpu=null', {}, { resources: { limits: { cpu: null } } }],
])('--set %s turns %j into %j', (expression, values, expected) => {
  const live: Layer = { origin: { kind: 'live', revision: 1 }, values };
  const { layers } = applySets(values, [{ kind: 'set', expression }], () => '');
  expect(userValues(withDroppingNulls([live, ...layers], chartDefaults))).toEqual(expected);
});

test('in an install, null deletes only the keys of a security context', () => {
  const values = { securityContext: { fsGroup: 1 }, affinity: { podAntiAffinity: {} } };
  const file: Layer = { origin: { kind: 'file', path: 'values.yaml' }, values };
  const expression = 'securityContext.fsGroup=null,affinity.podAntiAffinity=null';
  const { layers } = applySets(values, [{ kind: 'set', expression }], () => '');
  expect(userValues(withDroppingNulls([file, ...layers], chartDefaults, false))).toEqual({
    securityContext: {},
    affinity: { podAntiAffinity: null },
  });
});
