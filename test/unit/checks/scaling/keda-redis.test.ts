import { expect, test } from 'vitest';
import { kedaValues, scaledBy } from '../../../support/check-facts.ts';
import { type CheckSituation, runCheck } from '../../../support/check-input.ts';
import { judgeTable } from '../../../support/check-table.ts';
import { controller } from '../../../support/mesh-situations.ts';

const onKeda = (version: string, redisStreams = {}): CheckSituation => ({
  values: kedaValues({ triggers: { redisStreams } }),
  objects: scaledBy('ScaledObject', { triggers: [{ name: 'redisStreams' }] }),
  facts: { keda: { served: true, controllers: [{ ...controller('keda-operator'), version }] } },
});

const onNats = (monitoringEndpoint: string): CheckSituation => ({
  values: kedaValues({ triggers: { natsJetstream: { monitoringEndpoint } } }),
  objects: scaledBy('ScaledObject', { triggers: [{ name: 'natsJetstream' }] }),
});

judgeTable([
  ['XV-425', 'KEDA 2.15', onKeda('2.15.1'), ['pass']],
  ['XV-425', 'KEDA 2.16', onKeda('2.16.1'), ['warn']],
  [
    'XV-425',
    '2.16, 0 in metadata',
    onKeda('2.16.0', { metadata: { activationLagCount: 0 } }),
    ['warn'],
  ],
  ['XV-425', 'KEDA 2.16 with an activation lag', onKeda('2.16.1', { activationLagCount: 1 }), []],
  ['XV-425', 'KEDA 2.17', onKeda('2.17.0'), ['pass']],
  ['XV-425', 'no version', onKeda('main'), ['unknown']],
  ['XV-425', 'no such trigger', { ...onKeda('2.16.1'), objects: [] }, []],
  ['XV-425', 'an address of Redis', onKeda('2.17.0', { address: 'cache:6379' }), ['pass']],
  ['XV-425', 'a URL of Redis', onKeda('2.17.0', { address: 'redis://cache' }), ['warn']],
  [
    'XV-425',
    'a URL that metadata overrides',
    onKeda('2.17.0', { address: 'redis://cache', metadata: { address: 'cache:6379' } }),
    ['pass'],
  ],
  ['XV-425', 'an address of NATS', onNats('nats:8222'), []],
  ['XV-425', 'a URL of NATS', onNats('http://nats:8222/jsz'), ['warn']],
  ['XV-425', 'a URL that no trigger uses', { ...onNats('http://nats:8222'), objects: [] }, []],
]);

test('XV-425 proposes the address that the flag proposes, and leaves the login behind', async () => {
  const results = await runCheck('XV-425', onNats('nats://me:Hunter2@nats:4222'));
  expect(results).toMatchObject([{ remedies: [{ changes: [{ value: 'nats:8222' }] }] }]);
  expect(JSON.stringify(results)).not.toContain('Hunter2');
});
