import { expect, test } from 'vitest';
import { maskField } from '../../../src/values/mask-field.ts';
import type { TreeNode } from '../../../src/values/tree.ts';
import { expectNoSecret } from '../../support/secrets.ts';

type Row = [kind: string, path: string, value: TreeNode];

const password = 'Walnut-7391';
const env = 'spec.template.spec.containers[xerv].env';
const copy = JSON.stringify({ kind: 'Secret', data: { login: btoa(password) } });

test.each<Row>([
  ['Secret', 'data.host', btoa(password)],
  ['Secret', 'data.metadata', btoa(password)],
  ['Secret', 'data.".dockerconfigjson"', btoa(password)],
  ['Secret', 'data', { login: btoa(password) }],
  ['Secret', 'stringData.login', password],
  ['Secret', 'metadata.annotations."kapp.k14s.io/original"', copy],
  ['Secret', 'metadata.annotations', { original: copy }],
  ['ConfigMap', 'data."db.password"', password],
  ['ConfigMap', 'data', { 'db.password': password }],
  ['ConfigMap', 'binaryData."store.jks"', btoa(password)],
  ['Service', 'metadata.annotations."example.com/api-token"', password],
  ['Deployment', `${env}[db.password].value`, password],
  ['Deployment', `${env}[DB_PASS]`, { name: 'DB_PASS', value: password }],
  ['Deployment', env, [{ name: 'DB_PASS', value: password }]],
  ['Task', 'spec.params[password].default', password],
])('masks %s %s, whether it is added or removed', (kind, path, value) => {
  const field = { object: `${kind}/one`, path };
  expectNoSecret(maskField(field, [value, undefined]), password);
  expectNoSecret(maskField(field, [undefined, value]), password);
});

test.each<Row>([
  ['Secret', 'type', 'Opaque'],
  ['Secret', 'metadata.labels.team', 'night'],
  ['SecretStore', 'data.region', 'north'],
  ['ConfigMap', 'data."db.host"', 'postgres'],
  ['Deployment', `${env}[DB_PASSWORD].valueFrom.secretKeyRef.name`, 'db'],
])('shows %s %s', (kind, path, value) => {
  const sides = [undefined, value] as const;
  expect(maskField({ object: `${kind}/one`, path }, sides)).toEqual(sides);
});

test('masks both sides if one of them holds a password', () => {
  const field = { object: 'ConfigMap/one', path: 'data.DB_PASS' };
  expect(maskField(field, ['/like/a/path', password])).toEqual(['[secret]', '[secret]']);
});
