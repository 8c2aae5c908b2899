import { describe, expect, test } from 'vitest';
import { toApiFailure } from '../../../../src/cluster/api/api-failure.ts';
import { describeApiFailure } from '../../../../src/cluster/failures/failure-problem.ts';
import type { ApiFailure } from '../../../../src/cluster/types.ts';
import { printed } from '../../../support/printed.ts';

const status = (code: number, reason: string, more: object = {}) =>
  toApiFailure({
    status: code,
    contentType: 'application/json',
    body: JSON.stringify({
      kind: 'Status',
      status: 'Failure',
      code,
      reason,
      message: 'm',
      ...more,
    }),
  });

test.each([
  [401, 'Unauthorized', 'unauthorized'],
  [403, 'Forbidden', 'forbidden'],
  [404, 'NotFound', 'not-found'],
  [409, 'AlreadyExists', 'conflict'],
  [409, 'Conflict', 'conflict'],
  [422, 'Invalid', 'invalid'],
  [400, 'BadRequest', 'invalid'],
  [500, 'ServerTimeout', 'timeout'],
  [504, 'Timeout', 'timeout'],
  [500, 'InternalError', 'other'],
] as const)('%i %s is %s', (code, reason, kind) => {
  expect(status(code, reason)).toEqual({ kind, status: code, reason, message: 'm' });
});

test('names the invalid field', () => {
  const causes = [{ reason: 'FieldValueInvalid', field: 'spec.replicas', message: 'must be …' }];
  const failure = status(422, 'Invalid', { details: { causes } });
  expect(failure.causes).toEqual(causes);
  expect(describeApiFailure(failure, { doing: 'create it' }).why).toBe(
    'm\nspec.replicas: must be …',
  );
});

describe("kubectl's proxy cannot reach the server", () => {
  test.each([
    ['dial tcp 127.0.0.1:1: connect: connection refused', 'unreachable'],
    ['dial tcp: lookup kube.example on 10.0.0.2:53: no such host', 'unreachable'],
    ['net/http: TLS handshake timeout', 'unreachable'],
    ['tls: failed to verify certificate: x509: certificate has expired', 'unreachable'],
    ['proxyconnect tcp: EOF', 'unreachable'],
    ['unexpected EOF', 'unreachable'],
    ['getting credentials: exec: executable aws not found', 'unauthorized'],
    ['getting credentials: exec: executable gke failed: dial tcp: i/o timeout', 'unauthorized'],
    ['oauth2: cannot fetch token', 'unauthorized'],
    ['something else', 'other'],
  ] as const)('%s', (body, kind) => {
    const failure = toApiFailure({ status: 500, contentType: 'text/plain', body: `${body}\n` });
    expect(failure).toEqual({ kind, status: 500, message: body });
  });

  test.each([401, 403, 503])('HTTP %i with a web page is not the cluster’s answer', (code) => {
    const body = `<html><title>Access  denied</title>${'x'.repeat(100_000)}`;
    expect(toApiFailure({ status: code, contentType: 'text/html', body })).toEqual({
      kind: 'unreachable',
      status: code,
      message: `HTTP ${code} with a web page: Access denied`,
    });
  });
});

test.each([
  ['fork/exec /no/plugin: no such file or directory', 'Install it'],
  ['executable aws not found', 'Install it'],
  ['executable aws failed with exit code 1', 'Log in again'],
])('an empty answer from a credential plugin is not the cluster’s refusal: %s', (words, next) => {
  const message = `getting credentials: exec: ${words}`;
  const problem = describeApiFailure({ kind: 'unauthorized', message }, { doing: 'read' });
  expect(problem.message).toContain('gives no credentials');
  expect(problem).toMatchObject({ why: message, next: expect.stringContaining(next) });
});

test.each(['unreachable', 'timeout', 'unauthorized', 'forbidden'] as const)(
  '%s: the error says where, why and what to do next',
  (kind) => {
    const failure: ApiFailure = { kind, message: 'the reason' };
    const access = { context: 'work', server: 'https://office:6443' };
    const problem = describeApiFailure(failure, { doing: 'read the pods', access });
    expect(problem.why).toBe('the reason');
    expect(problem.next).toBeTruthy();
    if (kind === 'forbidden') expect(problem.message).toContain('read the pods');
    else expect(problem.message).toMatch(/https:\/\/office:6443.*context work/);
  },
);

test('an unreachable webhook is not blamed on this connection', () => {
  const message =
    'Internal error occurred: failed calling webhook "a.b": failed to call webhook: Post "https://a.b.svc:443/x": tls: failed to verify certificate: x509: certificate signed by unknown authority';
  const failure = status(500, 'InternalError', { message });
  const problem = describeApiFailure(failure, { doing: 'create the Secret' });
  expect(problem.message).toContain('The admission webhook a.b does not answer');
});

test.each(['not-found', 'conflict', 'invalid', 'cancelled', 'other'] as const)(
  '%s: no failure without a next step',
  (kind) => {
    const problem = describeApiFailure({ kind, message: 'the reason' }, { doing: 'read the pods' });
    expect(problem.next).toBeTruthy();
  },
);

describe('explains refusals of the API server', () => {
  const problemFor = (code: number, reason: string, message: string, details = {}) =>
    describeApiFailure(status(code, reason, { message, details }), { doing: 'create the Secret' });

  test('tells a full quota from a missing permission', () => {
    const words =
      'secrets "xerv-redis-1" is forbidden: exceeded quota: few, requested: count/secrets=1, used: count/secrets=2, limited: count/secrets=2';
    const problem = problemFor(403, 'Forbidden', words);
    expect(problem.message).toBe('Could not create the Secret. Quota few has too little room.');
    expect(printed(problem.next)).not.toMatch(/permission|--as/);
  });

  test('reports a missing permission', () => {
    const words = 'secrets is forbidden: User "v" cannot create resource "secrets" in API group ""';
    expect(problemFor(403, 'Forbidden', words).message).toBe(
      'You have no permission to create the Secret.',
    );
  });

  test('names the ServiceAccount of a pod or a CI job that lacks a role', () => {
    const words =
      'secrets is forbidden: User "system:serviceaccount:ci:deployer" cannot list resource "secrets" in API group "" in the namespace "flows"';
    const target = { context: '', namespace: 'flows', release: 'xerv', flags: undefined };
    const failure = status(403, 'Forbidden', { message: words });
    expect(printed(describeApiFailure(failure, { doing: 'read it', target }).next)).toMatch(
      /\nkubectl -n flows create rolebinding deployer --clusterrole=edit --serviceaccount=ci:deployer$/,
    );
  });

  test('recognises a terminating namespace by the cause, not the message', () => {
    const details = { causes: [{ reason: 'NamespaceTerminating', message: 'namespace a …' }] };
    expect(problemFor(403, 'Forbidden', 'no', details).message).toMatch(
      /namespace .*is being deleted/,
    );
  });
});
