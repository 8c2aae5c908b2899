import { expect, test } from 'vitest';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import {
  describeMissing,
  findMissingSecrets,
} from '../../../../src/plan/values/missing-secrets.ts';
import { printed } from '../../../support/printed.ts';

const target = { context: '', namespace: 'team', release: 'xerv', flags: undefined };

const object = (kind: string, rest: object, metadata: object = {}) => ({
  apiVersion: 'example.com/v1',
  kind,
  metadata: { name: 'one', ...metadata },
  ...rest,
});

function describe(...objects: object[]): string {
  const parsed = objects.flatMap((one) => parseManifest(JSON.stringify(one)));
  const release = { target, values: {}, objects: parsed, pending: [] };
  return printed(describeMissing(release, findMissingSecrets(release)).join('\n'));
}

const ref = { name: 's', key: 'k' };

test.skipIf(process.platform === 'win32').each([
  ['Ingress', { tls: [{ secretName: 's' }] }, 'secret tls s --cert=s.crt --key=s.key'],
  ['Gateway', { listeners: [{ tls: { certificateRefs: [{ name: 's' }] } }] }, 'secret tls s '],
  ['Gateway', { servers: [{ tls: { credentialName: 's' } }] }, 'secret tls s '],
  ['ServiceAccount', { imagePullSecrets: [{ name: 's' }] }, 'secret docker-registry s '],
  ['CronJob', { envFrom: [{ secretRef: { name: 's' } }] }, 's --from-env-file=s.env'],
  ['Pod', { sources: [{ secret: { name: 's', items: [{ key: 'k' }] } }] }, 'folder s: k.'],
  ['Pod', { csi: { nodePublishSecretRef: { name: 's' } } }, 'Secret s, for Pod/one.'],
  ['Pod', { secretKeyRef: { ...ref, optional: true } }, 'Secret s, optional for Pod/one.'],
  ['Pod', { secretKeyRef: { name: 's', key: '$(id)' } }, 's --from-file=s/'],
  ['TriggerAuthentication', { secretTargetRef: [ref, { ...ref, key: 'l' }] }, 'asks for k, l.'],
  ['ServiceMonitor', { endpoints: [{ basicAuth: { password: ref } }] }, 'asks for k.'],
  ['PodMonitor', { authorization: { credentials: ref } }, 'asks for k.'],
])('a reference in a %s gets a command: %j', (kind, spec, expected) => {
  expect(describe(object(kind, { spec }))).toContain(expected);
});

test.each([
  ['ClusterIssuer', { apiTokenSecretRef: ref }],
  ['Issuer', { privateKeySecretRef: ref }],
  ['Gateway', { certificateRefs: [{ kind: 'ConfigMap', name: 's' }] }],
  ['Pod', { configMapKeyRef: ref, password: 'text' }],
])('a %s needs no Secret for %j', (kind, spec) => {
  expect(describe(object(kind, { spec }))).toBe('Namespace team:\n  kubectl create namespace team');
});

test('a Secret that the manifest or one of its controllers creates gets no command', () => {
  const pod = object('Pod', { spec: { secretRef: { name: 'one' } } });
  expect(describe(pod, object('Secret', {}))).not.toContain('Secret');
  const awaited = describe(pod, object('ExternalSecret', {}));
  expect(awaited).toContain('The controller of ExternalSecret/one creates it.');
  expect(awaited).not.toContain('create secret');
});

test('a Secret belongs in the namespace of the object that uses it', () => {
  const spec = { bearerTokenSecret: ref };
  const text = describe(object('ServiceMonitor', { spec }, { namespace: 'monitoring' }));
  expect(text).toContain('kubectl create namespace monitoring');
  expect(text).toContain('kubectl -n monitoring create secret generic s ');
});
