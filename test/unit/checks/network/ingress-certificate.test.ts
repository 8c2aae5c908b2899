import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { readScopeOf } from '../../../../src/facts/read-scope.ts';
import { secrets } from '../../../../src/facts/reads/secrets.ts';
import { openClusterReader } from '../../../../src/facts/reads.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { type CheckSituation, checkInput } from '../../../support/check-input.ts';
import { expectResults } from '../../../support/check-table.ts';
import { object } from '../../../support/network-situations.ts';
import type { FactValue } from '../../../support/reads.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

type Secret = FactValue<'secrets'>[string];

const host = 'a.example.com';
const tls = [{ secretName: 'tls', hosts: [host] }];
const absent = { exists: false, type: '', keys: [] };
const filled = { exists: true, type: '', keys: ['tls.crt', 'tls.key'] };
const holding = (name: string, expires = '2999-01-01T00:00:00.000Z'): Secret => ({
  ...filled,
  certificate: { hosts: [name], expires },
});
const expired = holding(host, '2020-01-01T00:00:00.000Z');
const issuer = { 'cert-manager.io/issuer': 'own' };
const acme = (value: string) => ({ 'kubernetes.io/tls-acme': value });
const arn = { 'alb.ingress.kubernetes.io/certificate-arn': 'arn:aws:acm:a' };
const listening = (json: string) => ({ 'alb.ingress.kubernetes.io/listen-ports': json });

const using = (secret: Secret, annotations = {}, spec: Tree = {}): CheckSituation => ({
  objects: [object('Ingress', { rules: [{ host }], tls, ...spec }, annotations)],
  facts: { secrets: { tls: secret } },
});
const onAlb = (secret: Secret, annotations = {}): CheckSituation => {
  const { objects = [], facts } = using(secret, annotations);
  const ingressClasses = [{ name: 'aws', controller: 'eks.amazonaws.com/alb', isDefault: true }];
  return { objects, facts: { ...facts, ingressClasses } };
};

const onNginx = (spec: Tree) => using(filled, {}, { ingressClassName: 'nginx', ...spec });
const onF5 = (name: string): CheckSituation => {
  const { objects = [], facts } = using(
    filled,
    {},
    { tls: [{ secretName: 'tls', hosts: [name] }] },
  );
  const ingressClasses = [
    { name: 'nginx', controller: 'nginx.org/ingress-controller', isDefault: true },
  ];
  return { objects, facts: { ...facts, ingressClasses } };
};
const split = (name: string) => ({ tls: [{ hosts: [name] }, { secretName: 'tls' }] });

