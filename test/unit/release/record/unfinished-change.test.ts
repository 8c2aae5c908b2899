import { expect, test } from 'vitest';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import {
  changeNote,
  unfinishedProblems,
} from '../../../../src/release/record/unfinished-change.ts';
import { printed } from '../../../support/printed.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const manifest = new Manifest(
  JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'xerv' },
    spec: { replicas: 3, persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } },
  }),
);

/** What `status` says while the release has 3 members and a change to 5 was interrupted. */
const describeChange = (running: number) =>
  unfinishedProblems(
    { manifest, revision: 2 },
    target,
    () =>
      ({
        metadata: { name: 'xerv', annotations: changeNote({ replicas: 5 }, 2) },
        spec: { replicas: running },
      }) as never,
  )[0];

test('an unfinished change says how many members there are only while some are missing', () => {
  expect(describeChange(4)?.message).toBe(
    'The change to 5 raft members is not finished: there are 4.',
  );
  expect(describeChange(5)?.message).toBe('The change to 5 raft members is not finished.');
  expect(printed(describeChange(5)?.next)).toContain(
    'Or return to 3 raft members: create-xerv-deploy ',
  );
});

test('the way back keeps the PVCs of the members that have joined', () => {
  expect(printed(describeChange(4)?.next)).toContain('whenScaled=Retain');
  expect(printed(describeChange(3)?.next)).not.toContain('whenScaled=Retain');
});
