import { expect, test } from 'vitest';
import { causeOf, retryOn } from '../../support/retry.ts';

const retriesIn = (message: string) =>
  (['cluster', 'nodes'] as const).filter((kind) => retryOn(kind).retry.condition.test(message));

test.each([
  ['role', 'pods is forbidden: User "ci" cannot list resource "pods" in API group ""'],
  ['quota', 'pods "xerv-0" is forbidden: status unknown for quota: small, resources: pods'],
  [
    'service account',
    'error looking up service account a/default: serviceaccount "default" not found',
  ],
  ['controller', 'the object has been modified; please apply your changes to the latest version'],
  ['stalled', 'Error from server: etcdserver: request timed out'],
])('retries on any cluster, and names the cause: %s', (cause, message) => {
  expect(retriesIn(message)).toEqual(['cluster', 'nodes']);
  expect(causeOf(message)).toContain(cause);
});

test.each([
  ['too slowly', 'error: timed out waiting for the condition on pods/caller'],
  ['Service', 'no endpoints available for service "xerv:8080"'],
  ['runtime', 'error: unable to upgrade connection: container not found ("xerv")'],
])('retries only with real containers: %s', (cause, message) => {
  expect(retriesIn(message)).toEqual(['nodes']);
  expect(causeOf(message)).toContain(cause);
});

test.each([
  'expected 4 to be +0',
  'Test timed out in 300000ms.',
  'no /Install\\?/ on the screen:',
  'expected { diagnoses: [] } to match object { diagnoses: [ { cause: "crash-loop" } ] }',
  'pods "xerv-0" is forbidden: exceeded quota: small',
])('does not retry after: %s', (message) => {
  expect(retriesIn(message)).toEqual([]);
});