// biome-ignore format: one row per line
expectResults([
  ['XV-703', 'no TLS entry', using(absent, {}, { tls: [] }), ['warn']],
  ['XV-703', 'of the load balancer', using(absent, arn, { tls: [] }), ['pass']],
  ['XV-703', 'a complete Secret', using(filled), ['pass']],
  ['XV-703', 'a missing Secret', using(absent), ['warn']],
  ['XV-703', 'without a key', using({ ...filled, keys: ['tls.crt'] }), ['warn']],
  ['XV-703', 'unreadable Secrets', { ...using(filled), unknown: ['secrets'] }, ['unknown']],
  ['XV-703', 'for the host', using(holding(host)), ['pass']],
  ['XV-703', 'for the domain', using(holding('*.example.com')), ['pass']],
  ['XV-703', 'for a wider domain', using(holding('*.com')), ['warn']],
  ['XV-703', 'for another host', using(holding('b.example.com')), ['warn']],
  ['XV-703', 'an expired certificate', using(expired), ['warn']],
  ['XV-703', 'a host without an entry', using(filled, {}, { rules: [{ host }, { host: 'b' }] }), ['warn']],
  ['XV-703', 'cert-manager', using(absent, issuer), ['pass']],
  ['XV-703', 'cert-manager with its default issuer', using(absent, acme('true')), ['pass']],
  ['XV-703', 'cert-manager turned off', using(absent, acme('false')), ['warn']],
  ['XV-703', 'cert-manager and a new host', using(holding('b.example.com'), issuer), ['pass']],
  ['XV-703', 'cert-manager did not renew it', using(expired, issuer), ['warn']],
  ['XV-703', 'cert-manager skips the entry', using(absent, issuer, { tls: [{ secretName: 'tls' }] }), ['warn']],
  ['XV-703', 'cert-manager is not installed', { ...using(absent, issuer), answers: { '/apis': { groups: [] } } }, ['warn']],
  ['XV-703', 'nginx', onNginx({}), ['pass']],
  ['XV-703', 'nginx, host and Secret in two entries', onNginx(split(host)), ['warn']],
  ['XV-703', 'nginx, a rule without a host', onNginx({ rules: [{}] }), ['warn']],
  ['XV-703', 'nginx finds the Secret by its certificate', onNginx(split('*.example.com')), ['pass']],
  ['XV-703', 'F5’s NGINX, an equal host', onF5(host), ['pass']],
  ['XV-703', 'F5’s NGINX, a wildcard', onF5('*.example.com'), ['warn']],
  ['XV-703', 'another controller, host and Secret in two entries', using(filled, {}, split(host)), ['pass']],
  ['XV-703', 'AWS with only a Secret', onAlb(filled), ['warn']],
  ['XV-703', 'AWS by the name of its class', using(filled, {}, { ingressClassName: 'alb' }), ['warn']],
  ['XV-703', 'AWS with an ARN', onAlb(absent, arn), ['pass']],
  ['XV-703', 'AWS with an HTTPS port', onAlb(absent, listening('[{"HTTP":80},{"HTTPS":8443}]')), ['pass']],
  ['XV-703', 'AWS with an ARN, on HTTP only', onAlb(filled, { ...arn, ...listening('[{"HTTP":80}]') }), ['warn']],
]);

const pem = `-----BEGIN CERTIFICATE-----
MIIBXjCCARCgAwIBAgIUf3XPACTSAgLxGihz9Q1acsuoTGYwBQYDK2VwMAwxCjAI
BgNVBAMMAXgwHhcNMjYxMjI2MTEwNzAzWhcNMjYxMjI3MTEwNzAzWjAMMQowCAYD
VQQDDAF4MCowBQYDK2VwAyEAt37dXWYohekbIHD7eDRb7FPhYYV9iwL1zaA6LchI
jFGjgYMwgYAwHQYDVR0OBBYEFN80Npre9SYt5SGVwNdCgQLG2wCpMB8GA1UdIwQY
MBaAFN80Npre9SYt5SGVwNdCgQLG2wCpMA8GA1UdEwEB/wQFMAMBAf8wLQYDVR0R
BCYwJIINQS5leGFtcGxlLmNvbYcEfwAAAYINKi5leGFtcGxlLm9yZzAFBgMrZXAD
QQANP4ida2NlCCytTS8hDqI6bCyr2Yu/I3l7s//PYlc/StN0vjCuK+mEEq4dXvOf
N34xsb/JFX3XJ/1N45Hmb/sO
-----END CERTIFICATE-----`;

test('the facts hold the hosts and the expiry date of a certificate, and nothing of its key', async () => {
  const data = { 'tls.crt': btoa(pem), 'tls.key': btoa('private') };
  const cluster = openClusterReader({
    api: createApi(
      fakeTransport(() => ({ json: { type: 'kubernetes.io/tls', data } })),
      1_000,
    ),
    subject: readScopeOf(checkInput(using(absent))),
    signal: new AbortController().signal,
  });
  const expires = new Date(new X509Certificate(pem).validTo).toISOString();
  expect(await cluster.read(secrets)).toEqual({
    tls: {
      ...filled,
      type: 'kubernetes.io/tls',
      certificate: { hosts: [host, '*.example.org'], expires },
    },
  });
});
