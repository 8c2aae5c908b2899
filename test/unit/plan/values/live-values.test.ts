import { expect, test } from 'vitest';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import { liveValueOverrides } from '../../../../src/plan/values/live-values.ts';
import { makeSet } from '../../../support/snapshots.ts';

const manifest = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: xerv}
spec:
  replicas: 1
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {resources: {requests: {storage: 1Gi}}}
`;
const release = { manifest: new Manifest(manifest), revision: 4, values: {} };
const main = { kind: 'StatefulSet', name: 'xerv' } as const;
const live = (members = '', podManagementPolicy = 'Parallel') => {
  const set = makeSet({ spec: { podManagementPolicy } });
  const annotations = {
    'create-xerv-deploy/members': members,
    'create-xerv-deploy/volume-size': members.replace('7', '2Gi'),
  };
  return { ...set, metadata: { ...set.metadata, annotations } };
};
const follow = (set: Parameters<typeof liveValueOverrides>[1], given = {}, startsFromLive = true) =>
  liveValueOverrides(release, set, { given, startsFromLive }).values;

test('a workload that matches the release needs no other values', () => {
  expect(follow({ ...main, live: live(), size: '1Gi' })).toEqual({});
});

test('an interrupted change continues', () => {
  const set = { ...main, live: live('7 after revision 4'), size: '2Gi' };
  expect(follow(set)).toEqual({ storage: { size: '2Gi' }, replicaCount: 7 });
  // Also if the StatefulSet was removed and helm never got to recreate it.
  expect(follow({ ...set, live: undefined })).toEqual({ storage: { size: '2Gi' } });
});

test('a change does not continue if another revision ended it or the user overrode it', () => {
  expect(follow({ ...main, live: live('7 after revision 3'), size: '1Gi' })).toEqual({});
  const set = { ...main, live: live('7 after revision 4'), size: '2Gi' };
  expect(follow(set, { storage: { size: '3Gi' }, replicaCount: 5 })).toEqual({});
  expect(follow(set, {}, false)).toEqual({});
});

test('volumes that a rollback left larger need no change', () => {
  expect(follow({ ...main, live: live(), size: '2Gi' })).toEqual({});
});

test('a StatefulSet keeps its podManagementPolicy, unless the user sets one', () => {
  const set = { ...main, live: live('', 'OrderedReady'), size: undefined };
  expect(follow(set)).toEqual({ podManagementPolicy: 'OrderedReady' });
  expect(follow(set, { podManagementPolicy: 'Parallel' })).toEqual({});
});
