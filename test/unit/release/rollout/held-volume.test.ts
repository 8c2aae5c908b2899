import { expect, test } from 'vitest';
import { findPossibleCauses } from '../../../../src/release/rollout/diagnose.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { printed } from '../../../support/printed.ts';
import {
  makeClaim,
  makeEvent,
  makePod,
  makeSet,
  makeSnapshot,
  type PodOptions,
} from '../../../support/snapshots.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const volumes = [{ name: 'flows', persistentVolumeClaim: { claimName: 'flows' } }];
const said =
  'Multi-Attach error for volume "pv-flows" Volume is already exclusively attached to one node';

/** Diagnoses a new pod that waits for a volume, beside another pod of its workload. */
function diagnoseBeside(other: PodOptions, replicas = 1, more: Tree = {}, message = said) {
  const pods = [
    makePod('xerv-0', { revision: 'old', ready: true, spec: { volumes }, ...other }),
    makePod('xerv-1', { node: 'node-2', phase: 'Pending', spec: { volumes } }),
  ];
  const snapshot = makeSnapshot({
    live: makeSet({ replicas }),
    pods,
    claims: [makeClaim('flows')],
    events: [makeEvent('xerv-1', 'FailedAttachVolume', message)],
  });
  const failing = { values: { extraVolumes: volumes, ...more } };
  const [found] = findPossibleCauses(snapshot, { target, now: 0, failing });
  return {
    ...found?.diagnosis,
    settles: found?.settles,
    next: printed(found?.diagnosis.next ?? ''),
  };
}

test('a volume that the only old pod holds ends the rollout, with another strategy as the fix', () => {
  expect(diagnoseBeside({})).toMatchObject({
    settles: 'now',
    cause: 'unmounted-volume',
    message: expect.stringContaining('xerv-0 holds its volume on another node'),
    values: [{ path: 'extraVolumes[0]' }],
    next: expect.stringContaining('--set updateStrategy.type=Recreate --context'),
  });
});

test('the words of Kubernetes 1.37 show a held volume, too', () => {
  const message = said.replace('Multi-Attach error', 'Waiting for detach');
  const { settles, next } = diagnoseBeside({}, 1, {}, message);
  expect(settles).toBe('now');
  expect(next).toContain('updateStrategy.type=Recreate');
});

test('the fix removes the settings of a rolling update', () => {
  const { next } = diagnoseBeside({}, 1, { updateStrategy: { rollingUpdate: { maxSurge: 1 } } });
  expect(next).toContain('--set updateStrategy.rollingUpdate=null');
});

test('several replicas need ReadWriteMany', () => {
  const { settles, next } = diagnoseBeside({}, 2);
  expect(settles).toBe('now');
  expect(next).toContain('ReadWriteMany');
  expect(next).not.toContain('updateStrategy');
});

test.each<[string, PodOptions]>([
  ['is stopping', { deleted: '2026-01-31T10:01:00Z' }],
  ['does not use the volume', { spec: {} }],
  ['is new, too', { revision: 'new' }],
])('the rollout waits if the other pod %s', (_, other) => {
  expect(diagnoseBeside(other, 2).settles).toBe('never');
});
