import { expect, test } from 'vitest';
import { isLeftover } from '../../../../src/release/pods/leftovers.ts';
import { makePod } from '../../../support/snapshots.ts';

function podOfDeployment(phase: string, reason: string, deleted?: string) {
  const pod = makePod('xerv-1a2b', { phase, ...(deleted && { deleted }) });
  const ownerReferences = pod.metadata.ownerReferences.map((one) => ({
    ...one,
    kind: 'ReplicaSet',
  }));
  return {
    ...pod,
    metadata: { ...pod.metadata, ownerReferences },
    status: { ...pod.status, reason },
  };
}

const deleted = '2026-01-31T10:01:00Z';

test('a pod that was asked to stop is not a leftover, although it terminates before it is deleted', () => {
  expect(isLeftover(podOfDeployment('Succeeded', '', deleted))).toBe(false);
  expect(isLeftover(podOfDeployment('Failed', '', deleted))).toBe(false);
});

test('an evicted pod is a leftover, even while it is being deleted', () => {
  expect(isLeftover(podOfDeployment('Failed', 'Evicted'))).toBe(true);
  expect(isLeftover(podOfDeployment('Failed', 'Evicted', deleted))).toBe(true);
});
