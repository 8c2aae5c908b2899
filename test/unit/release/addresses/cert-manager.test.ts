import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { explainMissingCertificate } from '../../../../src/release/addresses/cert-manager.ts';
import { object } from '../../../support/network-situations.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const asking = (
  hosts: string[],
  annotations: Record<string, string> = { 'cert-manager.io/cluster-issuer': 'le' },
) => object('Ingress', { tls: [{ secretName: 'tls', hosts }] }, annotations);

/** @param answers an object or a status, by the end of the path */
function explain(answers: Record<string, object | number>, ingress = asking(['a.example.com'])) {
  const transport = fakeTransport(({ path }) => {
    const answer = answers[path.replace(/\?.*/, '').split('/').at(-1) ?? ''] ?? 404;
    return typeof answer === 'number'
      ? { status: answer, json: { kind: 'Status', message: path } }
      : { json: answer };
  });
  const reader = { api: createApi(transport, 1_000), namespace: 'xerv', signal: undefined };
  return explainMissingCertificate(reader, ingress, 'tls');
}

const notReady = (message: string) => ({
  conditions: [{ type: 'Ready', status: 'False', message }],
});
const owned = (
  name: string,
  owner: string,
  status: object,
  creationTimestamp = '2026-01-02T00:00:00Z',
) => ({
  metadata: {
    name,
    uid: name,
    creationTimestamp,
    ownerReferences: [{ apiVersion: 'v1', kind: 'Any', name: owner, uid: owner }],
  },
  spec: { secretName: 'tls', issuerRef: { kind: 'ClusterIssuer', name: 'le' } },
  status,
});
const certificates = { items: [owned('tls', 'xerv', notReady('Issuing'))] };
const issuing = { certificates, le: { metadata: { name: 'le' } } };
const requested = {
  ...issuing,
  certificaterequests: {
    items: [
      owned('tls-1', 'tls', notReady('Old'), '2026-01-01T00:00:00Z'),
      owned('tls-2', 'tls', notReady('Waiting')),
    ],
  },
};
const ordered = {
  ...requested,
  orders: { items: [owned('order', 'tls-2', { reason: 'rateLimited' })] },
};
const challenges = {
  items: [
    owned('foreign', 'other', { state: 'pending', reason: 'Another order' }),
    owned('done', 'order', { state: 'valid', reason: 'Authorized' }),
    owned('open', 'order', { state: 'pending', reason: 'no such host' }),
  ],
};
const badConfig = {
  metadata: { name: 'xerv.1' },
  involvedObject: { kind: 'Ingress' },
  reason: 'BadConfig',
  message: 'Duplicate value: "tls"',
};

test.each([
  ['cert-manager is not installed.', {}],
  ['has made no Certificate', { certificates: { items: [] } }],
  [
    'cert-manager reports BadConfig for the Ingress: Duplicate value: "tls".',
    { certificates: { items: [] }, events: { items: [badConfig] } },
  ],
  ['ClusterIssuer le does not exist.', { certificates }],
  [
    'ClusterIssuer le is not ready: Bad email.',
    { certificates, le: owned('le', '', notReady('Bad email.')) },
  ],
  ['Certificate tls says: Issuing.', { certificates, le: 403 }],
  ['CertificateRequest tls-2 says: Waiting.', requested],
  ['Order order says: rateLimited.', ordered],
  ['Challenge open says: no such host.', { ...ordered, challenges }],
])('a missing Secret is explained: %s', async (expected, answers) => {
  expect(await explain(answers)).toContain(expected);
});

test('an entry without hosts is named as the cause', async () => {
  expect(await explain({ certificates: { items: [] } }, asking([]))).toContain(
    'skips its TLS entry',
  );
});

test('nothing is said without permission, or if nobody asked cert-manager', async () => {
  expect(await explain({ certificates: 403 })).toBeUndefined();
  expect(await explain({}, asking(['a.example.com'], {}))).toBeUndefined();
});
