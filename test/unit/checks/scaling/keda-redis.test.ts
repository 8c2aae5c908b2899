import { kedaValues, scaledBy } from '../../../support/check-facts.ts';
import type { CheckSituation } from '../../../support/check-input.ts';
import { judgeTable } from '../../../support/check-table.ts';
import { controller } from '../../../support/mesh-situations.ts';

const onKeda = (version: string, redisStreams = {}): CheckSituation => ({
  values: kedaValues({ triggers: { redisStreams } }),
  objects: scaledBy('ScaledObject', { triggers: [{ name: 'redisStreams' }] }),
  facts: { keda: { served: true, controllers: [{ ...controller('keda-operator'), version }] } },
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
]);
