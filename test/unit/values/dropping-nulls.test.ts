import { expect, test } from 'vitest';
import { chartDefaults } from '../../../src/values/chart-values.ts';
import { withDroppingNulls } from '../../../src/values/dropping-nulls.ts';
import { type Layer, userValues } from '../../../src/values/layers.ts';
import { applySets } from '../../../src/values/set.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { removeRefusedNulls } from '../../../src/values/validate.ts';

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

const inherited = { podAnnotations: { a: 'x', b: 'y' } };
const removal = { podAnnotations: { a: null } };
const limits = (limits: Tree) => ({ resources: { limits } });

test.each<[string, Tree[], Tree]>([
  ['removes an inherited annotation', [inherited, removal], { podAnnotations: { b: 'y' } }],
  ['needs nothing to remove', [removal], { podAnnotations: {} }],
  ['gives way to a later file', [removal, inherited], inherited],
  ['removes an added limit', [limits({ gpu: 1 }), limits({ gpu: null })], limits({})],
  ['stays to remove a default', [limits({ cpu: null })], limits({ cpu: null })],
  ['stays for a whole map', [inherited, { podAnnotations: null }], { podAnnotations: null }],
  [
    'stays where the chart accepts it',
    [{ affinity: { podAntiAffinity: null } }],
    { affinity: { podAntiAffinity: null } },
  ],
])('a null in a file %s', (_, files, expected) => {
  const layers = files.map((values): Layer => ({ origin: { kind: 'file', path: 'a' }, values }));
  expect(userValues(removeRefusedNulls(layers).layers)).toEqual(expected);
});
