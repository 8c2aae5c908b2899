import { expect, test } from 'vitest';
import { findMaskedValues } from '../../../src/values/credentials.ts';
import { diffTrees, formatChanges } from '../../../src/values/diff.ts';
import type { Layer } from '../../../src/values/layers.ts';
import { maskManifest, maskValues } from '../../../src/values/masked-manifest.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const file = (values: Tree): Layer => ({ origin: { kind: 'file', path: 'mine.yaml' }, values });

test.each<Tree>([
  { dispatch: { redis: { url: 'redis://:hunter2@redis' } } },
  { podAnnotations: { hook: 'https://example.com/?token=hunter2' } },
  { extraEnv: [{ name: 'API_TOKEN', value: 'hunter2' }] },
  { extraObjects: [{ kind: 'Secret', stringData: { login: 'hunter2' } }] },
  { extraObjects: ['kind: Secret\nmetadata: {name: {{ .Release.Name }}}\ndata: {a: hunter2}'] },
  { extraObjects: ['kind: ConfigMap\ndata:\n  password: hunter2\n'] },
])('masks %j, and refuses the result', (values) => {
  const masked = maskValues(values);
  expectNoSecret(masked, 'hunter2');
  expectNoSecret(formatChanges(diffTrees({}, values)), 'hunter2');
  expect(findMaskedValues([file(masked)])).toHaveLength(1);
  expect(findMaskedValues([file(masked), file(values)])).toEqual([]);
});

test('an INI section is not mistaken for a mask', () => {
  expect(findMaskedValues([file({ podAnnotations: { ini: '[secret]\nfile=a\n' } })])).toEqual([]);
});

test('masks the Secrets in a List, and comments', () => {
  const list = 'kind: List\nitems: [{kind: Secret, data: {a: hunter2}}]\n';
  const service = 'kind: Service # redis://:hunter2@redis\n';
  expectNoSecret(maskManifest(`---\n${list}---\n${service}`), 'hunter2');
});
